// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.check.raft.RaftTriggerEvents;
import java.util.List;

/**
 * The faults and workload that the random schedules of each step of lab 1 may contain. A step is only tested with what
 * it has to handle, so that it loses no points if later steps are not implemented yet.
 */
public enum RaftProfile {
    /** 1A: no commands and no crashes. */
    ELECTION,
    /** 1B: commands, but no crashes. */
    REPLICATION,
    /** 1C: commands and crashes. */
    PERSISTENCE,
    /** 1D: commands, crashes and log compaction. */
    COMPACTION;

    private static final ImmutableMap<RaftProfile, Dimensions> DIMENSIONS = Maps.toMap(
            List.of(values()),
            profile -> RaftDimensions.ofSchedules(profile.hasCommands(), profile.hasCompaction())
                    .within(profile.hasCommands() ? 256 : 128));

    /** The dimensions from which the schedules draw. The test of step 1A has fewer runs than the others. */
    Dimensions dimensions() {
        return DIMENSIONS.get(this);
    }

    boolean hasCommands() {
        return this != ELECTION;
    }

    boolean hasCrashes() {
        return this == PERSISTENCE || this == COMPACTION;
    }

    boolean hasCompaction() {
        return this == COMPACTION;
    }

    /** RPCs whose messages may be delayed or duplicated. */
    List<String> methods() {
        return hasCompaction()
                ? List.of("RequestVote", "AppendEntries", "InstallSnapshot")
                : List.of("RequestVote", "AppendEntries");
    }

    /** Events for which a fault may wait. */
    List<String> faultTriggeringEvents() {
        if (!hasCommands()) {
            return RaftTriggerEvents.ELECTION_ONLY;
        }
        return hasCompaction() ? RaftTriggerEvents.ALL : RaftTriggerEvents.WITHOUT_SNAPSHOTS;
    }
}
