// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The report and the page of a failure lead to the event that has caused it. */
@Tag("ci")
class FailureCausesTest {
    @TempDir
    private Path home;

    private RunOutcome outcome;

    private JsonNode timelineOf(String test, Implementations code) {
        Path trace = home.resolve("run.trace.txt");
        outcome = RunFixture.trace(test, code, trace);
        return Json.parse(FileAccess.read(FailureReporter.timelineFileFor(trace)), JsonNode.class);
    }

    /** The reference, with a student's copy of {@code layer} in which each key of {@code mistakes} is replaced. */
    private Implementations studentsCode(Layer layer, Map<String, String> mistakes) {
        SampleFiles.writeSolved(home, layer.lab(), text -> {
            String changed = text;
            for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
                changed = changed.replace(mistake.getKey(), mistake.getValue());
            }
            return changed;
        });
        return new Implementations(new LayerCompiler(PatchFixture.home())
                .compile(ImplementationChoice.all("reference").with(layer, home.toString()), List.of(Layer.values())));
    }

    @Test
    void aScriptedFailureOfRaftListsTheCompaction() {
        timelineOf(
                "entriesNextToTheCompactedPartAreNeitherLostNorRepeated",
                studentsCode(Layer.RAFT, Map.of("compactedTerm = term;", "")));

        assertThat(outcome.lastRun().orElseThrow().transcript())
                .map(Text::toString)
                .contains("n1 is told to compact its log up to index 4.");
        assertThat(Hints.forFinding(outcome.finding(), "1D", "").id()).isEqualTo("hints-lab1.term-of-compacted-entry");
    }

    @Test
    void aScriptedFailureOfRaftListsTheRestart() {
        JsonNode timeline = timelineOf(
                "acknowledgedEntriesSurviveARestart",
                studentsCode(
                        Layer.RAFT,
                        Map.of(
                                ".deleteRange(KEYSPACE, entryKey(index), ENTRIES_END)",
                                "",
                                " || entry.getTerm() < log.lastTerm()",
                                "")));

        assertThat(outcome.lastRun().orElseThrow().transcript())
                .map(Text::toString)
                .containsSubsequence("n1 accepts entry 2@4 after 1@1 from n3 (term 4).", "n1 crashes and restarts.");
        assertThat(outcome.facts().has("raft.restarted-since")).isTrue();
        assertThat(timeline.findValuesAsString("text"))
                .contains("reports entry 3 in its log after the restart, but not before it");
    }

    @Test
    void aFailureOfAGroupDoesNotListTheEventsOfAnEarlierScript() {
        String bug = "if (prevLogIndex < log.compactedIndex()) return Replies.appendEntries(currentTerm, false);";
        Implementations code = studentsCode(Layer.RAFT, Map.of("// a compacted entry is", bug + " //"));
        timelineOf("entriesNextToTheCompactedPartAreNeitherLostNorRepeated", code);
        assertThat(outcome.finding().kind()).isEqualTo("raft-tests.compacting-follower-lags");
        assertThat(outcome.lastRun().orElseThrow().transcript()).isEmpty();
    }

    @Test
    void aFollowerWhoseLogIsSaidToBeEmptyHasSentNoSnapshot() {
        Implementations code = studentsCode(Layer.RAFT, Map.of("nextIndex() > log.comp", "nextIndex() >= log.comp"));
        timelineOf("duplicatedMissingAndForeignChunksDoNotCorruptASnapshot", code);
        assertThat(outcome.message()).contains("n3, whose log is empty");
        assertThat(home.resolve("run.trace.txt"))
                .content()
                .contains("InstallSnapshot n4 -> ")
                .doesNotContain("InstallSnapshot n3 -> ");
    }

    @Test
    void aCommandArrivesBeforeItsGroupLosesTheBucket() {
        JsonNode timeline = timelineOf(
                "theOwnerIsCheckedWhenACommandIsExecuted",
                studentsCode(Layer.SHARD, Map.of("return group.serves(bucket)", "return true")));

        assertThat(timeline.path("events").toString())
                .containsSubsequence("arrive at g1-1", "serves bucket 0", "freezes bucket 0", "stores k0 = ");
        assertThat(timeline.path("lanes").findValuesAsString("name")).contains("cfg1");
    }

    @Test
    void aBrokenTransactionIsMarkedWhereItsWriteIsDiscarded() {
        JsonNode timeline = timelineOf(
                "everyPlacementOfTwoDisturbancesInTwoBucketsIsSafe",
                studentsCode(Layer.SHARD, Map.of("record.get().getCommitted()", "false")));

        assertThat(timeline.findValuesAsString("text"))
                .as(outcome.message())
                .contains(
                        "DECIDE T1 abort is answered with ABORTED, although T1 has committed",
                        "lock of T1: put d1 \"A\"")
                .anyMatch(text -> text.startsWith("FINISH T1 abort discards append d1"));
        assertThat(outcome.lastRun().orElseThrow().transcript().toString()).contains("FINISH T1 abort");
    }
}
