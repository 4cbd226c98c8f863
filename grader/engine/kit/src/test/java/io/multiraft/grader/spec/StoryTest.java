// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoryTest {
    private static final Text REMARK = Text.of(RandomSteps.REMARK, "remark");

    private static List<Text> sentences(String... words) {
        return Stream.of(words).map(Text::verbatim).toList();
    }

    private static List<String> wordsOf(List<Text> story) {
        return story.stream()
                .map(line -> (Story.isEvidence(line) ? "*" : "") + line)
                .toList();
    }

    @Test
    void evidenceThatWasLeftOutReturnsToItsPlaceEvenIfAnEqualEventIsListed() {
        List<Text> run = sentences("Chunk.", "Put.", "OK.", "Chunk.", "Get.");
        Set<Text> evidence = Sets.newIdentityHashSet();
        evidence.addAll(List.of(run.get(1), run.get(3)));
        List<Text> listed = List.of(run.get(0), Text.sentences(run.get(1), run.get(2)), run.get(4), REMARK);

        assertThat(wordsOf(Story.withEvidence(listed, run, evidence)))
                .containsExactly("Chunk.", "*Put. OK.", "*Chunk.", "Get.", "(remark)");
    }

    @Test
    void withoutARecordingTheEvidenceIsTheLastEventOfEachSubject() {
        List<Text> listed = Stream.of("n1", "n2", "n1", "n3")
                .map(server -> Text.of("sim.is-down", server))
                .toList();

        assertThat(Story.withEvidence(listed, Text.of("result.not-leader", "n1")))
                .map(Story::isEvidence)
                .containsExactly(false, false, true, false);
    }

    @Test
    void aNumberedCommandIsEvidenceEvenIfEqualOnesFollow() {
        List<Text> listed = List.of(readOf(7, 1), readOf(7, 2), readOf(8, 1), readOf(8, 2));

        assertThat(Story.withEvidence(listed, Text.sentences(readOf(7, 1))))
                .map(Story::isEvidence)
                .containsExactly(true, false, false, true);
    }

    private static Text readOf(long clientId, long sequence) {
        return Text.of("result.command-of-session", "GET", clientId, sequence);
    }

    @Test
    void aShortListHasAllEvidenceAndTheLastEventBeforeAnyOther() {
        List<Text> events = sentences("a", "b", "c", "d", "e");
        List<Text> story = List.of(
                Story.asEvidence(events.get(0)),
                Story.asEvidence(events.get(1)),
                events.get(2),
                events.get(3),
                events.get(4),
                REMARK);

        assertThat(wordsOf(Story.shortened(story, 1))).containsExactly("*a", "*b", "e", "(remark)");
        assertThat(wordsOf(Story.shortened(story, 4))).containsExactly("*a", "*b", "d", "e", "(remark)");
        assertThat(Story.shortened(story, 5)).isEqualTo(story);
    }
}
