// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import com.google.common.collect.Streams;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.progress.HintText;
import io.multiraft.grader.report.FailureAnswers;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.Paragraphs;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What {@code ./lab watch} shows about the tests of one step, for one version of the code. */
final class WatchScreen {
    private static final int BAR_WIDTH = 24;
    private static final int MAX_COMPILER_LINES = 16;

    /** A line of the compiler with a place, or below one. The notes follow the last such line. */
    private static final Pattern PART_OF_ERROR = Pattern.compile("\\.java:\\d+: |^[\\s^]");

    /** The failure that is shown: the clearest one so far. Its page follows when it has been analysed. */
    private record Failure(String step, String test, GradeReport.Failure failure) {
        Finding finding() {
            return failure.finding();
        }
    }

    private final Path home;
    private final Purpose purpose;
    private final TestCatalogue catalogue;
    private final LabStep step;
    private final StepStart start;
    private final List<TestCase> tests;
    private final Optional<TestCase> failedBefore;
    private final Map<String, GradeReport.Test> results = new LinkedHashMap<>();
    private final Map<String, GradeReport.Test> analyses = new LinkedHashMap<>();
    private Optional<Failure> failure = Optional.empty();
    private Optional<String> stopReason = Optional.empty();
    private Optional<String> earlierLab = Optional.empty();
    private Optional<LabTask> brokenTask = Optional.empty();
    private boolean isRepeating;
    private boolean ended;
    private int shownHintLevels;
    private boolean listShown;

    /**
     * The screen at the beginning of a run.
     *
     * @param failedBefore test that failed in the previous run
     */
    WatchScreen(
            Path home,
            TestCatalogue catalogue,
            LabStep step,
            List<TestCase> tests,
            Optional<TestCase> failedBefore,
            StepStart start) {
        this.home = home;
        this.purpose = Purpose.of(home);
        this.catalogue = catalogue;
        this.step = step;
        this.tests = tests;
        this.failedBefore = failedBefore;
        this.start = start;
    }

    /** A run of {@code test} has failed. The result follows when the failure has been analysed. */
    void failed(TestCase test, Finding finding) {
        if (failure.isEmpty() && tests.contains(test) && !start.checksStubs(test.name())) {
            GradeReport.Failure known = GradeReport.Failure.of(finding, null, GradeReport.Failure.Run.NONE, null, null);
            failure = Optional.of(new Failure(test.step(), test.name(), known));
            shownHintLevels = 0;
        }
    }

    void finished(GradeReport.Test test) {
        results.put(test.name(), test);
        List<GradeReport.Test> failed = tests.stream()
                .map(each -> results.get(each.name()))
                .filter(result -> result != null && result.status() == Status.FAILED)
                .toList();
        start.firstToFix(failed, tasks()).ifPresent(this::show);
    }

    /** The failure of {@code test} has been analysed. The choice among the failures rests on their first results. */
    void analysed(GradeReport.Test test) {
        analyses.put(test.name(), test);
        failure.filter(shown -> shown.test().equals(test.name())).ifPresent(any -> show(test));
    }

    private TaskProgress tasks() {
        return TaskProgress.of(step.name(), results.values());
    }

    private void show(GradeReport.Test test) {
        boolean isShown =
                failure.filter(shown -> shown.test().equals(test.name())).isPresent();
        shownHintLevels = isShown ? shownHintLevels : 0;
        failure = Optional.of(new Failure(
                test.step(),
                test.name(),
                analyses.getOrDefault(test.name(), test).failure()));
    }

    /** The tests of the step, in the order of a report. Any thread may call this. */
    List<TestCase> tests() {
        return tests;
    }

    void gradingEarlierLab(String lab) {
        earlierLab = Optional.of(lab);
    }

    /** The checks of earlier steps will run if this step passes, because new code can break them. */
    void expectEarlierChecks() {
        isRepeating = true;
    }

    void earlierCheckFailed(GradeReport.Test test) {
        brokenTask = LabTask.checkedBy(test.name());
        show(test);
    }

    void ended() {
        ended = true;
        isRepeating = false;
    }

    /** The tests have stopped before the end, usually because the code does not compile. */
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
        return shownFailure().map(shown -> shown.failure().picture()).map(home::resolve);
    }

    /**
     * The test that the student is working on: the one whose failure is on the screen, or else the one that failed in
     * the previous run, as long as it has no new result.
     */
    Optional<TestCase> failedTest() {
        return shownFailure()
                .flatMap(shown -> tests.stream()
                        .filter(test -> test.name().equals(shown.test()))
                        .findFirst())
                .or(() -> failedBefore.filter(test -> !results.containsKey(test.name())));
    }

    private List<Status> statuses() {
        return results.values().stream().map(GradeReport.Test::status).toList();
    }

    private Optional<Failure> shownFailure() {
        return failure.filter(found -> start.showsFailure(found.test(), found.finding(), statuses(), ended))
                .filter(found -> !start.hasGaps() || !tasks().canWait(found.test(), found.finding()));
    }

    /** Whether all points are earned. A required step without points can be skipped, and any other must pass. */
    boolean isStepComplete() {
        return !isRepeating && brokenTask.isEmpty() && hasAllPoints();
    }

    private boolean hasAllPoints() {
        boolean onlyPointsMatter =
                catalogue.pointsOf(step) > 0 || catalogue.course().isRequired(step.name());
        return tests.stream().allMatch(test -> hasPassed(test) || (ended && onlyPointsMatter && test.points() == 0));
    }

    private boolean isLastStep() {
        return purpose == Purpose.HUNT || catalogue.stepAfter(step).isEmpty();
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
        out.println(
                max == 0
                        ? Text.format("watch.title-without-points", step.name(), step.title())
                        : Text.format("watch.title", step.name(), step.title(), points, max)
                                + (catalogue.course().isBonus(step.name()) ? " " + Text.format("course.bonus") : ""));
        if (catalogue.course().leavesOut(step.name())) {
            out.println(Text.format("course.left-out", step.name()));
        }
        if (purpose.namesPlaces()) {
            printTasks(out);
        }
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

    /** A failure names the task of its rule, which need not be the one whose check has failed. */
    private void printTasks(PrintWriter out) {
        Streams.findLast(LabTask.of(step.name()).stream().takeWhile(tasks()::isDone))
                .ifPresent(task -> out.println(Text.format("watch.task-done", task.heading())));
        tasks().firstUnfinished()
                .filter(any -> shownFailure().isEmpty())
                .ifPresent(task -> out.println(Text.format("tasks.current", task.heading())));
    }

    /** Wraps a line that is too long, if possible between two words. */
    private static Stream<String> wrap(String line, int columns) {
        if (Columns.width(line) <= columns) {
            return Stream.of(line);
        }
        String words = Columns.wrapped(line, columns).get(0);
        int width = Columns.width(words);
        String first = width > columns / 2 && width <= columns ? words : Columns.start(line, Math.max(2, columns));
        return Stream.concat(
                Stream.of(first), wrap(line.substring(first.length()).strip(), columns));
    }

    private void printList(PrintWriter out) {
        for (TestCase test : tests) {
            GradeReport.Test result = results.get(test.name());
            String status = result == null
                    ? ""
                    : result.status() == Status.PASSED
                            ? Text.format("report.mark-passed")
                            : Text.format("watch.status-"
                                    + (result.status() == Status.FAILED
                                                            && shownFailure().isEmpty()
                                                    ? Status.NOT_STARTED
                                                    : result.status())
                                            .label());
            out.println("  " + Columns.padded(status, 12) + " " + test.shownTitle());
        }
    }

    private void printState(PrintWriter out, int width) {
        Paragraphs paragraphs = new Paragraphs(out, width);
        List<String> check = tasks().firstUnfinished().map(LabTask::tests).orElse(List.of());
        Optional<GradeReport.Test> withoutResult = results.values().stream()
                .filter(test -> test.status() != Status.PASSED && test.status() != Status.FAILED)
                .min(Comparator.comparing(test -> !check.contains(test.name())));
        failedBefore
                .filter(this::hasPassed)
                .ifPresent(test -> paragraphs.print(Text.format("watch.fixed"), test.shownTitle()));
        if (stopReason.isPresent()) {
            out.println("  " + Text.format("watch.cannot-test"));
            List<String> message = stopReason.get().lines().toList();
            message.stream().limit(MAX_COMPILER_LINES).forEach(out::println);
            if (message.size() > MAX_COMPILER_LINES) {
                int last = message.size() - 1;
                int notes = last;
                while (notes > MAX_COMPILER_LINES
                        && !PART_OF_ERROR.matcher(message.get(notes - 1)).find()) {
                    notes--;
                }
                message.subList(notes, last).forEach(out::println);
                out.println("... " + message.get(last)); // the number of errors
            }
        } else if (shownFailure().isPresent()) {
            printFailure(paragraphs, failure.get());
        } else if (withoutResult.isPresent()) {
            if (Status.isNotStarted(statuses())) {
                out.println("  " + Text.format("watch.not-started"));
            }
            printTask(paragraphs, withoutResult.get());
        } else if (isStepComplete() && purpose == Purpose.HUNT) {
            out.println("  " + Text.format("watch.hunt-step-passes"));
        } else if (isStepComplete()) {
            out.println("  " + (isLastStep() ? Text.format("watch.all-passed") : Text.format("watch.all-passed-next")));
        } else if (hasAllPoints()) {
            out.println("  " + Text.format("watch.repeating"));
        } else {
            out.println("  "
                    + (results.isEmpty() || failure.isPresent()
                            ? Text.format("watch.running")
                            : Text.format("watch.no-failure")));
            earlierLab
                    .filter(any -> results.isEmpty())
                    .ifPresent(lab -> out.println("  " + Text.format("run.grading-earlier-lab", lab)));
        }
    }

    private void printFailure(Paragraphs paragraphs, Failure shown) {
        FailureAnswers answers = new FailureAnswers(
                home, shown.step(), shown.test(), shown.failure(), SourceMethods.unwrittenMethods(home));
        // the tasks of the warm-up begin as failures, so that students see their diagrams
        paragraphs.print(
                Text.format(step.isWarmUp() ? "watch.to-do" : "watch.failed"),
                answers.subject().shown());
        answers.print(paragraphs, List.of(Text.of(page().isPresent() ? "watch.page-or-hint" : "watch.ask-for-hint")));
        if (shown.finding().property() != null && shownHintLevels > 0) {
            List<String> rules = shown.failure().brokenRules();
            printHint(
                    paragraphs,
                    HintText.forFailure(
                            Hints.forFinding(shown.failure().cause(), shown.step(), shown.test())
                                    .about(rules),
                            purpose.namesPlaces() ? rules : List.of(),
                            Hints.aboutBook(shown.finding(), LabStep.named(shown.step()), shown.test()),
                            shown.step(),
                            shown.test(),
                            page().flatMap(CodeSummary::readBeside)));
        }
    }

    /**
     * Says why {@code test} has no result. Its message is usually that of a {@code TodoException}, which says what to
     * write next.
     */
    private void printTask(Paragraphs paragraphs, GradeReport.Test test) {
        String task = test.failure().message();
        paragraphs.print(
                test.status() == Status.NOT_STARTED ? Text.format("watch.to-do") : Text.format("watch.no-result"),
                test.failure().shownMessage());
        SourceMethods.unwrittenMethods(home).stream()
                .filter(method -> task.equals(method.step() + ": " + method.instruction()))
                .findFirst()
                .ifPresent(method -> paragraphs.print(
                        Text.format("report.label-source"), home.relativize(method.file()) + ":" + method.line()));
        paragraphs.print(
                Text.format("report.label-handout"),
                Text.page(tasks().firstUnfinished().map(LabTask::handout).orElse(step.handout()))
                        .shown());
        printHint(paragraphs, HintText.forStep(home, step.name()));
    }

    private void printHint(Paragraphs paragraphs, HintText hint) {
        hint.print(paragraphs, shownHintLevels, level -> level == 1 ? Text.format("report.label-hint") : "");
    }

    private String progress() {
        long passed = tests.stream().filter(this::hasPassed).count();
        int filled = (int) (BAR_WIDTH * passed / tests.size());
        return "[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] "
                + (ended
                        ? Text.format("watch.waiting", passed, tests.size())
                        : Text.format("watch.progress", passed, tests.size()));
    }

    private String keys() {
        return (isStepComplete() && !isLastStep() ? Text.format("watch.next-key") + "   " : "")
                + Text.format("watch.keys");
    }
}
