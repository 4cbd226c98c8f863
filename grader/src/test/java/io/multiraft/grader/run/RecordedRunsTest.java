// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.run.RunFixture.reference;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.CodeText;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.progress.HintText;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.TimelinePage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Graded tests that are repeated with probes: their hashes, their pages, and the hints. */
@Tag("ci")
class RecordedRunsTest {
    private static final ImplementationChoice MINE = ImplementationChoice.all("mine");
    private static final ImplementationChoice REFERENCE = ImplementationChoice.all("reference");
    private static final TestCase VOTE_TEST = RunFixture.test("aServerVotesForAtMostOneCandidateInATerm");
    private static final String VOTE = "votedFor = Optional.of(candidate);";

    /** A shorter line, such as {@code return false;}, does not tell where it comes from. */
    private static final int MIN_TELLING_LENGTH = 30;

    @TempDir
    private Path home;

    private static Map<Path, String> referenceSources(Layer layer) {
        return SourceTree.of(PatchFixture.home(), "reference", layer).texts();
    }

    private CompiledPackage studentsCode(Layer layer, UnaryOperator<String> edit) {
        SampleFiles.writeSolved(home, layer.lab(), edit);
        return new LayerCompiler(home).compile(MINE, layer);
    }

    private Path trace() {
        return home.resolve("run.trace.txt");
    }

    private RunRequest.TracedRun traced(TestCase test, CompiledLayers classes, ShownSource source) {
        return new RunRequest.TracedRun(
                test.method(),
                classes,
                new RunInput.Seed(1),
                trace().toString(),
                Long.MAX_VALUE,
                CodeRequest.of(source, CodeRequest.MARKED_EVENTS, Purpose.PRACTICE));
    }

    private Listing listing() {
        return CodeSummary.readBeside(trace()).orElseThrow().listing();
    }

    private static TestCase firstCampaign(String step) {
        return RunFixture.CATALOGUE.select(List.of(step)).stream()
                .max(Comparator.comparing(TestCase::kind))
                .orElseThrow();
    }

    private void assertSameHashes(List<TestCase> tests) {
        CompiledLayers classes = reference(List.of(Layer.values()));
        TestRunner runner = new TestRunner(new Implementations(classes));
        for (TestCase test : tests) {
            RunOutcome plain = runner.execute(new RunRequest.SingleRun(test.method(), classes, new RunInput.Seed(1)));

            assertThat(runner.execute(traced(test, classes, ShownSource.REFERENCE)))
                    .as(test.name())
                    .isEqualTo(plain);
            assertThat(listing().problem()).isNull();
            assertThat(PageClaims.falseLabelsIn(Json.read(FailureReporter.timelineFileFor(trace()), JsonNode.class)))
                    .as(test.name())
                    .isEmpty();
            assertThat(listing().methods().toString())
                    .doesNotContainPattern("// (end)?region|// (before )?\\d[A-Z]\\b");
        }
    }

    @Test
    @Tag("release")
    void inEachStepRecordingChangesNoTraceHash() {
        Map<String, TestCase> oneOfEachKind = new TreeMap<>();
        LabStep.ALL.forEach(step -> RunFixture.CATALOGUE
                .select(List.of(step.name()))
                .forEach(test -> oneOfEachKind.putIfAbsent(step.name() + test.kind(), test)));
        assertSameHashes(List.copyOf(oneOfEachKind.values()));

        assertSameHashes(List.of(firstCampaign("4B")));
        assertThat(listing().methods()).map(Listing.Method::name).contains("ShardKv.pollConfig");
    }

    @Test
    void aStudentsPageHasNoLineOfTheReferenceThatStandsIn() {
        TestCase test = firstCampaign("2B");
        CompiledLayers standIn = reference(test.layers());
        CompiledPackage own = studentsCode(Layer.KV, text -> text);
        CompiledLayers mixed = new CompiledLayers(
                Map.of(Layer.RAFT, standIn.layers().get(Layer.RAFT), Layer.KV, own, Layer.KV_CLIENT, own));

        assertThat(linesOfRaftOnPage(test, standIn, ShownSource.REFERENCE))
                .as("the search works")
                .isNotEmpty();
        assertThat(linesOfRaftOnPage(test, standIn, ShownSource.of(MINE))).isEmpty();
        ImplementationChoice afterFallback = MINE.withReferenceFor(List.of(Layer.RAFT));
        for (ImplementationChoice choice : List.of(MINE, afterFallback, REFERENCE.with(Layer.KV, "mine"))) {
            assertThat(linesOfRaftOnPage(test, mixed, ShownSource.of(choice))).isEmpty();
            assertThat(listing().methods())
                    .isNotEmpty()
                    .allMatch(method -> method.path().startsWith("io/multiraft/lab2/"));
        }
    }

    private List<String> linesOfRaftOnPage(TestCase test, CompiledLayers classes, ShownSource source) {
        RunOutcome outcome = new TestRunner(new Implementations(classes)).execute(traced(test, classes, source));
        Path file = home.resolve("run.html");
        TimelinePage.writeFromData(
                file,
                FailureReporter.heading(test, outcome, Purpose.PRACTICE, List.of(), null),
                FailureReporter.timelineFileFor(trace()));
        String page = FileAccess.read(file);
        String own = String.join("", referenceSources(Layer.KV).values());
        return referenceSources(Layer.RAFT).values().stream()
                .flatMap(String::lines)
                .map(String::strip)
                .filter(line -> line.length() >= MIN_TELLING_LENGTH && !own.contains(line))
                .filter(line -> page.contains(TimelinePage.embeddable(line).substring(1)))
                .toList();
    }

    @Test
    void foldersOfClassesHaveNoSourceBecauseTheyArePublished() {
        Path classes =
                Path.of(reference(List.of(Layer.RAFT)).layers().get(Layer.RAFT).folder());

        assertThat(FileAccess.readAll(classes).values())
                .noneMatch(file -> new String(file, StandardCharsets.UTF_8).contains(VOTE));
    }

    private GradeReport.Failure failureOf(UnaryOperator<String> edit, List<String> jvmOptions) {
        CompiledLayers classes = new CompiledLayers(Map.of(Layer.RAFT, studentsCode(Layer.RAFT, edit)));
        try (Workers workers = new WorkerPool(1, jvmOptions)) {
            return RunFixture.reporter(home, workers)
                    .analyse(
                            new PlannedTest(VOTE_TEST, MINE, classes, Optional.empty()),
                            workers.execute(RunFixture.request(VOTE_TEST.method(), classes)));
        }
    }

    @Test
    void replayAndTheLastHintNameTheStudentsOwnMethodsThatHaveRun() {
        GradeReport.Failure failure = failureOf(
                text -> text.replace(VOTE, "").replaceAll("(?<!\\.)\\brequestVote\\b", "onBallot"),
                WorkerPool.FAST_START_OPTIONS);
        Hint hint = Hints.forFinding(failure.finding(), VOTE_TEST.step(), VOTE_TEST.name());
        CodeSummary summary =
                CodeSummary.readBeside(home.resolve(failure.picture())).orElseThrow();
        HintText text = HintText.forFailure(
                hint, List.of(), Optional.empty(), VOTE_TEST.step(), VOTE_TEST.name(), Optional.of(summary));

        assertThat(String.join("\n", text.paragraphs())).doesNotContain("onBallot", "requestVote");
        assertThat(String.join("\n", text.lines()))
                .contains("RaftNode.onBallot")
                .doesNotContain("RaftNode.requestVote");
        assertThat(String.join("\n", new CodeText(summary).linesOf(1)))
                .containsPattern("RaftNode.java:\\d+ +return grantVote\\(candidate\\);\n +→ replies to n");
    }

    @Test
    @Tag("release")
    void anEndlessLoopHasAPageThatEndsInIt() {
        GradeReport.Failure failure = failureOf(
                text -> text.replace(VOTE, "while (currentTerm > 0) { lastApplied++; }"),
                List.of(new Timeouts(2_000, 60_000, 120_000).jvmOption()));

        assertThat(failure.finding().facts().has("run.handler-loops")).isTrue();
        assertThat(FileAccess.read(home.resolve(failure.picture())))
                .contains("while (currentTerm > 0)", "its loop was stopped")
                .hasSizeLessThan(300_000);
    }

    @Test
    void aRunThatEndsDifferentlyWithProbesIsRepeatedWithoutThem() {
        CompiledLayers classes = reference(List.of(Layer.RAFT));
        TestRunner runner = new TestRunner(new Implementations(classes));
        RunRequest.TracedRun withProbes = traced(VOTE_TEST, classes, ShownSource.REFERENCE);
        Workers workers = RunFixture.workers(request -> request.equals(withProbes)
                ? new RunOutcome.FailedOutsideRun(Property.CRASH, Text.of("run.out-of-memory"))
                : runner.execute(request));

        assertThat(RecordedRuns.replay(workers, withProbes).hasPassed()).isTrue();
        assertThat(listing().problem()).contains("repeated without recording");
    }
}
