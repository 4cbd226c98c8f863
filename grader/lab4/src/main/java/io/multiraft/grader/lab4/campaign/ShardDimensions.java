// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.ScheduledRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The ways in which the random runs of lab 4 differ. Each test draws from those that concern it, so that every pair of
 * their values occurs in every grading. Values that would make a whole cluster too slow, such as a thousand buckets,
 * occur only in the model-based tests.
 */
public final class ShardDimensions {
    /** The number of servers in each group. */
    public static final Dimension<Integer> SERVERS = Dimension.of("servers", 3, 3, 3, 3, 3, 3, 3, 3, 1, 1, 2, 5);

    /** The number of groups that join and leave. */
    public static final Dimension<Integer> GROUPS = Dimension.of("groups", 2, 2, 2, 2, 3, 3, 3, 3, 3, 4);

    /** Is added to the gids, so that they lie on both sides of a decimal place, of a byte, or of an int. */
    public static final Dimension<Long> GID_BASE = Dimension.of("gidBase", 0L, 0L, 0L, 8L, 254L, (1L << 32) - 2);

    /** The number of buckets. */
    public static final Dimension<Integer> BUCKETS =
            Dimension.of("buckets", 1, 2, 2, 2, 3, 3, 3, 3, 5, 5, 5, 10, 10, 10, 10, 258, 1_001);

    /** The number of versions before a bucket has an owner. Buckets then move while the version outgrows a byte. */
    public static final Dimension<Integer> EARLIER_VERSIONS = mostly("earlierVersions", 0, 252);

    /** Terms, client ids and sequence numbers begin after this number. */
    public static final Dimension<Long> NUMBER_BASE =
            Dimension.of("numberBase", 0L, 0L, 0L, 0L, 126L, 254L, (1L << 31) - 2, (1L << 32) - 2);

    /** The size limit of a chunk. */
    public static final Dimension<Integer> CHUNK_BYTES = Dimension.of("chunkBytes", 1, 40, 40, 500, 512 << 10);

    /** The length of the values that clients put. */
    public static final Dimension<Integer> VALUE_BYTES =
            Dimension.of("valueBytes", 0, 0, 0, 0, 0, 0, 0, 0, 300, 300, 300, 66_000);

    /** The keys that clients use. */
    public static final Dimension<KeyShape> KEYS =
            Dimension.of("keys", KeyShape.SHORT, KeyShape.SHORT, KeyShape.NESTED, KeyShape.LONG);

    /** Whether a bucket has more records, sessions and chunks than a byte can count. */
    public static final Dimension<Boolean> LARGE_BUCKET = mostly("largeBucket", false, true);

    /** After how many bytes a log is compacted. */
    public static final Dimension<Long> COMPACT_BYTES =
            Dimension.of("compactBytes", 600L, 3_000L, ScheduledRun.NO_COMPACTION);

    /** The size limit of Raft's messages. With the small one, a snapshot has many chunks. */
    public static final Dimension<Long> PAYLOAD_BYTES = Dimension.of("payloadBytes", 300L, 512L << 10, 512L << 10);

    /** The average time between two changes of the configuration; 0 if there are none. */
    public static final Dimension<Long> CHANGE_MILLIS = Dimension.of("changeMillis", 0L, 150L, 500L, 1_500L);

    /** How long a run takes. */
    public static final Dimension<Length> LENGTH =
            mostly("length", Length.SHORT, Length.LONG_OUTAGE, Length.MANY_STEPS);

    /** Whether the groups must recover from a last fault without a request or an election that could repair it. */
    public static final Dimension<Boolean> SILENCE = Dimension.of("silence", false, false, true);

    /** What the keys in a bucket look like. */
    public enum KeyShape {
        /** A letter and a number. Only a shrunk failure has such keys. */
        PLAIN,
        /** A few bytes of any kind. */
        SHORT,
        /** One key is a prefix of the others, which continue with the lowest or the highest byte. */
        NESTED,
        /** Longer than a byte can count. */
        LONG
    }

    /** How long a run takes. */
    public enum Length {
        SHORT,
        /** Something is unavailable for so long that a backoff without a limit, or an expiry, has an effect. */
        LONG_OUTAGE,
        /** Several times as many steps as usual. */
        MANY_STEPS
    }

    /** For a cluster with random faults. Here and below, the order lets few expensive runs contain all pairs. */
    static final Dimensions CLUSTER = Dimensions.of(
                    LENGTH,
                    GROUPS,
                    PAYLOAD_BYTES,
                    SILENCE,
                    COMPACT_BYTES,
                    CHUNK_BYTES,
                    BUCKETS,
                    GID_BASE,
                    VALUE_BYTES,
                    SERVERS,
                    CHANGE_MILLIS)
            .only(BUCKETS, Set.of(1, 3, 10)::contains)
            .only(GID_BASE, base -> base != 8)
            .only(CHUNK_BYTES, bytes -> bytes != 40)
            .only(VALUE_BYTES, bytes -> bytes < 1_000)
            .only(LENGTH, length -> length != Length.MANY_STEPS);

    /** For the model-based tests of a group. */
    public static final Dimensions GROUP = Dimensions.of(
                    EARLIER_VERSIONS,
                    LENGTH,
                    KEYS,
                    SILENCE,
                    NUMBER_BASE,
                    LARGE_BUCKET,
                    VALUE_BYTES,
                    GROUPS,
                    BUCKETS,
                    GID_BASE,
                    CHUNK_BYTES,
                    SERVERS)
            .only(BUCKETS, buckets -> buckets != 10);

    /** For the cluster in the model-based test of a client. */
    public static final Dimensions CLIENT =
            Dimensions.of(SERVERS, GID_BASE, BUCKETS, EARLIER_VERSIONS).within(256);

    private ShardDimensions() {}

    /** A dimension whose other values are expensive, and therefore rare. */
    @SafeVarargs
    private static <T> Dimension<T> mostly(String name, T usual, T... rare) {
        List<T> values = new ArrayList<>(Collections.nCopies(80, usual));
        for (T value : rare) {
            values.add(value);
        }
        return new Dimension<>(name, values);
    }
}
