// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.Text;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class MarkedEvidenceTest {

    /** Client 3 appends a token in the events 10 to 30. */
    private static MarkedEvidence page(Integer... marked) {
        String timeline = """
                {"lanes": [{"name": "c3"}], "keyEvents": %s,
                 "operations": [{"lane": 0, "text": "append a0 3.7;", "writes": true, "from": 0, "to": 1}],
                 "events": [
                   {"lane": 0, "number": 10, "time": 1000, "sentences": ["n1 gets command 7 of client 3."]},
                   {"lane": 0, "number": 30, "time": 2500, "sentences": ["n1 replies."]},
                   {"kind": "end", "number": 40, "time": 3000}]}
                """.formatted(List.of(marked));
        return new MarkedEvidence(Json.parse(timeline, JsonNode.class));
    }

    @Test
    void anEventThatIsNamedByItsNumberMustBeMarked() {
        assertThat(page(0).gaps("", List.of(10L, 20L, 30L), List.of()))
                .containsExactly("the page does not mark event 20", "the page does not mark event 30");
    }

    @Test
    void aCommandMustBeMarkedHoweverItIsNamed() {
        for (String named : List.of(
                "token 3.7",
                "command 7 of client 3",
                "of client 3, which returned at 0.0025 s",
                "client 3: append, called at 0.001 s, returned at 0.0025 s")) {
            assertThat(page(0, 1).gaps(named, List.of(), List.of())).as(named).isEmpty();
            assertThat(page().gaps(named, List.of(), List.of())).as(named).hasSize(1);
        }
        assertThat(page(0, 1).gaps("token 3.8", List.of(), List.of())).hasSize(1);
    }

    @Test
    void eachListedEventMustBeOfThisRunAndTheEvidenceMustBeMarked() {
        List<Text> listed = List.of(
                Text.verbatim("n1 gets command 7 of client 3."),
                Text.verbatim("n1 restarts."),
                Story.asEvidence(Text.verbatim("n1 replies.")));

        assertThat(page().gaps("", List.of(), listed))
                .containsExactly(
                        "the run has no such event: n1 restarts.", "the page does not mark the evidence: n1 replies.");
    }
}
