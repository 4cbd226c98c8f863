// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.check.raft.RaftTriggerEvents;
import io.multiraft.grader.check.shard.ShardTriggerEvents;
import java.util.ArrayList;
import java.util.List;

/** The faults and workload that the random schedules of each step of lab 4 may contain. */
public enum ShardProfile {
    /** 4A: the configuration is created first, and never changes. */
    FIXED_CONFIG(ShardDimensions.CLUSTER
            .only(ShardDimensions.CHANGE_MILLIS, millis -> millis == 0)
            .only(ShardDimensions.CHUNK_BYTES, bytes -> bytes == 1)
            .within(32)),
    /** 4B: buckets move between groups. */
    MIGRATION(ShardDimensions.CLUSTER
            .only(ShardDimensions.CHANGE_MILLIS, millis -> millis > 0)
            .within(32)),
    /** 4D: buckets move between groups, and the previous owners must delete their copies. */
    GARBAGE_COLLECTION(MIGRATION.dimensions);

    @SuppressWarnings("ImmutableEnumChecker") // it only caches what it computes
    private final Dimensions dimensions;

    ShardProfile(Dimensions dimensions) {
        this.dimensions = dimensions;
    }

    /** The ways in which the runs differ. */
    public Dimensions dimensions() {
        return dimensions;
    }

    boolean hasMigrations() {
        return this != FIXED_CONFIG;
    }

    boolean hasGarbageCollection() {
        return this == GARBAGE_COLLECTION;
    }

    /** RPCs whose messages may be delayed or duplicated. One that is in the list twice is chosen twice as often. */
    List<String> methods() {
        List<String> methods = new ArrayList<>(List.of("DoCommand", "DoCommand"));
        if (hasMigrations()) {
            methods.addAll(List.of("Pull", "Push", "Pull", "Push"));
        }
        if (hasGarbageCollection()) {
            methods.addAll(List.of("Delete", "Delete"));
        }
        return methods;
    }

    List<String> faultTriggeringEvents() {
        List<String> events = new ArrayList<>(List.of(
                ShardTriggerEvents.CONFIG_RECEIVED,
                RaftTriggerEvents.LEADER_ELECTED,
                RaftTriggerEvents.LEADER_APPENDED,
                RaftTriggerEvents.APPLIED_FIRST));
        if (hasMigrations()) {
            events.addAll(ShardTriggerEvents.ALL);
        }
        return events;
    }
}
