// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.JUnitXml;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs graded tests and reports the points. */
@Command(
        name = "grade",
        headerHeading = "Example: ./lab grade 1A%n%n",
        description = "Run graded tests and report the points. The failure to fix first is described in detail.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class GradeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "TARGET",
            description = "Tests to run: all, a lab (lab1), a step (1B), or the name or title of a test. Default:"
                    + " ${DEFAULT-VALUE}.",
            defaultValue = "all")
    private List<String> targets;

    @Mixin
    private AllLayerOptions layers;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "Seed from which the seeds of all runs are derived. Default: 1; with --isolated, a new secret.")
    private Long seed;

    @Option(
            names = "--schedules",
            paramLabel = "N",
            description = "Total number of random fault schedules, divided among the tests that use them. Default: each"
                    + " test has its own number.")
    private Integer schedules;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Number of runs at a time; it does not affect the result. Default: the number of processors.")
    private Integer jobs;

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the report to FILE as JSON.")
    private Path json;

    @Option(names = "--junit-xml", paramLabel = "FILE", description = "Also write the report to FILE as JUnit XML.")
    private Path junitXml;

    @Option(
            names = "--coverage",
            description = "Also show how often the randomized tests reached certain situations, for example elections.")
    private boolean coverage;

    @Option(
            names = "--brief",
            description =
                    "Report failures without shrinking their schedules, writing traces and finding the faulty layer. This is"
                            + " faster, and the points are the same.")
    private boolean brief;

    @Mixin
    private IsolationOptions isolation;

    @Override
    public Integer call() {
        if ((jobs != null && jobs < 1) || (schedules != null && schedules < 1)) {
            throw new IllegalArgumentException("--schedules and --jobs must be positive");
        }
        List<TestCase> tests = new TestCatalogue().select(targets);
        int workers = jobs != null ? jobs : Runtime.getRuntime().availableProcessors();
        ProgressLine progress = new ProgressLine(spec.commandLine().getErr());
        long startNanos = System.nanoTime();
        Duration timeLimit = isolation.timeLimit();
        Optional<Sandbox> sandbox = isolation.sandbox(spec.commandLine().getErr());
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
            spec.commandLine()
                    .getErr()
                    .println("lab: the grading reached the time limit of " + timeLimit.toMinutes()
                            + " min. Use --time-limit to allow more time.");
            return ExitCode.FAILURE;
        }
        // A failure of isolated code is not recorded, because ./lab replay would run that code without isolation.
        if (sandbox.isEmpty()) {
            savedProgress.recordFailure(report.get(), layers.choice());
        }
        return publish(report.get(), (System.nanoTime() - startNanos) / 1e9, savedProgress);
    }

    /** Prints and stores {@code report}. Returns the exit code. */
    private int publish(GradeReport report, double seconds, ProgressFile savedProgress) {
        new TextReport(spec.commandLine().getOut(), LabHome.path(), coverage).print(report, seconds);

        // Results with --schedules are not recorded, because a test may have passed only for lack of runs.
        if (schedules == null) {
            savedProgress.recordResults(report);
        }
        if (json != null) {
            Json.write(json, report);
        }
        if (junitXml != null) {
            JUnitXml.write(junitXml, report);
        }
        if (report.hasErrors()) {
            return ExitCode.INTERNAL_ERROR;
        }
        return report.hasFullMarks() ? ExitCode.OK : ExitCode.FAILURE;
    }
}
