// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.text.Text;
import io.multiraft.host.LatencyHistogram;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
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
    private final Set<ByteString> writtenKeys = ConcurrentHashMap.newKeySet();
    private volatile boolean isInterrupted;

    /** What a client does next. It ends with a result, or with a conflict if it is a transfer. */
    interface Task {
        void start(int client, Consumer<KvResult> onResult, Runnable onConflict);
    }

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
        List<ByteString> keys = keysByBucket.stream().flatMap(List::stream).toList();
        forEachKey(
                "cannot write the initial values",
                number -> taskOf(KvCommands.command(Operation.PUT, keys.get(number), value)));
    }

    Workload workload() {
        return workload;
    }

    Task taskOf(KvCommand command) {
        if (command.getOperation() == Operation.PUT) {
            writtenKeys.add(command.getKey());
        }
        return (client, onResult, onConflict) -> clients.execute(client, command, onResult);
    }

    /** Makes the method that generates load throw, as soon as its commands have ended. Any thread may call this. */
    void interrupt() {
        isInterrupted = true;
    }

    /**
     * Deletes the keys to which a Put was sent.
     *
     * @throws CannotRunException if a Delete has no result
     */
    void deleteKeys() {
        List<ByteString> keys = List.copyOf(writtenKeys);
        runTasks(
                "cannot delete the keys",
                number -> number < keys.size()
                        ? taskOf(KvCommands.command(Operation.DELETE, keys.get(number), ByteString.EMPTY))
                        : null);
    }

    /** Runs a task for the number of each key. If one fails, throws a {@link CannotRunException} that names the {@code problem}. */
    void forEachKey(String problem, IntFunction<Task> tasks) {
        runTasks(problem, number -> number < workload.keyCount() && !isInterrupted ? tasks.apply(number) : null);
        requireUninterrupted();
    }

    private void requireUninterrupted() {
        if (isInterrupted) {
            throw new CannotRunException(Text.format("cluster.interrupted"));
        }
    }

    /** Runs the tasks with the numbers from 0 on, up to the first one that is null or fails. */
    private void runTasks(String problem, IntFunction<Task> tasks) {
        AtomicInteger next = new AtomicInteger();
        Measurement measurement = new Measurement(System.nanoTime(), /* seconds= */ 0);
        runClients(measurement, client -> measurement.firstError == null ? tasks.apply(next.getAndIncrement()) : null);
        if (measurement.firstError != null) {
            throw new CannotRunException(problem + ": " + measurement.firstError);
        }
    }

    /**
     * Generates load for {@code warmUp} and then for {@code measured}. Of the warm-up, only errors are reported.
     * Returns when all clients are idle and the {@code moved} buckets of the report are known.
     */
    LoadReport measure(Duration warmUp, Duration measured, CompletableFuture<Set<Integer>> moved) {
        return measure(
                warmUp,
                measured,
                moved,
                client -> taskOf(workload.randomCommand(keysOf(client), ThreadLocalRandom.current(), value)));
    }

    LoadReport measure(
            Duration warmUp, Duration measured, CompletableFuture<Set<Integer>> moved, IntFunction<Task> nextTask) {
        long beginNanos = System.nanoTime() + warmUp.toNanos();
        Measurement measurement = new Measurement(beginNanos, (int) measured.toSeconds());
        runClients(
                measurement,
                client ->
                        System.nanoTime() - measurement.endNanos < 0 && !isInterrupted ? nextTask.apply(client) : null);
        requireUninterrupted();
        return measurement.report(moved.join());
    }

    private List<ByteString> keysOf(int client) {
        return keysByBucket.get(workload.bucketCount() == 0 ? 0 : workload.bucketOf(client));
    }

    /** Runs each client until {@code nextTask} returns null for the client's number. */
    private void runClients(Measurement measurement, IntFunction<Task> nextTask) {
        List<CompletableFuture<?>> completions = new ArrayList<>();
        for (int i = 0; i < clientCount; i++) {
            int number = i;
            completions.add(clients.run(onFinished -> runClient(number, measurement, nextTask, onFinished)));
        }
        completions.forEach(CompletableFuture::join);
    }

    private void runClient(int number, Measurement measurement, IntFunction<Task> nextTask, Runnable onFinished) {
        Task task = nextTask.apply(number);
        if (task == null) {
            onFinished.run();
            return;
        }
        long sentNanos = System.nanoTime();
        Runnable next = () -> runClient(number, measurement, nextTask, onFinished);
        task.start(
                number,
                result -> {
                    measurement.recordResult(number, result, sentNanos, System.nanoTime());
                    next.run();
                },
                () -> {
                    measurement.recordConflict(System.nanoTime());
                    next.run();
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
        private long conflicts;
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
            } else if (includes(nowNanos)) {
                long micros = TimeUnit.NANOSECONDS.toMicros(nowNanos - sentNanos);
                latencies.record(micros);
                slowestMicros[client] = Math.max(slowestMicros[client], micros);
                perSecond[(int) TimeUnit.NANOSECONDS.toSeconds(nowNanos - beginNanos)]++;
            }
        }

        synchronized void recordConflict(long nowNanos) {
            if (includes(nowNanos)) {
                conflicts++;
            }
        }

        private boolean includes(long nowNanos) {
            return nowNanos - beginNanos >= 0 && nowNanos - endNanos < 0;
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
                    moved,
                    workload.kind() == Workload.Kind.TRANSFER ? conflicts : null);
        }
    }
}
