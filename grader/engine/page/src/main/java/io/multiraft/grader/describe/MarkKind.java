// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.annotation.EnumNaming;

/** What a node has done in an event. The kind determines the colour of its description. */
@EnumNaming(EnumNamingStrategies.LowerCaseStrategy.class)
public enum MarkKind {
    // elections
    TERM,
    FOLLOWER,
    CANDIDATE,
    LEADER,
    VOTE,

    // the log
    APPEND,
    COMMIT,
    APPLY,
    COMPACT,
    SNAPSHOT,
    /** Entries, a commit or a vote are lost or replaced. */
    TRUNCATE,
    /** A proposed command is not appended. */
    IGNORED,

    // the replicated state; see Fact.Kind
    VALUE,
    SESSION,
    VERSION,
    LOCK,
    RECORD,
    PRIMARY,
    DECISION,
    /** A lock ends without the write for which it was taken. */
    DISCARD,

    // buckets
    /** A group adopts a configuration. */
    CONFIG,
    /** The status of a bucket changes, or its data is sent. */
    BUCKET,
    /** Data of a bucket arrives. */
    CHUNK,
    /** A server no longer lists a bucket. */
    DELETION,

    // clients and messages
    CALL,
    RESULT,
    MESSAGE,
    REFUSAL,

    // the run
    CRASH,
    RESTART,
    PRINTS,
    /** A request that may have broken a transaction. */
    CAUSE,
    /** Words that belong to no node. */
    REMARK
}
