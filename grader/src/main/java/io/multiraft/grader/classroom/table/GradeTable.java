// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The grades of a class.
 *
 * @param labs labs with results, sorted by name
 * @param rows one for each student or team, sorted by name
 * @param steps how many submissions have completed each step, and why others have not
 */
public record GradeTable(List<String> labs, List<Row> rows, List<StepStatistics> steps) {

    /**
     * The grades of one student or team.
     *
     * @param grades by lab
     * @param total weighted average of the labs, in percent of the possible points
     */
    record Row(String name, Map<String, LabGrade> grades, double total) {}

    /**
     * Creates the table of the results in {@code folder}.
     *
     * @throws IllegalArgumentException if there are no results, or if the rules name an unknown student or team, or
     *     lack a weight
     */
    public static GradeTable of(ResultFolder folder, GradingRules rules) {
        List<String> labs = folder.labs();
        Map<String, List<String>> submissions = new LinkedHashMap<>();
        labs.forEach(lab -> submissions.put(lab, folder.submissionNames(lab)));
        TreeSet<String> names = new TreeSet<>();
        submissions.values().forEach(names::addAll);
        checkRules(rules, labs, names);
        List<Row> rows = new ArrayList<>();
        List<SubmissionResult> results = new ArrayList<>();
        for (String name : names) {
            Map<String, LabGrade> grades = new LinkedHashMap<>();
            int freeDays = rules.late().freeDays();
            for (String lab : labs) {
                Optional<SubmissionResult> result = folder.result(lab, name);
                result.ifPresent(results::add);
                int daysLate = rules.daysLate().getOrDefault(lab, Map.of()).getOrDefault(name, 0);
                int freeDaysUsed = Math.min(freeDays, daysLate);
                freeDays -= freeDaysUsed;
                LabGrade withoutResult =
                        submissions.get(lab).contains(name) ? LabGrade.NOT_GRADED : LabGrade.NOT_HANDED_IN;
                grades.put(
                        lab,
                        result.map(each -> LabGrade.of(
                                        each, rules.late(), daysLate, freeDaysUsed, corrections(rules, lab, name)))
                                .orElse(withoutResult));
            }
            rows.add(new Row(name, grades, total(grades, rules)));
        }
        return new GradeTable(labs, rows, StepStatistics.of(results));
    }

    private static List<GradingRules.Correction> corrections(GradingRules rules, String lab, String submission) {
        return rules.corrections().stream()
                .filter(each -> each.lab().equals(lab) && each.submission().equals(submission))
                .toList();
    }

    private static double total(Map<String, LabGrade> grades, GradingRules rules) {
        double sum = 0;
        double weights = 0;
        for (Map.Entry<String, LabGrade> grade : grades.entrySet()) {
            double weight = rules.weight(grade.getKey());
            sum += weight * grade.getValue().fractionOfMax();
            weights += weight;
        }
        return weights == 0 ? 0 : 100 * sum / weights;
    }

    /** Rejects unknown names, which would have no effect, and missing weights. */
    private static void checkRules(GradingRules rules, List<String> labs, TreeSet<String> submissions) {
        rules.labs()
                .filter(lab -> LabStep.ALL.stream().noneMatch(step -> step.lab().equals(lab)))
                .findFirst()
                .ifPresent(lab -> {
                    throw new IllegalArgumentException("the rules contain the lab " + lab + ", which does not exist");
                });
        Stream.concat(
                        rules.daysLate().values().stream().flatMap(days -> days.keySet().stream()),
                        rules.corrections().stream().map(GradingRules.Correction::submission))
                .filter(name -> !submissions.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalArgumentException("the rules contain the submission " + name
                            + ", which does not exist" + Names.suggestion(name, submissions.stream()));
                });
        for (String lab : labs) {
            if (!rules.weights().isEmpty() && !rules.weights().containsKey(lab)) {
                throw new IllegalArgumentException(
                        "the rules contain no weight for " + lab + "; use 0 if it does not count");
            }
        }
    }
}
