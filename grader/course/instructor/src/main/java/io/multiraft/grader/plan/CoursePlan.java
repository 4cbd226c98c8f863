// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.plan;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Describes assignments: their points, their amount of work, and what they need. */
public final class CoursePlan {
    private static final int TITLE_WIDTH = 34;
    private static final int NUMBER_WIDTH = 11;

    private final Path home;
    private final TestCatalogue catalogue;
    private final Course course;

    /** Describes the course of the repository {@code home}. */
    public CoursePlan(Path home) {
        this.home = home;
        catalogue = new TestCatalogue(home);
        course = catalogue.course();
    }

    /** The lines about the whole course. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(
                List.of(Text.format(course.hasFile() ? "plan.with-file" : "plan.without-file", Course.PATH), ""));
        for (Assignment assignment : catalogue.assignments()) {
            lines.addAll(lines(assignment));
            lines.add("");
        }
        addList(lines, "plan.given", LabStep.namesOf(course.given()));
        List<LabStep> others = new ArrayList<>(LabStep.ALL);
        others.removeIf(step -> step.isWarmUp() || course.given().contains(step));
        course.assignments().forEach(assignment -> others.removeAll(assignment.steps()));
        addList(lines, "plan.left-out", LabStep.namesOf(others));
        lines.addAll(Columns.wrapped(Text.format("plan.measure"), TextReport.WIDTH));
        return lines;
    }

    /** The lines about one assignment. */
    public List<String> lines(Assignment assignment) {
        GradedWork work = GradedWork.of(home, catalogue, List.of(assignment.name()));
        List<String> lines = new ArrayList<>();
        long required = 0;
        for (LabStep step : assignment.steps()) {
            long size = linesOfReference(step);
            required += course.isBonus(step.name()) ? 0 : size;
            Text remark = course.isBonus(step.name()) ? Text.of("explore.bonus") : Text.EMPTY;
            lines.add(row("  " + step.name() + "  " + step.title(), catalogue.pointsOf(step), size, remark));
        }
        Text bonus = work.bonusPoints() == 0 ? Text.EMPTY : Text.of("plan.plus-bonus", work.bonusPoints());
        lines.add(0, row(assignment.name(), work.maxPoints(), required, bonus));
        for (Puzzle puzzle : work.puzzles().selected()) {
            lines.add(row("  " + Text.format("plan.puzzle"), puzzle.points(), 0, puzzle.label()));
        }
        List<TestCase> hidden = work.tests().stream().filter(TestCase::hidden).toList();
        if (!hidden.isEmpty()) {
            int points = hidden.stream().mapToInt(TestCase::points).sum();
            lines.add("  " + Text.format("plan.hidden", points));
        }
        addNeeds(lines, assignment, work.puzzles().selected());
        for (Publication publication : Publication.of(course)) {
            if (publication.name().equals(assignment.name())) {
                Text steps = Text.list(LabStep.namesOf(publication.content()));
                lines.add("  " + Text.format("plan.publish", publication.fileName(), steps));
            }
        }
        return lines;
    }

    private void addNeeds(List<String> lines, Assignment assignment, List<Puzzle> puzzles) {
        List<LabStep> own = new ArrayList<>();
        List<LabStep> any = new ArrayList<>();
        List<LabStep> published = new ArrayList<>();
        assignment.steps().forEach(step -> own.addAll(step.ownPrerequisites()));
        assignment.steps().stream()
                .flatMap(step -> step.prerequisites().stream())
                .filter(needed -> !own.contains(needed) && !assignment.steps().contains(needed))
                .forEach(needed -> (course.isRequired(needed.name()) ? any : published).add(needed));
        own.removeAll(assignment.steps());
        puzzles.forEach(puzzle -> published.addAll(puzzle.neededSteps()));
        addList(lines, "plan.needs-own", LabStep.namesOf(own));
        addList(lines, "plan.needs-any", LabStep.namesOf(any));
        addList(lines, "plan.needs-files", Publication.filesWith(course, published));
    }

    private static void addList(List<String> lines, String key, List<String> items) {
        if (!items.isEmpty()) {
            lines.add(Text.format(key, Text.list(items)));
        }
    }

    private static String row(String what, long points, long size, Text remark) {
        String row = Columns.padded(what, TITLE_WIDTH)
                + Columns.rightAligned(Text.format("plan.points", points), NUMBER_WIDTH);
        if (size > 0) {
            row += Columns.rightAligned(Text.format("plan.lines", size), NUMBER_WIDTH);
        }
        return (row + "  " + remark.shown()).stripTrailing();
    }

    /** The lines of code that {@code step} adds to the steps that it builds on; 0 in a repository without the reference. */
    public long linesOfReference(LabStep step) {
        List<String> before = LabStep.namesOf(step.prerequisites());
        return Skeleton.labs(home).stream()
                .filter(step::changes)
                .mapToLong(lab -> Multisets.difference(
                                code(lab, name -> !before.contains(name) && !name.equals(step.name())),
                                code(lab, name -> !before.contains(name)))
                        .size())
                .sum();
    }

    private Multiset<String> code(String lab, Predicate<String> isOmitted) {
        return Skeleton.without(isOmitted, home, lab).files().values().stream()
                .flatMap(source -> Skeleton.codeOf(source).stream())
                .filter(line -> !line.isEmpty() && !line.startsWith("import "))
                .collect(Collectors.toCollection(HashMultiset::create));
    }
}
