// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.FallbackNotes;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.classroom.table.Numbers;
import io.multiraft.grader.hunt.Rubric;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Failure;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The part of a result that a student may see. It contains neither the seed nor the names of hidden tests. All export
 * formats use it.
 *
 * @param submission name of the submission
 * @param gradable false if the submission was not graded; the report then consists of one failed test with the reason
 * @param marks the exact points of the marks of a hunt and of the rules, by the name of the test; {@code report} has them rounded
 */
record StudentReport(String submission, boolean gradable, GradeReport report, Map<String, Double> marks) {
    private static final String HIDDEN_TESTS_NAME = "hiddenTests";
    private static final GradeReport EMPTY = new GradeReport(0, 0, 0, Map.of(), List.of(), List.of());

    /** The name of the step that stands for late days and corrections. */
    static final String RULES = "rules";

    /**
     * A test as the formats list it.
     *
     * @param number its position, for example {@code 2.1} for the first test of the second step
     * @param earned its exact points, for the formats that allow fractions
     */
    record Line(String step, String number, GradeReport.Test test, BigDecimal earned) {
        String title() {
            return step + " " + test.title();
        }

        boolean hasPassed() {
            return test.status() == GradeReport.Status.PASSED;
        }

        String output() {
            return describe(test, Language.ENGLISH);
        }
    }

    /**
     * Removes everything from {@code result} that its student must not see.
     *
     * @param hiddenTests names of hidden tests; the report contains only the sum of their points in each step
     */
    static StudentReport of(SubmissionResult result, Set<String> hiddenTests) {
        if (result.status() == Status.GRADED) {
            return new StudentReport(result.submission(), true, withoutSecrets(result.report(), hiddenTests), Map.of());
        }
        return withoutTests(result.submission(), result.lab(), result.max(), result.translatableReason());
    }

    /** The report about an assignment for which no test has run. */
    static StudentReport withoutTests(String submission, String assignment, long max, Text reason) {
        GradeReport.Test test = test("submission", Text.english("feedback.can-be-graded"), 0, max, reason);
        GradeReport.Step step = new GradeReport.Step(assignment, 0, max, GradeReport.Status.FAILED, List.of(test));
        return new StudentReport(submission, false, EMPTY.with(assignment, step), Map.of());
    }

    /** The complete {@code marks} of a hunt. Each part of the rubric is a test, and so is the remark. */
    static StudentReport ofHunt(String submission, String hunt, MarkSheets.Marks marks) {
        List<GradeReport.Test> tests = new ArrayList<>();
        double sum = 0;
        for (String part : Rubric.PARTS) {
            double mark = marks.points().get(part);
            long rounded = Math.round(sum + mark) - Math.round(sum); // so that the sum is rounded only once
            sum += mark;
            Text loss = mark == Rubric.POINTS_PER_PART
                    ? null
                    : Text.of("feedback.points", Numbers.exact(mark), Rubric.POINTS_PER_PART);
            tests.add(test(part, Text.english("hunt.part." + part), rounded, Rubric.POINTS_PER_PART, loss));
        }
        if (!marks.remark().isEmpty()) {
            String remark = "remark: " + marks.remark();
            tests.add(test(remark, remark, 0, 0, null));
        }
        GradeReport.Status status = GradeReport.Status.worst(Lists.transform(tests, GradeReport.Test::status));
        GradeReport report = EMPTY.with(hunt, GradeReport.Step.of("hunt", status, tests, List.of()));
        return new StudentReport(submission, true, report, marks.points());
    }

    /** This report with one more note. */
    StudentReport withNote(Text note) {
        List<Text> notes = new ArrayList<>(StoredText.or(report.noteTexts(), report.notes()));
        notes.add(note);
        return new StudentReport(submission, gradable, withoutSeed(report, notes, report.labs()), marks);
    }

    /** A report with the points of {@code report}, but without its seed and its layers. */
    private static GradeReport withoutSeed(GradeReport report, List<Text> notes, List<GradeReport.Lab> labs) {
        return new GradeReport(
                report.score(),
                report.max(),
                0,
                Map.of(),
                Lists.transform(notes, Text::toString),
                labs,
                StoredText.all(notes));
    }

    /** This report with one more test, whose points turn the score into {@code grade}. */
    StudentReport withGrade(String assignment, LabGrade grade) {
        double difference = grade.points() - score().doubleValue();
        if (Numbers.exact(difference).equals("0")) {
            return this;
        }
        List<Text> reasons = new ArrayList<>(grade.remarksForStudent());
        if (grade.result() != null) {
            reasons.removeAll(LabGrade.of(grade.result()).remarksForStudent());
        }
        String title = Text.english("feedback.rules-applied", Text.list(reasons));
        GradeReport.Test test = test(title, title, Math.round(grade.points()) - report.score(), 0, null);
        Map<String, Double> exact = new HashMap<>(marks);
        exact.put(title, difference);
        GradeReport.Step step = GradeReport.Step.of(RULES, GradeReport.Status.PASSED, List.of(test), List.of());
        return new StudentReport(submission, true, report.with(assignment, step), exact);
    }

    /** The exact sum of all points. */
    BigDecimal score() {
        double rounding = report.allTests()
                .filter(test -> marks.containsKey(test.name()))
                .mapToDouble(test -> marks.get(test.name()) - test.earned())
                .sum();
        return new BigDecimal(Numbers.exact(report.score() + rounding));
    }

    /** The points that make 100%: the maximum, or the bonus if nothing is required. */
    long outOf() {
        return report.max() == 0 ? report.bonus() : report.max();
    }

    /** A test that has passed if {@code failure} is null. */
    private static GradeReport.Test test(String name, String title, long earned, long points, Text failure) {
        GradeReport.Status status = failure == null ? GradeReport.Status.PASSED : GradeReport.Status.FAILED;
        Failure message = failure == null ? null : Failure.ofMessage(failure);
        return new GradeReport.Test(
                name, title, points, earned, status, 0, 0, 0, 0, Map.of(), null, message, null, null, 0);
    }

    /** All tests, in the order of the report. */
    List<Line> lines() {
        List<Line> lines = new ArrayList<>();
        List<GradeReport.Step> steps = report.allSteps().toList();
        for (int i = 0; i < steps.size(); i++) {
            int number = 0;
            for (GradeReport.Test test : steps.get(i).tests()) {
                String earned = Numbers.exact(marks.getOrDefault(test.name(), (double) test.earned()));
                lines.add(new Line(steps.get(i).step(), (i + 1) + "." + ++number, test, new BigDecimal(earned)));
            }
        }
        return lines;
    }

    /** The {@link PrimaryFailure} of the tests that have failed in a run of their own; or else the first that has not passed. */
    Optional<GradeReport.Test> firstFailure() {
        return report.allSteps()
                .sorted(Comparator.comparing(step -> step.score() >= step.max()))
                .map(step -> step.tests().stream()
                        .filter(StudentReport::hasFailedInOwnRun)
                        .toList())
                .flatMap(failed -> PrimaryFailure.among(failed).stream())
                .findFirst()
                .or(report.allTests().filter(test -> test.failure() != null)::findFirst);
    }

    private static boolean hasFailedInOwnRun(GradeReport.Test test) {
        return test.status() == GradeReport.Status.FAILED
                && test.failure() != null
                && !test.name().equals(HIDDEN_TESTS_NAME)
                && !test.failure().wasSkipped();
    }

    /** The title of {@code test} in the reader's language. */
    static String shownTitle(GradeReport.Test test) {
        return test.name().equals(HIDDEN_TESTS_NAME) ? Text.format("feedback.hidden-tests") : test.shownTitle();
    }

    /** What the student should know about {@code test}, in English or in the reader's language; empty if it has passed. */
    static String describe(GradeReport.Test test, Language language) {
        Failure failure = test.failure();
        if (failure == null) {
            return "";
        }
        boolean isEnglish = language == Language.ENGLISH;
        List<String> lines = new ArrayList<>();
        if (failure.property() != null) {
            lines.add(
                    failure.property() + ": " + failure.property().meaningText().in(language));
        }
        boolean hasSeveralLines = failure.message().lines().count() > 1; // as the errors of the compiler have
        lines.add(
                isEnglish
                        ? failure.message()
                        : hasSeveralLines ? failure.messageText().shown() : failure.shownMessage());
        if (failure.story() != null) {
            lines.addAll(isEnglish ? failure.story() : failure.shownStory());
        }
        if (failure.hint() != null) {
            lines.add(Text.of("feedback.hint", isEnglish ? failure.hint() : failure.shownHint())
                    .in(language));
        }
        if (failure.handout() != null) {
            lines.add(Text.of("feedback.handout", Text.page(failure.handout())).in(language));
        }
        return String.join("\n", lines);
    }

    private static GradeReport withoutSecrets(GradeReport report, Set<String> hiddenTests) {
        List<GradeReport.Lab> labs = new ArrayList<>();
        for (GradeReport.Lab lab : report.labs()) {
            List<GradeReport.Step> steps = lab.steps().stream()
                    .map(step -> withoutSecrets(step, hiddenTests))
                    .toList();
            labs.add(new GradeReport.Lab(lab.lab(), lab.score(), lab.max(), Map.of(), steps));
        }
        return withoutSeed(report, FallbackNotes.withoutSeed(report), labs);
    }

    private static GradeReport.Step withoutSecrets(GradeReport.Step step, Set<String> hiddenTests) {
        List<GradeReport.Test> tests = new ArrayList<>();
        List<GradeReport.Test> hidden = new ArrayList<>();
        step.tests().forEach(test -> (hiddenTests.contains(test.name()) ? hidden : tests).add(withoutSecrets(test)));
        if (!hidden.isEmpty()) {
            tests.add(sum(hidden));
        }
        return new GradeReport.Step(step.step(), step.score(), step.max(), step.status(), tests);
    }

    private static GradeReport.Test sum(List<GradeReport.Test> hidden) {
        long earned = hidden.stream().mapToLong(GradeReport.Test::earned).sum();
        long points = hidden.stream().mapToLong(GradeReport.Test::points).sum();
        boolean passed = hidden.stream().allMatch(test -> test.status() == GradeReport.Status.PASSED);
        long bonus = hidden.stream().mapToLong(GradeReport.Test::bonus).sum();
        Text failure = passed ? null : Text.of("feedback.hidden-test-failed");
        GradeReport.Test sum =
                test(HIDDEN_TESTS_NAME, Text.english("feedback.hidden-tests"), earned, points + bonus, failure);
        return bonus > 0 ? sum.asBonus() : sum;
    }

    private static GradeReport.Test withoutSecrets(GradeReport.Test test) {
        Failure failure = test.failure();
        Failure safe = failure == null ? null : failure.withoutFiles();
        return new GradeReport.Test(
                test.name(),
                test.title(),
                test.points(),
                test.earned(),
                test.status(),
                test.runs(),
                test.events(),
                test.virtualSeconds(),
                0,
                Map.of(),
                null,
                safe,
                null,
                test.kind(),
                test.bonus());
    }
}
