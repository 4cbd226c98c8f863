// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.text.Argument;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ListedEventsTest {
    private static final String FIRST = "n2 pulls bucket 1.";
    private static final String SECOND = "n2 pulls buckets 2 and 1.";
    private static final String THIRD = "n20 puts the key \"k\" in a bucket of group 7.";

    /** The gaps in a run with the three events. n3 has sent a message too, but no sentence says so. */
    private static List<String> gaps(Argument.Type type, Object subject, List<String> listed, Integer... marked) {
        String timeline = """
                {"lanes": [{"name": "n3", "role": "test"}, {"name": "g7-1"}, {"name": "g8-1"}],
                  "messages": [{"from": 0}, {"from": 1}, {"from": 2}], "keyEvents": %s, "events": [
                  {"lane": 0, "sentences": ["%s"]}, {"lane": 0, "sentences": ["%s"]}, {"lane": 0, "sentences": ["%s"]}]}
                """.formatted(List.of(marked), FIRST, SECOND, THIRD.replace("\"", "\\\""));
        return new ListedEvents(listed, Json.parse(timeline, JsonNode.class))
                .gaps(List.of(new Argument("name", type, subject)))
                .orElseThrow();
    }

    @Test
    void theLastEventOfASubjectIsEnough() {
        assertThat(gaps(Argument.Type.SERVER, "n2", List.of("1. " + SECOND), 1)).isEmpty();
        assertThat(gaps(Argument.Type.BUCKET, 1, List.of("1. " + SECOND), 1)).isEmpty();
        assertThat(gaps(Argument.Type.KEY, "k", List.of("1. " + THIRD), 2)).isEmpty();
    }

    @Test
    void anEarlierEventOfTheSubjectIsNotEnough() {
        assertThat(gaps(Argument.Type.SERVER, "n2", List.of(FIRST, THIRD), 0, 1, 2))
                .containsExactly("the list lacks the last event of n2: " + SECOND);
        assertThat(gaps(Argument.Type.BUCKET, 1, List.of(FIRST, THIRD), 0, 1, 2))
                .containsExactly("the list lacks the last event of bucket 1: " + SECOND);
    }

    @Test
    void aKeyIsMentionedOnlyInQuotes() {
        assertThat(gaps(Argument.Type.KEY, "k", List.of(FIRST), 0)).hasSize(1);
        assertThat(gaps(Argument.Type.KEY, "a", List.of(FIRST), 0)).isEmpty();
    }

    @Test
    void aServerWithoutASentenceOfItsOwnNeedsOneOfItsGroup() {
        assertThat(gaps(Argument.Type.SERVER, "g7-1", List.of(THIRD), 2)).isEmpty();
        assertThat(gaps(Argument.Type.SERVER, "g8-1", List.of(THIRD), 2))
                .containsExactly("no listed event mentions g8-1");
    }

    @Test
    void thePageMustMarkTheSameEvent() {
        assertThat(gaps(Argument.Type.CLIENT, "n2", List.of(FIRST, SECOND, THIRD), 0, 2))
                .containsExactly("the page does not mark the last event of n2: " + SECOND);
    }

    @Test
    void aNodeThatHasSentAMessageNeedsAnEventEvenIfTheTestHasDescribedNone() {
        assertThat(gaps(Argument.Type.SERVER, "n3", List.of(FIRST, SECOND, THIRD), 0, 1, 2))
                .containsExactly("no listed event mentions n3");
        assertThat(gaps(Argument.Type.SERVER, "n4", List.of(FIRST, SECOND, THIRD), 0, 1, 2))
                .isEmpty();
    }
}
