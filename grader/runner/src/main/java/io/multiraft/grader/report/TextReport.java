// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a {@link GradeReport} as text. */
public final class TextReport {
    /** Width of the report in columns. */
    public static final int WIDTH = 100;

    private static final int REASON_INDENT = 13;

    /** Only values of the code under test make a summary longer. */
    private static final int MAX_SUMMARY_LINES = 3;

    private static final Pattern PLACE_IN_CODE = Pattern.compile("\\w+\\.java:\\d+");

    private final PrintWriter out;
    private final Path home;
    private final boolean showsCoverage;

    /** The reasons of failures that were already printed, each with the step in which it was printed first. */
    private final Map<Text, String> printedReasons = new HashMap<>();

    private List<LabTask> checkedTasks = List.of();

    /** A check is only a part of a step, so its sums of points would mean nothing. */
    private boolean showsSums = true;

    private boolean offersMoreHints = true;

    /**
     * Creates a report that is printed to {@code out}.
     *
     * @param home root of the repository, to which the names of files are relative
     * @param showsCoverage whether to print the coverage of each randomized test
     */
    public TextReport(PrintWriter out, Path home, boolean showsCoverage) {
        this.out = out;
        this.home = home;
        this.showsCoverage = showsCoverage;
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

    /** Whether to refer to {@code ./lab hint}, which knows only the failures that were recorded for it. */
    public TextReport offeringMoreHints(boolean offers) {
        offersMoreHints = offers;
        return this;
    }

    /** Prints {@code report}; the grading took {@code wallSeconds}. */
    public void print(GradeReport report, double wallSeconds) {
        report.shownNotes().forEach(note -> out.println(Text.format("report.note", note)));
        for (GradeReport.Lab lab : report.labs()) {
            out.println();
            printWithSum(
                    lab.lab() + (lab.layers().isEmpty() ? "" : "  (" + describe(lab.layers()) + ")"),
                    lab.score(),
                    lab.max(),
                    lab.steps().stream().mapToLong(GradeReport.Step::bonus).sum());
            for (GradeReport.Step step : lab.steps()) {
                printStep(step);
                if (step.status() != Status.NOT_STARTED && namesTasksOf(lab)) {
                    printBelowStep(NextTaskText.afterTests(step));
                }
            }
        }
        printPrimaryFailure(report);
        printTotals(report, wallSeconds);
    }

    private static String describe(Map<String, String> layers) {
        return UntrustedText.printable(layers.entrySet().stream()
                .map(layer -> layer.getKey() + ": " + layer.getValue())
                .collect(Collectors.joining(", ")));
    }

    private void print(int indent, Text line) {
        out.println(" ".repeat(indent) + line.shown());
    }

    private static String number(String format, Number value) {
        return String.format(Locale.ROOT, format, value);
    }

    private void printWithSum(String text, long score, long max, long bonus) {
        if (showsSums) {
            printWithPoints(text, score, max, bonus);
        } else {
            out.println(text);
        }
    }

    private void printWithPoints(String text, long score, long max, long bonus) {
        if (max + bonus == 0) {
            out.println(text);
            return;
        }
        String points = GradeReport.scoreText(score, max, bonus).shown();
        out.println(text + " ".repeat(Math.max(1, WIDTH - Columns.width(text) - Columns.width(points))) + points);
    }

    private void printStep(GradeReport.Step step) {
        printWithSum(
                "  " + step.step() + (step.status() == Status.PASSED ? "" : "  " + describe(step)),
                step.score(),
                step.max(),
                step.bonus());
        if (step.status() == Status.NOT_STARTED) {
            printBelowStep(NextTaskText.atGap(step));
            return;
        }
        if (step.tests().size() > 1 && allFailedForSameReason(step.tests())) {
            String earlierStep =
                    printedReasons.putIfAbsent(reasonKey(step.tests().get(0)), step.step());
            print(
                    6,
                    earlierStep == null
                            ? Text.of("report.same-reason", step.tests().size())
                            : Text.of("report.same-reason-as-step", step.tests().size(), earlierStep));
            if (earlierStep == null) {
                printReason(step.tests().get(0).failure());
            }
            return;
        }
        step.tests().forEach(this::printTest);
        printBelowStep(CostText.lines(step.costs()));
    }

    private void printBelowStep(List<String> lines) {
        lines.forEach(line -> out.println("      " + line));
    }

    private boolean namesTasksOf(GradeReport.Lab lab) {
        return Purpose.of(home).namesPlaces() && !lab.layers().values().stream().allMatch("reference"::equals);
    }

    private static String describe(GradeReport.Step step) {
        boolean isInProgress = step.status() == Status.NOT_STARTED
                && step.tests().stream().anyMatch(test -> test.status() == Status.PASSED);
        return isInProgress ? Text.format("tasks.in-progress") : describe(step.status());
    }

    private static String describe(Status status) {
        return switch (status) {
            case PASSED -> Text.format("report.passed");
            case FAILED -> Text.format("report.failed");
            case NOT_STARTED -> Text.format("report.not-started");
            case INCONCLUSIVE -> Text.format("report.inconclusive");
            case ERROR -> Text.format("report.grader-error");
        };
    }

    private static boolean allFailedForSameReason(List<GradeReport.Test> tests) {
        return tests.stream().allMatch(test -> test.status() == Status.FAILED)
                && tests.stream().map(TextReport::reasonKey).distinct().count() == 1;
    }

    /**
     * Identifies the reason of a failure. Crashes at the same place in the code, such as {@code RaftLog.java:41}, have
     * the same reason, although the rest of the message differs from test to test.
     */
    private static Text reasonKey(GradeReport.Test test) {
        GradeReport.Failure failure = test.failure();
        return failure.arguments().stream()
                .filter(argument -> failure.property() == Property.CRASH)
                .flatMap(argument ->
                        PLACE_IN_CODE.matcher(argument.value().toString()).results())
                .findFirst()
                .map(place -> Text.verbatim(place.group()))
                .orElseGet(() -> factsAsIfSkipped(failure));
    }

    /**
     * The facts of a skipped test are those of the failed test that caused this, after a prefix. Adding the prefix where
     * it is missing makes the two equal.
     */
    private static Text factsAsIfSkipped(GradeReport.Failure failure) {
        boolean hasPrefix = failure.wasSkipped();
        return hasPrefix ? failure.facts() : GradeReport.Failure.skipped(failure.facts());
    }

    /** A violation gets a summary, because {@link #printPrimaryFailure} describes one in full. Other reasons appear only here. */
    private void printReason(GradeReport.Failure failure) {
        int width = WIDTH - REASON_INDENT;
        String reason = failure.property() == null
                ? GradeReport.Failure.shownLine(failure.reason())
                : FailureText.summary(new Finding(failure.property(), failure.reason()), MAX_SUMMARY_LINES * width);
        Columns.wrapped(reason, width).forEach(line -> out.println(" ".repeat(REASON_INDENT) + line));
    }

    private void printTest(GradeReport.Test test) {
        String mark = switch (test.status()) {
            case PASSED -> Text.format("report.mark-passed");
            case FAILED -> Text.format("report.mark-failed");
            case NOT_STARTED -> Text.format("report.mark-not-started");
            case INCONCLUSIVE -> Text.format("report.inconclusive");
            case ERROR -> Text.format("report.mark-error");
        };
        boolean isRepeated = test.status() != Status.NOT_STARTED
                && test.failure() != null
                && printedReasons.containsKey(reasonKey(test));
        printWithPoints(
                "      " + Columns.padded(mark, 4) + " " + test.shownTitle(),
                test.earned(),
                test.points(),
                test.bonus());
        if (test.status() == Status.NOT_STARTED) {
            print(REASON_INDENT, Text.of("report.to-do", test.failure().shownMessage()));
        } else if (isRepeated) {
            print(REASON_INDENT, Text.of("report.repeated"));
        } else if (test.failure() != null && printedReasons.putIfAbsent(reasonKey(test), test.step()) == null) {
            printReason(test.failure());
        }
        Map<String, Long> counts = test.coverage();
        if (test.status() == Status.PASSED && counts.containsKey("searchedRuns")) {
            print(
                    REASON_INDENT,
                    Text.of(
                            "report.searched",
                            counts.get("searchedRuns"),
                            counts.get("searchedDisturbances"),
                            counts.get("searchedTurns")));
        } else if (showsCoverage && !test.coverage().isEmpty()) {
            print(REASON_INDENT, Text.of("report.coverage", test.runs(), test.coverage()));
        }
    }

    /** Describes only one failure in detail, because students fix one bug at a time. */
    private void printPrimaryFailure(GradeReport report) {
        PrimaryFailure.of(report).ifPresent(test -> {
            printFailure(report, test, test.failure());
            int more = PrimaryFailure.failedTests(report).size() - 1;
            if (more > 0) {
                out.println();
                out.println(Text.format("report.more-failed", more));
            }
        });
    }

    private void printFailure(GradeReport report, GradeReport.Test test, GradeReport.Failure failure) {
        out.println();
        out.println(Text.format("report.fix-first", test.step(), test.shownTitle()));
        Paragraphs paragraphs = new Paragraphs(out, WIDTH);
        Optional<CodeSummary> code =
                Optional.ofNullable(failure.picture()).map(home::resolve).flatMap(CodeSummary::readBeside);
        // in a hunt, finding the place is the exercise, and the rule is revealed at its end
        Optional<FailureOrigin> origin = Optional.ofNullable(test.step())
                .flatMap(LabStep::find)
                .filter(step -> Purpose.of(home).namesPlaces() && failure.property() != null)
                .map(step -> new FailureOrigin(
                        step,
                        test.name(),
                        TaskProgress.of(step.name(), report.allTests().toList()).firstUnfinished()));
        List<UnwrittenMethod> open = report.allSteps()
                .flatMap(step -> step.unwrittenMethods().stream())
                .toList();
        List<Rule> rules = origin.isPresent() ? Rule.findAll(failure.brokenRules()) : List.of();

        paragraphs.printAll(
                Text.format("tasks.label"),
                origin.stream()
                        .flatMap(each -> Stream.concat(
                                each.describeTask(rules).stream(),
                                each.describeGap(failure.finding(), code, open).stream()))
                        .map(Text::shown)
                        .toList());
        printFacts(paragraphs, test, code, rules);
        if (failure.hint() != null) {
            String hint = failure.shownHint();
            paragraphs.print(
                    Text.format("report.label-hint"), offersMoreHints ? Text.format("report.more-hints", hint) : hint);
            origin.flatMap(each -> Hints.aboutBook(failure.finding(), each.step(), test.name()))
                    .filter(Hint::isExact)
                    .ifPresent(note -> paragraphs.print(
                            Text.format("tasks.label-book"), note.note().shown()));
        }
        paragraphs.print(
                Text.format("report.label-handout"),
                origin.flatMap(each -> each.handout(rules))
                        .map(section -> Text.page(section).shown())
                        .orElseGet(failure::shownHandout));
        paragraphs.printCommand(Text.format("report.label-replay"), failure.replay());
        paragraphs.print(Text.format("report.label-trace"), failure.trace());
        if (failure.picture() != null) {
            String address = home.resolve(failure.picture()).toUri().toString();
            paragraphs.print(Text.format("report.label-picture"), address);
        }
    }

    /** What the grader has observed, and what it had expected. */
    private void printFacts(
            Paragraphs paragraphs, GradeReport.Test test, Optional<CodeSummary> code, List<Rule> rules) {
        GradeReport.Failure failure = test.failure();
        if (failure.property() != null) {
            if (rules.isEmpty()) {
                paragraphs.printViolated(failure.property());
            } else {
                paragraphs.print(
                        Text.format("report.label-violated"), failure.property().name());
            }
            for (Rule rule : rules) {
                boolean isFirst = rule.equals(rules.get(0));
                paragraphs.print(Text.format(isFirst ? "report.label-rule" : "report.label-or-rule"), rule.quotation());
            }
            if (!rules.isEmpty() && failure.isOnlyCost()) {
                paragraphs.print("", Text.format("report.only-cost"));
            }
            failure.faultyLayer()
                    .filter(faulty ->
                            ownLayers(test).noneMatch(layer -> layer.label().equals(faulty)))
                    .ifPresent(faulty -> paragraphs.print(Text.format("report.label-layer"), faulty));
        }
        FailureText.print(paragraphs, failure.messageText(), failure.firstMistake(), code);
        if (failure.replay() != null) {
            paragraphs.print(Text.format("report.label-time"), timeOf(failure, code));
        }
        // Only randomized tests have a schedule. For them, failure.story() is the list of faults. For all other tests,
        // it is the list of events.
        paragraphs.printAll(
                failure.schedule() == null ? Text.format("report.label-events") : Text.format("report.label-faults"),
                failure.shownStory());
        paragraphs.printAll(Text.format("report.label-printed"), PrintedLines.of(home, failure));
    }

    /** The layers that the lab of {@code test} adds. */
    private static Stream<Layer> ownLayers(GradeReport.Test test) {
        return Optional.ofNullable(test.step()).flatMap(LabStep::find).stream()
                .flatMap(step -> LabDescription.named(step.lab()).layers().stream()
                        .filter(layer -> layer.belongsTo(step.lab())));
    }

    /** A test without a network has calls instead of events, which only its recording counts. Null if there is neither. */
    private static String timeOf(GradeReport.Failure failure, Optional<CodeSummary> code) {
        if (code.filter(CodeSummary::countsCalls).isPresent()) {
            return Text.format("report.at-call", code.get().lastEvent());
        }
        boolean hasEvent = failure.atEvent() > 0
                || code.filter(summary -> !summary.events().isEmpty()).isPresent();
        return hasEvent ? Text.format("report.at", number("%.3f", failure.atSeconds()), failure.atEvent()) : null;
    }

    /** Prints a paragraph with a label, wrapped to the width of the report. */
    public static void printParagraph(PrintWriter out, String label, String text) {
        new Paragraphs(out, WIDTH).print(label, text);
    }

    private void printTotals(GradeReport report, double wallSeconds) {
        long runs = report.allTests().mapToLong(GradeReport.Test::runs).sum();
        long events = report.allTests().mapToLong(GradeReport.Test::events).sum();
        double virtualSeconds =
                report.allTests().mapToDouble(GradeReport.Test::virtualSeconds).sum();
        out.println();
        out.println(Text.format(
                "report.totals",
                runs,
                number("%,d", runs),
                number("%,d", events),
                number("%,.0f", virtualSeconds),
                number("%.1f", wallSeconds),
                showsSums ? Text.of("report.rate", number("%,.0f", events / Math.max(0.001, wallSeconds))) : Text.EMPTY,
                report.seed() == 0 ? Text.of("report.secret") : report.seed()));
        if (showsSums && report.max() + report.bonus() > 0) {
            printWithPoints(Text.format("report.total"), report.score(), report.max(), report.bonus());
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
