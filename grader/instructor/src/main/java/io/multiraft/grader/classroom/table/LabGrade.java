// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.FallbackNotes;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The grade of one submission for one lab.
 *
 * @param result what the grader has found; null if there is no result, or if the grade is open
 * @param points the points that count, after the late penalty and manual corrections; never negative
 * @param possible what can be earned
 * @param state whether {@code points} mean anything
 * @param notes the remarks, for example about late days and manual corrections
 * @param doubts why the grade is open, or why the grade is that would replace a held one
 * @param corrections those that the rules have for this grade
 */
public record LabGrade(
        SubmissionResult result,
        double points,
        PossiblePoints possible,
        State state,
        List<Remark> notes,
        List<Doubt> doubts,
        List<Correction> corrections) {
    /** Stands for an excused student in tables, and in Canvas. */
    static final String EXCUSED = "EX";

    /** Whether there is a grade. */
    public enum State {
        FINAL,
        /** Something that the grade depends on is unknown, so it is neither zero nor full marks. */
        OPEN,
        EXCUSED
    }

    LabGrade(SubmissionResult result, double points, PossiblePoints possible, State state, List<Remark> notes) {
        this(result, points, possible, state, notes, List.of(), List.of());
    }

    /** The grade as a cell of a table. */
    public String text() {
        return switch (state) {
            case FINAL -> Numbers.text(points);
            case OPEN -> "";
            case EXCUSED -> EXCUSED;
        };
    }

    /** Whether the grade is unknown. */
    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Whether a correction has set the grade, so that no result can change it. */
    public boolean isSet() {
        return state == State.FINAL && hasPercentage();
    }

    /** Whether a correction gives a percentage. The grade is still open if no result tells the maximum. */
    boolean hasPercentage() {
        return corrections.stream().anyMatch(Correction::setsGrade);
    }

    /** The English words of the remarks. Only the instructor may read them. */
    public List<String> remarks() {
        return notes.stream().map(note -> note.full().text().toString()).toList();
    }

    /** The remarks without the instructor's reasons, and without a new grade that is not accepted yet. */
    public List<Text> remarksForStudent() {
        return notes.stream()
                .map(note -> note.forStudent().text())
                .filter(text -> !text.isEmpty())
                .toList();
    }

    /** Whether a correction adds points, which were meant for the present result. */
    public boolean hasAddedPoints() {
        return corrections.stream().anyMatch(correction -> correction.points() > 0);
    }

    /** The grade of somebody without a result, for the given {@code reason}. */
    static LabGrade withoutResult(Remark reason, PossiblePoints possible, State state) {
        return new LabGrade(null, 0, possible, state, List.of(reason));
    }

    /** The points that the grader has given in a verdict. */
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
        int placeOfRegrade = remarks.size();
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
        List<Remark> notes = new ArrayList<>(Lists.transform(remarks, Remark::of));
        if (result.regradeReason() != null) {
            notes.add(
                    placeOfRegrade,
                    Remark.of(Text.of("feedback.graded-again", result.regradeReason()), Text.of("feedback.regraded")));
        }
        long bonus = result.report() == null ? 0 : result.report().bonus();
        return new LabGrade(result, result.score(), new PossiblePoints(result.max(), bonus), State.FINAL, notes);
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

    /** Applies the {@code entries} of the rules. A percentage is final; without one, any of the {@code reasons} leaves the grade open. */
    LabGrade settled(List<Correction> entries, List<Doubt> reasons) {
        List<Remark> remarks = new ArrayList<>(notes);
        Optional<Correction> setting =
                entries.stream().filter(Correction::setsGrade).findFirst();
        if (setting.isPresent() && outOf() > 0) {
            remarks.add(remarkOn(
                    setting.get(),
                    Text.of("feedback.grade-set", Numbers.exact(setting.get().percent()))));
            return new LabGrade(
                    result,
                    outOf() * setting.get().percent() / 100,
                    possible,
                    State.FINAL,
                    remarks,
                    List.of(),
                    entries);
        }
        double sum = points;
        for (Correction correction : entries) {
            if (!correction.setsGrade()) {
                sum += correction.points();
                remarks.add(remarkOn(
                        correction,
                        Text.verbatim((correction.points() < 0 ? "" : "+") + Numbers.text(correction.points()))));
            }
        }
        LabGrade grade = new LabGrade(result, Math.max(0, sum), possible, state, remarks, List.of(), entries);
        return reasons.isEmpty() && setting.isEmpty() ? grade : grade.opened(reasons);
    }

    private static Remark remarkOn(Correction correction, Text change) {
        return Remark.of(
                Text.of("feedback.with-reason", change, correction.why()),
                correction.feedback().isEmpty()
                        ? change
                        : Text.of("feedback.with-reason", change, correction.feedback()));
    }

    /** This grade without its points and its result, which could pass for a grade. */
    LabGrade opened(List<Doubt> reasons) {
        List<Remark> remarks = Stream.concat(notes.stream(), reasons.stream().map(doubt -> Remark.of(doubt.reason())))
                .distinct()
                .toList();
        return new LabGrade(null, 0, possible, State.OPEN, remarks, reasons, corrections);
    }

    /** This grade, which stays although the facts now give {@code computed}. */
    LabGrade heldAgainst(LabGrade computed) {
        Text remark = Text.of("feedback.held", computed.isOpen() ? Text.of("feedback.open") : computed.text());
        return new LabGrade(
                result, points, possible, state, plus(Remark.of(remark, Text.EMPTY)), computed.doubts, corrections);
    }

    /** This grade with other points and one more remark. */
    LabGrade with(double newPoints, Text remark) {
        return new LabGrade(result, newPoints, possible, state, plus(Remark.of(remark)), doubts, corrections);
    }

    private List<Remark> plus(Remark remark) {
        return Stream.concat(notes.stream(), Stream.of(remark)).toList();
    }

    /** The grade of an excused student. Only the instructor reads the reason. */
    static LabGrade excused(String why, PossiblePoints possible) {
        return withoutResult(
                Remark.of(Text.of("feedback.excused", why), Text.of("feedback.is-excused")), possible, State.EXCUSED);
    }

    /** This grade in an assignment with this bonus. Without a report, a grade cannot know it by itself. */
    LabGrade withBonus(long bonus) {
        if (possible.bonus() > 0) {
            return this;
        }
        return new LabGrade(result, points, new PossiblePoints(max(), bonus), state, notes, doubts, corrections);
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

    /** The grade in percent; empty if it is open. */
    public Optional<String> percent() {
        return isOpen() ? Optional.empty() : Optional.of(Numbers.exact(100 * fractionOfMax()));
    }

    /** The points divided by {@link #outOf}. The fraction can be above 1. */
    double fractionOfMax() {
        return possible.kind() == PossiblePoints.Kind.UNKNOWN ? 0 : points / outOf();
    }
}
