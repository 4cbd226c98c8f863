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
 * @param points the points that count, after the late penalty and manual corrections; never negative
 * @param remarks notes for the grade table, for example about late days and manual corrections
 */
record LabGrade(SubmissionResult result, double points, List<String> remarks) {

    /** The grade of somebody who has handed in nothing. */
    static final LabGrade NOT_HANDED_IN = new LabGrade(null, 0, List.of("not handed in"));

    /** The grade of a submission that still has to be graded. */
    static final LabGrade NOT_GRADED = new LabGrade(null, 0, List.of("not graded yet"));

    /**
     * Computes the grade: applies the late penalty and the instructor's manual corrections to a result.
     *
     * @param freeDaysUsed the number of late days that are exempt from the daily penalty; at most {@code daysLate}
     * @param corrections points that the instructor adds or subtracts by hand for this submission and lab
     */
    static LabGrade of(
            SubmissionResult result, LateRule rule, int daysLate, int freeDaysUsed, List<Correction> corrections) {
        List<String> remarks = new ArrayList<>();
        if (result.status() != Status.GRADED) {
            remarks.add(result.status().description());
        }
        if (result.regradeReason() != null) {
            remarks.add("graded again: " + result.regradeReason());
        }
        double points = result.score();
        if (daysLate > 0) {
            boolean tooLate = rule.maxDays() != null && daysLate > rule.maxDays();
            double percent = tooLate ? 100 : Math.min(100, (daysLate - freeDaysUsed) * rule.percentPerDay());
            points *= 1 - percent / 100;
            remarks.add(daysLate + (daysLate == 1 ? " day late" : " days late")
                    + (freeDaysUsed > 0 ? " (" + freeDaysUsed + " free)" : "") + ": -" + Numbers.text(percent) + "%");
        }
        for (Correction correction : corrections) {
            points += correction.points();
            remarks.add(
                    (correction.points() < 0 ? "" : "+") + Numbers.text(correction.points()) + ": " + correction.why());
        }
        return new LabGrade(result, Math.max(0, points), remarks);
    }

    /** The points divided by the maximum. Manual corrections can raise this fraction above 1. */
    double fractionOfMax() {
        return result == null || result.max() == 0 ? 0 : points / result.max();
    }
}
