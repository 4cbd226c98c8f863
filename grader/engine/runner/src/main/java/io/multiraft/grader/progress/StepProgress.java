// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Text;

/**
 * The last results of one step.
 *
 * @param step for example {@code 1A}
 * @param title what students write in this step
 * @param score points that were earned
 * @param max points of all required tests
 * @param status most serious status of all tests that have been run; {@link Status#NOT_STARTED} if these have all
 *     passed, but others have not been run
 * @param passed number of tests that have passed
 * @param tests number of all tests
 * @param outdated whether the code or the grader has changed since at least one of the tests was run
 * @param optional whether the step is not required
 * @param assignment the assignment for which the step counts; null if there is none
 * @param bonus points that can be earned above {@code max}
 */
public record StepProgress(
        String step,
        String title,
        long score,
        long max,
        Status status,
        long passed,
        long tests,
        boolean outdated,
        boolean optional,
        String assignment,
        long bonus) {

    /** The title in the reader's language. */
    public String shownTitle() {
        return LabStep.find(step).map(LabStep::title).orElseGet(() -> Text.format("report.puzzles"));
    }

    /** Whether all points are earned; for an optional step without points, whether all tests have passed. */
    public boolean isComplete() {
        return (optional && max + bonus == 0) ? passed == tests : score == max + bonus;
    }
}
