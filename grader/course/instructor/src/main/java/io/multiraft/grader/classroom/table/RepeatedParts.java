// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Scoring;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the steps and puzzles that are in the results of several assignments, for example because the course file has
 * moved them. The results of the assignment that has lost such a part do not count until it is graded again.
 */
final class RepeatedParts {
    private final Semester semester;
    private final Course course;

    /** The assignments in whose results each part is, the earliest first. */
    private final SetMultimap<String, String> labsByPart =
            MultimapBuilder.treeKeys().linkedHashSetValues().build();

    /** Examines the results of {@code rows} in the assignments {@code counting}, which are those with a weight. */
    RepeatedParts(Semester semester, Course course, List<String> counting, List<Row> rows) {
        this.semester = semester;
        this.course = course;
        for (String lab : counting) {
            rows.stream().flatMap(row -> partsOf(row, lab)).forEach(part -> labsByPart.put(part, lab));
        }
    }

    private Stream<String> partsOf(Row row, String lab) {
        return row
                .verdict(lab)
                .map(semester.lab(lab).store()::scoringOf)
                .orElse(Scoring.UNKNOWN)
                .parts()
                .keySet()
                .stream();
    }

    /** Why the result of {@code row} must not count; empty if it may. The {@link #notes} have the advice. */
    Optional<Doubt> objectionTo(Row row, String lab) {
        return partsOf(row, lab)
                .filter(part -> !mayRepeat()
                        && !row.grade(lab).isSet()
                        && !ownerOf(part).equals(lab))
                .findFirst()
                .map(part -> new Doubt(Text.of("feedback.part-moved", part, ownerOf(part)), ""));
    }

    /** Without a course file, an instructor can collect a single step before its whole lab. */
    private boolean mayRepeat() {
        return semester.order().isEmpty();
    }

    private String ownerOf(String part) {
        Set<String> labs = labsByPart.get(part);
        String today = course.assignmentOf(part).map(Assignment::name).orElse("");
        return labs.contains(today) ? today : Iterables.getLast(labs);
    }

    /** One note for each two assignments that share parts. */
    List<String> notes() {
        record Overlap(String lab, String owner) {}
        ListMultimap<Overlap, String> parts = LinkedListMultimap.create();
        labsByPart.forEach((part, lab) -> parts.put(new Overlap(lab, ownerOf(part)), part));
        return parts.keySet().stream()
                .filter(overlap -> !overlap.lab().equals(overlap.owner()))
                .map(overlap -> "the results of both " + overlap.lab() + " and " + overlap.owner() + " contain "
                        + String.join(", ", parts.get(overlap)) + advice(overlap.lab()))
                .toList();
    }

    private String advice(String lab) {
        if (mayRepeat()) {
            return "; unless this should count twice, give " + lab + " the weight 0 in " + ResultFolder.RULES;
        }
        return "; nothing may count twice, so those of " + lab + " are held back until you "
                + (course.find(lab).isPresent()
                        ? "run " + semester.lab(lab).commandToGradeAgain()
                        : "give it the weight 0 in " + ResultFolder.RULES);
    }
}
