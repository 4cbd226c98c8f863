// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a submission for one assignment consists of, and what else it may contain.
 *
 * @param home root of the repository with the course, the skeletons and the given code
 * @param puzzles all puzzles, whether they count or not
 */
public record Scope(Path home, Course course, Assignment assignment, List<Puzzle> puzzles) {

    /** The scope of the assignment {@code name}. */
    public static Scope of(Path home, String name) {
        Course course = Course.of(home);
        return new Scope(home, course, course.named(name), new Puzzles(home).all());
    }

    /** The last lab with a step or a puzzle of the assignment. The code of this and all earlier labs is handed in. */
    public String lastLab() {
        return Stream.concat(
                        assignment.labs().stream(),
                        puzzles.stream().filter(this::counts).map(Puzzle::lab))
                .max(Comparator.naturalOrder())
                .orElse(Layer.RAFT.lab());
    }

    /** The labs in which the grading uses the student's code: those with a step, and the earlier ones that are not given. */
    List<String> usedLabs() {
        return assignment.labs().stream()
                .flatMap(lab -> StudentCode.labsUpTo(lab).stream())
                .distinct()
                .filter(lab -> !course.gives(lab))
                .toList();
    }

    /** The lab of the step or puzzle with this name; empty if there is no such part. */
    public Optional<String> labOf(String part) {
        return LabStep.find(part)
                .map(LabStep::lab)
                .or(() -> puzzles.stream()
                        .filter(puzzle -> puzzle.name().equals(part))
                        .map(Puzzle::lab)
                        .findFirst());
    }

    /** Whether {@code puzzle} counts for the assignment. */
    public boolean counts(Puzzle puzzle) {
        return puzzle.gradedWith().equals(Optional.of(assignment.name()));
    }

    /** Whether {@code puzzle} counts for another assignment of the course file. */
    public boolean countsElsewhere(Puzzle puzzle) {
        Optional<String> owner = puzzle.gradedWith();
        return owner.isPresent() && course.defines(owner.get()) && !counts(puzzle);
    }

    /** The puzzles whose answers are kept with a submission, whether they count or not. */
    public List<Puzzle> keptPuzzles() {
        List<String> labs = StudentCode.labsUpTo(lastLab());
        return puzzles.stream().filter(puzzle -> labs.contains(puzzle.lab())).toList();
    }

    /** Whether {@code code} has an answer that counts. */
    public boolean hasAnswer(StudentCode code) {
        return puzzles.stream()
                .filter(this::counts)
                .anyMatch(puzzle -> code.files().containsKey(puzzle.answerPath()));
    }

    /** Whether there is anything to grade. Answers alone suffice only if no step is required, so they never replace code. */
    public boolean accepts(StudentCode code) {
        return assignment.labs().stream().anyMatch(code::has)
                || (assignment.steps().stream().allMatch(step -> course.isBonus(step.name())) && hasAnswer(code));
    }

    /** Whether {@code code} has no work on the assignment, but only what students have got. */
    public boolean isHandedOut(StudentCode code) {
        return isSkeleton(code) && !hasAnswer(code);
    }

    private boolean isSkeleton(StudentCode code) {
        Skeletons skeletons = new Skeletons(home);
        return assignment.labs().stream().anyMatch(code::has)
                && assignment.labs().stream()
                        .allMatch(lab ->
                                skeletons.isUnchanged(lab, code.filesOf(lab).values()));
    }

    /** The rejection of a submission that this scope does not accept. */
    public RejectedSubmissionException rejection() {
        return assignment.steps().isEmpty()
                ? RejectedSubmissionException.withoutAnswers(assignment.puzzles())
                : RejectedSubmissionException.without(assignment.labs().get(0));
    }

    /** Remarks about what {@code code} lacks, and about work in it that earns no points. */
    public List<Text> remarks(StudentCode code) {
        List<Text> remarks = new ArrayList<>();
        for (LabStep step : assignment.steps()) {
            Optional<String> extended = step.extendsLayer().map(Layer::lab);
            if (extended.isPresent() && !code.has(extended.get())) {
                remarks.add(StudentCode.describeMissing(step, extended.get()));
            }
        }
        for (String lab : assignment.labs()) {
            if (!code.has(lab)) {
                remarks.add(RejectedSubmissionException.without(lab).text());
            }
        }
        if (isSkeleton(code)) {
            remarks.add(Text.of("feedback.only-skeleton"));
        }
        List<String> uncounted = uncountedWork(code, new Skeletons(home));
        if (!uncounted.isEmpty()) {
            remarks.add(Text.of("feedback.not-counted", Text.list(uncounted), assignment.name()));
        }
        return remarks;
    }

    /** {@code old} remarks about {@code code}, in which those of {@link #remarks} are made anew for today's course. */
    public List<Text> renewed(List<Text> old, StudentCode code) {
        return Stream.concat(
                        old.stream().filter(remark -> !remark.is(RemarkTrait.DEPENDS_ON_COURSE)),
                        remarks(code).stream())
                .toList();
    }

    /** The written steps that belong to no assignment, and the answered puzzles that do not count for this one. */
    private List<String> uncountedWork(StudentCode code, Skeletons skeletons) {
        List<String> names = new ArrayList<>();
        for (LabStep step : LabStep.ALL) {
            boolean isHandedIn = assignment.labs().contains(step.lab()) && !step.isWarmUp();
            boolean counts = assignment.steps().contains(step)
                    || course.assignmentOf(step.name()).isPresent();
            if (isHandedIn && !counts && skeletons.isWritten(step, code)) {
                names.add(step.name());
            }
        }
        for (Puzzle puzzle : puzzles) {
            if (!counts(puzzle) && code.files().containsKey(puzzle.answerPath())) {
                names.add(puzzle.name());
            }
        }
        return names;
    }
}
