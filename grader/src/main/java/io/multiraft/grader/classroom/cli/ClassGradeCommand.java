// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ClassGrading;
import io.multiraft.grader.classroom.GraderVersion;
import io.multiraft.grader.classroom.Part;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.submission.Submission;
import io.multiraft.grader.options.ExitCode;
import io.multiraft.grader.options.LabHome;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.sim.UntrustedText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Grades all submissions for a lab. */
@Command(
        name = "grade",
        headerHeading = "Example: ./lab class grade lab1 submissions%n%n",
        description =
                "Grade all submissions for a lab. If the command was interrupted, enter it again: submissions that"
                        + " already have a result are not graded again.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ClassGradeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "LAB", description = "Lab to grade, for example lab1.")
    private String lab;

    @Parameters(
            index = "1",
            paramLabel = "SUBMISSIONS",
            description =
                    "Folder with one folder, archive (zip, tar, tar.gz) or Git repository for each student or team.")
    private Path submissions;

    @Option(
            names = {"--out", "--results"},
            paramLabel = "DIR",
            description = "Folder for the results. Default: ${DEFAULT-VALUE}.",
            defaultValue = ClassOptions.DEFAULT_RESULTS)
    private Path results;

    @Mixin
    private ClassGradingOptions options;

    @Option(
            names = "--part",
            paramLabel = "I/N",
            description = "Grade only a part of the submissions, for example 2/4 on the second of four machines.",
            defaultValue = "1/1")
    private String part;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Number of submissions to grade at the same time. Default: the number of processors.")
    private Integer jobs;

    @Option(
            names = "--accept-changed-code",
            description = "Also grade submissions in which given code was changed. The changes have no effect.")
    private boolean acceptsChangedCode;

    private final Map<Status, Integer> submissionsByStatus = new EnumMap<>(Status.class);
    private int completed;
    private int newResults;
    private int total;
    private long startNanos;

    @Override
    public Integer call() {
        if (jobs != null && jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        List<TestCase> tests = ClassOptions.testsOf(lab);
        ResultFolder resultFolder = new ResultFolder(results);
        List<Submission> all = Submission.in(submissions, resultFolder.submissionFiles(lab));
        Settings settings = options.settings(lab, GraderVersion.of(tests));
        Sandbox.Mode sandbox = options.checkSandbox(settings, spec.commandLine().getErr());
        int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
        ClassGrading.Plan plan = new ClassGrading.Plan(settings, Part.parse(part), threads, acceptsChangedCode);
        total = plan.part().of(all).size();
        printLine("grading " + total
                + (total == 1 ? " submission" : " submissions, " + Math.min(total, threads) + " at a time")
                + (RunSeeds.from(settings.seed()).isSecret()
                        ? ", with a secret seed"
                        : ", with a seed that students know"));
        startNanos = System.nanoTime();
        ClassGrading grading = new ClassGrading(LabHome.path(), resultFolder, tests, options.timeLimit(), sandbox);
        grading.grade(all, plan, this::handleResult);
        List<String> others = grading.otherSubmissions(all);
        printSummary(others, grading.withOtherSettings(others, settings));
        return submissionsByStatus.containsKey(Status.ERROR) ? ExitCode.INTERNAL_ERROR : ExitCode.OK;
    }

    private void handleResult(SubmissionResult result, boolean isNew) {
        completed++;
        submissionsByStatus.merge(result.status(), 1, Integer::sum);
        if (isNew) {
            newResults++;
            printLine(String.format(
                    Locale.ROOT,
                    "%d/%d  %s  %s%s",
                    completed,
                    total,
                    result.submission(),
                    ClassOptions.describe(result),
                    remainingTime()));
        }
    }

    /** An estimate that assumes that the remaining submissions take as long as those graded so far. */
    private String remainingTime() {
        if (completed == total) {
            return "";
        }
        Duration remaining = Duration.ofNanos((System.nanoTime() - startNanos) / newResults * (total - completed));
        return remaining.toMinutes() < 2
                ? "  (about " + Math.max(1, remaining.toSeconds()) + " s left)"
                : "  (about " + remaining.toMinutes() + " min left)";
    }

    private void printSummary(List<String> others, List<String> withOtherSettings) {
        printLine("");
        if (newResults < total) {
            printLine((total - newResults) + " of " + total + " submissions already had a result.");
        }
        submissionsByStatus.forEach(
                (status, number) -> printLine(String.format(Locale.ROOT, "%5d %s", number, status.description())));
        if (!others.isEmpty()) {
            printLine("These submissions are not in " + submissions + ", and keep their earlier results: "
                    + UntrustedText.printable(String.join(", ", others)));
        }
        if (!withOtherSettings.isEmpty()) {
            printLine("Warning: " + withOtherSettings.size() + " of these results used another seed, other options or"
                    + " another version of the grader. Grade all folders with the same options.");
        }
        printLine("The results are in " + results + ". To see a table, enter: ./lab class table"
                + (results.equals(Path.of(ClassOptions.DEFAULT_RESULTS)) ? "" : " --results " + results));
    }

    private void printLine(String text) {
        spec.commandLine().getOut().println(text);
    }
}
