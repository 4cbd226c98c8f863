// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.kv.KvLimits;
import io.multiraft.raft.RaftOptions;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A {@link Situation} of lab 2, with the limits, options, keys and numbers that follow from it. */
record ServiceSituation(Situation values) {
    /** Whether the keys are letters instead of being easily confused. Only a shrunk failure has such keys. */
    static final Dimension<Boolean> PLAIN_KEYS = Dimension.of("plainKeys", false);

    /** The same for client ids and scopes, which then count from 1. */
    static final Dimension<Boolean> PLAIN_IDS = Dimension.of("plainIds", false);

    /** Whether the steps are one of the {@link ServiceCases#examples}. */
    static final Dimension<Boolean> EXAMPLE = Dimension.of("example", false);

    static final List<PlainValues<?>> PLAIN_VALUES = List.of(
            PlainValues.lowest(KvDimensions.VALUE_BYTES).called("spec.low-limits"),
            PlainValues.of(PLAIN_IDS, true).called(PlainValues.SMALL_NUMBERS),
            PlainValues.lowest(KvDimensions.ROLLOVER).called(PlainValues.SMALL_NUMBERS),
            PlainValues.of(PLAIN_KEYS, true).called("spec.plain-keys"),
            PlainValues.of(KvDimensions.SCOPES, false).called("spec.one-scope"),
            PlainValues.of(KvDimensions.SERVERS, 3),
            PlainValues.of(KvDimensions.LOG, KvDimensions.LogSize.UNLIMITED).called("spec.no-compaction"),
            PlainValues.of(KvDimensions.SILENCE, false));

    private static final List<ByteString> LETTERS =
            Stream.of("a", "b", "c", "d", "e").map(ByteString::copyFromUtf8).toList();

    /** Keys that are easily confused: two with the same hash code, two that are not valid UTF-8, and the empty one. */
    private static final List<ByteString> KEYS = List.of(
            ByteString.copyFromUtf8("AaAa"),
            ByteString.copyFromUtf8("BBBB"),
            ByteString.copyFrom(new byte[] {(byte) 0x80}),
            ByteString.copyFrom(new byte[] {(byte) 0x81}),
            ByteString.EMPTY);

    private static final List<ByteString> SCOPED_KEYS =
            Stream.of("0a", "1a", "1b", "2a").map(ByteString::copyFromUtf8).toList();

    private static final int SHORT_KEY_BYTES = 4;

    /** Adds the dimensions of this class to a situation of {@link KvDimensions}. */
    static Situation complete(Situation drawn) {
        return drawn.with(PLAIN_KEYS, false).with(PLAIN_IDS, false).with(EXAMPLE, false);
    }

    <T> T get(Dimension<T> dimension) {
        return values.get(dimension);
    }

    /** Keys are short if values are. Otherwise, their length is at a boundary too. */
    KvLimits limits() {
        int valueBytes = get(KvDimensions.VALUE_BYTES);
        return new KvLimits(valueBytes < 128 ? SHORT_KEY_BYTES : Math.min(valueBytes, 256), valueBytes);
    }

    /** The keys of the clients. */
    List<ByteString> keys() {
        if (get(PLAIN_KEYS)) {
            return hasScopes() ? SCOPED_KEYS : LETTERS;
        }
        ByteString filler = ByteString.copyFromUtf8(".".repeat(limits().maxKeyBytes() - SHORT_KEY_BYTES));
        return hasScopes()
                ? SCOPED_KEYS.stream().map(key -> key.concat(filler)).toList()
                : KEYS.stream()
                        .map(key -> key.isEmpty() ? key : key.concat(filler))
                        .toList();
    }

    boolean hasScopes() {
        return get(KvDimensions.SCOPES);
    }

    /** Scopes that are easily confused: 1 is a decimal prefix of 10, and 1 and 257 have the same last byte. */
    List<Long> scopes() {
        long rollover = get(KvDimensions.ROLLOVER);
        if (!hasScopes()) {
            return List.of(0L);
        } else if (get(PLAIN_IDS)) {
            return List.of(1L, 2L, 3L);
        }
        return rollover == 0 ? List.of(1L, 10L, 257L) : List.of(rollover - 1, rollover, 0L);
    }

    /** Ids that are easily confused. */
    List<Long> clientIds() {
        if (get(PLAIN_IDS)) {
            return List.of(1L, 2L, 3L, 4L);
        }
        long rollover = get(KvDimensions.ROLLOVER);
        return rollover == 0 ? List.of(1L, (1L << 32) + 1, -1L, 0L) : List.of(rollover - 1, rollover, -rollover, 0L);
    }

    int maxCommandBytes() {
        return 2 * limits().maxValueBytes() + 2_000;
    }

    /** A single command can fill a short log. The limit of a long one is small if it is cast to an int. */
    ServiceOptions options(Duration requestTimeout) {
        long shortLogBytes = (long) limits().maxValueBytes() + limits().maxKeyBytes() - 8;
        long compactAfterBytes = switch (get(KvDimensions.LOG)) {
            case SHORT -> shortLogBytes;
            case MEDIUM -> 4 * shortLogBytes;
            case LONG -> (1L << 32) + shortLogBytes;
            case UNLIMITED -> ScheduledRun.NO_COMPACTION;
        };
        RaftOptions raft = RaftOptions.DEFAULT;
        return new ServiceOptions(
                new RaftOptions(
                        raft.heartbeatInterval(),
                        raft.electionTimeoutMin(),
                        raft.electionTimeoutMax(),
                        raft.maxPayloadBytes(),
                        maxCommandBytes()),
                requestTimeout,
                compactAfterBytes);
    }

    /** How many commands with the longest value are more than a server may keep in its log; 0 if too many. */
    int commandsThatOverfillLog() {
        return switch (get(KvDimensions.LOG)) {
            case SHORT -> (int) ServiceLimits.LOG_RATIO.value() + 1;
            case MEDIUM -> 4 * (int) ServiceLimits.LOG_RATIO.value() + 1;
            case LONG, UNLIMITED -> 0;
        };
    }
}
