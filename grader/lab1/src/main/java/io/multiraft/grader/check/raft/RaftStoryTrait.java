// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.text.Trait;

/** What the list of events of a Raft server needs to know about a sentence. */
public enum RaftStoryTrait implements Trait {
    /** The latest one of its kind stays in the list, however long ago it was. */
    TURNING_POINT,
    /** The sentence uses the notation for entries, which a remark then explains. */
    NAMES_ENTRIES,
    /** The test proposes a command. */
    PROPOSAL
}
