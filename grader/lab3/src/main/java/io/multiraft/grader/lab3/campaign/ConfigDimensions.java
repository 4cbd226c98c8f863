// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.campaign;

import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.lab2.spec.KvDimensions;
import io.multiraft.grader.lab2.spec.KvDimensions.LogSize;

/**
 * The dimensions of lab 3. All its randomized and model-based tests draw from this list, and fix the dimensions that
 * have no meaning for them.
 */
public final class ConfigDimensions {
    /** What the addresses of groups look like. */
    public enum Addresses {
        PLAIN,
        /** Of 128 characters, or of the greatest length that is valid. */
        LONG,
        /** With blanks, separators and letters that are not ASCII. */
        UNUSUAL
    }

    /** Number of config servers. */
    public static final Dimension<Integer> SERVERS = Dimension.of("servers", 3, 3, 3, 3, 5, 2, 1);

    /** Number of buckets. */
    public static final Dimension<Integer> BUCKETS = Dimension.of("buckets", 10, 10, 10, 10, 1, 3, 7, 24, 24, 129, 257);

    /** Number of groups that join and leave. */
    public static final Dimension<Integer> GROUPS = Dimension.of("groups", 1, 3, 3, 6, 6, 6, 6, 14, 14, 260);

    /** The gids begin after this number. Most are just below one at which a decimal place, a varint or a byte rolls over. */
    public static final Dimension<Long> GID_BASE = Dimension.of(
            "gidBase", 0L, 0L, 8L, 126L, 254L, (1L << 31) - 2, (1L << 32) - 2, Long.MAX_VALUE - (1L << 33));

    /** The addresses of the groups. */
    public static final Dimension<Addresses> ADDRESSES = Dimension.of(
            "addresses", Addresses.PLAIN, Addresses.PLAIN, Addresses.PLAIN, Addresses.LONG, Addresses.UNUSUAL);

    /** All dimensions; the others are those of lab 2. A long run has hundreds of versions. */
    public static final Dimensions ALL = Dimensions.of(
            SERVERS,
            BUCKETS,
            GROUPS,
            GID_BASE,
            ADDRESSES,
            KvDimensions.CLIENT_RESTARTS,
            KvDimensions.LOG,
            KvDimensions.SMALL_CHUNKS,
            KvDimensions.IDLE_SECONDS,
            KvDimensions.LONG_RUN,
            KvDimensions.SILENCE);

    /** For tests that call the application directly: there are no servers, clients, logs or clocks. */
    public static final Dimensions OF_APPLICATION = ALL.only(SERVERS, servers -> servers == 3)
            .only(KvDimensions.CLIENT_RESTARTS, restarts -> !restarts)
            .only(KvDimensions.LOG, size -> size == LogSize.UNLIMITED)
            .only(KvDimensions.SMALL_CHUNKS, small -> !small)
            .only(KvDimensions.IDLE_SECONDS, seconds -> seconds == 0)
            .only(KvDimensions.SILENCE, silence -> !silence)
            .within(256);

    /** For the rebalancer, which sees only buckets and gids. */
    public static final Dimensions OF_REBALANCER = OF_APPLICATION
            .only(ADDRESSES, addresses -> addresses == Addresses.PLAIN)
            .only(KvDimensions.LONG_RUN, isLong -> !isLong)
            .within(128);

    private ConfigDimensions() {}

    /** For random fault schedules. Hundreds of groups or buckets and very long waits would be costly with real servers. */
    public static Dimensions ofSchedules(boolean hasCompaction) {
        return ALL.only(GROUPS, groups -> groups <= 14)
                .only(BUCKETS, buckets -> buckets <= 24)
                .only(KvDimensions.LOG, size -> (size == LogSize.UNLIMITED) != hasCompaction)
                .only(KvDimensions.IDLE_SECONDS, seconds -> seconds <= 70)
                .within(128);
    }
}
