// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.check.raft.RaftLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The dimensions of lab 1, from which its random schedules and its model-based tests draw. A value that is listed
 * several times is more frequent; expensive values are rare.
 */
public final class RaftDimensions {
    /** 1D.1: how many entries a server may keep although it was asked to compact them. */
    public static final int TRAILING_ENTRIES = (int) RaftLimits.KEPT_ENTRIES.value();

    /** Numbers at which a byte, a varint, a decimal place, a short or an int rolls over. */
    public static final List<Long> BOUNDARIES =
            List.of(128L, 256L, 1_000L, 1L << 14, 1L << 15, 1L << 16, 1_000_000L, 1L << 31, 1L << 32);

    /** How long a run takes. */
    public enum Length {
        USUAL,
        /** For up to a minute, some messages do not arrive. A delay that doubles without a limit becomes too long. */
        LONG_WAIT,
        /** Several times as many faults and commands as usual. */
        LONG_RUN
    }

    public static final Dimension<Integer> SERVERS = Dimension.of("servers", 3, 3, 3, 3, 5, 5, 5, 4, 4, 2, 7, 1);

    /** The term in which the run begins: just below a boundary. */
    public static final Dimension<Long> FIRST_TERM =
            rarely("firstTerm", 0L, 14, List.of(98L, 126L, 254L, (1L << 16) - 2, (1L << 31) - 2, (1L << 32) - 2));

    /** The number of commands with which the log begins: just below a boundary. */
    public static final Dimension<Integer> FIRST_COMMANDS = rarely("firstCommands", 0, 60, List.of(97, 125, 253));

    public static final Dimension<Integer> COMMAND_BYTES =
            rarely("commandBytes", 16, 8, List.of(128, 256, 1_000, 1_000));

    /** Whether commands contain bytes that are not text. */
    public static final Dimension<Boolean> BINARY = Dimension.of("binary", false, false, false, true);

    public static final Dimension<Integer> PAYLOAD_BYTES = Dimension.of("payloadBytes", 64, 64, 200, 4_000, 512 << 10);

    public static final Dimension<Integer> HEARTBEAT_MILLIS =
            Dimension.of("heartbeatMillis", 50, 50, 80, 80, 80, 100, 20);

    public static final Dimension<Boolean> BATCHES = Dimension.of("batchProposals", false, true);

    /** After how many entries the service compacts the log while it applies one; 0: never. */
    public static final Dimension<Integer> ENTRIES_PER_COMPACTION =
            rarely("compactEvery", 0, 14, List.of(1, 4, 4, 10, 10, 30, 30));

    public static final Dimension<Length> LENGTH =
            rarely("length", Length.USUAL, 100, List.of(Length.LONG_WAIT, Length.LONG_RUN));

    /** Whether the group must recover from the last fault without the help of a new command. */
    public static final Dimension<Boolean> SILENCE = Dimension.of("silence", false, false, false, true);

    /** Only in random schedules: the average time between two commands. */
    public static final Dimension<Integer> PROPOSAL_MILLIS = Dimension.of("proposalMillis", 50, 70, 120, 400);

    /** Only in model-based tests: whether the service proposes commands while Raft calls it. */
    public static final Dimension<Boolean> CALLBACKS = Dimension.of("proposesInCallbacks", false, false, true);

    /** Only in model-based tests: whether the scripted followers give conflict hints. */
    public static final Dimension<Boolean> HINTS = Dimension.of("hints", false, true);

    /** A server that is alone gets no message that could raise its term. */
    private static final Dimensions ALL = Dimensions.of(
                    SERVERS,
                    FIRST_TERM,
                    FIRST_COMMANDS,
                    COMMAND_BYTES,
                    BINARY,
                    PAYLOAD_BYTES,
                    HEARTBEAT_MILLIS,
                    BATCHES,
                    ENTRIES_PER_COMPACTION,
                    LENGTH,
                    SILENCE,
                    PROPOSAL_MILLIS,
                    CALLBACKS,
                    HINTS)
            .never(SERVERS, servers -> servers == 1, FIRST_TERM, term -> term > 0);

    private RaftDimensions() {}

    private static <T> Dimension<T> rarely(String name, T usual, int weight, List<T> others) {
        List<T> values = new ArrayList<>(Collections.nCopies(weight, usual));
        values.addAll(others);
        return new Dimension<>(name, values);
    }

    /** The dimensions of a step's random schedules. Their disks and networks are too slow for very short timeouts. */
    static Dimensions ofSchedules(boolean hasCommands, boolean hasCompaction) {
        return ofStep(hasCommands)
                .only(PROPOSAL_MILLIS, millis -> hasCommands || millis == 50)
                .only(ENTRIES_PER_COMPACTION, entries -> (entries > 0) == hasCompaction)
                .only(HEARTBEAT_MILLIS, millis -> millis >= 50)
                .only(CALLBACKS, proposes -> !proposes)
                .only(HINTS, hints -> !hints);
    }

    /** The dimensions of a step's model-based test. */
    public static Dimensions ofModel(boolean hasCommands, boolean hasCompaction) {
        return ofStep(hasCommands)
                .only(PROPOSAL_MILLIS, millis -> millis == 50)
                .only(ENTRIES_PER_COMPACTION, entries -> hasCompaction || entries == 0);
    }

    private static Dimensions ofStep(boolean hasCommands) {
        return hasCommands
                ? ALL
                : ALL.only(FIRST_COMMANDS, commands -> commands == 0)
                        .only(COMMAND_BYTES, bytes -> bytes == 16)
                        .only(BINARY, binary -> !binary)
                        .only(PAYLOAD_BYTES, bytes -> bytes == 64)
                        .only(BATCHES, batches -> !batches)
                        .only(SILENCE, silence -> !silence)
                        .only(CALLBACKS, proposes -> !proposes)
                        .only(HINTS, hints -> !hints);
    }

    /** A command that begins with {@code name} and has at least {@code bytes} bytes. */
    public static ByteString command(String name, int bytes, boolean isBinary) {
        byte[] command = (name + " ".repeat(Math.max(0, bytes - name.length()))).getBytes(StandardCharsets.UTF_8);
        if (isBinary && bytes >= name.length() + 2) {
            command[bytes - 2] = (byte) 0xFF;
            command[bytes - 1] = 0;
        }
        return UnsafeByteOperations.unsafeWrap(command);
    }
}
