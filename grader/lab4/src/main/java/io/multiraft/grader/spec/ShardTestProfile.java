// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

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
