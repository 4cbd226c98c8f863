// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that the code under test cannot fill a report with events. */
class TestRunnerTest {
    private static List<Text> transcript(int events) {
        return IntStream.rangeClosed(1, events)
                .mapToObj(i -> Text.verbatim("event " + i))
                .toList();
    }

    @Test
    void aShortTranscriptIsComplete() {
        assertThat(TestRunner.shortened(transcript(200))).isEqualTo(transcript(200));
    }

    @Test
    void aLongTranscriptKeepsOnlyItsFirstAndLastEvents() {
        assertThat(TestRunner.shortened(transcript(40_000)))
                .map(Text::toString)
                .hasSize(201)
                .startsWith("event 1")
                .containsSequence("event 100", "(39800 events are omitted here.)", "event 39901")
                .endsWith("event 40000");
    }
}
