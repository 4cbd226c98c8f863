// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * How the students of a course have done in one step.
 *
 * @param lab the assignment; several can have puzzles of the same lab
 * @param graded number of submissions that were graded
 * @param complete how many of them have full marks
 * @param notStarted how many of them have not started the step
 * @param violations for each property, the number of submissions that violate it; the highest number first
 */
record StepStatistics(
        String lab, String step, int graded, int complete, int notStarted, Map<Property, Integer> violations) {

    /** The statistics of all steps in {@code results}, which are those of {@code lab}, ordered by step. */
    static List<StepStatistics> of(String lab, Collection<SubmissionResult> results) {
        Map<String, List<GradeReport.Step>> byName = new TreeMap<>();
        results.stream()
                .map(SubmissionResult::report)
                .filter(Objects::nonNull)
                .flatMap(GradeReport::allSteps)
                .forEach(step -> byName.computeIfAbsent(step.step(), name -> new ArrayList<>())
                        .add(step));
        return byName.entrySet().stream()
                .map(step -> of(lab, step.getKey(), step.getValue()))
                .toList();
    }

    /** {@code stepResults} contains the result of each submission for the same step. */
    private static StepStatistics of(String lab, String name, List<GradeReport.Step> stepResults) {
        return new StepStatistics(
                lab,
                name,
                stepResults.size(),
                count(stepResults, StepStatistics::hasFullMarks),
                count(stepResults, step -> step.status() == Status.NOT_STARTED),
                violations(stepResults));
    }

    private static int count(List<GradeReport.Step> stepResults, Predicate<GradeReport.Step> condition) {
        return (int) stepResults.stream().filter(condition).count();
    }

    private static boolean hasFullMarks(GradeReport.Step step) {
        return step.status() == Status.PASSED || (step.score() > 0 && step.score() == step.max() + step.bonus());
    }

    private static Map<Property, Integer> violations(List<GradeReport.Step> stepResults) {
        Map<Property, Integer> counts = new TreeMap<>();
        for (GradeReport.Step step : stepResults) {
            step.tests().stream()
                    .filter(test -> test.failure() != null && test.failure().property() != null)
                    .map(test -> test.failure().property())
                    .distinct()
                    .forEach(property -> counts.merge(property, 1, Integer::sum));
        }
        Map<Property, Integer> sorted = new LinkedHashMap<>();
        counts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
        return sorted;
    }
}
