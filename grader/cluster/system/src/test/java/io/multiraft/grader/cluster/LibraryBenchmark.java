// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.base.Splitter;
import com.google.common.base.Verify;
import com.google.common.collect.Streams;
import com.google.common.io.Resources;
import com.google.common.primitives.Ints;
import io.multiraft.client.KeyValueStore;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures the client library under load, in a cluster that it starts with the given options of {@code ./lab cluster
 * up}. Values of 100 bytes and of 500 kB take turns, with 1, 16, 256 and 4,096 calls outstanding.
 *
 * <pre>
 * java -Xmx256m -cp grader/target/lab/grader.jar THIS_FILE --groups 0
 * </pre>
 *
 * <p>It prints {@code ok} if no call fails, the throughput with more outstanding calls is never lower than with one
 * call, and the servers answer at most 1.1 requests for each call. Run it on an idle machine. On two cores, one caller
 * with large writes already keeps three servers busy, so noise alone can make that comparison fail.
 */
public final class LibraryBenchmark {
    private static final int KEYS = 256;
    private static final Duration MIN_TIME = Duration.ofSeconds(3);
    private static final int ROUNDS = 3;
    private static final double MAX_ANSWERS_PER_CALL = 1.1;
    private static final Pattern ANSWERS =
            Pattern.compile("multiraft_commands_total\\{operation=\"(?:get|put)\".* (\\S+)");

    private static int nextKey;

    private record Run(int calls, int failed, double answers, double seconds, double slowestSeconds) {
        Run plus(Run other) {
            return new Run(
                    calls + other.calls,
                    failed + other.failed,
                    answers + other.answers,
                    seconds + other.seconds,
                    Math.max(slowestSeconds, other.slowestSeconds));
        }

        double perSecond() {
            return calls / seconds;
        }
    }

    private LibraryBenchmark() {}

    public static void main(String[] options) throws Exception {
        System.setProperty("lab.impl", "reference");
        int port = LocalCluster.freePorts(1).get(0);
        URL metrics = URI.create("http://127.0.0.1:" + port + "/metrics").toURL();
        boolean hasPassed = true;
        try (TemporaryCluster cluster = new TemporaryCluster("library");
                KeyValueStore store = KeyValueStore.connect(start(cluster, port, options), Duration.ofMinutes(5))) {
            System.out.println("call   bytes  outstanding  calls/s  against 1  failed  answers/call  slowest");
            for (int size : List.of(100, 500_000)) {
                byte[] value = new byte[size];
                new Random(1).nextBytes(value);
                hasPassed &= compare("put", size, metrics, key -> store.putAsync(key, value));
                hasPassed &= compare(
                        "get",
                        size,
                        metrics,
                        key -> store.getAsync(key)
                                .thenAccept(read -> Verify.verify(Arrays.equals(read.orElseThrow(), value))));
            }
        }
        System.out.println(hasPassed ? "ok" : "FAILED");
        System.exit(hasPassed ? 0 : 1);
    }

    private static String start(TemporaryCluster cluster, int metricsPort, String[] options) {
        AtomicReference<Path> folder = new AtomicReference<>();
        cluster.startServer(data -> {
            folder.set(Path.of(data));
            String up = "./lab cluster up --impl reference --port 0 --no-page --metrics-port " + metricsPort;
            return Streams.concat(Splitter.on(' ').splitToStream(up), Stream.of("--data", data), Stream.of(options))
                    .toList();
        });
        ClusterFile file = cluster.awaitLeader(() -> ClusterFile.readIfPresent(folder.get()));
        return String.join(",", file.isSharded() ? file.config() : file.kv());
    }

    private static boolean compare(String name, int size, URL metrics, Function<byte[], CompletableFuture<?>> call)
            throws IOException {
        boolean hasPassed = run(KEYS, KEYS, metrics, call).failed() == 0; // warms up, and writes all keys
        Map<Integer, Run> totals = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int outstanding : List.of(1, 16, 256, 4_096)) {
                totals.merge(outstanding, run(outstanding, 1, metrics, call), Run::plus);
            }
        }
        double alone = totals.get(1).perSecond();
        for (int outstanding : totals.keySet()) {
            Run run = totals.get(outstanding);
            double answers = run.answers() / run.calls();
            System.out.printf(
                    "%s %8d %12d %8.0f %10.2f %7d %13.3f %6.1f s%n",
                    name,
                    size,
                    outstanding,
                    run.perSecond(),
                    run.perSecond() / alone,
                    run.failed(),
                    answers,
                    run.slowestSeconds());
            hasPassed &= run.failed() == 0 && run.perSecond() >= alone && answers <= MAX_ANSWERS_PER_CALL;
        }
        return hasPassed;
    }

    private static Run run(int outstanding, int minCalls, URL metrics, Function<byte[], CompletableFuture<?>> call)
            throws IOException {
        double answersBefore = countAnswers(metrics);
        Semaphore permits = new Semaphore(outstanding);
        AtomicInteger failed = new AtomicInteger();
        AtomicLong slowestNanos = new AtomicLong();
        long start = System.nanoTime();
        int calls = 0;
        while (calls < minCalls || System.nanoTime() - start < MIN_TIME.toNanos()) {
            permits.acquireUninterruptibly();
            calls++;
            long called = System.nanoTime();
            CompletableFuture<?> _ = call.apply(Ints.toByteArray(nextKey++ % KEYS))
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            failed.incrementAndGet();
                        }
                        slowestNanos.accumulateAndGet(System.nanoTime() - called, Math::max);
                        permits.release();
                    });
        }
        permits.acquireUninterruptibly(outstanding);
        double seconds = (System.nanoTime() - start) / 1e9;
        return new Run(calls, failed.get(), countAnswers(metrics) - answersBefore, seconds, slowestNanos.get() / 1e9);
    }

    /** Counts every answer of every server, also refusals such as {@code NOT_LEADER}. */
    private static double countAnswers(URL metrics) throws IOException {
        return ANSWERS.matcher(Resources.toString(metrics, StandardCharsets.UTF_8))
                .results()
                .mapToDouble(sample -> Double.parseDouble(sample.group(1)))
                .sum();
    }
}
