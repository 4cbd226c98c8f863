// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FoldingTest {
    private static final String KEY = "sim.is-down";
    private static final Folding ALL_ROUTINE = new Folding(Set.of(), (sentence, facts) -> true);

    private static List<Text> events(String key, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> Text.of(key, "n" + i))
                .toList();
    }

    private static List<String> story(Folding folding, String key, int count, String named) {
        return folding.apply(events(key, count), List.of(), Text.of("result.not-leader", named)).stream()
                .map(Text::toString)
                .toList();
    }

    @Test
    void aShortStoryHidesNothingEvenWithinAnEvent() {
        assertThat(story(Folding.WITHOUT_ROUTINE, "folded.down-as-reaction", 3, "n9"))
                .containsExactly("n1 is down. n2 is down. n3 is down.");
    }

    @Test
    void mergingNeverHidesTheLastEventOfAServerThatTheFailureNames() {
        assertThat(story(Folding.WITHOUT_ROUTINE, "folded.down", 20, "n5"))
                .containsExactly(
                        "The last of several similar events: n5 is down.",
                        "The last of several similar events: n20 is down.");
    }

    @Test
    void theLastEventOfANamedServerIsNotRoutine() {
        assertThat(story(ALL_ROUTINE, KEY, 20, "n5"))
                .startsWith("n5 is down.", "n20 is down.")
                .hasSize(3);
    }

    @Test
    void anEventOfANamedServerStaysIfItsRepetitionWasLeftOut() {
        List<Text> events = new ArrayList<>(events(KEY, 20));
        events.set(10, Text.of("sim.is-paused", "n5"));

        assertThat(ALL_ROUTINE.apply(events, List.of(events.get(4)), Text.of("result.not-leader", "n5")))
                .map(Text::toString)
                .startsWith("n5 is down.", "n5 is paused.", "n20 is down.");
    }
}
