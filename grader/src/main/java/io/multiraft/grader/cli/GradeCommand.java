// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.hunt.cli.CurrentHunt;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.plan.GradedWork;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.JUnitXml;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.ProgressLine;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.SubmissionFolder;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs graded tests and reports the points. */
@Command(name = "grade")
final class GradeCommand extends Subcommand {
    @Parameters(paramLabel = "TARGET", descriptionKey = "TARGET", defaultValue = "all")
    private List<String> targets;

    @Mixin
    private AllLayerOptions layers;

    @Option(names = "--seed", paramLabel = "N")
    private Long seed;

    @Option(names = "--schedules", paramLabel = "N", descriptionKey = "schedules-of-grade")
    private Integer schedules;

    @Option(names = "--jobs", paramLabel = "N")
    private Integer jobs;

    @Option(names = "--json", paramLabel = "FILE")
    private Path json;

    @Option(names = "--junit-xml", paramLabel = "FILE")
    private Path junitXml;

    @Option(names = "--coverage")
    private boolean coverage;

    @Option(names = "--brief")
    private boolean brief;

    @Mixin
    private IsolationOptions isolation;

    @Override
    public Integer call() {
        if ((jobs != null && jobs < 1) || (schedules != null && schedules < 1)) {
            throw new IllegalArgumentException(Text.format("cli.schedules-or-jobs-not-positive"));
        }
        GradedWork work = selectedWork();
        List<TestCase> tests = work.tests();
        int workers = jobs != null ? jobs : Runtime.getRuntime().availableProcessors();
        ProgressLine progress = new ProgressLine(err());
        long startNanos = System.nanoTime();
        isolation.decideFor(layers.choice(), LabHome.path());
        Stream.of(json, junitXml).forEach(isolation::requireOtherThanSecret);
        Duration timeLimit = isolation.timeLimit();
        Optional<Sandbox> sandbox = isolation.sandbox(err());
        if (sandbox.isPresent() && tests.stream().anyMatch(TestCase::isScenario)) {
            throw new IllegalArgumentException(Text.format("cli.scenario-isolated"));
        }
        Grading grading = new Grading(
                LabHome.path(),
                layers.choice(),
                isolation.seeds(Optional.ofNullable(seed)),
                sandbox,
                workers,
                progress);
        // a brief report of another folder is that of a submission, and in a hunt, the task would give away the bug
        if (sandbox.isEmpty()
                && !LabHome.isHunt(LabHome.path())
                && (!brief || layers.choice().defaultImplementation().equals("mine"))) {
            grading.findTasksIn(wholeSteps(work));
            grading.describeFailuresOf(namedTasks(work));
            if (hasOnlyChecks(work)) {
                grading.gradeOnlyChecks();
            }
        }
        grading.findFirstMistake();
        ProgressFile savedProgress = new ProgressFile(LabHome.path());
        Supplier<GradeReport> grade = () -> grade(work, grading);
        Optional<GradeReport> report =
                sandbox.isPresent() ? sandbox.get().callWithin(timeLimit, grade) : Optional.of(grade.get());
        progress.clear();
        if (report.isEmpty()) {
            err().println(Text.format("cli.time-limit-reached", timeLimit.toMinutes()));
            return ExitCode.INTERNAL_ERROR;
        }
        if (SubmissionFolder.current().isEmpty()) {
            saveProgress(savedProgress, report.get(), work, grading, sandbox.isPresent());
        }
        return publish(work, report.get(), (System.nanoTime() - startNanos) / 1e9);
    }

    private void saveProgress(
            ProgressFile savedProgress, GradeReport report, GradedWork work, Grading grading, boolean isIsolated) {
        GradeReport ofCode = report.filterTests(test -> !PuzzleGrading.namesOnlyPuzzles(test.step()));
        // A failure of isolated code is not recorded, because ./lab replay would run that code without isolation.
        if (!isIsolated && !work.tests().isEmpty()) {
            savedProgress.recordFailure(
                    ofCode,
                    PrimaryFailure.of(ofCode)
                            .map(test -> grading.requestFor(test.name()))
                            .orElse(layers.choice()));
        }
        // With --schedules, a test may have passed only for lack of runs. The checks of tasks count if they are not
        // random.
        List<String> fixedChecks = work.catalogue().allWithChecks().stream()
                .filter(test -> !test.hasRandomRuns())
                .map(TestCase::name)
                .filter(LabTask::isCheck)
                .toList();
        savedProgress.recordResults(
                schedules == null ? ofCode : ofCode.filterTests(test -> fixedChecks.contains(test.name())));
        long passedBefore = savedProgress.countPassedWithOtherGrader(ofCode);
        if (passedBefore > 0) {
            printLine(Text.format("report.note", Text.of("feedback.passed-with-other-grader", passedBefore)));
        }
    }

    private GradeReport grade(GradedWork work, Grading grading) {
        try {
            return work.grade(
                    grading,
                    schedules == null ? 0 : schedules,
                    brief,
                    layers.choice().defaultImplementation());
        } catch (ImplementationException e) {
            if (e.kind() == ImplementationException.Kind.CODE) {
                SubmissionFolder.current()
                        .ifPresent(folder -> FileAccess.write(
                                folder.compilerErrors(), e.text().shown()));
            }
            if (namedTasks(work).isEmpty() || e.kind() != ImplementationException.Kind.CODE) {
                throw e;
            }
            Text result = Text.verbatim(TextReport.resultOfChecks(namedTasks(work), List.of()));
            throw new ImplementationException(e.kind(), Text.join("text.join.lines", List.of(e.text(), result)));
        }
    }

    /** The steps that are selected as a whole. A task or a test that is named runs alone. */
    private Set<String> wholeSteps(GradedWork work) {
        Set<String> steps = new HashSet<>(LabStep.namesOf(LabStep.REQUIRED));
        work.catalogue().all().stream()
                .filter(test -> !work.tests().contains(test))
                .map(TestCase::step)
                .forEach(steps::remove);
        return steps;
    }

    private boolean hasOnlyChecks(GradedWork work) {
        List<LabTask> tasks = namedTasks(work);
        return !tasks.isEmpty()
                && work.tests().stream()
                        .allMatch(test ->
                                tasks.stream().anyMatch(task -> task.tests().contains(test.name())));
    }

    private List<LabTask> namedTasks(GradedWork work) {
        return Stream.concat(targets.stream(), Stream.of(String.join(" ", targets)))
                .filter(target -> !work.catalogue().course().defines(target))
                .flatMap(target -> LabTask.named(target).stream())
                .distinct()
                .toList();
    }

    private GradedWork selectedWork() {
        TestCatalogue catalogue = new TestCatalogue();
        Optional<CurrentHunt> hunt = CurrentHunt.find();
        if (hunt.isEmpty()) {
            return GradedWork.of(LabHome.path(), catalogue, targets);
        }
        boolean hasTargets = spec.commandLine().getParseResult().hasMatchedPositional(0);
        GradedWork work = GradedWork.of(
                LabHome.path(),
                catalogue,
                hasTargets ? targets : List.of(hunt.get().step()));
        return new GradedWork(catalogue, hunt.get().limit(work.tests(), catalogue), work.puzzles());
    }

    /** Prints and stores {@code report}. Returns the exit code. */
    private int publish(GradedWork work, GradeReport report, double seconds) {
        if (!work.leftOut().isEmpty()) {
            printLine(Text.format("report.note", Text.of("course.left-out", Text.list(work.leftOut()))));
        }
        // a check has tests without points
        List<LabTask> tasks = namedTasks(work);
        boolean areTasksDone = tasks.stream()
                .allMatch(task ->
                        TaskProgress.of(task.step().name(), report.allTests().toList())
                                        .statusOf(task)
                                == GradeReport.Status.PASSED);
        boolean hasOtherTargets = report.allTests()
                .anyMatch(test -> tasks.stream().noneMatch(task -> task.tests().contains(test.name())));
        new TextReport(out(), LabHome.path(), coverage)
                .withChecks(tasks, hasOtherTargets)
                .print(report, seconds);
        boolean isSuccess = finishHunt(work.isSuccess(report) && areTasksDone);

        if (json != null) {
            Json.write(json, report);
        }
        if (junitXml != null) {
            JUnitXml.write(junitXml, report);
        }
        if (report.hasErrors()) {
            return ExitCode.INTERNAL_ERROR;
        }
        return isSuccess ? ExitCode.OK : ExitCode.FAILURE;
    }

    /** Returns whether the command has succeeded. In a hunt, this also depends on the other steps and on the original. */
    private boolean finishHunt(boolean hasPassed) {
        Optional<CurrentHunt> hunt = CurrentHunt.find();
        if (hunt.isEmpty()) {
            return hasPassed;
        } else if (!hasPassed && hunt.get().endIfRestored(out())) {
            return true;
        }
        if (schedules != null && hasPassed) {
            printLine(Text.format("hunt.too-few-runs"));
        }
        boolean isRepairSafe = schedules != null || hunt.get().finish(out(), err());
        return hasPassed && isRepairSafe;
    }
}
