// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Text;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What report and page say about typical mistakes, and how they lead to the event that has caused a failure. */
@Tag("ci")
class ShownFailuresTest {
    private static final String SERVICE_TEST = "everyCommittedCommandIsExecuted";
    private static final String ENTRY_APPLIED = "ProposedEntry proposed = proposedByIndex.remove(index);";

    @TempDir
    private Path home;

    private RunOutcome outcome;

    /** Compiles the reference of lab 2 as a student's code, with one change. */
    private CompiledLayers studentsCode(String correct, String wrong) {
        SampleFiles.writeSolved(home, "lab2", text -> text.replace(correct, wrong));
        return new LayerCompiler(home).compile(ImplementationChoice.all("mine"), List.of(Layer.KV));
    }

    /** Runs a test with seed 1, and sets {@link #outcome}. */
    private JsonNode timelineOf(String test, Implementations code) {
        Path trace = home.resolve("run.trace.txt");
        RunRequest request = new RunRequest.TracedRun(
                RunFixture.test(test).method(),
                new CompiledLayers(Map.of()),
                new RunInput.Seed(1),
                trace.toString(),
                0);
        outcome = new TestRunner(code).execute(request);
        return Json.read(FailureReporter.timelineFileFor(trace), JsonNode.class);
    }

    private List<String> events() {
        return Lists.transform(outcome.lastRun().orElseThrow().transcript(), Text::toString);
    }

    @Test
    void aModelBasedTestShowsClientsTheLogFieldsAndTheWrongResult() {
        JsonNode timeline = timelineOf(
                SERVICE_TEST, new Implementations(studentsCode("new Outcome.TimedOut()", "new Outcome.Superseded()")));

        JsonNode wrong = timeline.path("operations").findParent("problem");
        assertThat(wrong).as(outcome.message()).isNotNull();
        assertThat(wrong.path("result").asString()).isEqualTo("Superseded");
        assertThat(timeline.path("keyEvents")).contains(wrong.get("from"), wrong.get("to"));
        assertThat(timeline.path("messages")).hasSizeGreaterThan(1);
        assertThat(timeline.findValues("entries").toString()).contains("\"index\":1");
        assertThat(timeline.findValues("variables").toString()).contains(".proposedByIndex[");
    }

    @Test
    void recordsAreNotGuessedAndThoseOfTheTestAreLabelled() {
        JsonNode timeline = timelineOf(SERVICE_TEST, new Implementations(RunFixture.reference(List.of(Layer.KV))));
        assertThat(timeline.findValues("writes").toString())
                .contains("written by the test")
                .doesNotContain("term=");
    }

    @Test
    void aCrashNamesTheCommandThatWasBeingApplied() {
        timelineOf(
                SERVICE_TEST,
                new Implementations(
                        studentsCode(ENTRY_APPLIED, ENTRY_APPLIED + "if (!entry.isEmpty()) List.of().get(0);")));
        assertThat(outcome.message()).containsPattern("while it applied entry \\d, (?i:PUT|APPEND)");
    }

    @Test
    void aPublishedReferenceShowsNoFields() {
        Path classes = Path.of(
                RunFixture.reference(List.of(Layer.KV)).layers().get(Layer.KV).folder());
        Map<String, byte[]> entries = FileAccess.readAll(classes);
        entries.putAll(SampleFiles.below("puzzle/io.multiraft.solutions.lab2/", entries));
        FileAccess.write(
                home.resolve(ReferenceJar.FOLDER).resolve(ReferenceJar.fileName("lab2")), SampleFiles.zip(entries));
        JsonNode timeline = timelineOf(
                SERVICE_TEST,
                new Implementations(
                        new LayerCompiler(home).compile(ImplementationChoice.all("reference"), List.of(Layer.KV))));

        assertThat(outcome.hasPassed()).isTrue();
        CompiledPackage ofPuzzle = new LayerCompiler(home).extract("puzzle").get(0);
        assertThat(timelineOf(SERVICE_TEST, new Implementations(new CompiledLayers(Map.of(Layer.KV, ofPuzzle))))
                        .findValues("variables"))
                .isEmpty();
        assertThat(timeline.findValues("variables")).isEmpty();
        assertThat(timeline.findValues("prints"))
                .as("nor does the grader print anything")
                .isEmpty();
    }

    @Test
    void aDirectCallShowsItsInputWhatItPrintsAndItsResult() {
        PrintStream out =
                new PrintStream(new OutputCapture(OutputStream.nullOutputStream()), true, StandardCharsets.UTF_8);
        JsonNode calls = timelineOf(
                        "thereCanBeMoreGroupsThanBucketsOrNoGroups", RunFixture.withRebalancer(() -> (owners, gids) -> {
                            out.print("no line break");
                            owners.set(0, 7L);
                            return owners;
                        }))
                .path("events");

        assertThat(calls.get(calls.size() - 1).at("/prints/0").asString()).endsWith("no line break");
        assertThat(events())
                .singleElement()
                .asString()
                .startsWith("The test calls rebalance([0], [")
                .endsWith("]), which returns [7].");
    }

    /** The reference, with a student's copy of {@code layer} in which each key of {@code mistakes} is replaced. */
    private Implementations referenceWith(Layer layer, Map<String, String> mistakes) {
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
                referenceWith(Layer.RAFT, Map.of("compactedTerm = term;", "")));

        assertThat(events()).contains("n1 is told to compact its log up to index 4.");
        assertThat(Hints.forFinding(outcome.finding(), "1D", "").id()).isEqualTo("hints-lab1.term-of-compacted-entry");
    }

    @Test
    void aScriptedFailureOfRaftListsTheRestart() {
        JsonNode timeline = timelineOf(
                "acknowledgedEntriesSurviveARestart",
                referenceWith(
                        Layer.RAFT,
                        Map.of(
                                ".deleteRange(KEYSPACE, entryKey(index), ENTRIES_END)",
                                "",
                                " || entry.getTerm() < log.lastTerm()",
                                "")));

        assertThat(events())
                .containsSubsequence("n1 accepts entry 2@4 after 1@1 from n3 (term 4).", "n1 crashes and restarts.");
        assertThat(outcome.facts().has("raft.restarted-since")).isTrue();
        assertThat(timeline.findValuesAsString("text"))
                .contains("reports entry 3 in its log after the restart, but not before it");
    }

    @Test
    void aFailureOfAGroupDoesNotListTheEventsOfAnEarlierScript() {
        String bug = "if (prevLogIndex < log.compactedIndex()) return Replies.appendEntries(currentTerm, false);";
        Implementations code = referenceWith(Layer.RAFT, Map.of("// a compacted entry is", bug + " //"));
        timelineOf("entriesNextToTheCompactedPartAreNeitherLostNorRepeated", code);
        assertThat(outcome.finding().kind()).isEqualTo("raft-tests.compacting-follower-lags");
        assertThat(events()).isEmpty();
    }

    @Test
    void aFollowerWhoseLogIsSaidToBeEmptyHasSentNoSnapshot() {
        Implementations code = referenceWith(Layer.RAFT, Map.of("nextIndex() > log.comp", "nextIndex() >= log.comp"));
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
                referenceWith(Layer.SHARD, Map.of("return group.serves(bucket)", "return true")));

        assertThat(timeline.path("events").toString())
                .containsSubsequence("arrive at g1-1", "serves bucket 0", "freezes bucket 0", "stores k0 = ");
        assertThat(timeline.path("lanes").findValuesAsString("name")).contains("cfg1");
    }

    @Test
    void aBrokenTransactionIsMarkedWhereItsWriteIsDiscarded() {
        JsonNode timeline = timelineOf(
                "everyPlacementOfTwoDisturbancesInTwoBucketsIsSafe",
                referenceWith(Layer.SHARD, Map.of("record.get().getCommitted()", "false")));

        assertThat(timeline.findValuesAsString("text"))
                .as(outcome.message())
                .contains(
                        "DECIDE T1 abort is answered with ABORTED, although T1 has committed",
                        "lock of T1: put d1 \"A\"")
                .anyMatch(text -> text.startsWith("FINISH T1 abort discards append d1"));
        assertThat(events().toString()).contains("FINISH T1 abort");
    }

    @Test
    void aFlagThatAnEventClearsAndSetsAgainDatesFromThatEvent() {
        PlantedBug bug = new PlantedBug(
                        home,
                        "eachVersionGivesEachBucketTheRightStatus",
                        "ShardKv",
                        "private void handleConfigResult\\(ConfigResult result\\) \\{",
                        "$0 if (result instanceof ConfigResult.NoSuchVersion) { return; }")
                .analyse(ReportBudget.PRIMARY);
        JsonNode last = bug.timeline
                .path("events")
                .valueStream()
                .filter(event -> event.path("variables").toString().contains("isPolling"))
                .reduce((earlier, later) -> later)
                .orElseThrow();

        assertThat(last.path("code").toString()).contains("isPolling = false", "isPolling = true");
        assertThat(bug.timeline.toString()).contains("isPolling = true since event " + last.path("number"));
    }

    @Test
    void aPageIsKnownToBeOutdatedOnceTheCodeHasChanged() {
        PlantedBug bug = new PlantedBug(
                        home,
                        "eachValidJoinAndMoveHasTheRightEffect",
                        "ConfigApplication",
                        "ExecutionResult.recorded\\(",
                        "ExecutionResult.notRecorded(")
                .analyse(ReportBudget.PRIMARY);
        Path page = home.resolve(bug.failure.picture());
        assertThat(CodeOfPage.noteOn(page, home)).isEmpty();

        Path file = SourceTree.ofStudent(home, Layer.CONFIG).folder().resolve("ConfigApplication.java");
        FileAccess.write(file, FileAccess.read(file).replace("notRecorded(", "recorded("));

        assertThat(CodeOfPage.noteOn(page, home)).map(Text::key).contains("run.page-of-older-code");
    }
}
