// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind;
import java.util.List;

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

    private static final ImmutableMap<RaftTestProfile, Dimensions> DIMENSIONS = Maps.toMap(
            List.of(values()),
            profile -> RaftDimensions.ofModel(profile.hasEntries(), profile.hasSnapshots())
                    .within(
                            switch (profile) {
                                case READS -> 256;
                                case ELECTION -> 512;
                                default -> 1_024;
                            }));

    /** The dimensions from which the runs draw. */
    Dimensions dimensions() {
        return DIMENSIONS.get(this);
    }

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
