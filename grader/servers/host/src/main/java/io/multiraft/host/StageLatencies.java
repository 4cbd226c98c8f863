// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.host.rpc.StageLatency;
import io.multiraft.host.rpc.StagesReply;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Measures where a host spends its time, with a histogram for each stage of the event loop. It is disabled at first,
 * and does not read the clock while disabled. Must be used only on the event loop, except for {@link #start}.
 */
public final class StageLatencies {
    private static final long NOT_MEASURED = Long.MIN_VALUE;

    /** Some calls never get a reply. To bound memory, all pending calls are forgotten when there are this many. */
    private static final int MAX_PENDING_CALLS = 100_000;

    /** The stages, in the order in which a put passes through them on a leader. */
    enum Stage {
        /** An event waits for the event loop. */
        QUEUE,
        /** The node handles a request. A leader appends an entry to its log; a follower also applies entries. */
        REQUEST_HANDLER,
        /** The writes of a batch are written to disk and synced. */
        SYNC,
        /** From a call until its reply is handled. On a leader, this is the replication. */
        ROUND_TRIP,
        /** The node handles a reply. A leader commits and applies entries. */
        REPLY_HANDLER,
        /** The messages of a batch are encoded and passed to gRPC. */
        SEND
    }

    private final Map<Stage, LatencyHistogram> histograms = new EnumMap<>(Stage.class);
    private final Map<Long, Long> startNanosByCall = new HashMap<>();
    private volatile boolean enabled;

    StageLatencies() {}

    /** Returns the start time of a stage, for {@link #stop}. */
    long start() {
        return enabled ? System.nanoTime() : NOT_MEASURED;
    }

    /** Records the duration of a stage that ends now. */
    void stop(Stage stage, long startNanos) {
        if (startNanos != NOT_MEASURED && enabled) {
            histograms
                    .computeIfAbsent(stage, _ -> new LatencyHistogram())
                    .record((System.nanoTime() - startNanos) / 1_000);
        }
    }

    void startRoundTrip(long callId) {
        if (enabled) {
            if (startNanosByCall.size() == MAX_PENDING_CALLS) {
                startNanosByCall.clear();
            }
            startNanosByCall.put(callId, start());
        }
    }

    void stopRoundTrip(long callId) {
        if (enabled && startNanosByCall.containsKey(callId)) {
            stop(Stage.ROUND_TRIP, startNanosByCall.remove(callId));
        }
    }

    /**
     * Returns what was measured since the previous call, and clears the histograms.
     *
     * @param enable whether to measure from now on
     */
    public StagesReply reset(boolean enable) {
        StagesReply.Builder reply = StagesReply.newBuilder();
        histograms.forEach((stage, histogram) -> reply.addStages(StageLatency.newBuilder()
                .setStage(stage.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .setCount(histogram.count())
                .setP50Micros(histogram.quantileMicros(500))
                .setP99Micros(histogram.quantileMicros(990))
                .setMaxMicros(histogram.maxMicros())));
        histograms.clear();
        startNanosByCall.clear();
        enabled = enable;
        return reply.build();
    }
}
