// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.mutants.TaskStages;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A report stays at the task whose check has failed, and tells a wrong task from one that is not written. */
class TaskChecksTest {
    @TempDir
    private Path repository;

    private final List<TestCase> failedTests = new ArrayList<>();
    private final List<String> earlierLabs = new ArrayList<>();

    @Test
    void aTaskSelectsItsCheckWhoseOwnTestsAreInNoWholeGrading() {
        List<TestCase> check = RunFixture.CATALOGUE.select(List.of("4Atask4"));

        assertThat(check).map(TestCase::isOnlyInCheck).containsExactly(false, true);
        assertThat(RunFixture.CATALOGUE.select(List.of("4a", "task", "4"))).isEqualTo(check);
        assertThat(RunFixture.CATALOGUE.select(List.of("all", "4A")))
                .noneMatch(test -> test.className().endsWith("TaskRuleTests"));
        assertThatThrownBy(() -> RunFixture.CATALOGUE.select(List.of("4Atask11")))
                .hasMessageContaining("has no task 11");
    }

    @Test
    void aFailedCheckComesBeforeAClearerFailure() {
        GradeReport.Test check = failed("aRestartNeitherLosesNorCreatesVersions", TestKind.SCENARIO, "two words");

        assertThat(PrimaryFailure.among(List.of(failed("other", TestKind.MODEL_BASED, "word"), check)))
                .contains(check);
    }

    private static GradeReport.Test failed(String name, TestKind kind, String facts) {
        GradeReport.Failure failure = GradeReport.Failure.of(Text.verbatim(facts));
        return new GradeReport.Test(
                name, name, 1, 0, GradeReport.Status.FAILED, 1, 1, 1, 1, Map.of(), "", failure, "3C", kind, 0);
    }

    @Test
    void eachTaskOfTheSkeletonIsUntouched() {
        List<SourceMethods.UnwrittenMethod> gaps = SourceMethods.unwrittenMethods(HOME);
        for (LabStep step : LabStep.REQUIRED) {
            var ofStep =
                    gaps.stream().filter(gap -> gap.step().equals(step.name())).toList();
            assertThat(LabTask.of(step.name()))
                    .allMatch(task -> task.isUntouched(ofStep) && !task.isUntouched(List.of()));
        }
    }

    @Test
    @Tag("ci")
    void aWrongFirstTaskHasFailedEvenIfItsTodoCommentsRemain() {
        write(
                "4B",
                0,
                "GroupState",
                "curConfig.version() == 0 && next.version() > 0",
                "next.version() > curConfig.version()");

        assertThat(grade("4Btask1", "4Btask2"))
                .contains("4B failed", "HANDOVER", "Fix this first: step 4B, task 1 of 6");
    }

    @Test
    @Tag("ci")
    void aFailedCheckKeepsTheStudentAtItsTask() {
        write("4A", 7, "RoutingClient", "isRefreshing = false;", "");

        assertThat(grade("4Atask7"))
                .contains("Fix this first: step 4A, task 7 of 8")
                .doesNotContain("task 5");
    }

    @Test
    @Tag("release")
    void aWholeStepBeginsAtItsFirstWrongTask() {
        write("4A", 7, "RoutingClient", "isRefreshing = false;", "");

        assertThat(grade("4A")).contains("Fix this first: step 4A, task 5 of 8");
    }

    @Test
    @Tag("ci")
    void aCheckThatReachesALaterGapSaysWhatHasCalledItAndDrawsTheRun() {
        write("4A", 3, "ShardApplication", "group.serves(bucket) ? store.read", "bucket >= 0 ? store.read");

        assertThat(grade(/* brief= */ false, "4Atask3"))
                .contains(
                        "Fix this first: step 4A, task 3 of 8", "has reached BucketKeys.of, which is not written yet.")
                .contains("This check does not need that method, which belongs to step 4A, task 4 of 8")
                .contains("It was called at ", "picture file:");
    }

    @Test
    @Tag("ci")
    void aForgottenTimerThatLeadsIntoALaterGapIsAFailure() {
        write("2B", 2, "Client", "context.cancelTimer(ATTEMPT_TIMER);", "");

        assertThat(grade("2Btask2"))
                .contains("Fix this first", "has reached Client.attemptTimedOut", "handled timer attempt")
                .doesNotContain("end the attempt, and try another server");
    }

    @Test
    @Tag("ci")
    void anUnwrittenMethodOfTheStudentFailsOnlyTheCheckThatTheyName() {
        write("2B", 2, "Client", "context.cancelTimer(ATTEMPT_TIMER);", "");
        edit("Client", "attemptTimedOut", "onTimeout");

        assertThat(grade("2Btask2"))
                .contains("Fix this first", "has reached Client.onTimeout", "handled timer attempt");
        assertThat(grade(LabTask.named("2Btask2").orElseThrow().tests().toArray(String[]::new)))
                .doesNotContain("Fix this first");
    }

    @Test
    @Tag("ci")
    void aTimerThatOutlivesItsCommandFailsTheCheckOfTheTaskThatEndsCommands() {
        write("4A", 5, "RoutingClient", "context.cancelTimer(ATTEMPT_TIMER);", "");

        assertThat(grade("4Atask5")).contains("Fix this first", "does not become idle", "rule 4A.14");
    }

    @Test
    @Tag("ci")
    void aServerThatKnowsNoLeaderMustNotConfirmADeletion() {
        write(
                "4D",
                1,
                "ShardKv",
                ".setError(TransferError.NOT_LEADER)",
                ".setError(notLeader.leaderHint().isEmpty() ? TransferError.OK : TransferError.NOT_LEADER)");

        assertThat(grade("4Dtask1")).contains("Fix this first: step 4D, task 1 of 2", "4D.5");
    }

    @Test
    @Tag("ci")
    void aNamedCheckHasItsFailureAndHintEvenIfAllItsTodoCommentsRemain() {
        new TaskStages(HOME, LabStep.named("4B")).write(5, repository);

        assertThat(grade(/* brief= */ false, "4Btask6"))
                .contains("has called ShardKv.proposeNoOpIfNeeded", "violated LIVENESS", "./lab hint");
    }

    @Test
    @Tag("ci")
    void aConstructorThatNeedsNoCodeIsNotNamed() {
        write("2D", 2, "PendingReads", "peers.forEach(peer -> confirmedRounds.put(peer, 0L));", "// TODO 2D");
        edit("RaftNode", "follower.peer(), round)", "follower.peer(), leader.pendingReads().round())");

        assertThat(grade(/* brief= */ false, "2Dtask2"))
                .contains("rule 2D.3", "./lab hint")
                .doesNotContain("only the code of the skeleton", "methods to write");
    }

    @Test
    @Tag("ci")
    void aFailedCheckRunsNoTestOfAnEarlierStep() {
        write("4B", 1, "GroupState", "BUCKET_PREFIX.size()", "0");

        assertThat(grade("4Btask1")).contains("Fix this first: step 4A, task 2 of 8", "4B failed");
        assertThat(failedTests).isNotEmpty().allMatch(test -> test.step().equals("4B"));
    }

    @Test
    @Tag("ci")
    void aCheckEndsWithItsResultAndHasNoSumOfPoints() {
        write("4A", 4, "BucketKeys", "substring(CLIENT_KEY_OFFSET)", "substring(CLIENT_KEY_OFFSET - 1)");

        assertThat(grade("4Atask4")).doesNotContain("total").endsWith("of 2 tests passed; the check has not passed ");
        assertThat(grade("4Atask1")).doesNotContain("total").endsWith("2 of 2 tests passed; the check has passed ");
    }

    @Test
    @Tag("ci")
    void anExceptionInStatusIsNotBlamedOnTheCurrentMessage() {
        write("4A", 4, "BucketKeys", "substring(CLIENT_KEY_OFFSET)", "substring(CLIENT_KEY_OFFSET + 1)");

        assertThat(grade("keysOfDifferentBucketsNeverCollide"))
                .contains("was asked for its status")
                .doesNotContain("AppendEntries");
    }

    @Test
    @Tag("ci")
    void aTaskThatContinuesARuleDoesNotLeadToTheTaskThatStatesIt() {
        write("4A", 8, "RoutingClient", "startAttempt(pending, true);", "context.cancelTimer(ATTEMPT_TIMER);");

        assertThat(grade(/* brief= */ false, "4Atask8"))
                .contains("Fix this first: step 4A, task 8", "rule 4A.14")
                .doesNotContain("2B.16", "4Atask6", "4Atask7");
    }

    @Test
    @Tag("ci")
    void aBucketNumberThatIsLoadedWronglyIsNotBlamedOnTheMissingKeys() {
        write("4A", 2, "GroupState", "BUCKET_PREFIX.size()", "0");

        assertThat(grade("4Atask2")).contains("4A failed", "rule 4A.9").doesNotContain("task 4");
    }

    @Test
    @Tag("ci")
    void aRepeatedDeleteMustGetOk() {
        PlantedBug bug = new PlantedBug(
                repository, "4Dtask1", "ShardKv", "GONE \\? TransferError.OK", "GONE ? TransferError.TIMEOUT");

        assertThat(bug.outcome.finding().rules()).contains("4D.5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"push", "outbox"})
    @Tag("release")
    void anIndependentDesignPassesTheChecks(String name) {
        Design.Compiled design = Design.named(name).compileIn(repository);

        assertThat(RunFixture.CATALOGUE.allWithChecks())
                .filteredOn(test -> test.lab().equals("lab4") && test.points() == 0 && LabTask.isCheck(test.name()))
                .isNotEmpty()
                .flatMap(test -> design.failures(test.name(), 1, test.runs()))
                .isEmpty();
    }

    @Test
    @Tag("release")
    void theChecksFindAKeptCopyAlthoughTheLeaderActsOnlyWhenItPolls() {
        write(
                "4D",
                1,
                "BucketMetadata",
                "Optional.empty(), previousOwner, chunk",
                "frozenCopyInfo, previousOwner, chunk");
        edit("ShardKv", "traceAdoption(next.version());\n            runBackgroundTasksNow();", "");

        assertThat(List.of(grade("4Btask4"), grade("4Dtask1"))).allMatch(report -> report.contains("HANDOVER"));
    }

    @Test
    @Tag("ci")
    void theCheckOfRetriesFindsAPauseThatOutlastsItsCommand() {
        write("2B", 3, "Client", "setTimer(ATTEMPT_TIMER, remainingBackoff", "setTimer(\"pause\", remainingBackoff");

        assertThat(grade("2Btask3")).contains("again, although it has reported its result");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "throw new UnsupportedOperationException();"})
    @Tag("ci")
    void theServiceOfTheReferenceNeedsNoReadIndexBeforeStep2D(String body) {
        new TaskStages(HOME, LabStep.named("1D")).write(4, repository);
        edit(
                "RaftNode",
                "throw new TodoException(\"2D\", \"confirm leadership, then return the commit index\");",
                body);
        ImplementationChoice choice = ImplementationChoice.all("reference").with(Layer.RAFT, repository.toString());

        assertThat(grade(choice, /* brief= */ true, "aSnapshotReplacesTheWholeState"))
                .contains("total 1/1");
    }

    @Test
    void aCheckOfStep2DDoesNotGradeLab1ButATestWithPointsDoes() {
        // the name of the folder makes the code new, so that no result of lab 1 is in the cache
        write(
                "2D",
                2,
                "PendingReads",
                "class PendingReads",
                "/* " + repository.getFileName() + " */ class PendingReads");

        assertThat(grade("2Dtask1")).contains("next is task 2");
        assertThat(earlierLabs).isEmpty();

        grade(RunFixture.CATALOGUE.select(List.of("2D")).get(0).name());
        assertThat(earlierLabs).containsExactly("lab1");
    }

    @Test
    @Tag("ci")
    void theCheckOfProposalsJudgesNoTimeout() {
        PlantedBug.write(repository, "lab2", "Replica", "isTimerSet = false;", "");
        assertThat(passesInLab2("anAcceptedCommandHasNoOutcomeYet")).isTrue();
        assertThat(passesInLab2("requestsTimeOutHoweverManyArePending")).isFalse();
    }

    private boolean passesInLab2(String name) {
        TestCase test = RunFixture.test(name);
        CompiledLayers classes = RunFixture.onReference(repository, Layer.KV, test.layers());
        TestRunner runner = new TestRunner(new Implementations(classes));
        return runner.execute(RunFixture.request(test.method(), classes)).hasPassed();
    }

    /** Writes the first tasks of a step, with one change. */
    private void write(String step, int done, String type, String correct, String wrong) {
        new TaskStages(HOME, LabStep.named(step)).write(done, repository);
        edit(type, correct, wrong);
    }

    private void edit(String type, String correct, String wrong) {
        Path file = Stream.of(Layer.values())
                .map(layer -> SourceTree.ofStudent(repository, layer).folder().resolve(type + ".java"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        assertThat(FileAccess.read(file)).contains(correct);
        FileAccess.write(file, FileAccess.read(file).replace(correct, wrong));
    }

    private String grade(String... targets) {
        return grade(/* brief= */ true, targets);
    }

    private String grade(boolean brief, String... targets) {
        LabStep step = LabStep.named(RunFixture.test(targets[0]).step());
        return grade(RunFixture.onlyStep(step, repository), brief, targets);
    }

    private String grade(ImplementationChoice choice, boolean brief, String... targets) {
        List<TestCase> tests = RunFixture.CATALOGUE.select(List.of(targets));
        LabStep step = LabStep.named(tests.get(0).step());
        List<LabTask> tasks = Stream.of(targets)
                .flatMap(target -> LabTask.named(target).stream())
                .toList();
        GradingProgress progress = new GradingProgress() {
            @Override
            public void advanced(long completed, long total, long events) {}

            @Override
            public void gradingEarlierLab(String lab) {
                earlierLabs.add(lab);
            }

            @Override
            public void failed(TestCase test, Finding finding) {
                failedTests.add(test);
            }
        };
        Selection selection =
                Selection.in(RunFixture.CATALOGUE, tests, tasks).withRandomRuns(targets[0].equals(step.name()) ? 1 : 0);
        GradingRequest request = GradingRequest.of(HOME, Purpose.PRACTICE, choice, selection)
                .with(brief ? GradingRequest.Detail.VERDICT : GradingRequest.Detail.FULL)
                .runWith(Optional.empty(), 1);
        StringWriter screen = new StringWriter();
        GradeReport report = Grading.execute(request, progress).report();
        new TextReport(new PrintWriter(screen), HOME, TextReport.Extent.DETAILS)
                .withChecks(tasks, /* hasOtherTargets= */ false)
                .print(report, 1);
        return screen.toString().replaceAll("\\s+", " ");
    }
}
