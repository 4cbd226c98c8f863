// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slip in a design that shares nothing with the skeleton gets its rule, and events that have really happened. */
@Tag("ci")
class SlipsOfOwnDesignTest {
    private static final Design RAFT = Design.of("lab1", "tick");

    @TempDir
    private Path home;

    private RunOutcome outcome;
    private Hint hint;

    private void grade(Design design, String test) {
        outcome = design.compileIn(home).run(test, 1, Integer.MAX_VALUE);
        assertThat(outcome.hasPassed()).isFalse();
        hint = Hints.forFinding(outcome.finding(), RunFixture.test(test).step(), test);
    }

    private List<String> events() {
        return Lists.transform(outcome.lastRun().orElseThrow().transcript(), Text::toString);
    }

    @Test
    void aLeaderThatStepsDownInATimerHasThatEventAndNoneThatOutlastsTheRun() {
        grade(RAFT.with("Replicator", "silentTicks = 0;", ""), "aLeaderKeepsTheRulesOfElections");

        assertThat(outcome.finding().rules()).containsExactly("1A.13");
        assertThat(hint.cites()).containsExactly("1A.13");
        assertThat(events()).last().asString().startsWith("n1 steps down");
        assertThat(events()).noneMatch(event -> event.matches("For \\d{4,} ms.*"));
    }

    @Test
    void theCheckOfSendingReachesALeaderThatProbesFirst() {
        grade(
                RAFT.with("Replicator", "long prev = next - 1;", "long prev = next;"),
                "eachRequestOfALeaderAgreesWithItsLog");

        assertThat(outcome.finding().rules()).startsWith("1B.leader-sends");
    }

    @Test
    void aLostWriteIsCalledRelaxed() {
        grade(
                RAFT.with(
                        "Journal",
                        "write(Durability.DURABLE, WriteBatch.put",
                        "write(Durability.RELAXED, WriteBatch.put"),
                "theLogSurvivesAnyRestart");

        assertThat(outcome.finding().rules()).startsWith("1C.3");
        assertThat(outcome.message()).contains("RELAXED instead of DURABLE");
    }

    @Test
    void aRecordedRejectionNamesTheRuleOfNotRecorded() {
        grade(
                Design.of("lab2", "tick").with("RaftBackedService", "tracked && result.isRecorded()", "tracked"),
                "duplicatesAreRecognisedInAnyOrder");

        assertThat(outcome.finding().rules()).startsWith("2B.11");
        assertThat(hint.cites()).startsWith("2B.11");
        assertThat(events()).anyMatch(event -> event.contains("returns notRecorded"));
    }
}
