// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.lab4.campaign.ShardDimensions;

/** What can happen in the model-based tests of a shard group, for each step of lab 4. */
public enum ShardTestProfile {
    /** Step 4A: a single configuration, commands of clients, restarts and new leaders. */
    ROUTING,

    /** Step 4B: buckets move. */
    MIGRATION,

    /** Step 4C: buckets must be served while others move. */
    AVAILABILITY,

    /** Step 4D: previous owners delete their copies. */
    GARBAGE;

    /** What only matters for the transfer of a bucket is left to the steps that write the transfer. */
    private static final Dimensions SMALL_TRANSFERS = ShardDimensions.GROUP
            .only(ShardDimensions.EARLIER_VERSIONS, versions -> versions == 0)
            .only(ShardDimensions.LARGE_BUCKET, isLarge -> !isLarge)
            .only(ShardDimensions.LENGTH, length -> length != ShardDimensions.Length.MANY_STEPS)
            .within(128);

    private static final Dimensions FOR_AVAILABILITY = SMALL_TRANSFERS.within(64);
    private static final Dimensions ALL_FOR_MIGRATION = ShardDimensions.GROUP.within(256);
    private static final Dimensions ALL_FOR_DELETION = ShardDimensions.GROUP.within(128);

    /** The ways in which the runs differ. */
    public Dimensions dimensions() {
        return switch (this) {
            case ROUTING -> SMALL_TRANSFERS;
            case AVAILABILITY -> FOR_AVAILABILITY;
            case MIGRATION -> ALL_FOR_MIGRATION;
            case GARBAGE -> ALL_FOR_DELETION;
        };
    }

    /** Whether buckets move. */
    boolean hasMigration() {
        return this != ROUTING;
    }

    /** Whether a group must serve its buckets while it is waiting for others. */
    boolean hasAvailability() {
        return this == AVAILABILITY || this == GARBAGE;
    }

    /** Whether previous owners delete their copies. */
    boolean hasDeletion() {
        return this == GARBAGE;
    }
}
