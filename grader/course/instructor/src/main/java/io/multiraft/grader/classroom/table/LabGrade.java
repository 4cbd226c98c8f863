// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.classroom.FallbackNotes;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.roster.MarkSheets.Marks;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.hunt.Rubric;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.submission.RemarkTrait;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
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

    public boolean isFinal() {
        return state == State.FINAL;
    }

    public boolean isExcused() {
        return state == State.EXCUSED;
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
        return notes.stream()
                .map(note -> note.full().text())
                .filter(text -> !text.isEmpty())
                .map(Text::toString)
                .toList();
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

    /** Whether the rules have charged it for late days, in points or in free days. */
    boolean isCharged() {
        return notes.stream().anyMatch(note -> note.full().text().is(RemarkTrait.LATE_DEDUCTION));
    }

    /** The grade of somebody without a result, for the given {@code reason}. */
    static LabGrade withoutResult(Remark reason, PossiblePoints possible, State state) {
        return new LabGrade(null, 0, possible, state, List.of(reason));
    }

    /** The points that the grader has given in a verdict. */
    public static LabGrade of(SubmissionResult result) {
        long bonus = result.steps().mapToLong(GradeReport.Step::bonus).sum();
        List<Remark> notes = new ArrayList<>();
        if (result.status() != Status.GRADED) {
            notes.add(Remark.of(result.describeStatus()));
        }
        if (result.regradeReason() != null) {
            notes.add(
                    Remark.of(Text.of("feedback.graded-again", result.regradeReason()), Text.of("feedback.regraded")));
        }
        remarksOn(result).forEach(remark -> notes.add(Remark.of(remark)));
        return new LabGrade(result, result.score(), new PossiblePoints(result.max(), bonus), State.FINAL, notes);
    }

    private static List<Text> remarksOn(SubmissionResult result) {
        List<Text> remarks = new ArrayList<>();
        UploadDetails arrival = result.arrival();
        if (arrival.team() != null) {
            remarks.add(Text.of("feedback.team", arrival.team()));
        }
        remarks.addAll(arrival.translatableRemarks());
        long bonus = result.tests()
                .filter(test -> test.bonus() > 0)
                .mapToLong(GradeReport.Test::earned)
                .sum();
        if (bonus > 0) {
            remarks.add(Text.of("feedback.with-bonus", bonus));
        }
        stepsWith(result, failure -> FindingTrait.NOT_COMPILED.isDeclaredBy(failure.kind()))
                .forEach(step -> remarks.add(Text.of("feedback.part-does-not-compile", step)));
        FallbackNotes.remarkOn(result).ifPresent(remarks::add);
        stepsWith(result, GradeReport.Failure::needsEarlierLab)
                .flatMap(step -> LabStep.find(step).stream())
                .forEach(step -> remarkOnEarlierLab(step, arrival).ifPresent(remarks::add));
        return remarks;
    }

    /** Says that {@code step} was not graded because the submission's own earlier lab fails, unless that lab is missing. */
    private static Optional<Text> remarkOnEarlierLab(LabStep step, UploadDetails arrival) {
        List<String> said = arrival.remarks();
        return step.extendsLayer()
                .map(Layer::lab)
                .filter(lab ->
                        !said.contains(StudentCode.describeMissing(step, lab).toString()))
                .map(lab -> Text.of("feedback.earlier-lab-fails", step.name(), lab.substring("lab".length())));
    }

    /** The names of the steps in which a test has such a failure. */
    private static Stream<String> stepsWith(SubmissionResult result, Predicate<GradeReport.Failure> condition) {
        return result.steps()
                .filter(step -> step.tests().stream()
                        .anyMatch(test -> test.failure() != null && condition.test(test.failure())))
                .map(GradeReport.Step::step);
    }

    /**
     * Applies the late penalty.
     *
     * @param freeDaysUsed the number of late days that are exempt from the daily penalty
     */
    LabGrade late(Lateness.Delay delay, LateRule rule, double freeDaysUsed) {
        LabGrade grade = delay.remark().isEmpty() ? this : with(delay.remark());
        if (delay.days() == 0) {
            return grade;
        }
        if (rule.needsConsent()) {
            return grade.with(0, Text.of("feedback.late-without-consent", delay.text()));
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
            double percent = setting.get().percent();
            remarks.add(remarkOn(setting.get(), Text.of("feedback.grade-set", Numbers.exact(percent))));
            return new LabGrade(result, outOf() * percent / 100, possible, State.FINAL, remarks, List.of(), entries);
        }
        double sum = points;
        for (Correction correction : entries) {
            if (!correction.setsGrade()) {
                double added = correction.points();
                sum += added;
                remarks.add(remarkOn(correction, Text.verbatim((added < 0 ? "" : "+") + Numbers.text(added))));
            }
        }
        LabGrade grade = new LabGrade(result, Math.max(0, sum), possible, state, remarks, List.of(), entries);
        return reasons.isEmpty() && setting.isEmpty() ? grade : grade.opened(reasons);
    }

    private static Remark remarkOn(Correction correction, Text change) {
        Function<String, Text> withReason =
                why -> why.isEmpty() ? change : Text.of("feedback.with-reason", change, why);
        return Remark.of(withReason.apply(correction.why()), withReason.apply(correction.feedback()));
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

    /** This grade with one more remark. */
    LabGrade with(Text remark) {
        return with(points, remark);
    }

    /** The same with other points. */
    LabGrade with(double newPoints, Text remark) {
        return new LabGrade(result, newPoints, possible, state, plus(Remark.of(remark)), doubts, corrections);
    }

    /** This grade with a remark that only one side may need. */
    LabGrade with(Remark remark) {
        return new LabGrade(result, points, possible, state, plus(remark), doubts, corrections);
    }

    private List<Remark> plus(Remark remark) {
        return Stream.concat(notes.stream(), Stream.of(remark)).toList();
    }

    /** The grade of an excused student. Only the instructor reads the reason. */
    static LabGrade excused(String why, PossiblePoints possible) {
        return withoutResult(
                Remark.of(Text.of("feedback.excused", why), Text.of("feedback.is-excused")), possible, State.EXCUSED);
    }

    /** The grade of a student whom somebody has excused on the platform. */
    static LabGrade excusedOnPlatform(PossiblePoints possible) {
        return withoutResult(Remark.of(Text.of("feedback.excused-by-platform")), possible, State.EXCUSED);
    }

    /** The grade in a hunt. A student whose {@code marks} are null is excused from it if excused from its {@code assignment}. */
    static LabGrade ofHunt(Marks marks, LabGrade assignment) {
        PossiblePoints possible = new PossiblePoints((long) Rubric.PARTS.size() * Rubric.POINTS_PER_PART, 0);
        if (marks == null && assignment.isExcused()) {
            return new LabGrade(null, 0, possible, State.EXCUSED, assignment.notes);
        } else if (marks == null || !marks.areComplete()) {
            Text reason = Text.of(marks == null ? "hunt.not-yet" : "hunt.incomplete");
            return withoutResult(Remark.of(reason), possible, State.OPEN);
        }
        LabGrade grade = new LabGrade(null, 0, possible, State.FINAL, List.of());
        for (String part : Rubric.PARTS) {
            double mark = marks.points().get(part);
            Text remark = Text.concat(Text.of("hunt.part." + part), " " + Numbers.exact(mark));
            grade = grade.with(grade.points + mark, remark);
        }
        return marks.remark().isEmpty() ? grade : grade.with(Text.verbatim(marks.remark()));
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
        return possible.hasOnlyBonus();
    }

    /** The points that make 100%. */
    public long outOf() {
        return isOnlyBonus() ? possible.bonus() : possible.required();
    }

    /** The grade in percent; empty if it is open. */
    public Optional<String> percent() {
        return isOpen() ? Optional.empty() : Optional.of(Numbers.exact(100 * fractionOfMax()));
    }

    /** The points divided by {@link #outOf}. The fraction can be above 1, and is 0 while no result tells the maximum. */
    double fractionOfMax() {
        return outOf() == 0 ? 0 : points / outOf();
    }
}
