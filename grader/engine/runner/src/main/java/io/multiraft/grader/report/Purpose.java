// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Path;

/** Why code is graded. This decides what a grading does after a failure, and what its report tells. */
public enum Purpose {
    /** A learner works on the labs, and should learn which task to do next. */
    PRACTICE,

    /** A learner searches for a planted bug, which must neither disappear nor be given away. */
    HUNT,

    /** Code that was handed in gets its points. */
    SUBMISSION;

    /** The purpose of a learner who works in {@code folder}. */
    public static Purpose of(Path folder) {
        return LabHome.isHunt(folder) ? HUNT : PRACTICE;
    }

    /** Whether a step that does not pass also runs the checks of its tasks, to find the first task that is not done. */
    public boolean runsChecks() {
        return this == PRACTICE;
    }

    /** Whether a failed test may be repeated on the reference's lower layers. They could hide a planted bug. */
    public boolean fallsBackOnReference() {
        return this != HUNT;
    }

    /** Whether a report may name the task or the method that is at fault. In a hunt, finding it is the exercise. */
    public boolean namesPlaces() {
        return this != HUNT;
    }
}
