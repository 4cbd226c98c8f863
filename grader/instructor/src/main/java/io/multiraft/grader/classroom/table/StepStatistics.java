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

/**
 * How the students of a course have done in one step.
 *
 * @param graded number of submissions that were graded
 * @param complete how many of them have full marks
 * @param notStarted how many of them have not started the step
 * @param violations for each property, the number of submissions that violate it; the highest number first
 */
record StepStatistics(String step, int graded, int complete, int notStarted, Map<Property, Integer> violations) {

    /** The statistics of all steps in {@code results}, ordered by step. */
    static List<StepStatistics> of(Collection<SubmissionResult> results) {
        Map<String, List<GradeReport.Step>> byName = new TreeMap<>();
        results.stream()
                .map(SubmissionResult::report)
                .filter(Objects::nonNull)
                .flatMap(report -> report.labs().stream())
                .flatMap(lab -> lab.steps().stream())
                .forEach(step -> byName.computeIfAbsent(step.step(), name -> new ArrayList<>())
                        .add(step));
        return byName.entrySet().stream()
                .map(step -> of(step.getKey(), step.getValue()))
                .toList();
    }

    /** {@code stepResults} contains the result of each submission for the same step. */
    private static StepStatistics of(String name, List<GradeReport.Step> stepResults) {
        return new StepStatistics(
                name,
                stepResults.size(),
                count(stepResults, Status.PASSED),
                count(stepResults, Status.NOT_STARTED),
                violations(stepResults));
    }

    private static int count(List<GradeReport.Step> stepResults, Status status) {
        return (int)
                stepResults.stream().filter(step -> step.status() == status).count();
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
