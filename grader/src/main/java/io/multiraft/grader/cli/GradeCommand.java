// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.hunt.cli.CurrentHunt;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.JUnitXml;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

    @Option(names = "--details")
    private boolean details;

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
        long startNanos = System.nanoTime();
        isolation.decideFor(layers.choice(), LabHome.path());
        Stream.of(json, junitXml).forEach(isolation::requireOtherThanSecret);
        Duration timeLimit = isolation.timeLimit();
        GradingRequest request = requestFor(work);
        ProgressFile savedProgress = new ProgressFile(LabHome.path());
        Optional<Sandbox> sandbox = request.isolation();
        boolean recordsFailure = sandbox.isEmpty(); // ./lab replay would run the failure without isolation
        TextReport text = textReport(work, recordsFailure);
        GrowingReport progress =
                new GrowingReport(err(), work, text, Optional.of(savedProgress).filter(any -> recordsFailure));
        Supplier<Grading.Result> grade = () -> grade(work, request, progress);
        Optional<Grading.Result> result =
                sandbox.isPresent() ? sandbox.get().callWithin(timeLimit, grade) : Optional.of(grade.get());
        progress.clear();
        if (result.isEmpty()) {
            err().println(Text.format("cli.time-limit-reached", timeLimit.toMinutes()));
            return ExitCode.INTERNAL_ERROR;
        }
        saveProgress(savedProgress, result.get(), work, recordsFailure && !progress.hasFoundFailure());
        return publish(work, result.get().report(), text, (System.nanoTime() - startNanos) / 1e9);
    }

    private TextReport textReport(GradedWork work, boolean recordsFailure) {
        if (!work.leftOut().isEmpty()) {
            printLine(Text.format("report.note", Text.of("course.left-out", Text.list(work.leftOut()))));
        }
        List<LabTask> tasks = namedTasks(work);
        boolean hasOtherTargets = !work.puzzles().selected().isEmpty()
                || work.tests().stream()
                        .anyMatch(test ->
                                tasks.stream().noneMatch(task -> task.tests().contains(test.name())));
        TextReport.Extent extent = details ? TextReport.Extent.DETAILS : TextReport.Extent.SUMMARY;
        return new TextReport(out(), LabHome.path(), coverage ? TextReport.Extent.COVERAGE : extent)
                .withChecks(tasks, hasOtherTargets)
                .ofRecordedFailure(recordsFailure);
    }

    private GradingRequest requestFor(GradedWork work) {
        Optional<Sandbox> sandbox = isolation.sandbox(err());
        if (sandbox.isPresent() && work.tests().stream().anyMatch(TestCase::isScenario)) {
            throw new IllegalArgumentException(Text.format("cli.scenario-isolated"));
        }
        Selection selection = Selection.in(work.catalogue(), work.tests(), namedTasks(work))
                .withRandomRuns(schedules == null ? 0 : schedules);
        return GradingRequest.of(LabHome.path(), purpose(sandbox.isPresent()), layers.choice(), selection)
                .with(isolation.seeds(Optional.ofNullable(seed)))
                .with(detail(sandbox.isPresent()))
                .runWith(sandbox, jobs != null ? jobs : Runtime.getRuntime().availableProcessors());
    }

    /** Files name the trace of each failure, and {@code ./lab show} must not run isolated code for a postponed page. */
    private GradingRequest.Detail detail(boolean isIsolated) {
        if (brief) {
            return GradingRequest.Detail.FIRST_MISTAKE;
        }
        boolean needsAll = isIsolated || json != null || junitXml != null;
        return needsAll ? GradingRequest.Detail.FULL : GradingRequest.Detail.FIRST_FAILURE;
    }

    /** Whoever isolates code, or asks only for the points of another folder, grades a submission. */
    private Purpose purpose(boolean isIsolated) {
        Purpose ofFolder = Purpose.of(LabHome.path());
        boolean isHandedIn =
                isIsolated || (brief && !layers.choice().defaultImplementation().equals("mine"));
        return ofFolder == Purpose.PRACTICE && isHandedIn ? Purpose.SUBMISSION : ofFolder;
    }

    private void saveProgress(
            ProgressFile savedProgress, Grading.Result result, GradedWork work, boolean recordsFailure) {
        GradeReport ofCode = result.report().filterTests(test -> !PuzzleGrading.namesOnlyPuzzles(test.step()));
        if (recordsFailure && !work.tests().isEmpty()) {
            savedProgress.recordFailure(ofCode, layers.choice()); // forgets a failure that is fixed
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

    private Grading.Result grade(GradedWork work, GradingRequest request, GradingProgress progress) {
        try {
            return work.grade(request, progress);
        } catch (ImplementationException e) {
            if (namedTasks(work).isEmpty() || e.kind() != ImplementationException.Kind.CODE) {
                throw e;
            }
            Text result = Text.verbatim(TextReport.resultOfChecks(namedTasks(work), List.of()));
            throw new ImplementationException(e.kind(), Text.join("text.join.lines", List.of(e.text(), result)));
        }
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
    private int publish(GradedWork work, GradeReport report, TextReport text, double seconds) {
        // a check has tests without points
        List<LabTask> tasks = namedTasks(work);
        boolean areTasksDone = tasks.stream()
                .allMatch(task ->
                        TaskProgress.of(task.step().name(), report.allTests().toList())
                                        .statusOf(task)
                                == GradeReport.Status.PASSED);
        text.print(report, seconds);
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
