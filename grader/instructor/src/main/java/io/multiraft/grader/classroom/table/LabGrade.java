// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.FallbackNotes;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.submission.StudentCode;
import io.multiraft.grader.classroom.submission.UploadDetails;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The grade of one submission for one lab.
 *
 * @param result what the grader has found; null if there is no result
 * @param points the points that count, after the late penalty and manual corrections; never negative
 * @param possible what can be earned
 * @param state whether {@code points} mean anything
 * @param remarkTexts notes for the grade table, for example about late days and manual corrections
 */
public record LabGrade(
        SubmissionResult result, double points, PossiblePoints possible, State state, List<Text> remarkTexts) {
    /** Stands for an excused student in tables, and in Canvas. */
    static final String EXCUSED = "EX";

    /** Whether there is a grade. */
    public enum State {
        FINAL,
        NOT_GRADED_YET,
        EXCUSED
    }

    /** The grade as a cell of a table. */
    public String text() {
        return switch (state) {
            case FINAL -> Numbers.text(points);
            case NOT_GRADED_YET -> "";
            case EXCUSED -> EXCUSED;
        };
    }

    /** Whether the submission still has to be graded. */
    public boolean isPending() {
        return state == State.NOT_GRADED_YET;
    }

    /** Whether the grade is 0 only because nothing was handed in. A correction would add a remark. */
    boolean isForNothingHandedIn() {
        return remarkTexts.stream().map(Text::key).toList().equals(List.of("feedback.nothing-handed-in"));
    }

    /** The English words of the remarks. */
    public List<String> remarks() {
        return remarkTexts.stream().map(Text::toString).toList();
    }

    /** The grade of somebody without a result, for the given {@code reason}. */
    static LabGrade withoutResult(Text reason, PossiblePoints possible, State state) {
        return new LabGrade(null, 0, possible, state, List.of(reason));
    }

    /** The points that the grader has given. */
    public static LabGrade of(SubmissionResult result) {
        List<Text> remarks = new ArrayList<>();
        if (result.status() != Status.GRADED) {
            remarks.add(
                    result.status() == Status.UNREADABLE
                            ? Text.of(
                                    "feedback.status-with-reason",
                                    result.status().description(),
                                    result.translatableReason())
                            : result.status().description());
        }
        if (result.regradeReason() != null) {
            remarks.add(Text.of("feedback.graded-again", result.regradeReason()));
        }
        UploadDetails arrival = result.arrival();

        if (arrival.team() != null) {
            remarks.add(Text.of("feedback.team", arrival.team()));
        }
        remarks.addAll(arrival.translatableRemarks());
        if (result.report() != null) {
            addRemarks(result.report(), remarks);
        }
        FallbackNotes.remarkOn(result).ifPresent(remarks::add);
        for (LabStep step : stepsHeldBack(result).toList()) {
            if (step.extendsLayer().isEmpty()) {
                continue;
            }
            String earlier = step.extendsLayer().get().lab();
            boolean isMissing = arrival.remarks()
                    .contains(StudentCode.describeMissing(step, earlier).toString());
            if (!isMissing) {
                remarks.add(Text.of("feedback.earlier-lab-fails", step.name(), earlier.substring("lab".length())));
            }
        }
        return new LabGrade(
                result,
                result.score(),
                new PossiblePoints(
                        result.max(),
                        result.report() == null ? 0 : result.report().bonus()),
                result.status() == Status.ERROR ? State.NOT_GRADED_YET : State.FINAL,
                remarks);
    }

    private static void addRemarks(GradeReport report, List<Text> remarks) {
        long bonus = report.allTests()
                .filter(test -> test.bonus() > 0)
                .mapToLong(GradeReport.Test::earned)
                .sum();
        if (bonus > 0) {
            remarks.add(Text.of("feedback.with-bonus", bonus));
        }
        for (GradeReport.Step step : report.allSteps().toList()) {
            if (step.tests().stream().anyMatch(LabGrade::doesNotCompile)) {
                remarks.add(Text.of("feedback.part-does-not-compile", step.step()));
            }
        }
    }

    private static boolean doesNotCompile(GradeReport.Test test) {
        return test.failure() != null && test.failure().kind().equals("run.lab-does-not-compile");
    }

    /** The steps that were not graded, because the submission's own code of an earlier lab fails. */
    private static Stream<LabStep> stepsHeldBack(SubmissionResult result) {
        return Stream.ofNullable(result.report())
                .flatMap(report -> report.labs().stream())
                .flatMap(lab -> lab.steps().stream())
                .filter(step -> step.tests().stream()
                        .anyMatch(
                                test -> test.failure() != null && test.failure().needsEarlierLab()))
                .flatMap(step -> LabStep.find(step.step()).stream());
    }

    /**
     * Applies the late penalty.
     *
     * @param freeDaysUsed the number of late days that are exempt from the daily penalty
     */
    LabGrade late(Lateness.Delay delay, LateRule rule, double freeDaysUsed) {
        LabGrade grade = delay.remark().isEmpty() ? this : with(points, delay.remark());
        if (delay.days() == 0) {
            return grade;
        }
        double percent = rule.percent(delay.days(), freeDaysUsed);
        Text late = delay.text();
        if (freeDaysUsed > 0) {
            late = Text.of("feedback.free-days", late, Numbers.exact(freeDaysUsed));
        }
        return grade.with(
                points * (1 - percent / 100),
                rule.isSet()
                        ? Text.of("feedback.late-deduction", late, Numbers.text(percent))
                        : Text.of("feedback.no-late-rule", late));
    }

    /** Adds or subtracts the points of {@code corrections}. */
    LabGrade corrected(List<Correction> corrections) {
        LabGrade grade = this;
        for (Correction correction : corrections) {
            grade = grade.with(
                    grade.points + correction.points(),
                    Text.verbatim((correction.points() < 0 ? "" : "+") + Numbers.text(correction.points()) + ": "
                            + correction.why()));
        }
        return new LabGrade(result, Math.max(0, grade.points), possible, state, grade.remarkTexts);
    }

    /** This grade with other points and one more remark. */
    LabGrade with(double newPoints, Text remark) {
        return new LabGrade(
                result,
                newPoints,
                possible,
                state,
                Stream.concat(remarkTexts.stream(), Stream.of(remark)).toList());
    }

    /** This grade in an assignment with this bonus. Without a report, a grade cannot know it by itself. */
    LabGrade withBonus(long bonus) {
        if (possible.bonus() > 0) {
            return this;
        }
        return new LabGrade(result, points, new PossiblePoints(max(), bonus), state, remarkTexts);
    }

    /** The points that are required. */
    public long max() {
        return possible.required();
    }

    /** Whether nothing is required, so that all points are a bonus. */
    public boolean isOnlyBonus() {
        return possible.kind() == PossiblePoints.Kind.ONLY_BONUS;
    }

    /** The points that make 100%. */
    public long outOf() {
        return isOnlyBonus() ? possible.bonus() : possible.required();
    }

    /** The points divided by {@link #outOf}. The fraction can be above 1. */
    double fractionOfMax() {
        return possible.kind() == PossiblePoints.Kind.UNKNOWN ? 0 : points / outOf();
    }
}
