// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.plan;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Publication;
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
import java.util.stream.Stream;

/** Describes assignments: their points, their amount of work, and what they need. */
public final class CoursePlan {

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
        work.puzzles()
                .selected()
                .forEach(puzzle ->
                        lines.add(row("  " + Text.format("plan.puzzle"), puzzle.points(), 0, puzzle.label())));
        work.tests().stream()
                .filter(TestCase::hidden)
                .map(TestCase::points)
                .reduce(Integer::sum)
                .ifPresent(points -> lines.add("  " + Text.format("plan.hidden", points)));
        addNeeds(lines, assignment, work.puzzles().selected());
        Publication.of(course).stream()
                .filter(each -> each.name().equals(assignment.name()))
                .forEach(each -> lines.add("  "
                        + Text.format("plan.publish", each.fileName(), Text.list(LabStep.namesOf(each.content())))));
        return lines;
    }

    private void addNeeds(List<String> lines, Assignment assignment, List<Puzzle> puzzles) {
        List<LabStep> own = new ArrayList<>();
        List<LabStep> any = new ArrayList<>();
        List<LabStep> published = new ArrayList<>();
        for (LabStep step : assignment.steps()) {
            own.addAll(step.ownPrerequisites());
            step.prerequisites().forEach(needed -> (course.isRequired(needed.name()) ? any : published).add(needed));
        }
        Stream.of(any, published).forEach(steps -> steps.removeAll(own));
        Stream.of(own, any, published).forEach(steps -> steps.removeAll(assignment.steps()));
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
        return (Columns.padded(what, 34) + Columns.rightAligned(Text.format("plan.points", points), 11)
                        + (size == 0 ? "" : Columns.rightAligned(Text.format("plan.lines", size), 11)) + "  "
                        + remark.shown())
                .stripTrailing();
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
