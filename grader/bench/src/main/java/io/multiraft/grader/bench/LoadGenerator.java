// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.host.LatencyHistogram;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Generates load with a fixed number of clients (closed loop): each client sends its next command as soon as it has the
 * result of the previous one.
 */
final class LoadGenerator {
    private final Workload workload;
    private final int clientCount;
    private final LoadClients clients;
    private final List<List<ByteString>> keysByBucket;
    private final ByteString value;

    LoadGenerator(Workload workload, int clientCount, LoadClients clients) {
        this.workload = workload;
        this.clientCount = clientCount;
        this.clients = clients;
        this.keysByBucket = workload.keysByBucket();
        byte[] bytes = new byte[workload.valueBytes()];
        ThreadLocalRandom.current().nextBytes(bytes);
        this.value = ByteString.copyFrom(bytes);
    }

    /**
     * Writes a value to each key.
     *
     * @throws CannotRunException if a write fails
     */
    void populateKeys() {
        AtomicInteger nextKey = new AtomicInteger();
        Measurement measurement = new Measurement(System.nanoTime(), /* seconds= */ 0);
        runClients(measurement, client -> {
            int key = nextKey.getAndIncrement();
            return key < workload.keyCount() && measurement.firstError == null ? Workload.put(key, value) : null;
        });
        if (measurement.firstError != null) {
            throw new CannotRunException("cannot write the initial values: " + measurement.firstError);
        }
    }

    /**
     * Generates load for {@code warmUp} and then for {@code measured}. Of the warm-up, only errors are reported.
     * Returns when all clients are idle and the {@code moved} buckets of the report are known.
     */
    LoadReport measure(Duration warmUp, Duration measured, CompletableFuture<Set<Integer>> moved) {
        long beginNanos = System.nanoTime() + warmUp.toNanos();
        Measurement measurement = new Measurement(beginNanos, (int) measured.toSeconds());
        runClients(
                measurement,
                client -> System.nanoTime() - measurement.endNanos < 0
                        ? workload.randomCommand(keysOf(client), ThreadLocalRandom.current(), value)
                        : null);
        return measurement.report(moved.join());
    }

    private List<ByteString> keysOf(int client) {
        return keysByBucket.get(workload.bucketCount() == 0 ? 0 : workload.bucketOf(client));
    }

    /** Runs each client until {@code nextCommand} returns null for the client's number. */
    private void runClients(Measurement measurement, IntFunction<KvCommand> nextCommand) {
        List<CompletableFuture<?>> completions = new ArrayList<>();
        for (int i = 0; i < clientCount; i++) {
            int number = i;
            completions.add(clients.run(onFinished -> runClient(number, measurement, nextCommand, onFinished)));
        }
        completions.forEach(CompletableFuture::join);
    }

    private void runClient(
            int number, Measurement measurement, IntFunction<KvCommand> nextCommand, Runnable onFinished) {
        KvCommand command = nextCommand.apply(number);
        if (command == null) {
            onFinished.run();
            return;
        }
        long sentNanos = System.nanoTime();
        clients.execute(number, command, result -> {
            measurement.recordResult(number, result, sentNanos, System.nanoTime());
            runClient(number, measurement, nextCommand, onFinished);
        });
    }

    /** Counts the commands that end between two points in time; errors are always counted. */
    private final class Measurement {
        private final long beginNanos;
        private final long endNanos;
        private final LatencyHistogram latencies = new LatencyHistogram();
        private final long[] perSecond;
        private final long[] slowestMicros = new long[clientCount];
        private long errors;
        private volatile String firstError;

        Measurement(long beginNanos, int seconds) {
            this.beginNanos = beginNanos;
            this.endNanos = beginNanos + TimeUnit.SECONDS.toNanos(seconds);
            this.perSecond = new long[seconds];
        }

        synchronized void recordResult(int client, KvResult result, long sentNanos, long nowNanos) {
            boolean isError = result instanceof KvResult.GaveUp || result instanceof KvResult.TooLarge;
            if (isError) {
                errors++;
                firstError = firstError == null ? result.toString() : firstError;
            } else if (nowNanos - beginNanos >= 0 && nowNanos - endNanos < 0) {
                long micros = TimeUnit.NANOSECONDS.toMicros(nowNanos - sentNanos);
                latencies.record(micros);
                slowestMicros[client] = Math.max(slowestMicros[client], micros);
                perSecond[(int) TimeUnit.NANOSECONDS.toSeconds(nowNanos - beginNanos)]++;
            }
        }

        private Map<Integer, Double> slowestByBucket() {
            Map<Integer, Double> slowest = new TreeMap<>();
            for (int client = 0; client < clientCount; client++) {
                slowest.merge(workload.bucketOf(client), slowestMicros[client] / 1e3, Math::max);
            }
            return slowest;
        }

        synchronized LoadReport report(Set<Integer> moved) {
            double seconds = perSecond.length;
            return new LoadReport(
                    workload.kind().name().toLowerCase(Locale.ROOT),
                    clientCount,
                    workload.valueBytes(),
                    workload.keyCount(),
                    seconds,
                    latencies.count(),
                    Math.round(10 * latencies.count() / seconds) / 10.0,
                    latencies.quantileMicros(500) / 1e3,
                    latencies.quantileMicros(990) / 1e3,
                    latencies.quantileMicros(999) / 1e3,
                    latencies.maxMicros() / 1e3,
                    Arrays.stream(perSecond).boxed().toList(),
                    errors,
                    firstError,
                    workload.bucketCount() == 0 ? null : slowestByBucket(),
                    moved);
        }
    }
}
