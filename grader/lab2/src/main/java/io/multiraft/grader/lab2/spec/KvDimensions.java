// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.Situation;
import java.util.stream.IntStream;

/**
 * The dimensions of lab 2. All its randomized and model-based tests of the service and the client draw from this list.
 * A test fixes the dimensions that have no meaning for it, or that its step does not support yet.
 */
public final class KvDimensions {
    /** How much is applied between two compactions of the log. */
    public enum LogSize {
        SHORT,
        MEDIUM,
        LONG,
        UNLIMITED
    }

    /** Number of servers. */
    public static final Dimension<Integer> SERVERS = Dimension.of("servers", 3, 3, 3, 3, 3, 5, 5, 4, 2, 1, 1);

    /** Whether clients crash, and start again at the same address. */
    public static final Dimension<Boolean> CLIENT_RESTARTS = rare("clientRestarts", 4);

    /** Size of the long values. */
    public static final Dimension<Integer> VALUE_BYTES =
            Dimension.of("valueBytes", 24, 24, 24, 24, 24, 24, 24, 24, 24, 24, 128, 128, 256, 256, 16_384, 65_536);

    /** The size of the log. */
    public static final Dimension<LogSize> LOG = Dimension.of(
            "log",
            LogSize.SHORT,
            LogSize.SHORT,
            LogSize.SHORT,
            LogSize.MEDIUM,
            LogSize.MEDIUM,
            LogSize.LONG,
            LogSize.UNLIMITED);

    /** Whether a snapshot is sent in many chunks. */
    public static final Dimension<Boolean> SMALL_CHUNKS = rare("smallChunks", 3);

    /**
     * A number at which a decimal place, a varint or a byte rolls over. Sequence numbers and terms pass it, and client
     * ids and scopes lie on both sides of it. With 0, they begin at 1.
     */
    public static final Dimension<Long> ROLLOVER =
            Dimension.of("rollover", 0L, 0L, 0L, 10L, 128L, 256L, 16_384L, 65_536L, 1L << 31, 1L << 32, 1L << 62);

    /** For how long nothing happens at some point. After 2,200 s, the microseconds no longer fit into an int. */
    public static final Dimension<Integer> IDLE_SECONDS =
            Dimension.of("idleSeconds", 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 70, 2_200, 10_000);

    /** Whether there are hundreds of commands. */
    public static final Dimension<Boolean> LONG_RUN = rare("longRun", 40);

    /** Whether the last fault is followed by silence, instead of traffic that could repair its damage. */
    public static final Dimension<Boolean> SILENCE = rare("silence", 4);

    /** Whether the application has several session scopes. */
    public static final Dimension<Boolean> SCOPES = Dimension.of("scopes", false, true);

    /** All dimensions. */
    public static final Dimensions ALL = Dimensions.of(
            SERVERS,
            CLIENT_RESTARTS,
            VALUE_BYTES,
            LOG,
            SMALL_CHUNKS,
            ROLLOVER,
            IDLE_SECONDS,
            LONG_RUN,
            SILENCE,
            SCOPES);

    /** For the model-based test of the client, which has no log and no store. A client may use a periodic timer. */
    public static final Dimensions OF_CLIENT = ALL.only(VALUE_BYTES, bytes -> bytes == 24)
            .only(LOG, size -> size == LogSize.UNLIMITED)
            .only(SMALL_CHUNKS, small -> !small)
            .only(ROLLOVER, number -> number == 0)
            .only(IDLE_SECONDS, seconds -> seconds <= 70)
            .only(SCOPES, several -> !several)
            .within(512);

    /** Three servers, small numbers and nothing special. */
    public static final Situation PLAIN = Situation.EMPTY
            .with(SERVERS, 3)
            .with(CLIENT_RESTARTS, false)
            .with(VALUE_BYTES, 24)
            .with(LOG, LogSize.UNLIMITED)
            .with(SMALL_CHUNKS, false)
            .with(ROLLOVER, 0L)
            .with(IDLE_SECONDS, 0)
            .with(LONG_RUN, false)
            .with(SILENCE, false)
            .with(SCOPES, false);

    private KvDimensions() {}

    /** A dimension that is true in one of {@code runs} runs. */
    static Dimension<Boolean> rare(String name, int runs) {
        return new Dimension<>(
                name, IntStream.range(0, runs).mapToObj(run -> run == 0).toList());
    }

    /** The number before the first sequence number or term, so that the third one is the {@link #ROLLOVER}. */
    public static long numberBeforeFirst(Situation situation) {
        return Math.max(0, situation.get(ROLLOVER) - 3);
    }
}
