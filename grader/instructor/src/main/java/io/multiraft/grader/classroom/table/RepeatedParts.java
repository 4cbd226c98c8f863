// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the steps and puzzles that are in the results of several assignments, for example because the course file has
 * moved them. The results of the assignment that has lost such a part do not count until it is graded again.
 */
final class RepeatedParts {
    private final Semester semester;
    private final Course course;

    /** The assignments in whose results each part is, the earliest first. */
    private final Map<String, List<String>> labsByPart = new TreeMap<>();

    RepeatedParts(Semester semester, Course course) {
        this.semester = semester;
        this.course = course;
    }

    /** Adds a result that counts for the total. */
    void add(String lab, SubmissionResult result) {
        for (String part : partsOf(lab, result)) {
            List<String> labs = labsByPart.computeIfAbsent(part, name -> new ArrayList<>());
            if (!labs.contains(lab)) {
                labs.add(lab);
            }
        }
    }

    private Set<String> partsOf(String lab, SubmissionResult result) {
        return semester.lab(lab).store().scoringOf(result).parts().keySet();
    }

    /** Why an added {@code result} must not count; empty if it may. */
    Optional<Text> objectionTo(String lab, SubmissionResult result) {
        for (String part : partsOf(lab, result)) {
            if (!mayRepeat() && !ownerOf(part).equals(lab)) {
                return Optional.of(Text.of("feedback.part-moved", part, ownerOf(part)));
            }
        }
        return Optional.empty();
    }

    /** Without a course file, an instructor can collect a single step before its whole lab. */
    private boolean mayRepeat() {
        return semester.order().isEmpty();
    }

    private String ownerOf(String part) {
        List<String> labs = labsByPart.get(part);
        String today = course.assignmentOf(part).map(Assignment::name).orElse("");
        return labs.contains(today) ? today : labs.getLast();
    }

    /** One note for each two assignments that share parts. */
    List<String> notes() {
        record Overlap(String lab, String owner) {}
        Map<Overlap, List<String>> overlaps = new LinkedHashMap<>();
        labsByPart.forEach((part, labs) -> {
            for (String lab : labs) {
                if (!lab.equals(ownerOf(part))) {
                    overlaps.computeIfAbsent(new Overlap(lab, ownerOf(part)), key -> new ArrayList<>())
                            .add(part);
                }
            }
        });
        List<String> notes = new ArrayList<>();
        overlaps.forEach((overlap, parts) -> notes.add("the results of both " + overlap.lab() + " and "
                + overlap.owner() + " contain " + String.join(", ", parts) + advice(overlap.lab())));
        return notes;
    }

    private String advice(String lab) {
        if (mayRepeat()) {
            return "; unless this should count twice, give " + lab + " the weight 0 in " + ResultFolder.RULES;
        }
        return "; nothing may count twice, so those of " + lab + " are held back until you "
                + (course.find(lab).isPresent()
                        ? "run " + semester.lab(lab).store().resultFolder().commandToGradeAgain(lab)
                        : "give it the weight 0 in " + ResultFolder.RULES);
    }
}
