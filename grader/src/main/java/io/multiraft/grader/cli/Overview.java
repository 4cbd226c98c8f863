// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.collect.Iterables;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The help of {@code ./lab} without a command: the most useful commands, grouped by purpose. It fits on one screen. */
final class Overview {
    /** Key of the section of the help message that contains this text. */
    static final String SECTION = "overview";

    private Overview() {}

    /** The student's current step and the command to enter next, followed by the list of commands. */
    static String text() {
        try {
            return text(new TestCatalogue());
        } catch (IllegalArgumentException e) { // picocli would print a stack trace for --help
            return "lab: " + e.getMessage() + "\n";
        }
    }

    private static String text(TestCatalogue catalogue) {

        Course course = catalogue.course();
        Optional<StepProgress> current = new ProgressFile(LabHome.path()).currentStep(catalogue.all());
        Text next = current.map(step -> step.optional()
                        ? Text.of(
                                "cli.warm-up",
                                step.step(),
                                step.shownTitle(),
                                Text.page(LabStep.named(step.step()).page()),
                                LabStep.REQUIRED.get(0).name())
                        : Text.of("cli.current-step", step.step(), step.shownTitle(), step.score(), step.max()))
                .orElse(Text.of(course.hasFile() ? "cli.course-complete" : "cli.all-steps-complete"));
        Assignment assignment = current.map(step -> course.assignmentOf(step.step())
                        .orElse(course.assignments().get(0)))
                .orElse(Iterables.getLast(course.assignments()));
        List<String> due = course.assignments().subList(0, course.assignments().indexOf(assignment) + 1).stream()
                .map(Assignment::name)
                .toList();
        List<String> puzzles = PuzzleGrading.of(LabHome.path(), due).selected().stream()
                .filter(puzzle -> !puzzle.scoring().isBonus()
                        && !Files.exists(LabHome.path().resolve(puzzle.answerPath())))
                .map(Puzzle::name)
                .toList();
        Text heading = Text.of("cli.current-assignment", assignment.name(), Text.list(assignment.parts()));
        Text open = puzzles.isEmpty() ? Text.EMPTY : Text.of("cli.open-puzzles", Text.list(puzzles));
        Text students = Text.of("cli.overview-students", Columns.padded(assignment.name(), 15));
        Text instructors = Skeleton.labs(LabHome.path()).isEmpty()
                ? Text.EMPTY
                : Text.of("cli.overview-instructors", course.hasFile() ? "NAME" : "lab1");
        return Stream.of(
                        Text.concat(course.hasFile() ? heading : Text.EMPTY, open, next),
                        students,
                        instructors,
                        Text.of("cli.overview-system"))
                .filter(part -> !part.isEmpty())
                .map(Text::shown)
                .collect(Collectors.joining("\n\n", "", "\n"));
    }
}
