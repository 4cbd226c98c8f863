// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What report and page say about typical mistakes. */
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

    private JsonNode timelineOf(String test, Implementations code) {
        Path trace = home.resolve("run.trace.txt");
        outcome = RunFixture.trace(test, code, trace);
        return Json.parse(FileAccess.read(FailureReporter.timelineFileFor(trace)), JsonNode.class);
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
    void aPublishedReferenceShowsNoFields() throws IOException {
        Path classes = Path.of(new LayerCompiler(PatchFixture.home())
                .compile(ImplementationChoice.all("reference"), Layer.KV)
                .folder());
        Path jar = Files.createDirectory(home.resolve(ReferenceJar.FOLDER)).resolve(ReferenceJar.fileName("lab2"));
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, byte[]> file : FileAccess.readAll(classes).entrySet()) {
                for (String folder : List.of("", "puzzle/io.multiraft.solutions.lab2/")) {
                    out.putNextEntry(new ZipEntry(folder + file.getKey()));
                    out.write(file.getValue());
                }
            }
        }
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
        assertThat(outcome.lastRun().orElseThrow().transcript())
                .map(Text::toString)
                .singleElement()
                .asString()
                .startsWith("The test calls rebalance([0], [")
                .endsWith("]), which returns [7].");
    }

    @Test
    @Tag("release")
    void codeThatDependsOnIdentityHashCodesFailsWithThePlaceAndTheEvent() {
        CompiledLayers classes = studentsCode("List.copyOf(byDeadline)", "new java.util.HashSet<>(byDeadline)");
        TestCase test = RunFixture.test("eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders");
        RunRequest.Runs runs =
                new RunRequest.Runs(test.method(), classes, RunSeeds.from(1).of(test.method(), 0, 100));
        try (WorkerPool workers = new WorkerPool(1, WorkerPool.FAST_START_OPTIONS);
                CrossProcessCheck check = new CrossProcessCheck()) {
            RunOutcome first = workers.execute(runs);
            check.repeat(test, runs, /* areFirst= */ false, first);
            PlannedTest planned = new PlannedTest(test, ImplementationChoice.all("mine"), classes, Optional.empty());
            assertThat(check.explain(planned, check.verify(test, first), workers)
                            .message())
                    .contains("PendingRequests.java:", "The first event that differs");
        }
    }
}
