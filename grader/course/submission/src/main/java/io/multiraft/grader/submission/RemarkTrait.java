// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.text.Trait;

/** What the grading of a class needs to know about a remark, which may have been stored long ago. */
public enum RemarkTrait implements Trait {
    /** {@link Scope#remarks} makes the remark, so it depends on today's course. */
    DEPENDS_ON_COURSE,
    /** The remark costs no points, and so is not a warning. */
    COSTS_NO_POINTS,
    /** A commit has only the code that was handed out. */
    WITHOUT_WORK,
    /** The name of an upload fits several students. */
    UNCERTAIN_OWNER,
    /** An upload is that of a group whose members are unknown. */
    UNCERTAIN_TEAM,
    /** The rules have charged the grade for late days. */
    LATE_DEDUCTION,
    /** One test has earned its points on the reference's lower layer, which is the second value. */
    TEST_ON_REFERENCE,
    /** The lower layers were replaced after any failure, even after a lost write. */
    ALL_ON_REFERENCE,
    /** The value of the remark is a command that shows the seed. */
    WITH_SEED
}
