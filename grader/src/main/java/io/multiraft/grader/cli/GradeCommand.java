// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.JUnitXml;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
        PuzzleGrading puzzles = PuzzleGrading.of(LabHome.path(), targets);
        List<String> others = targets.stream()
                .filter(target -> !PuzzleGrading.namesOnlyPuzzles(target))
                .toList();
        List<TestCase> tests = others.isEmpty() ? List.of() : new TestCatalogue().select(others);
        int workers = jobs != null ? jobs : Runtime.getRuntime().availableProcessors();
        ProgressLine progress = new ProgressLine(err());
        long startNanos = System.nanoTime();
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
        ProgressFile savedProgress = new ProgressFile(LabHome.path());
        Supplier<GradeReport> grade = () -> grading.grade(tests, schedules == null ? 0 : schedules, brief);
        Optional<GradeReport> report =
                sandbox.isPresent() ? sandbox.get().callWithin(timeLimit, grade) : Optional.of(grade.get());
        progress.clear();
        if (report.isEmpty()) {
            err().println(Text.format("cli.time-limit-reached", timeLimit.toMinutes()));
            return ExitCode.FAILURE;
        }
        // A failure of isolated code is not recorded, because ./lab replay would run that code without isolation.
        if (sandbox.isEmpty() && !tests.isEmpty()) {
            savedProgress.recordFailure(report.get(), layers.choice());
        }
        // Results with --schedules are not recorded, because a test may have passed only for lack of runs.
        if (schedules == null) {
            savedProgress.recordResults(report.get());
        }
        GradeReport whole = puzzles.addTo(report.get(), layers.choice().defaultImplementation());
        return publish(tests, whole, (System.nanoTime() - startNanos) / 1e9);
    }

    /** Prints and stores {@code report}. Returns the exit code. */
    private int publish(List<TestCase> tests, GradeReport report, double seconds) {
        new TextReport(out(), LabHome.path(), coverage).print(report, seconds);

        if (json != null) {
            Json.write(json, report);
        }
        if (junitXml != null) {
            JUnitXml.write(junitXml, report);
        }
        if (report.hasErrors()) {
            return ExitCode.INTERNAL_ERROR;
        }
        // the warm-up and scenarios have no points to lose
        Set<String> optional =
                tests.stream().filter(TestCase::optional).map(TestCase::name).collect(Collectors.toSet());
        boolean optionalTestsPassed = report.allTests()
                .filter(test -> optional.contains(test.name()))
                .allMatch(test -> test.status() == GradeReport.Status.PASSED);
        return report.hasFullMarks() && optionalTestsPassed ? ExitCode.OK : ExitCode.FAILURE;
    }
}
