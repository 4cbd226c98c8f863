// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.progress.HintText;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.TestCase;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code ./lab watch} shows about the tests of one step, for one version of the code. */
final class WatchScreen {
    private static final int BAR_WIDTH = 24;
    private static final int MAX_COMPILER_LINES = 16;

    /** Number of events of a model-based test that fit on the screen; the HTML page shows all events. */
    private static final int MAX_EVENTS = 8;

    /** The failure that is shown: the first one that was found. */
    private record Failure(
            String test,
            String title,
            Property property,
            String message,
            List<String> events,
            Optional<String> layer,
            Optional<Path> page) {}

    private final Path home;
    private final LabStep step;
    private final List<TestCase> tests;
    private final Optional<TestCase> failedBefore;
    private final Map<String, GradeReport.Test> results = new LinkedHashMap<>();
    private Optional<Failure> failure = Optional.empty();
    private Optional<String> stopReason = Optional.empty();
    private boolean ended;
    private int shownHintLevels;
    private boolean listShown;

    /**
     * The screen at the beginning of a run.
     *
     * @param failedBefore test that failed in the previous run
     */
    WatchScreen(Path home, LabStep step, List<TestCase> tests, Optional<TestCase> failedBefore) {
        this.home = home;
        this.step = step;
        this.tests = tests;
        this.failedBefore = failedBefore;
    }

    void failed(TestCase test, Property property, String message) {
        if (failure.isEmpty()) {
            failure = Optional.of(new Failure(
                    test.name(), test.title(), property, message, List.of(), Optional.empty(), Optional.empty()));
            shownHintLevels = 1;
        }
    }

    void finished(GradeReport.Test test) {
        results.put(test.name(), test);
        boolean isShown =
                failure.filter(shown -> shown.test().equals(test.name())).isPresent();
        if (test.status() == Status.FAILED && (isShown || failure.isEmpty())) {
            shownHintLevels = Math.max(1, shownHintLevels);
            failure = Optional.of(new Failure(
                    test.name(),
                    test.title(),
                    test.failure().property(),
                    test.failure().message(),
                    test.failure().schedule() == null ? test.failure().story() : List.of(),
                    Optional.ofNullable(test.failure().layer()),
                    Optional.ofNullable(test.failure().picture()).map(home::resolve)));
        }
    }

    void ended() {
        ended = true;
    }

    void stopped(String reason) {
        stopReason = Optional.of(reason);
        ended = true;
    }

    void showNextHint() {
        shownHintLevels++;
    }

    void showOrHideList() {
        listShown = !listShown;
    }

    /** The HTML page about the failure that the screen shows; empty while the failure is being analysed. */
    Optional<Path> page() {
        return failure.flatMap(Failure::page);
    }

    /**
     * The test that the student is working on: the one whose failure is on the screen, or else the one that failed in
     * the previous run, as long as it has no new result.
     */
    Optional<TestCase> failedTest() {
        return failure.flatMap(shown -> tests.stream()
                        .filter(test -> test.name().equals(shown.test()))
                        .findFirst())
                .or(() -> failedBefore.filter(test -> !results.containsKey(test.name())));
    }

    /** Whether all tests have passed. */
    boolean isStepComplete() {
        return tests.stream().allMatch(this::hasPassed);
    }

    private boolean isLastStep() {
        return step.next(home).isEmpty();
    }

    private boolean hasPassed(TestCase test) {
        return results.containsKey(test.name()) && results.get(test.name()).status() == Status.PASSED;
    }

    /** The lines of the screen, which are not longer than {@code columns}. */
    List<String> lines(int columns) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int width = Math.min(columns, TextReport.WIDTH);
        long points =
                results.values().stream().mapToLong(GradeReport.Test::earned).sum();
        long max = tests.stream().mapToLong(TestCase::points).sum();
        out.println("Step " + step.name() + ": " + step.title() + ", " + points + " of " + max + " points");
        out.println();
        if (listShown) {
            printList(out);
        } else {
            printState(out, width);
        }
        out.println();
        out.println(progress());
        out.println(keys());
        return text.toString().lines().flatMap(line -> wrap(line, columns)).toList();
    }

    /** Wraps a line that is too long, if possible between two words. */
    private static Stream<String> wrap(String line, int columns) {
        if (line.length() <= columns) {
            return Stream.of(line);
        }
        int blank = line.lastIndexOf(' ', columns);
        int end = blank > columns / 2 ? blank : columns;
        return Stream.concat(
                Stream.of(line.substring(0, end)), wrap(line.substring(end).strip(), columns));
    }

    private void printList(PrintWriter out) {
        for (TestCase test : tests) {
            GradeReport.Test result = results.get(test.name());
            String status = result == null
                    ? ""
                    : result.status() == Status.PASSED ? "ok" : result.status().label();
            out.println(String.format(Locale.ROOT, "  %-12s %s", status, test.title()));
        }
    }

    private void printState(PrintWriter out, int width) {
        Optional<GradeReport.Test> withoutResult = results.values().stream()
                .filter(test -> test.status() != Status.PASSED && test.status() != Status.FAILED)
                .findFirst();
        failedBefore
                .filter(this::hasPassed)
                .ifPresent(test -> TextReport.printParagraph(out, width, "FIXED", test.title()));
        if (stopReason.isPresent()) {
            out.println("  THE CODE CANNOT BE TESTED");
            List<String> message = stopReason.get().lines().toList();
            message.stream().limit(MAX_COMPILER_LINES).forEach(out::println);
            if (message.size() > MAX_COMPILER_LINES) {
                message.stream()
                        .skip(MAX_COMPILER_LINES)
                        .filter(line -> line.startsWith("note: "))
                        .forEach(out::println);
                out.println("... " + message.get(message.size() - 1)); // the number of errors
            }
        } else if (failure.isPresent()) {
            printFailure(out, width, failure.get());
        } else if (withoutResult.isPresent()) {
            printTask(out, width, withoutResult.get());
        } else if (isStepComplete()) {
            out.println("  ALL TESTS PASSED." + (isLastStep() ? "" : " Press n for the next step."));
        } else {
            out.println(results.isEmpty() ? "  Running the tests ..." : "  No failure so far.");
            if (results.isEmpty() && !step.lab().equals("lab1")) {
                out.println("  If you have changed an earlier lab, it is tested first. This can take a minute.");
            }
        }
    }

    private void printFailure(PrintWriter out, int width, Failure shown) {
        TextReport.printParagraph(out, width, "FAILED", shown.title());
        TextReport.printParagraph(out, width, "details", shown.message());
        List<String> events = shown.events();
        TextReport.printParagraphs(
                out, width, "events", events.subList(Math.max(0, events.size() - MAX_EVENTS), events.size()));
        if (!step.lab().equals("lab1")) { // the bug may be in an earlier lab
            shown.layer().ifPresent(layer -> TextReport.printParagraph(out, width, "layer", layer));
        }
        if (shown.property() != null) {
            TextReport.printParagraph(
                    out,
                    width,
                    "violated",
                    shown.property() + ". " + shown.property().meaning());
            HintText hint = HintText.forFailure(
                    home, shown.property(), step.name(), shown.test(), shown.title(), shown.message());
            SourceMethods.locateFrame(home, shown.message())
                    .ifPresentOrElse(
                            place -> TextReport.printParagraph(out, width, "source", place),
                            () -> hint.place()
                                    .ifPresent(place -> TextReport.printParagraph(out, width, "look at", place)));
            printHint(out, width, hint);
        }
        TextReport.printParagraph(
                out,
                width,
                "page",
                shown.page().map(page -> home.relativize(page).toString()).orElse("is being written ..."));
    }

    /**
     * Says why {@code test} has no result. Its message is usually that of a {@code TodoException}, which says what to
     * write next.
     */
    private void printTask(PrintWriter out, int width, GradeReport.Test test) {
        String task = test.failure().message();
        TextReport.printParagraph(out, width, test.status() == Status.NOT_STARTED ? "TO DO" : "NO RESULT", task);
        SourceMethods.unwrittenMethods(home).stream()
                .filter(method -> task.equals(method.step() + ": " + method.instruction()))
                .findFirst()
                .ifPresent(method -> TextReport.printParagraph(
                        out, width, "source", home.relativize(method.file()) + ":" + method.line()));
        TextReport.printParagraph(out, width, "handout", step.handout());
        printHint(out, width, HintText.forStep(home, step.name()));
    }

    private void printHint(PrintWriter out, int width, HintText hint) {
        shownHintLevels = Math.min(shownHintLevels, hint.levels().size());
        String label = "hint";
        for (String level : hint.levels().subList(0, shownHintLevels)) {
            TextReport.printParagraph(out, width, label, level);
            label = "";
        }
    }

    private String progress() {
        long passed = results.values().stream()
                .filter(test -> test.status() == Status.PASSED)
                .count();
        int filled = BAR_WIDTH * results.size() / tests.size();
        return "[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] " + passed + " of " + tests.size()
                + " tests passed" + (ended ? ". Waiting until you save a file." : ", running ...");
    }

    private String keys() {
        return (isStepComplete() && !isLastStep() ? "n next step   " : "")
                + "h hint   p page   r run again   l list   q quit";
    }
}
