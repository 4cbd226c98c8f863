// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.primitives.Ints;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the bytes of the requests that are in flight. Further requests wait in the order of their arrival.
 *
 * <p>{@link #add} a request, send the first waiting one while the window {@link #hasRoom}, and {@link #remove} a
 * request when it ends. The last request that is sent may exceed the limit, so no request is too large for a window.
 */
sealed class SendWindow {
    private static final int MAX_BYTES = 2 << 20;

    private final Set<PendingRequest> waiting = new LinkedHashSet<>();
    private final Map<PendingRequest, Integer> bytesBySentRequest = new HashMap<>();
    private long bytesInFlight;

    final void add(PendingRequest request) {
        waiting.add(request);
    }

    final Optional<PendingRequest> firstWaiting() {
        return waiting.isEmpty()
                ? Optional.empty()
                : Optional.of(waiting.iterator().next());
    }

    final boolean hasRoom() {
        return bytesInFlight < limitBytes();
    }

    final void markSent(PendingRequest request) {
        int bytes = bytesOf(request.command());
        waiting.remove(request);
        bytesBySentRequest.put(request, bytes);
        bytesInFlight += bytes;
    }

    /** Removes a request that waits or is in flight. */
    final void remove(PendingRequest request) {
        if (!waiting.remove(request)) {
            bytesInFlight -= bytesBySentRequest.remove(request);
        }
    }

    int limitBytes() {
        return MAX_BYTES;
    }

    /** How much of the window {@code command} takes while it is in flight. */
    int bytesOf(SessionCommand command) {
        return command.bytes();
    }

    /** Learns from a reply, which has taken {@code delayMicros} longer than the shortest round trip. */
    void adapt(SessionCommand command, KvReply reply, long delayMicros) {}

    /** A window in which a read counts with the size of recent replies. */
    static final class ForReads extends SendWindow {
        /** So many replies fit into the queue of a server, even if all are larger than expected. */
        private static final int MAX_READS = 64;

        /** With each smaller reply, the expected size falls to this share. */
        private static final double DECAY = 0.875;

        private int expectedReplyBytes = KvLimits.DEFAULT.maxValueBytes();

        @Override
        int bytesOf(SessionCommand command) {
            return Ints.max(command.bytes(), expectedReplyBytes, MAX_BYTES / MAX_READS);
        }

        @Override
        void adapt(SessionCommand command, KvReply reply, long delayMicros) {
            if (reply.getError() != ErrorCode.TIMEOUT) {
                expectedReplyBytes = Math.max(reply.getValue().size(), (int) (expectedReplyBytes * DECAY));
            }
        }
    }

    /** A window that grows while the server writes quickly, and shrinks while it does not. */
    static final class ForLargeWrites extends SendWindow {
        private static final int MIN_BYTES = MAX_BYTES / 8;

        /** If writes are delayed by this much, more of them would delay the heartbeats of the group. */
        private static final long MAX_DELAY_MICROS = 80_000;

        /** It takes so many quick writes to make room for one more. */
        private static final int WRITES_PER_INCREASE = 4;

        private int limitBytes = MIN_BYTES;

        @Override
        int limitBytes() {
            return limitBytes;
        }

        @Override
        void adapt(SessionCommand command, KvReply reply, long delayMicros) {
            if (delayMicros > MAX_DELAY_MICROS) {
                limitBytes = Math.max(MIN_BYTES, limitBytes - command.bytes());
            } else {
                limitBytes = Math.min(MAX_BYTES, limitBytes + command.bytes() / WRITES_PER_INCREASE);
            }
        }
    }
}
