// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Layer;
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

/** Prints a {@link GradeReport} as text. */
public final class TextReport {
    /** Width of the report in columns. */
    public static final int WIDTH = 100;

    private static final int MAX_REASON_LENGTH = 400;
    private static final Pattern PLACE_IN_CODE = Pattern.compile("\\w+\\.java:\\d+");

    private final PrintWriter out;
    private final Path home;
    private final boolean showsCoverage;

    /** The reasons of failures that were already printed, each with the step in which it was printed first. */
    private final Map<Text, String> printedReasons = new HashMap<>();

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

    /** Prints {@code report}; the grading took {@code wallSeconds}. */
    public void print(GradeReport report, double wallSeconds) {
        report.shownNotes().forEach(note -> out.println(Text.format("report.note", note)));
        for (GradeReport.Lab lab : report.labs()) {
            out.println();
            printWithPoints(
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

    private void printWithPoints(String text, long score, long max, long bonus) {
        if (max + bonus == 0) {
            out.println(text);
            return;
        }
        String points = GradeReport.scoreText(score, max, bonus).shown();
        out.println(text + " ".repeat(Math.max(1, WIDTH - Columns.width(text) - Columns.width(points))) + points);
    }

    private void printStep(GradeReport.Step step) {
        printWithPoints(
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
    }

    private void printBelowStep(List<String> lines) {
        lines.forEach(line -> out.println("      " + line));
    }

    /** In a hunt, the name of a task would give away the place of the bug. */
    private boolean namesTasksOf(GradeReport.Lab lab) {
        return !LabHome.isHunt(home) && !lab.layers().values().stream().allMatch("reference"::equals);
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
                .orElseGet(() -> failure.wasSkipped() ? failure.facts() : GradeReport.Failure.skipped(failure.facts()));
    }

    /** Prints a reason, shortened if it is long. {@link #printPrimaryFailure} describes one failure in full. */
    private void printReason(GradeReport.Failure failure) {
        String reason = GradeReport.Failure.shownLine(failure.reason());
        if (reason.length() > MAX_REASON_LENGTH) {
            int end = Math.max(reason.lastIndexOf(". ", MAX_REASON_LENGTH), reason.lastIndexOf('。', MAX_REASON_LENGTH));
            reason = end > MAX_REASON_LENGTH / 3
                    ? reason.substring(0, end + 1) + " …"
                    : reason.substring(0, MAX_REASON_LENGTH) + "…";
        }
        out.println("             " + (failure.property() == null ? "" : failure.property() + ": ") + reason);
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
                "      " + Columns.padded(mark, 4) + " "
                        + (isRepeated ? Text.format("report.repeated", test.shownTitle()) : test.shownTitle()),
                test.earned(),
                test.points(),
                test.bonus());
        if (test.status() == Status.NOT_STARTED) {
            print(13, Text.of("report.to-do", test.failure().shownMessage()));
        } else if (test.failure() != null && printedReasons.putIfAbsent(reasonKey(test), test.step()) == null) {
            printReason(test.failure());
        }
        Map<String, Long> counts = test.coverage();
        if (test.status() == Status.PASSED && counts.containsKey("searchedRuns")) {
            print(
                    13,
                    Text.of(
                            "report.searched",
                            counts.get("searchedRuns"),
                            counts.get("searchedDisturbances"),
                            counts.get("searchedTurns")));
        } else if (showsCoverage && !test.coverage().isEmpty()) {
            print(13, Text.of("report.coverage", test.runs(), test.coverage()));
        }
    }

    /** Describes only one failure in detail, because students fix one bug at a time. */
    private void printPrimaryFailure(GradeReport report) {
        PrimaryFailure.of(report).ifPresent(test -> {
            printFailure(test, test.failure());
            int more = PrimaryFailure.failedTests(report).size() - 1;
            if (more > 0) {
                out.println();
                out.println(Text.format("report.more-failed", more));
            }
        });
    }

    private void printFailure(GradeReport.Test test, GradeReport.Failure failure) {
        out.println();
        out.println(Text.format("report.fix-first", test.step(), test.shownTitle()));
        Paragraphs paragraphs = new Paragraphs(out, WIDTH);
        if (failure.property() != null) {
            paragraphs.printViolated(failure.property());
            paragraphs.print(Text.format("report.label-layer"), failure.layer());
        }

        Optional<CodeSummary> code =
                Optional.ofNullable(failure.picture()).map(home::resolve).flatMap(CodeSummary::readBeside);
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
        if (failure.hint() != null) {
            paragraphs.print(Text.format("report.label-hint"), Text.format("report.more-hints", failure.shownHint()));
        }
        List<String> rules = failure.rulesToFix(test.step());
        if (!rules.isEmpty() && !LabHome.isHunt(home)) { // a hunt reveals the rule when it ends
            paragraphs.print(Text.format("report.label-rule"), describeRules(rulesOfFaultyLayer(test, rules)));
        }
        Optional.ofNullable(test.step())
                .flatMap(LabStep::find)
                .ifPresent(step -> new FailureOrigin(step, test.name(), failure.cause())
                        .print(paragraphs, home, code, failure.finding()));
        paragraphs.print(Text.format("report.label-handout"), failure.shownHandout());
        paragraphs.printCommand(Text.format("report.label-replay"), failure.replay());
        paragraphs.print(Text.format("report.label-trace"), failure.trace());
        if (failure.picture() != null) {
            String address = home.resolve(failure.picture()).toUri().toString();
            paragraphs.print(Text.format("report.label-picture"), address);
        }
    }

    /** The clients of labs 2 and 4 share their findings, for example, but each has its own rules. */
    private static List<String> rulesOfFaultyLayer(GradeReport.Test test, List<String> rules) {
        List<String> ofLayer = Optional.ofNullable(test.step()).flatMap(LabStep::find).stream()
                .flatMap(step -> LabDescription.named(step.lab()).layers().stream())
                .filter(layer -> layer.label().equals(test.failure().layer()))
                .flatMap(layer -> rules.stream().filter(rule -> isRuleOf(layer, rule)))
                .toList();
        return ofLayer.isEmpty() ? rules : ofLayer;
    }

    private static boolean isRuleOf(Layer layer, String rule) {
        return LabStep.find(rule.split("\\.", 2)[0])
                .filter(step -> step.changes(layer.lab()))
                .isPresent();
    }

    private static String describeRules(List<String> rules) {
        Text ids = rules.size() == 1 ? Text.list(rules) : Text.of("report.one-of-rules", Text.list(rules));
        return rules.get(0).startsWith(Finding.GENERAL_RULE_PREFIX)
                ? Text.format("report.general-rule", ids, Text.page(Finding.GENERAL_RULES_SECTION))
                : ids.shown();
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
                number("%,.0f", events / Math.max(0.001, wallSeconds)),
                report.seed() == 0 ? Text.of("report.secret") : report.seed()));
        if (report.max() + report.bonus() > 0) {
            printWithPoints(Text.format("report.total"), report.score(), report.max(), report.bonus());
        } else {
            long passed = report.allTests()
                    .filter(test -> test.status() == Status.PASSED)
                    .count();
            out.println(Text.format(
                    "report.total-without-points", passed, report.allTests().count()));
        }
    }
}
