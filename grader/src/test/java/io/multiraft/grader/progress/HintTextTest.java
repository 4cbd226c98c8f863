// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HintTextTest {
    @Test
    void aSlowRebalancerLeadsToTheRuleAboutItsTime() {
        Finding slow = new Finding(Property.CRASH, Text.of("run.handler-loops", 10, ""));

        assertThat(Hints.forFinding(slow, "3A", "manyBucketsAreBalancedOverManyGroups")
                        .cites())
                .containsExactly("3A.6");
    }

    private static HintText text(String hint, String... reported) {
        return HintText.forFailure(
                Hints.withId(hint).orElseThrow(), List.of(reported), Optional.empty(), "1A", "aTest", Optional.empty());
    }

    @Test
    void aHintDoesNotRepeatTheRuleOfTheReport() {
        assertThat(text("hints-lab1.voted-twice", "1A.9").paragraphs())
                .hasSize(2)
                .noneMatch(level -> level.contains("1A.9") || level.contains("lab1-raft.md"));
    }

    @Test
    void aHintQuotesARuleThatTheReportHasNotNamed() {
        assertThat(text("hints-lab1.voted-twice", "general.progress")
                        .paragraphs()
                        .getLast())
                .contains("Rule 1A.9", "lab1-raft.md#1a-task-2-of-3");
    }

    @Test
    void withoutARecordingAHintNamesNoCode() {
        HintText hint = text("hints-lab1.voted-twice", "1A.9");

        assertThat(hint.levels()).isEqualTo(2);
        assertThat(hint.paragraphs()).noneMatch(level -> level.contains("RaftNode"));
    }
}
