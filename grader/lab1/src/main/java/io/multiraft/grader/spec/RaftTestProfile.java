// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.spec.RaftStepGenerator.Kind;
import java.util.List;

/**
 * What can happen in the model-based tests of a Raft server, for each step of lab 1 and for step 2D. A kind of step
 * that is listed several times is drawn more often.
 */
public enum RaftTestProfile {
    /** Step 1A: elections and heartbeats, with empty logs. */
    ELECTION(
            Kind.REQUEST_VOTE,
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.WAIT),

    /** Step 1B: also log entries. */
    REPLICATION(
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.REPEAT_REQUEST,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.PROPOSE),

    /** Step 1C: also restarts. */
    PERSISTENCE(
            Kind.REQUEST_VOTE,
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.RESTART,
            Kind.RESTART),

    /** Step 1D: also compaction and snapshots. */
    COMPACTION(
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.REPEAT_REQUEST,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.RESTART,
            Kind.COMPACT,
            Kind.COMPACT),

    /** Step 2D: log entries and read indices, but no restarts and no snapshots. */
    READS(
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.REPLY,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.READ,
            Kind.READ,
            Kind.READ);

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<Kind> kinds;

    RaftTestProfile(Kind... kinds) {
        this.kinds = List.of(kinds);
    }

    List<Kind> kinds() {
        return kinds;
    }

    /** Whether logs contain entries. */
    boolean hasEntries() {
        return this != ELECTION;
    }

    /** Whether the server must survive restarts. */
    boolean hasRestarts() {
        return kinds.contains(Kind.RESTART);
    }

    /** Whether logs are compacted. */
    boolean hasSnapshots() {
        return this == COMPACTION;
    }
}
