// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The course as students get it. Their files have none of the instructor's comments and no names of hidden tests. They state
 * the points and limits that follow from hidden tests and from the instructor's answers.
 */
record StudentCourse(Path home, TestCatalogue catalogue) {
    /** The text of the course file. */
    String courseFile() {
        Course course = catalogue.course();
        StringBuilder text =
                new StringBuilder("# Written by ./lab course. A change of this copy does not change any grade.\n");
        text.append(list("given", LabStep.namesOf(course.given()).stream()));
        for (Assignment assignment : course.assignments()) {
            text.append("\n[[assignments]]\nname = \"" + assignment.name() + "\"\n")
                    .append(list(
                            "steps",
                            LabStep.namesOf(assignment.steps()).stream().filter(course::isRequired)))
                    .append(list("puzzles", assignment.puzzles().stream().filter(course::isRequired)))
                    .append(list("bonus", assignment.parts().stream().filter(course::isBonus)));
        }
        List<Puzzle> puzzles = PuzzleGrading.of(home, List.of("all")).selected();
        text.append("\n[points]\n").append(pointsOfTests(Course.PATH));
        puzzles.forEach(puzzle -> text.append(puzzle.name() + " = " + puzzle.points() + "\n"));
        text.append("\n[max-actions]\n");
        for (Puzzle puzzle : puzzles) {
            puzzle.scoring().maxActions().ifPresent(limit -> text.append(puzzle.name() + " = " + limit + "\n"));
        }
        return text.toString();
    }

    private static String list(String key, Stream<String> names) {
        List<String> quoted = names.map(name -> '"' + name + '"').toList();
        return quoted.isEmpty() ? "" : key + " = " + quoted + "\n";
    }

    /** A line for each public test whose points {@code file} sets, also through those of its step. */
    String pointsOfTests(String file) {
        List<String> named = catalogue.points().settings().stream()
                .filter(setting -> setting.file().equals(file))
                .map(Points.Setting::name)
                .toList();
        return catalogue.all().stream()
                .filter(test -> !test.hidden() && (named.contains(test.name()) || named.contains(test.step())))
                .map(test -> test.name() + " = " + test.points() + "\n")
                .collect(Collectors.joining());
    }

    /** The first step after the warm-up that students write. */
    LabStep firstStep() {
        return catalogue.course().steps().stream()
                .filter(step -> !step.isWarmUp())
                .findFirst()
                .orElse(LabStep.REQUIRED.get(0));
    }

    /** The sentences of the README that lead to the first page to read. */
    Text beginning() {
        Course course = catalogue.course();
        if (firstStep().lab().equals(Layer.RAFT.lab())) {
            return Text.of("plan.begin-with-warm-up");
        }
        return course.gives("lab1") && course.gives("lab2")
                ? Text.of("plan.begin-with-multi-raft")
                : Text.of("plan.begin-with-model");
    }

    /** The section of the README about the assignments; empty without a course file. */
    String readmeSection(Language language) {
        Course course = catalogue.course();
        if (course.goesLabByLab()) {
            return "";
        }
        StringBuilder text = new StringBuilder(Text.of("plan.readme").in(language) + "\n|---|---|---|\n");
        for (Assignment assignment : course.assignments()) {
            List<String> parts = new ArrayList<>(LabStep.namesOf(assignment.steps()));
            for (Puzzle puzzle :
                    PuzzleGrading.of(home, List.of(assignment.name())).selected()) {
                parts.add(puzzle.name());
            }
            text.append("| `" + assignment.name() + "` | "
                    + links(parts.stream().filter(part -> !course.isBonus(part)), language) + " | "
                    + links(parts.stream().filter(course::isBonus), language) + " |\n");
        }
        return text + "\n";
    }

    private static String links(Stream<String> parts, Language language) {
        return parts.map(part -> link(part, language)).collect(Collectors.joining(", "));
    }

    private static String link(String part, Language language) {
        String section = LabStep.find(part).map(LabStep::handout).orElse("docs/explore.md#puzzles");
        return "[" + part + "](" + Text.page(section).in(language) + ")";
    }
}
