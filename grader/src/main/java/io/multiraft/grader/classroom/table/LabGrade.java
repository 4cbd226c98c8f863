// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import java.util.ArrayList;
import java.util.List;

/**
 * The grade of one submission for one lab.
 *
 * @param result what the grader has found; null if there is no result
 * @param points the points that count, after corrections and the deduction for late days; never negative
 * @param remarks what has changed the points, or why there are no points
 */
record LabGrade(SubmissionResult result, double points, List<String> remarks) {

    /** The grade of somebody who has handed in nothing. */
    static final LabGrade NOT_HANDED_IN = new LabGrade(null, 0, List.of("not handed in"));

    /** The grade of a submission that still has to be graded. */
    static final LabGrade NOT_GRADED = new LabGrade(null, 0, List.of("not graded yet"));

    /**
     * Applies the rules of a class to a result.
     *
     * @param freeDays how many of the late days cost nothing
     * @param corrections the corrections for this submission and lab
     */
    static LabGrade of(
            SubmissionResult result, LateRule rule, int daysLate, int freeDays, List<Correction> corrections) {
        List<String> remarks = new ArrayList<>();
        if (result.status() != Status.GRADED) {
            remarks.add(result.status().words());
        }
        if (result.why() != null) {
            remarks.add("graded again: " + result.why());
        }
        double points = result.score();
        if (daysLate > 0) {
            boolean tooLate = rule.maxDays() != null && daysLate > rule.maxDays();
            double percent = tooLate ? 100 : Math.min(100, (daysLate - freeDays) * rule.percentPerDay());
            points *= 1 - percent / 100;
            remarks.add(daysLate + (daysLate == 1 ? " day late" : " days late")
                    + (freeDays > 0 ? " (" + freeDays + " free)" : "") + ": -" + Numbers.text(percent) + "%");
        }
        for (Correction correction : corrections) {
            points += correction.points();
            remarks.add(
                    (correction.points() < 0 ? "" : "+") + Numbers.text(correction.points()) + ": " + correction.why());
        }
        return new LabGrade(result, Math.max(0, points), remarks);
    }

    /** The share of the possible points, from 0 to 1, or more after corrections. */
    double share() {
        return result == null || result.max() == 0 ? 0 : points / result.max();
    }
}
