// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Prints a {@link GradeReport} as text. While a grading runs, it can already print the first failure and the steps that
 * have ended. Nothing is printed twice.
 */
public final class TextReport {
    /** Width of the report in columns. */
    public static final int WIDTH = 100;

    /** How much a report shows. */
    public enum Extent {
        /** The first failure, and a line for each step. */
        SUMMARY,
        /** Also each test, the properties, the times and the files. */
        DETAILS,
        /** Also the coverage of each randomized test. */
        COVERAGE
    }

    private final PrintWriter out;
    private final Path home;
    private final Extent extent;
    private final TestLines testLines;
    private final Set<String> printedNotes = new HashSet<>();
    private final Set<String> printedSteps = new HashSet<>();
    private String currentLab = "";
    private boolean hasPrintedFailure;

    private List<LabTask> checkedTasks = List.of();

    /** A check is only a part of a step, so its sums of points would mean nothing. */
    private boolean showsSums = true;

    private boolean isRecorded = true;

    /** {@code home} is the root of the repository, to which the names of files are relative. */
    public TextReport(PrintWriter out, Path home, Extent extent) {
        this.out = out;
        this.home = home;
        this.extent = extent;
        this.testLines = new TestLines(out, extent == Extent.COVERAGE);
    }

    /**
     * Lets the report end with the result of the checks of these {@code tasks}, which the student has named.
     *
     * @param hasOtherTargets whether the student has also named labs, steps or tests
     */
    public TextReport withChecks(List<LabTask> tasks, boolean hasOtherTargets) {
        checkedTasks = tasks;
        showsSums = tasks.isEmpty() || hasOtherTargets;
        return this;
    }

    /** Whether the first failure is recorded for {@code ./lab hint} and {@code ./lab replay}, so that the report can refer to them. */
    public TextReport ofRecordedFailure(boolean recorded) {
        isRecorded = recorded;
        return this;
    }

    /** Prints all of {@code report} that is not printed yet, and the totals. The grading took {@code wallSeconds}. */
    public void print(GradeReport report, double wallSeconds) {
        printFirstFailure(report);
        printSteps(report);
        printTotals(report, wallSeconds);
    }

    /** Describes only one failure, because students fix one bug at a time. */
    public void printFirstFailure(GradeReport report) {
        Optional<GradeReport.Test> first = PrimaryFailure.of(report).filter(any -> !hasPrintedFailure);
        if (first.isEmpty()) {
            return;
        }
        hasPrintedFailure = true;
        printNotes(report);
        GradeReport.Test test = first.get();
        FailureAnswers answers = new FailureAnswers(
                home,
                test.step(),
                test.name(),
                test.failure(),
                report.allSteps()
                        .flatMap(step -> step.unwrittenMethods().stream())
                        .toList());
        Paragraphs paragraphs = new Paragraphs(out, WIDTH);
        out.println();
        out.println(Text.format("report.fix-first", answers.subject()));
        answers.print(paragraphs, commandsFor(test, report));
        if (extent != Extent.SUMMARY || !isRecorded) {
            answers.printDetails(paragraphs, test.shownTitle(), /* withHint= */ !isRecorded);
        }
        out.println();
        out.flush();
    }

    private List<Text> commandsFor(GradeReport.Test test, GradeReport report) {
        GradeReport.Failure failure = test.failure();
        List<Text> commands = new ArrayList<>();
        if (isRecorded && failure.property() != null) {
            commands.add(Text.of(failure.picture() == null ? "report.ask-for-hint" : "report.show-or-hint"));
        }
        LabTask.checkedBy(test.name())
                .filter(task ->
                        !checkedTasks.contains(task) && report.labs().stream().allMatch(this::namesTasksOf))
                .ifPresent(task -> commands.add(Text.of("report.repeat-check", task.command())));
        return commands;
    }

    /** Prints the results of those steps of {@code report} that are not printed yet. */
    public void printSteps(GradeReport report) {
        printNotes(report);
        for (GradeReport.Lab lab : report.labs()) {
            for (GradeReport.Step step : lab.steps()) {
                if (printedSteps.add(lab.lab() + "/" + step.step())) {
                    printHeading(lab);
                    printStep(lab, step);
                }
            }
        }
        out.flush();
    }

    private void printNotes(GradeReport report) {
        report.shownNotes().stream()
                .filter(printedNotes::add)
                .forEach(note -> out.println(Text.format("report.note", note)));
    }

    private void printHeading(GradeReport.Lab lab) {
        if (!currentLab.equals(lab.lab())) {
            currentLab = lab.lab();
            out.println(lab.lab() + (lab.layers().isEmpty() ? "" : "  (" + describe(lab.layers()) + ")"));
        }
    }

    private static String describe(Map<String, String> layers) {
        return UntrustedText.printable(layers.entrySet().stream()
                .map(layer -> layer.getKey() + ": " + layer.getValue())
                .collect(Collectors.joining(", ")));
    }

    private static String number(String format, Number value) {
        return String.format(Locale.ROOT, format, value);
    }

    private void printStep(GradeReport.Lab lab, GradeReport.Step step) {
        String result = "  " + step.step() + "  " + describe(step);
        out.println(showsSums ? TestLines.withPoints(result, step.score(), step.max(), step.bonus()) : result);
        if (step.status() == Status.NOT_STARTED) {
            printBelowStep(NextTaskText.atGap(step));
            return;
        }
        boolean hasPuzzles = LabStep.find(step.step()).isEmpty();
        testLines.print(step, test -> extent != Extent.SUMMARY || hasPuzzles || test.status() == Status.INCONCLUSIVE);
        printBelowStep(CostText.lines(step.costs()));
        if (namesTasksOf(lab)) {
            printBelowStep(NextTaskText.afterTests(step));
        }
    }

    private void printBelowStep(List<String> lines) {
        lines.forEach(line -> out.println("      " + line));
    }

    private boolean namesTasksOf(GradeReport.Lab lab) {
        return Purpose.of(home).namesPlaces() && !lab.layers().values().stream().allMatch("reference"::equals);
    }

    private static String describe(GradeReport.Step step) {
        long passed = countPassed(step.tests());
        int all = step.tests().size();
        return switch (step.status()) {
            case PASSED -> Text.format("report.step-passed", all);
            case FAILED -> Text.format("report.step-with-count", Text.of("report.failed"), passed, all);
            case NOT_STARTED -> Text.format(passed > 0 ? "tasks.in-progress" : "report.not-started");
            case INCONCLUSIVE -> Text.format("report.inconclusive");
            case ERROR -> Text.format("report.step-with-count", Text.of("report.grader-error"), passed, all);
        };
    }

    /** Prints a paragraph with a label, wrapped to the width of the report. */
    public static void printParagraph(PrintWriter out, String label, String text) {
        new Paragraphs(out, WIDTH).print(label, text);
    }

    private void printTotals(GradeReport report, double wallSeconds) {
        out.println();
        int more = PrimaryFailure.failedTests(report).size() - 1;
        if (extent != Extent.SUMMARY) {
            printWork(report, wallSeconds);
        } else if (more > 0) {
            out.println(Text.format("report.more-failed", more));
        }
        if (showsSums && report.max() + report.bonus() > 0) {
            if (report.labs().size() > 1) {
                report.labs().forEach(this::printSum);
            }
            out.println(
                    TestLines.withPoints(Text.format("report.total"), report.score(), report.max(), report.bonus()));
        } else if (showsSums) {
            out.println(Text.format(
                    "report.total-without-points",
                    countPassed(report.allTests().toList()),
                    report.allTests().count()));
        }
        if (!checkedTasks.isEmpty()) {
            out.println(resultOfChecks(checkedTasks, report.allTests().toList()));
        }
    }

    private void printSum(GradeReport.Lab lab) {
        long bonus = lab.steps().stream().mapToLong(GradeReport.Step::bonus).sum();
        out.println(TestLines.withPoints(lab.lab(), lab.score(), lab.max(), bonus));
    }

    private void printWork(GradeReport report, double wallSeconds) {
        long runs = report.allTests().mapToLong(GradeReport.Test::runs).sum();
        long events = report.allTests().mapToLong(GradeReport.Test::events).sum();
        double virtualSeconds =
                report.allTests().mapToDouble(GradeReport.Test::virtualSeconds).sum();
        out.println(Text.format(
                "report.totals",
                runs,
                number("%,d", runs),
                number("%,d", events),
                number("%,.0f", virtualSeconds),
                number("%.1f", wallSeconds),
                showsSums ? Text.of("report.rate", number("%,.0f", events / Math.max(0.001, wallSeconds))) : Text.EMPTY,
                report.seed() == 0 ? Text.of("report.secret") : report.seed()));
    }

    /** The last line of a grading of these {@code tasks}. A test without one of the {@code results} has not passed. */
    public static String resultOfChecks(List<LabTask> tasks, List<GradeReport.Test> results) {
        List<String> tests =
                tasks.stream().flatMap(task -> task.tests().stream()).distinct().toList();
        long passed = countPassed(
                results.stream().filter(test -> tests.contains(test.name())).toList());
        return passed == tests.size()
                ? Text.format("report.check-passed", passed, tests.size())
                : Text.format("report.check-failed", passed, tests.size());
    }

    private static long countPassed(List<GradeReport.Test> tests) {
        return tests.stream().filter(test -> test.status() == Status.PASSED).count();
    }
}
