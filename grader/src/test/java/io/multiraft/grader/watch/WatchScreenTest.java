// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import static io.multiraft.grader.run.RunFixture.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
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
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final List<TestCase> TESTS = new TestCatalogue().select(List.of("1A"));

    private final WatchScreen screen = screen(Optional.empty());

    private static WatchScreen screen(Optional<TestCase> failedBefore) {
        return new WatchScreen(
                HOME, new TestCatalogue(), LabStep.named("1A"), TESTS, failedBefore, StepStart.WITHOUT_GAPS);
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

    private static TestCase voteTest() {
        return Iterables.find(TESTS, test -> test.name().equals("aServerVotesForAtMostOneCandidateInATerm"));
    }

    private String text() {
        return String.join("\n", screen.lines(100));
    }

    @Test
    void theFirstFailureStaysOnTheScreen() {
        screen.failed(TESTS.get(0), votedTwice("n1 voted twice"));
        assertThat(text()).contains("FAILED", TESTS.get(0).title(), "n1 voted twice", "page      is being written");
        screen.finished(failed(TESTS.get(1), "another failure"));
        screen.finished(failed(TESTS.get(0), "n1 voted twice"));
        assertThat(text()).contains("n1 voted twice", ".lab/failures/page.html").doesNotContain("another failure");
        assertThat(screen.failedTest()).contains(TESTS.get(0));
    }

    @Test
    void aShortFailureReplacesALongOne() {
        screen.finished(failed(TESTS.get(0), "a ".repeat(300)));
        screen.finished(failed(TESTS.get(1), "n1 voted twice"));
        assertThat(screen.failedTest()).contains(TESTS.get(1));
    }

    @Test
    void onlyAHuntKeepsThePlaceToItself(@TempDir Path folder) {
        FileAccess.writeAll(folder, SampleFiles.below(SampleFiles.LAB1, SampleFiles.skeleton()));
        assertThat(linesAfterFailureIn(folder)).anyMatch(line -> line.contains("RaftNode"));

        FileAccess.write(folder.resolve(LabHome.HUNT_FILE), "1A");
        assertThat(linesAfterFailureIn(folder)).noneMatch(line -> line.contains("RaftNode"));
    }

    private List<String> linesAfterFailureIn(Path folder) {
        WatchScreen inFolder = new WatchScreen(
                folder, new TestCatalogue(), LabStep.named("1A"), TESTS, Optional.empty(), StepStart.WITHOUT_GAPS);
        inFolder.finished(failed(voteTest(), "n1 voted twice"));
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

        assertThat(String.join("\n", watched.lines(100)))
                .contains("FAILED", "step 1A, task 2")
                .doesNotContain("next step");
    }

    @Test
    void hintsAppearOneByOne() {
        screen.finished(failed(voteTest(), "n1 voted twice"));
        assertThat(text()).contains("?").doesNotContain("Rule 1A.9");
        screen.showNextHint();
        assertThat(text()).contains("Rule 1A.9").doesNotContain("RaftNode.requestVote");
        screen.showNextHint();
        assertThat(text()).containsIgnoringWhitespaces("look at RaftNode.requestVote");
    }

    @Test
    void theNextStepIsOfferedOnlyWhenAllTestsHavePassed() {
        TESTS.subList(1, TESTS.size()).forEach(test -> screen.finished(passed(test)));
        assertThat(text()).doesNotContain("next step");
        screen.finished(passed(TESTS.get(0)));
        assertThat(text()).contains("ALL TESTS PASSED", "n next step");
    }

    @Test
    void aTestThatFailedBeforeIsReportedAsFixedWhenItPasses() {
        WatchScreen next = screen(Optional.of(TESTS.get(2)));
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
        assertThat(text())
                .contains(
                        "TO DO     1A: restart the election timer",
                        "lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java:")
                .doesNotContain("FAILED");
    }

    @Test
    void aStepThatIsNotBegunNeverAppearsAsFailed() {
        LabStep step = LabStep.named("1A");
        WatchScreen skeleton =
                new WatchScreen(HOME, new TestCatalogue(), step, TESTS, Optional.empty(), StepStart.of(HOME, step));
        skeleton.finished(failed(TESTS.get(0), "a stub did nothing"));
        assertThat(String.join("\n", skeleton.lines(100))).doesNotContain("FAILED", "No failure");
        skeleton.finished(
                result(TESTS.get(1), Status.NOT_STARTED, GradeReport.Failure.ofMessage(Text.verbatim("1A: write it"))));
        skeleton.ended();
        assertThat(String.join("\n", skeleton.lines(100)))
                .contains("NOT STARTED", "write it")
                .doesNotContain("FAILED");
        skeleton.finished(passed(TESTS.get(2)));
        assertThat(String.join("\n", skeleton.lines(100))).contains("FAILED", "a stub did nothing");
    }

    @Test
    void whileAStepHasGapsOnlyTheCheckOfTheCurrentTaskIsShownAsFailed() {
        List<TestCase> checks = LabTask.of("4B").stream()
                .map(task -> RunFixture.CATALOGUE.select(List.of(task.check())).get(0))
                .toList();
        WatchScreen halfDone = new WatchScreen(
                HOME,
                RunFixture.CATALOGUE,
                LabStep.named("4B"),
                checks,
                Optional.empty(),
                new StepStart(true, true, List.of()));
        halfDone.finished(passed(checks.get(0)));
        halfDone.finished(failed(checks.get(2), "a later stub did nothing"));
        halfDone.finished(result(
                checks.get(1), Status.NOT_STARTED, GradeReport.Failure.ofMessage(Text.verbatim("4B: write it"))));
        assertThat(String.join("\n", halfDone.lines(100)))
                .contains("task 2 of 6", "write it")
                .doesNotContain("FAILED");

        halfDone.finished(failed(checks.get(1), "the chunk is wrong"));
        assertThat(String.join("\n", halfDone.lines(100))).contains("task 2 of 6", "FAILED", "the chunk is wrong");
    }

    @Test
    void aWrongFirstTaskIsShownAlthoughNoTestHasPassed() {
        List<TestCase> checks = RunFixture.CATALOGUE.select(
                LabTask.of("4B").stream().map(LabTask::check).toList());
        StepStart start = new StepStart(true, true, LabTask.of("4B").get(0).tests());
        WatchScreen begun =
                new WatchScreen(HOME, RunFixture.CATALOGUE, LabStep.named("4B"), checks, Optional.empty(), start);
        begun.finished(failed(checks.get(0), "a version was skipped"));
        begun.finished(result(
                checks.get(1), Status.NOT_STARTED, GradeReport.Failure.ofMessage(Text.verbatim("4B: write it"))));

        assertThat(String.join("\n", begun.lines(100)))
                .contains("task 1 of 6", "FAILED", "a version was skipped")
                .doesNotContain("NOT STARTED");
    }

    @Test
    void theNotesAfterManyCompilerErrorsAreShown() {
        screen.stopped("A.java:1: error\n".repeat(50) + "note: code is compiled with no further libraries\n50 errors");
        assertThat(text()).contains("note: code is compiled with no further libraries", "... 50 errors");
    }

    @Test
    void noLineIsLongerThanTheTerminalIsWide() {
        screen.stopped("RaftNode.java:1: error: " + "x".repeat(200));
        assertThat(text()).contains("RaftNode.java:1: error");
        assertThat(screen.lines(60)).allMatch(line -> line.length() <= 60);
    }
}
