// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Collections2;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.TreeMultiset;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How the students of a course have done in one step.
 *
 * @param lab the assignment; several can have puzzles of the same lab
 * @param graded number of submissions that were graded
 * @param complete how many of them have full marks
 * @param notStarted how many of them have not started the step
 * @param violations each property as often as submissions violate it; the most frequent one first
 */
record StepStatistics(
        String lab, String step, int graded, int complete, int notStarted, Multiset<Property> violations) {
    /** The statistics of all steps in {@code results}, which are those of {@code lab}, ordered by step. A team counts once. */
    static List<StepStatistics> of(String lab, Collection<SubmissionResult> results) {
        Set<String> teams = new HashSet<>();
        Map<String, List<GradeReport.Step>> byName = results.stream()
                .filter(result ->
                        result.isVerdict() && result.team().map(teams::add).orElse(true))
                .flatMap(SubmissionResult::steps)
                .collect(Collectors.groupingBy(GradeReport.Step::step, TreeMap::new, Collectors.toList()));
        return byName.keySet().stream()
                .map(name -> of(lab, name, byName.get(name)))
                .toList();
    }

    /** {@code results} contains the result of each submission for the same step. */
    private static StepStatistics of(String lab, String name, List<GradeReport.Step> results) {
        Multiset<Property> violations = TreeMultiset.create();
        results.forEach(step -> violations.addAll(violatedIn(step)));
        int complete =
                Collections2.filter(results, StepStatistics::hasFullMarks).size();
        int notStarted = Collections2.filter(results, step -> step.status() == Status.NOT_STARTED)
                .size();
        return new StepStatistics(
                lab, name, results.size(), complete, notStarted, Multisets.copyHighestCountFirst(violations));
    }

    private static boolean hasFullMarks(GradeReport.Step step) {
        return step.status() == Status.PASSED || (step.score() > 0 && step.score() == step.max() + step.bonus());
    }

    private static Set<Property> violatedIn(GradeReport.Step step) {
        return step.tests().stream()
                .filter(test -> test.failure() != null && test.failure().property() != null)
                .map(test -> test.failure().property())
                .collect(Collectors.toSet());
    }
}
