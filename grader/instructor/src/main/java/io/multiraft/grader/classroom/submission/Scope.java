// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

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

    /** Whether {@code puzzle} counts for the assignment. */
    public boolean counts(Puzzle puzzle) {
        return puzzle.gradedWith().equals(Optional.of(assignment.name()));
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

    /** The rejection of a submission that this scope does not accept. */
    public RejectedSubmissionException rejection() {
        return assignment.steps().isEmpty()
                ? RejectedSubmissionException.withoutAnswers(assignment.puzzles())
                : RejectedSubmissionException.without(assignment.labs().get(0));
    }

    /** Remarks about what {@code code} lacks, and about work in it that earns no points. */
    public List<Text> remarks(StudentCode code) {
        List<Text> remarks = new ArrayList<>();
        assignment
                .steps()
                .forEach(step -> step.extendsLayer()
                        .map(Layer::lab)
                        .filter(earlier -> !code.has(earlier))
                        .ifPresent(earlier -> remarks.add(StudentCode.describeMissing(step, earlier))));
        assignment.labs().stream()
                .filter(lab -> !code.has(lab))
                .forEach(lab ->
                        remarks.add(RejectedSubmissionException.without(lab).text()));
        Skeletons skeletons = new Skeletons(home);
        if (assignment.labs().stream().anyMatch(code::has)
                && assignment.labs().stream()
                        .allMatch(lab ->
                                skeletons.isUnchanged(lab, code.filesOf(lab).values()))) {
            remarks.add(Text.of("feedback.only-skeleton"));
        }
        List<String> uncounted = new ArrayList<>();
        LabStep.ALL.stream()
                .filter(step -> assignment.labs().contains(step.lab()) && !step.isWarmUp())
                .filter(step -> course.assignmentOf(step.name()).isEmpty() && skeletons.isWritten(step, code))
                .forEach(step -> uncounted.add(step.name()));
        uncounted.removeAll(assignment.parts());
        puzzles.stream()
                .filter(puzzle -> !counts(puzzle) && code.files().containsKey(puzzle.answerPath()))
                .forEach(puzzle -> uncounted.add(puzzle.name()));
        if (!uncounted.isEmpty()) {
            remarks.add(Text.of("feedback.not-counted", Text.list(uncounted), assignment.name()));
        }
        return remarks;
    }
}
