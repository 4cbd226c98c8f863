// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.GradeReport.Failure;
import io.multiraft.grader.text.Text;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class FailureJsonTest {
    private static Failure failure(boolean endedByEvent) {
        Text facts = Text.of("toy.voted-twice", "n1\u001b", 7, 12);
        Failure.Run run =
                new Failure.Run(1_000, 30, endedByEvent, List.of(Text.verbatim("a\nb")), null, null, null, null);
        return Failure.of(new Finding(Property.VOTE_ONCE, facts), "raft", run, null, null);
    }

    private static Failure withMessage(String message) {
        return Json.parse("{\"message\": \"" + message + "\", \"atSeconds\": 0, \"atEvent\": 0}", Failure.class);
    }

    @Test
    void aFailureHasItsWordsAndItsData() {
        assertThat(Json.parse(Json.toSingleLine(failure(true)), JsonNode.class))
                .isEqualTo(Json.parse("""
                {"property": "VOTE_ONCE", "layer": "raft", "message": "n1 voted twice in term 7.", "atSeconds": 0.001,
                 "atEvent": 30, "story": ["a b"], "kind": "toy.voted-twice", "rules": ["1A.9"], "events": [12, 30],
                 "arguments": [{"name": "server", "type": "server", "value": "n1 "},
                   {"name": "term", "type": "term", "value": 7}, {"name": "earlierEvent", "type": "event", "value": 12}],
                 "texts": {"message": ["toy.voted-twice", "n1 ", 7, 12], "story": [["text.verbatim", "a b"]]}}
                """, JsonNode.class));
    }

    @Test
    void theLastEventIsLeftOutIfItHasNotCausedTheFailure() {
        assertThat(failure(false).events()).containsExactly(12L);
    }

    @Test
    void aStoredFailureIsKeptEvenIfTheCatalogueHasLostItsKey() {
        String json = Json.toSingleLine(failure(true)).replace("toy.voted-twice", "toy.dropped");

        Failure read = Json.parse(json, Failure.class);

        assertThat(read)
                .usingRecursiveComparison()
                .ignoringFields("texts", "facts", "kind")
                .isEqualTo(failure(true));
        assertThat(read.kind()).isEqualTo("toy.dropped");
        assertThat(read.messageText()).isEqualTo(Text.verbatim("n1 voted twice in term 7."));
    }

    @Test
    void failuresOfEarlierReleasesGetTheKindsThatMatter() {
        assertThat(withMessage("not run, because other tests of this step have failed for the same reason: x")
                        .wasSkipped())
                .isTrue();
        assertThat(withMessage("2D needs your own Raft to pass lab 1 first, but 1B is not finished")
                        .needsEarlierLab())
                .isTrue();
        assertThat(withMessage("n1 voted twice.").kind()).isEqualTo(Finding.OTHER_KIND);
    }
}
