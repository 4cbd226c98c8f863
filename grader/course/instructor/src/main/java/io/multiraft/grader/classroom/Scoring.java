// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.text.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the parts of an assignment are worth. It is stored with the results, so that a change of the course is noticed.
 *
 * @param parts by the name of the step or puzzle
 */
public record Scoring(SortedMap<String, Part> parts) {
    /** Stands for the scoring of a result that does not tell it. */
    public static final Scoring UNKNOWN = new Scoring(new TreeMap<>());

    /**
     * What a step or a puzzle is worth.
     *
     * @param details a hash of the tests and their points, or of the puzzle; null if the scoring was read from a report
     */
    public record Part(long points, long bonus, String details) {
        private static Part of(long points, boolean isBonus, String details) {
            return new Part(isBonus ? 0 : points, isBonus ? points : 0, Revision.nameOf(details));
        }

        private String worth() {
            return bonus > 0 ? Quantity.of(bonus, "bonus point") : Quantity.of(points, "point");
        }
    }

    /** How {@code work} is scored today. */
    public static Scoring of(GradedWork work) {
        SortedMap<String, Part> parts = new TreeMap<>();
        Multimaps.index(work.tests(), TestCase::step).asMap().forEach((step, tests) -> {
            SortedMap<String, Integer> details = new TreeMap<>();
            tests.forEach(test -> details.put(test.name(), test.points()));
            long points = tests.stream().mapToLong(TestCase::points).sum();
            parts.put(step, Part.of(points, work.catalogue().course().isBonus(step), details.toString()));
        });
        for (Puzzle puzzle : work.puzzles().selected()) {
            String details = puzzle.scoring().maxActions().orElse(0) + " " + puzzle.harm() + " "
                    + puzzle.setup().text();
            parts.put(puzzle.name(), Part.of(puzzle.points(), puzzle.scoring().isBonus(), details));
        }
        return new Scoring(parts);
    }

    /** As much as the report of {@code result} tells. */
    static Scoring of(SubmissionResult result) {
        SortedMap<String, Part> parts = new TreeMap<>();
        for (GradeReport.Step step : result.steps().toList()) {
            if (PuzzleGrading.namesOnlyPuzzles(step.step())) {
                for (GradeReport.Test puzzle : step.tests()) {
                    parts.put(puzzle.title(), new Part(puzzle.points(), puzzle.bonus(), null));
                }
            } else {
                parts.put(step.step(), new Part(step.max(), step.bonus(), null));
            }
        }
        return new Scoring(parts);
    }

    /** The points that can be earned above the maximum. */
    public long bonus() {
        return parts.values().stream().mapToLong(Part::bonus).sum();
    }

    /** Whether it was stored at the grading, and not read from a report. */
    public boolean hasDetails() {
        return parts.values().stream().anyMatch(part -> part.details() != null);
    }

    /** A clause for each part that is scored differently {@code today}. */
    public List<String> changesTo(Scoring today) {
        List<String> changes = new ArrayList<>();
        for (String name : Sets.union(parts.keySet(), today.parts.keySet())) {
            Part old = parts.get(name);
            Part now = today.parts.get(name);
            if (now == null) {
                changes.add(name + " is no longer a part of it");
            } else if (old == null) {
                changes.add(name + " was added");
            } else if (old.points() != now.points() || old.bonus() != now.bonus()) {
                changes.add(name + " has " + now.worth() + " instead of " + old.worth());
            } else if (old.details() != null && !old.details().equals(now.details())) {
                changes.add("the points of " + name + " are earned differently");
            }
        }
        return changes;
    }
}
