// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Limit.Unit;

/** The numbers that the handouts of lab 4 state. */
public final class ShardLimits {
    // ---- 4A ---------------------------------------------------------------------------------------------------------

    /** Queries of one group in {@link #IDLE_QUERY_TIME}. */
    public static final Limit IDLE_QUERIES = new Limit("4A.18", 220);

    /** The time for {@link #IDLE_QUERIES}. */
    public static final Limit IDLE_QUERY_TIME = new Limit("4A.18", 5, Unit.SECONDS);

    /** Records that a command may read and write. */
    public static final Limit ACCESSES_PER_COMMAND = new Limit("4A.19", 100);

    /** Further records for each bucket. */
    public static final Limit ACCESSES_PER_BUCKET = new Limit("4A.19", 4);

    /** Further records for each version. */
    public static final Limit ACCESSES_PER_VERSION = new Limit("4A.19", 1);

    /** How long a client may use a configuration after it has received a newer one. */
    public static final Limit OLD_CONFIG_TIME = new Limit("4A.12", 100, Unit.MILLIS);

    /** Until the result of a command that a group has become able to execute. */
    public static final Limit RESULT_AFTER_OUTAGE = new Limit("4A.14", 3, Unit.SECONDS);

    /** The time for {@link #RETRIES} and {@link #RETRY_QUERIES}. */
    public static final Limit RETRY_TIME = new Limit("4A.14", 2, Unit.SECONDS);

    /** The usual backoff allows 67 attempts, and each may go to all three servers of a group. */
    public static final Limit RETRIES = new Limit("4A.14", 200);

    /** In each backoff, a client may query after the error of a follower, and after that of the leader. */
    public static final Limit RETRY_QUERIES = new Limit("4A.14", 140);

    /** Beyond one for each command, if the client knows the leaders. */
    public static final Limit EXTRA_REQUESTS = new Limit("4A.13", 3);

    // ---- 4B ---------------------------------------------------------------------------------------------------------

    /** Versions that groups must adopt within {@link #CATCH_UP_TIME}. */
    public static final Limit MISSED_VERSIONS = new Limit("4B.1", 140);

    /** The time for {@link #MISSED_VERSIONS}. */
    public static final Limit CATCH_UP_TIME = new Limit("4B.1", 60, Unit.SECONDS);

    /** From the end of the last fault until all buckets are served. */
    public static final Limit SETTLE_TIME = new Limit("4B.13", 15, Unit.SECONDS);

    /** Further time for each record and session of a large bucket. */
    public static final Limit TIME_PER_RECORD = new Limit("4B.13", 70, Unit.MILLIS);

    /** The limits of time hold for so many buckets. */
    public static final Limit USUAL_BUCKETS = new Limit("4B.13", 10);

    /** Further time for each bucket beyond {@link #USUAL_BUCKETS}. */
    public static final Limit TIME_PER_BUCKET = new Limit("4B.13", 1, Unit.SECONDS);

    /** Chunks that must arrive within {@link #MANY_CHUNKS_TIME}. One chunk for each poll would be too slow. */
    public static final Limit MANY_CHUNKS = new Limit("4B.20", 30);

    /** The time for {@link #MANY_CHUNKS}. */
    public static final Limit MANY_CHUNKS_TIME = new Limit("4B.20", 2, Unit.SECONDS);

    /** Of the records and entries that a handover needs, the share that may be added. */
    public static final Limit SURPLUS_PERCENT = new Limit("4B.20", 50);

    /** Further records and entries. */
    public static final Limit SURPLUS = new Limit("4B.20", 10);

    /** The number of buckets for which {@link #WAITING_REQUESTS} holds. */
    public static final Limit AWAITED_BUCKETS = new Limit("4B.20", 3);

    /** Requests in {@link #WAITING_TIME}. One for each bucket and poll would be 120. */
    public static final Limit WAITING_REQUESTS = new Limit("4B.20", 180);

    /** The time for {@link #WAITING_REQUESTS}. */
    public static final Limit WAITING_TIME = new Limit("4B.20", 4, Unit.SECONDS);

    /** The time for the next three limits, in which no bucket moves. */
    public static final Limit IDLE_TIME = new Limit("4B.20", 5, Unit.SECONDS);

    /** Requests that two groups send each other. */
    public static final Limit IDLE_REQUESTS = new Limit("4B.20", 20);

    /** Queries of two groups. One for each poll would be 100. */
    public static final Limit IDLE_QUERIES_OF_TWO = new Limit("4B.20", 220);

    /** Entries that each group appends. */
    public static final Limit IDLE_ENTRIES = new Limit("4B.20", 10);

    // ---- 4C ---------------------------------------------------------------------------------------------------------

    /** Until the result of a command on a bucket that does not move. */
    public static final Limit UNMOVED_BUCKET_TIME = new Limit("4C.1", 1_500, Unit.MILLIS);

    /** The same for a bucket that moves between reachable groups. */
    public static final Limit MOVED_BUCKET_TIME = new Limit("4C.2", 4, Unit.SECONDS);

    /** The most chunks of such a bucket. */
    public static final Limit MOVED_BUCKET_CHUNKS = new Limit("4C.2", 7);

    // ---- 4D ---------------------------------------------------------------------------------------------------------

    /** What a server may store in addition to values: keys, configurations and sessions. */
    public static final Limit METADATA_BYTES = new Limit("4D.6", 8_000);

    /** What a server may store if its group owns no bucket. */
    public static final Limit EMPTY_GROUP_BYTES = new Limit("4D.6", 4_000);

    /** The number of values for which {@link #TOTAL_BYTES} holds. */
    public static final Limit STORED_VALUES = new Limit("4D.6", 30);

    /** The size of each of these values. */
    public static final Limit STORED_VALUE_BYTES = new Limit("4D.6", 1_000);

    /** What all servers may store together, in groups of three. */
    public static final Limit TOTAL_BYTES = new Limit("4D.6", 132_000);

    /** From the arrival of a bucket until its frozen copy is deleted. */
    public static final Limit DELETION_TIME = new Limit("4D.8", 20, Unit.SECONDS);

    /** The number of deletions for which {@link #DELETE_REQUESTS} holds. */
    public static final Limit PENDING_DELETIONS = new Limit("4D.8", 20);

    /** Requests in {@link #DELETE_REQUEST_TIME}. One for each deletion and poll would be 600. */
    public static final Limit DELETE_REQUESTS = new Limit("4D.8", 900);

    /** The time for {@link #DELETE_REQUESTS}. */
    public static final Limit DELETE_REQUEST_TIME = new Limit("4D.8", 3, Unit.SECONDS);

    /** A delay that is longer than the poll interval, and well below the transfer timeout. */
    public static final Limit SLOW_REPLY = new Limit("4D.8", 300, Unit.MILLIS);

    /** From a deletion until the last request for it. */
    public static final Limit CONFIRMATION_TIME = new Limit("4D.8", 10, Unit.SECONDS);

    // ---- 4F and 4G --------------------------------------------------------------------------------------------------

    /** From the last delay until all transactions have ended. */
    public static final Limit UNLOCK_TIME = new Limit("4F.4", 6, Unit.SECONDS);

    /** Of a client that waits for a lock. */
    public static final Limit LOCK_REQUESTS_PER_SECOND = new Limit("4F.5", 400);

    /** By so much, a coordinator may miss its deadline. */
    public static final Limit DEADLINE_TOLERANCE = new Limit("4F.5", 2, Unit.SECONDS);

    /** The longest outage of a bucket. */
    public static final Limit OUTAGE_MINUTES = new Limit("4G.2", 11);

    /** From the last fault until all locks are gone, and again until all records are gone. */
    public static final Limit RECOVERY_TIME = new Limit("4G.3", 12, Unit.SECONDS);

    private ShardLimits() {}

    /** How many records a group may send, or how many entries it may append, if so many are {@code needed}. */
    public static long withSurplus(long needed) {
        return needed + needed * SURPLUS_PERCENT.value() / 100 + SURPLUS.value();
    }
}
