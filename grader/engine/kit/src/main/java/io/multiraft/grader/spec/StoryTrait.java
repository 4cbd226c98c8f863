// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.text.Trait;

/** The part that a sentence plays in the list of events of a failure. */
public enum StoryTrait implements Trait {
    /** The sentence wraps an event that the finding is about. */
    EVIDENCE,
    /** The sentence follows the events, and is none itself. */
    REMARK,
    /** The sentence describes the servers before the first event. */
    SETUP,
    /** The sentence says how far the run was shrunk. */
    SHRINKING,
    /** The sentence stands for events that are left out. */
    OMISSION,
    /** The sentence says that the failure does not occur with small numbers. */
    LARGE_NUMBERS,
    /** Time passes. */
    WAIT,
    /** The sentence says how long a wait has lasted. */
    DURATION,
    /** The sentence says how the code has reacted, and so belongs to the event before it. */
    REACTION,
    /** The sentence belongs to the event after it. */
    INTRODUCTION,
    /** Of several such events in a row, only the last one is told. */
    REPETITIVE
}
