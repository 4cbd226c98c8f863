// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.host.LatencyHistogram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Measures the commands that the servers execute, for all clients, but only while the page is open. Thread-safe. */
final class CommandMeter {
    private static final int MAX_SAMPLES = 60;
    private static final long SAMPLE_NANOS = 950_000_000;

    private final Deque<Sample> samples = new ArrayDeque<>();
    private LatencyHistogram latencies = new LatencyHistogram();
    private long startNanos;
    private volatile boolean on;

    /** The commands of about one second. A latency is the time from a request to its reply, at the server. */
    record Sample(double perSecond, long medianMicros, long p99Micros) {}

    boolean isOn() {
        return on;
    }

    synchronized void record(long latencyMicros) {
        latencies.record(latencyMicros);
    }

    /** Turns the meter on, and returns the last samples, the oldest first. */
    synchronized List<Sample> read(long nowNanos) {
        long elapsedNanos = nowNanos - startNanos;
        if (!on || elapsedNanos >= SAMPLE_NANOS) {
            if (on) {
                samples.add(new Sample(
                        latencies.count() * 1e9 / elapsedNanos,
                        latencies.quantileMicros(500),
                        latencies.quantileMicros(990)));
            }
            if (samples.size() > MAX_SAMPLES) {
                samples.remove();
            }
            latencies = new LatencyHistogram();
            startNanos = nowNanos;
            on = true;
        }
        return List.copyOf(samples);
    }

    synchronized void turnOff() {
        on = false;
        samples.clear();
    }
}
