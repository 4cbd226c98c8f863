// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import static io.multiraft.grader.run.RunFixture.result;
import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchScreenTest {
    private static final List<TestCase> TESTS = new TestCatalogue().select(List.of("1A"));

    private static final TestCase VOTE_TEST = RunFixture.test("aServerVotesForAtMostOneCandidateInATerm");

    private final WatchScreen screen = screen(HOME, TESTS, StepStart.WITHOUT_GAPS);

    /** The screen of the step to which {@code tests} belong. */
    private static WatchScreen screen(Path home, List<TestCase> tests, StepStart start) {
        return new WatchScreen(
                home, RunFixture.CATALOGUE, LabStep.named(tests.getFirst().step()), tests, Optional.empty(), start);
    }

    private static String textOf(WatchScreen screen) {
        return String.join("\n", screen.lines(100));
    }

    private static GradeReport.Test unwritten(TestCase test) {
        return result(
                test, Status.NOT_STARTED, GradeReport.Failure.ofMessage(Text.verbatim(test.step() + ": write it")));
    }

    private static GradeReport.Test passed(TestCase test) {
        return result(test, Status.PASSED, null);
    }

    private static GradeReport.Test failed(TestCase test, String message) {
        GradeReport.Failure failure = GradeReport.Failure.of(
                votedTwice(message),
                "raft",
                new GradeReport.Failure.Run(1, 1, true, List.of(), null, null, ".lab/failures/page.html", "replay"),
                null,
                "");
        return result(test, Status.FAILED, failure);
    }

    private static Finding votedTwice(String message) {
        Text facts = Text.sentences(Text.verbatim(message), Text.of("raft.voted-twice", "n1", "n2", 1, "n3", 1));
        return new Finding(Property.VOTE_ONCE, facts);
    }

    @Test
    void theFirstFailureStaysOnTheScreen() {
        screen.failed(TESTS.get(0), votedTwice("n1 voted twice"));
        assertThat(textOf(screen))
                .contains("FAILED    step 1A, task 2 of 3", "n1 voted twice", "rule      1A.9")
                .doesNotContain("Press p");
        screen.finished(failed(TESTS.get(1), "another failure"));
        screen.finished(failed(TESTS.get(0), "n1 voted twice"));
        assertThat(textOf(screen)).contains("n1 voted twice", "Press p").doesNotContain("another failure");
        assertThat(screen.failedTest()).contains(TESTS.get(0));
    }

    @Test
    void aShortFailureReplacesALongOne() {
        screen.finished(failed(TESTS.get(0), "a ".repeat(300)));
        screen.finished(failed(TESTS.get(1), "n1 voted twice"));
        assertThat(screen.failedTest()).contains(TESTS.get(1));
    }

    @Test
    void onlyAHuntKeepsTheTaskToItself(@TempDir Path folder) {
        FileAccess.writeAll(folder, SampleFiles.below(SampleFiles.LAB1, SampleFiles.skeleton()));

        assertThat(linesAfterFailureIn(folder)).anyMatch(line -> line.contains("task 2"));
        FileAccess.write(folder.resolve(LabHome.HUNT_FILE), "1A");
        assertThat(linesAfterFailureIn(folder)).noneMatch(line -> line.contains("task 2") || line.contains("1A.9"));
    }

    private List<String> linesAfterFailureIn(Path folder) {
        WatchScreen inFolder = screen(folder, TESTS, StepStart.WITHOUT_GAPS);
        inFolder.finished(failed(VOTE_TEST, "n1 voted twice"));
        return inFolder.lines(100);
    }

    @Test
    @Tag("ci")
    void aStepThatBreaksAnEarlierCheckIsNotLeft(@TempDir Path home) {
        new SkeletonFolder(home).write(Skeleton.upTo("1B", HOME, "lab1"));
        Path file = home.resolve("lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java");
        FileAccess.write(file, FileAccess.read(file).replace("if (votedFor.isPresent() &&", "if (currentTerm < 0 &&"));
        TestCatalogue catalogue = new TestCatalogue();
        LabStep step = LabStep.named("1B");
        List<TestCase> tests = catalogue.select(List.of("1B")).subList(0, 1);
        WatchScreen watched = new WatchScreen(home, catalogue, step, tests, Optional.empty(), StepStart.WITHOUT_GAPS);
        watched.expectEarlierChecks();

        try (WorkersWithSpare workers = new WorkersWithSpare(1)) {
            new StepRun(home, tests, catalogue.checksBefore(step), workers, watched, Runnable::run)
                    .run(StepStart.WITHOUT_GAPS);
        }

        assertThat(textOf(watched)).contains("FAILED", "step 1A, task 2").doesNotContain("next step");
    }

    @Test
    void hintsAppearOneByOne() {
        screen.finished(failed(VOTE_TEST, "n1 voted twice"));
        assertThat(textOf(screen)).doesNotContain("?");
        screen.showNextHint();
        assertThat(textOf(screen)).contains("?").doesNotContain("votedFor belongs");
        screen.showNextHint();
        assertThat(textOf(screen)).contains("votedFor belongs").containsOnlyOnce("1A.9");
    }

    @Test
    void theBarShowsWhatHasPassed() {
        TESTS.forEach(test -> screen.finished(failed(test, "n1 voted twice")));
        assertThat(textOf(screen)).contains("[" + "-".repeat(24) + "] 0 of");

        TESTS.forEach(test -> screen.finished(passed(test)));
        assertThat(textOf(screen)).contains("[" + "#".repeat(24) + "]");
    }

    @Test
    void theScreenSaysWhenATaskIsDone() {
        List<TestCase> check = RunFixture.CATALOGUE.checkOf(LabTask.of("1A").getFirst());
        assertThat(textOf(screen)).doesNotContain("You have finished");

        check.forEach(test -> screen.finished(passed(test)));
        assertThat(textOf(screen)).contains("You have finished task 1 of 3");
    }

    @Test
    void theNextStepIsOfferedOnlyWhenAllTestsHavePassed() {
        TESTS.subList(1, TESTS.size()).forEach(test -> screen.finished(passed(test)));
        assertThat(textOf(screen)).doesNotContain("next step");
        screen.finished(passed(TESTS.get(0)));
        assertThat(textOf(screen)).contains("ALL TESTS PASSED", "n next step");
    }

    @Test
    void aTestThatFailedBeforeIsReportedAsFixedWhenItPasses() {
        WatchScreen next = new WatchScreen(
                HOME,
                RunFixture.CATALOGUE,
                LabStep.named("1A"),
                TESTS,
                Optional.of(TESTS.get(2)),
                StepStart.WITHOUT_GAPS);
        assertThat(next.lines(100)).noneMatch(line -> line.contains("FIXED"));
        assertThat(next.failedTest()).contains(TESTS.get(2));
        next.finished(passed(TESTS.get(2)));
        assertThat(next.lines(100))
                .anyMatch(line ->
                        line.contains("FIXED") && line.contains(TESTS.get(2).title()));
        assertThat(next.failedTest()).isEmpty();
    }

    @Test
    void unwrittenCodeIsATaskAndNotAFailure() {
        GradeReport.Failure task = GradeReport.Failure.of(
                Text.of("run.to-do", "1A", "1A: restart the election timer with a new random timeout"));
        screen.finished(result(TESTS.get(0), Status.NOT_STARTED, task));
        assertThat(textOf(screen))
                .contains(
                        "TO DO     1A: restart the election timer",
                        "lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java:")
                .doesNotContain("FAILED");
    }

    @Test
    void aStepThatIsNotBegunNeverAppearsAsFailed() {
        WatchScreen skeleton = screen(HOME, TESTS, StepStart.of(HOME, LabStep.named("1A")));
        skeleton.finished(failed(TESTS.get(0), "a stub did nothing"));
        assertThat(textOf(skeleton)).doesNotContain("FAILED", "No failure");
        skeleton.finished(unwritten(TESTS.get(1)));
        skeleton.ended();
        assertThat(textOf(skeleton)).contains("NOT STARTED", "write it").doesNotContain("FAILED");
        skeleton.finished(passed(TESTS.get(2)));
        assertThat(textOf(skeleton)).contains("FAILED", "a stub did nothing");
    }

    @Test
    void whileAStepHasGapsOnlyTheCheckOfTheCurrentTaskIsShownAsFailed() {
        List<TestCase> checks = LabTask.of("4B").stream()
                .map(task -> RunFixture.test(task.check()))
                .toList();
        WatchScreen halfDone = screen(HOME, checks, new StepStart(true, true, List.of()));
        halfDone.finished(passed(checks.get(0)));
        halfDone.finished(failed(checks.get(2), "a later stub did nothing"));
        halfDone.finished(unwritten(checks.get(1)));
        assertThat(textOf(halfDone)).contains("task 2 of 6", "write it").doesNotContain("FAILED");

        halfDone.finished(failed(checks.get(1), "the chunk is wrong"));
        assertThat(textOf(halfDone)).contains("FAILED", "the chunk is wrong");
    }

    @Test
    void aWrongFirstTaskIsShownAlthoughNoTestHasPassed() {
        List<TestCase> checks = RunFixture.CATALOGUE.select(
                LabTask.of("4B").stream().map(LabTask::check).toList());
        StepStart start = new StepStart(true, true, LabTask.of("4B").get(0).tests());
        WatchScreen begun = screen(HOME, checks, start);
        begun.finished(failed(checks.get(0), "a version was skipped"));
        begun.finished(unwritten(checks.get(1)));

        assertThat(textOf(begun)).contains("FAILED", "a version was skipped").doesNotContain("NOT STARTED");
    }

    @Test
    void theNotesAfterManyCompilerErrorsAreShown() {
        screen.stopped("A.java:1: error\n".repeat(50) + "note: code is compiled with no further libraries\n50 errors");
        assertThat(textOf(screen)).contains("note: code is compiled with no further libraries", "... 50 errors");
    }

    @Test
    void noLineIsLongerThanTheTerminalIsWide() {
        screen.stopped("RaftNode.java:1: error: " + "x".repeat(200));
        assertThat(textOf(screen)).contains("RaftNode.java:1: error");
        assertThat(screen.lines(60)).allMatch(line -> line.length() <= 60);
    }
}
