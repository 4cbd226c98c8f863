// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.spec.RaftStepGenerator.Kind;

/**
 * What can happen in the model-based tests of a Raft server, for each step of lab 1 and for step 2D. {@link Kind} says
 * how often each kind of step is drawn.
 */
public enum RaftTestProfile {
    /** Step 1A: elections and heartbeats, with empty logs. */
    ELECTION,

    /** Step 1B: also log entries. */
    REPLICATION,

    /** Step 1C: also restarts. */
    PERSISTENCE,

    /** Step 1D: also compaction and snapshots. */
    COMPACTION,

    /** Step 2D: log entries and read indices, but no restarts and no snapshots. */
    READS;

    /** Whether logs contain entries. */
    boolean hasEntries() {
        return this != ELECTION;
    }

    /** Whether the server must survive restarts. */
    boolean hasRestarts() {
        return this == PERSISTENCE || this == COMPACTION;
    }

    /** Whether logs are compacted. */
    boolean hasSnapshots() {
        return this == COMPACTION;
    }
}
