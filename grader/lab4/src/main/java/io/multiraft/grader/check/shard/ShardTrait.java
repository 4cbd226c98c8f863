// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.text.Trait;

/** What the analysis of a failed sharded service needs to know about a message. */
public enum ShardTrait implements Trait {
    /** The finding objects to data that an earlier event has left. */
    ABOUT_CONTENT,
    /** The finding objects to the sessions of a bucket. */
    ABOUT_SESSIONS,
    /** The finding objects to the value that a read has returned. */
    WRONG_READ,
    /** A request has got no reply. */
    NO_REPLY,
    /** A transaction has got no result. */
    NO_OUTCOME,
    /** The chunks of a bucket arrive too slowly. */
    SLOW_TRANSFER,
    /** Records were transferred more often than necessary. */
    SENT_AGAIN,
    /** A leader has not committed the entries of earlier terms. */
    UNCOMMITTED,
    /** A group has not proposed its next configuration. */
    UNPROPOSED_CONFIG,
    /** Another group waits for the group under test. */
    WAITING_NEIGHBOUR,
    /** A copy that is no longer needed is still stored. */
    UNDELETED_COPY,
    /** The finding only says that the groups are not ready, so their state must show the rule. */
    UNSETTLED,
    /** An event in which a neighbour asks for a chunk, or sends one. */
    TRANSFER,
    /** The phrase describes a chunk. */
    CHUNK,
    /** The phrase describes a Delete. */
    DELETE
}
