// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.collect.Lists;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.progress.WrittenSteps;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The help of {@code ./lab} without a command: the most useful commands, grouped by purpose. */
final class Overview {
    /** Key of the section of the help message that contains this text. */
    static final String SECTION = "overview";

    /** The columns for the name of an assignment in the list of commands. */
    private static final int NAME_WIDTH = 15;

    private Overview() {}

    /**
     * The student's current step and the command to enter next, followed by the list of commands.
     *
     * @param isComplete whether the commands for instructors and for real servers are listed, instead of only named
     */
    static String text(boolean isComplete) {
        try {
            return text(new TestCatalogue(), isComplete);
        } catch (IllegalArgumentException e) { // picocli would print a stack trace for --help
            return "lab: " + e.getMessage() + "\n";
        }
    }

    private static String text(TestCatalogue catalogue, boolean isComplete) {
        Course course = catalogue.course();
        ProgressFile progress = new ProgressFile(LabHome.path());
        Optional<StepProgress> current = progress.currentStep(catalogue.all());
        Assignment assignment;
        Text next;
        if (current.isPresent()) {
            assignment = course.assignmentOf(current.get().step())
                    .orElse(course.assignments().get(0));
            next = describe(current.get(), progress);
        } else {
            assignment = course.assignments().getLast();
            next = Text.of(course.goesLabByLab() ? "cli.all-steps-complete" : "cli.course-complete");
        }
        Text heading = course.goesLabByLab()
                ? Text.EMPTY
                : Text.of("cli.current-assignment", assignment.name(), Text.list(assignment.parts()));

        List<String> paragraphs = new ArrayList<>();
        paragraphs.add(
                Text.concat(heading, openPuzzles(course, assignment), next).shown());
        if (hasSolutions()
                && course.goesLabByLab()
                && current.filter(StepProgress::optional).isPresent()) {
            paragraphs.add(Text.format("cli.for-readers", Text.page("docs/multi-raft.md")));
        }
        if (progress.hasResultOfOtherGrader(catalogue.all())) {
            paragraphs.add(Text.format("cli.grader-changed"));
        }
        paragraphs.add(Text.format("cli.overview-students", Columns.padded(assignment.name(), NAME_WIDTH)));
        if (isComplete && hasSolutions()) {
            paragraphs.add(Text.format("cli.overview-instructors", course.goesLabByLab() ? "lab1" : "NAME"));
        }
        paragraphs.add(Text.format(
                isComplete ? "cli.overview-system" : hasSolutions() ? "cli.folded-of-clone" : "cli.folded-of-student"));
        paragraphs.add(Text.format("cli.overview-end"));
        return String.join("\n\n", paragraphs) + "\n";
    }

    /** Whether this is a clone of the whole project, and not a student's repository. */
    private static boolean hasSolutions() {
        return !Skeleton.labs(LabHome.path()).isEmpty();
    }

    private static Text describe(StepProgress step, ProgressFile progress) {
        if (step.optional()) {
            return Text.of(
                    "cli.warm-up",
                    step.step(),
                    step.shownTitle(),
                    Text.page(LabStep.named(step.step()).page()),
                    LabStep.REQUIRED.get(0).name());
        }
        if (step.passed() == 0 && new WrittenSteps(LabHome.path()).awaitsGrading(step)) {
            return Text.of("cli.current-step-not-graded", step.step(), step.shownTitle());
        }
        Text task = progress.tasksOf(step.step())
                .current()
                .map(current -> Text.concat(Text.verbatim("\n"), Text.of("tasks.current", current.heading())))
                .orElse(Text.EMPTY);
        return Text.of("cli.current-step", step.step(), step.shownTitle(), step.score(), step.max(), task);
    }

    /** Names the required puzzles without an answer, up to and including those of {@code current}. */
    private static Text openPuzzles(Course course, Assignment current) {
        List<Assignment> due =
                course.assignments().subList(0, course.assignments().indexOf(current) + 1);
        PuzzleGrading puzzles = PuzzleGrading.of(LabHome.path(), Lists.transform(due, Assignment::name));
        List<String> open = new ArrayList<>();
        for (Puzzle puzzle : puzzles.selected()) {
            if (!puzzle.scoring().isBonus() && !Files.exists(LabHome.path().resolve(puzzle.answerPath()))) {
                open.add(puzzle.name());
            }
        }
        return open.isEmpty() ? Text.EMPTY : Text.of("cli.open-puzzles", Text.list(open));
    }
}
