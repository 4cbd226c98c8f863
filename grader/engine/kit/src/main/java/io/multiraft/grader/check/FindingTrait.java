// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.text.Trait;

/** What the report of any lab needs to know about a finding, besides its rules, its action and its layers. */
public enum FindingTrait implements Trait {
    /** The run has reached a gap, so the test is not started. */
    TO_DO,
    /** The check of a task has reached the gap of a later task. */
    LATER_GAP,
    /** The run has reached an unwritten method that the student has added. */
    OWN_GAP,
    /** The test was skipped, because others of its step had failed for the same reason. */
    SKIPPED,
    /** The test needs the student's own code of an earlier lab, which fails. */
    NEEDS_EARLIER_LAB,
    /** The hint says that the grader could not rule out an earlier lab as the cause. */
    CAUSE_MAY_BE_EARLIER,
    /** The lab of the test does not compile. */
    NOT_COMPILED,
    /** A handler does not return. */
    ENDLESS,
    /** The value of the finding has the places at which the code uses an order that Java leaves open. */
    OPEN_ORDER,
    /** The finding objects to the value that the last Get of its key has returned. */
    ABOUT_LAST_READ
}
