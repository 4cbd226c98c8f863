// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Lists the tests of steps, each with its points and a summary of its failure. A reason is printed only once. */
final class TestLines {
    private static final int REASON_INDENT = 13;

    /** Only values of the code under test make a summary longer. */
    private static final int MAX_SUMMARY_LINES = 3;

    private static final Pattern PLACE_IN_CODE = Pattern.compile("\\w+\\.java:\\d+");

    private final PrintWriter out;
    private final boolean showsCoverage;

    /** The reasons of failures that were already printed, each with the first test that had it. */
    private final Map<Text, GradeReport.Test> printedReasons = new HashMap<>();

    TestLines(PrintWriter out, boolean showsCoverage) {
        this.out = out;
        this.showsCoverage = showsCoverage;
    }

    /** {@code text}, with the points at the right edge of the report unless there are none. */
    static String withPoints(String text, long score, long max, long bonus) {
        if (max + bonus == 0) {
            return text;
        }
        String points = GradeReport.scoreText(score, max, bonus).shown();
        return text + " ".repeat(Math.max(1, TextReport.WIDTH - Columns.width(text) - Columns.width(points))) + points;
    }

    /** Prints those tests of {@code step} that are {@code wanted}. */
    void print(GradeReport.Step step, Predicate<GradeReport.Test> wanted) {
        List<GradeReport.Test> tests = step.tests().stream().filter(wanted).toList();
        if (tests.size() > 1 && tests.equals(step.tests()) && haveSameReason(tests)) {
            printCommonReason(tests);
        } else {
            tests.forEach(this::printTest);
        }
    }

    private void printCommonReason(List<GradeReport.Test> tests) {
        GradeReport.Test first = tests.getFirst();
        GradeReport.Test earlier = printedReasons.putIfAbsent(reasonKey(first), first);
        boolean haveFailed = first.status() == Status.FAILED;
        if (earlier != null && haveFailed) {
            print(6, Text.of("report.same-reason-as-step", tests.size(), earlier.step()));
            return;
        }
        print(6, Text.of(haveFailed ? "report.same-reason" : "report.none-has-result", tests.size()));
        printReason(first.failure());
    }

    private static boolean haveSameReason(List<GradeReport.Test> tests) {
        Status status = tests.getFirst().status();
        return (status == Status.FAILED || status == Status.INCONCLUSIVE)
                && tests.stream().allMatch(test -> test.status() == status)
                && tests.stream().map(TestLines::reasonKey).distinct().count() == 1;
    }

    private void print(int indent, Text line) {
        out.println(" ".repeat(indent) + line.shown());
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

    /** A violation gets a summary, because {@link FailureAnswers} describe one in full. Other reasons appear only here. */
    private void printReason(GradeReport.Failure failure) {
        int width = TextReport.WIDTH - REASON_INDENT;
        String reason = failure.property() == null
                ? GradeReport.Failure.shownLine(failure.reason())
                : FailureText.summary(new Finding(failure.property(), failure.reason()), MAX_SUMMARY_LINES * width);
        printIndented(reason);
    }

    private void printIndented(String paragraph) {
        Columns.wrapped(paragraph, TextReport.WIDTH - REASON_INDENT)
                .forEach(line -> out.println(" ".repeat(REASON_INDENT) + line));
    }

    private void printTest(GradeReport.Test test) {
        String mark = switch (test.status()) {
            case PASSED -> Text.format("report.mark-passed");
            case FAILED -> Text.format("report.mark-failed");
            case NOT_STARTED -> Text.format("report.mark-not-started");
            case INCONCLUSIVE -> Text.format("report.inconclusive");
            case ERROR -> Text.format("report.mark-error");
        };
        out.println(withPoints(
                "      " + Columns.padded(mark, 4) + " " + test.shownTitle(),
                test.earned(),
                test.points(),
                test.bonus()));
        if (test.status() == Status.NOT_STARTED) {
            print(REASON_INDENT, Text.of("report.to-do", test.failure().shownMessage()));
        } else if (test.failure() != null) {
            GradeReport.Test earlier = printedReasons.putIfAbsent(reasonKey(test), test);
            if (earlier == null) {
                printReason(test.failure());
            } else {
                printIndented(Text.format("report.repeated", earlier.shownTitle()));
            }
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
}
