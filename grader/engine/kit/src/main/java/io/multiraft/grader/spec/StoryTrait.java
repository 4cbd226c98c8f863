// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.text.Trait;

/** The part that a sentence plays in the list of events of a failure. */
public enum StoryTrait implements Trait {
    /** It wraps an event that the finding is about. */
    EVIDENCE,
    /** It follows the events, and is none itself. */
    REMARK,
    /** It describes the servers before the first event. */
    SETUP,
    /** It says how far the run was shrunk. */
    SHRINKING,
    /** It stands for events that are left out. */
    OMISSION,
    /** It says that the failure does not occur with small numbers. */
    LARGE_NUMBERS,
    /** Time passes. */
    WAIT,
    /** It says how long a wait has lasted. */
    DURATION,
    /** It says how the code has reacted, and so belongs to the event before it. */
    REACTION,
    /** It belongs to the event after it. */
    INTRODUCTION,
    /** Of several such events in a row, only the last one is told. */
    REPETITIVE
}
