// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints a {@link GradeReport} as text. */
public final class TextReport {
    /** Width of the report in columns. */
    public static final int WIDTH = 100;

    private static final int LABEL_WIDTH = 12;
    private static final int MAX_REASON_LENGTH = 400;
    private static final Pattern PLACE_IN_CODE = Pattern.compile("\\w+\\.java:\\d+");

    private final PrintWriter out;
    private final Path home;
    private final boolean showsCoverage;

    /** The reasons of failures that were already printed, each with the step in which it was printed first. */
    private final Map<String, String> printedReasons = new HashMap<>();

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
        report.notes().forEach(note -> out.println("note: " + note));
        for (GradeReport.Lab lab : report.labs()) {
            out.println();
            printWithPoints(lab.lab() + "  (" + describe(lab.layers()) + ")", lab.score(), lab.max());
            for (GradeReport.Step step : lab.steps()) {
                printStep(step);
            }
        }
        printPrimaryFailure(report);
        printTotals(report, wallSeconds);
    }

    private static String describe(Map<String, String> layers) {
        StringBuilder text = new StringBuilder();
        layers.forEach((layer, implementation) -> text.append(text.length() == 0 ? "" : ", ")
                .append(layer)
                .append(": ")
                .append(implementation));
        return UntrustedText.printable(text.toString());
    }

    private void printWithPoints(String text, long score, long max) {
        String points = score + "/" + max;
        out.println(text + " ".repeat(Math.max(1, WIDTH - text.length() - points.length())) + points);
    }

    private void printStep(GradeReport.Step step) {
        printWithPoints(
                "  " + step.step() + (step.status() == Status.PASSED ? "" : "  " + describe(step.status())),
                step.score(),
                step.max());
        if (step.status() == Status.NOT_STARTED) {
            printNextTask(step);
            return;
        }
        if (step.tests().size() > 1 && allFailedForSameReason(step.tests())) {
            String earlierStep =
                    printedReasons.putIfAbsent(reasonKey(step.tests().get(0)), step.step());
            out.println("      all " + step.tests().size() + " tests failed for the same reason"
                    + (earlierStep == null ? ":" : " as in step " + earlierStep));
            if (earlierStep == null) {
                printReason(step.tests().get(0).failure());
            }
            return;
        }
        step.tests().forEach(this::printTest);
    }

    private void printNextTask(GradeReport.Step step) {
        // for example "1A: start an election in a new term"
        String stepAndTask = step.tests().stream()
                .filter(test -> test.status() == Status.NOT_STARTED)
                .findFirst()
                .orElseThrow()
                .failure()
                .message();
        out.println("      to do in step " + stepAndTask);
        if (!stepAndTask.startsWith(step.step()) || step.unwrittenMethods().isEmpty()) {
            return; // the task belongs to an earlier step, or all methods of this step are written
        }
        out.println("      methods to write:");
        int placeWidth = 1; // a format must not have a width of 0
        int nameWidth = 1;
        for (UnwrittenMethod method : step.unwrittenMethods()) {
            placeWidth = Math.max(placeWidth, place(method).length());
            nameWidth = Math.max(nameWidth, method.name().length());
        }
        String format = "        %-" + placeWidth + "s  %-" + nameWidth + "s  %s";
        for (UnwrittenMethod method : step.unwrittenMethods()) {
            String line = String.format(format, place(method), method.name(), method.instruction());
            out.println(UntrustedText.printable(line).stripTrailing());
        }
    }

    private static String place(UnwrittenMethod method) {
        return method.file().getFileName() + ":" + method.line();
    }

    private static String describe(Status status) {
        return switch (status) {
            case PASSED -> "passed";
            case FAILED -> "failed";
            case NOT_STARTED -> "not started";
            case INCONCLUSIVE -> "inconclusive";
            case ERROR -> "error in the grader";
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
    private static String reasonKey(GradeReport.Test test) {
        String reason = test.failure().reason();
        Matcher place = PLACE_IN_CODE.matcher(reason);
        return test.failure().property() == Property.CRASH && place.find() ? place.group() : reason;
    }

    /** Prints a reason, shortened if it is long. {@link #printPrimaryFailure} describes one failure in full. */
    private void printReason(GradeReport.Failure failure) {
        String reason = failure.reason();
        if (reason.length() > MAX_REASON_LENGTH) {
            int end = reason.lastIndexOf(". ", MAX_REASON_LENGTH);
            reason = end > MAX_REASON_LENGTH / 3
                    ? reason.substring(0, end + 1) + " …"
                    : reason.substring(0, MAX_REASON_LENGTH) + "…";
        }
        out.println("             " + (failure.property() == null ? "" : failure.property() + ": ") + reason);
    }

    private void printTest(GradeReport.Test test) {
        String mark = switch (test.status()) {
            case PASSED -> "ok  ";
            case FAILED -> "FAIL";
            case NOT_STARTED -> "todo";
            case INCONCLUSIVE -> "inconclusive";
            case ERROR -> "ERROR";
        };
        boolean isRepeated = test.status() != Status.NOT_STARTED
                && test.failure() != null
                && printedReasons.containsKey(reasonKey(test));
        printWithPoints(
                "      " + mark + " " + test.title() + (isRepeated ? " (same reason as an earlier test)" : ""),
                test.earned(),
                test.points());
        if (test.status() == Status.NOT_STARTED) {
            out.println("             to do in step " + test.failure().message());
        } else if (test.failure() != null && printedReasons.putIfAbsent(reasonKey(test), test.step()) == null) {
            printReason(test.failure());
        }
        if (showsCoverage && !test.coverage().isEmpty()) {
            out.println("             coverage of " + Quantity.of(test.runs(), "run") + ": " + test.coverage());
        }
    }

    /** Describes only one failure in detail, because students fix one bug at a time. */
    private void printPrimaryFailure(GradeReport report) {
        PrimaryFailure.of(report).ifPresent(test -> {
            printFailure(test, test.failure());
            int more = PrimaryFailure.failedTests(report).size() - 1;
            if (more > 0) {
                out.println();
                out.println(more + (more == 1 ? " more test" : " more tests")
                        + " failed. Fix the failure above first, it may be the cause.");
            }
        });
    }

    private void printFailure(GradeReport.Test test, GradeReport.Failure failure) {
        out.println();
        out.println("Fix this first (step " + test.step() + "): " + test.title());
        if (failure.property() != null) {
            printIfKnown(
                    "violated", failure.property() + ". " + failure.property().meaning());
            printIfKnown("layer", failure.layer());
        }
        printIfKnown("details", failure.message());
        if (failure.replay() != null) {
            printIfKnown(
                    "time",
                    String.format(
                            Locale.ROOT, "%.3f s of virtual time, event %d", failure.atSeconds(), failure.atEvent()));
        }
        // Only randomized tests have a schedule. For them, failure.story() is the list of faults. For all other tests,
        // it is the list of events.
        printParagraphs(out, WIDTH, failure.schedule() == null ? "events" : "faults", failure.story());
        printIfKnown("hint", failure.hint() == null ? null : failure.hint() + " (For more, enter ./lab hint.)");
        printIfKnown("handout", failure.handout());
        printIfKnown("replay", failure.replay());
        printIfKnown("trace", failure.trace());
        printIfKnown(
                "picture",
                failure.picture() == null
                        ? null
                        : home.resolve(failure.picture()).toUri().toString());
    }

    /** Prints a paragraph with a label, wrapped to the width of the report; prints nothing if {@code text} is null. */
    private void printIfKnown(String label, String text) {
        if (text != null) {
            printParagraph(out, label, text);
        }
    }

    /** Prints a paragraph with a label, wrapped to the width of the report. */
    public static void printParagraph(PrintWriter out, String label, String text) {
        printParagraph(out, WIDTH, label, text);
    }

    /** Prints a paragraph with a label, wrapped to {@code width} columns. */
    public static void printParagraph(PrintWriter out, int width, String label, String text) {
        String indent = String.format("  %-" + (LABEL_WIDTH - 2) + "s", label);
        for (String line : wrapped(text, width - LABEL_WIDTH)) {
            out.println(indent + line);
            indent = " ".repeat(LABEL_WIDTH);
        }
    }

    /** Prints a paragraph for each of the {@code texts}. Only the first one has the label. */
    public static void printParagraphs(PrintWriter out, int width, String label, List<String> texts) {
        for (int i = 0; i < texts.size(); i++) {
            printParagraph(out, width, i == 0 ? label : "", texts.get(i));
        }
    }

    private static List<String> wrapped(String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ", -1)) {
            if (line.length() > 0 && line.length() + 1 + word.length() > width) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.length() == 0 ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }

    private void printTotals(GradeReport report, double wallSeconds) {
        long runs = 0;
        long events = 0;
        double virtualSeconds = 0;
        for (GradeReport.Lab lab : report.labs()) {
            for (GradeReport.Step step : lab.steps()) {
                for (GradeReport.Test test : step.tests()) {
                    runs += test.runs();
                    events += test.events();
                    virtualSeconds += test.virtualSeconds();
                }
            }
        }
        out.println();
        out.println(String.format(
                Locale.ROOT,
                "%,d %s with %,d events and %,.0f s of virtual time took %.1f s (%,.0f events/s). Seed: %s",
                runs,
                runs == 1 ? "run" : "runs",
                events,
                virtualSeconds,
                wallSeconds,
                events / Math.max(0.001, wallSeconds),
                report.seed() == 0 ? "secret" : report.seed())); // GradeReport.seed() is 0 if the seed is secret
        printWithPoints("total", report.score(), report.max());
    }
}
