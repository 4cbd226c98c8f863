// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.base.Stopwatch;
import com.google.common.base.Verify;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.RateLimiter;
import io.multiraft.client.KeyValueStore;
import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.node.Address;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures what it costs a follower to catch up after a pause, and with a snapshot. Run this source file with {@code
 * grader/target/lab/grader.jar} on the class path. The arguments are sizes of the store in megabytes, in ascending
 * order. Needs Linux, {@code ss} and {@code jcmd}.
 */
public final class CatchUpBenchmark {
    private static final int VALUE_BYTES = 10_000;
    private static final int PUTS_PER_MEGABYTE = 1_000_000 / VALUE_BYTES;
    private static final int CLIENTS = 64;
    private static final int MISSED_MEGABYTES = 3;

    /** Together, the pauses miss more than lies between two compactions. */
    private static final int PAUSES = 4;

    private static final Duration LOAD_TIME = Duration.ofSeconds(8);
    private static final Duration MAX_CATCH_UP_TIME = Duration.ofMinutes(2);
    private static final Pattern RECEIVED = Pattern.compile("bytes_received:(\\d+)");

    private final String peers =
            String.join(",", TemporaryCluster.freeAddresses(1).get(0));
    private final List<Address> addresses = Addresses.parse("--peers", peers);
    private final Process[] processes = new Process[addresses.size()];
    private final byte[] value = new byte[VALUE_BYTES];
    private final Random random = new Random(1);
    private final Path folder;
    private KeyValueStore store;
    private int keys;
    private int writtenKeys;

    private CatchUpBenchmark(Path folder) {
        this.folder = folder;
        random.nextBytes(value);
    }

    public static void main(String[] sizes) throws Exception {
        System.setProperty("lab.impl", "reference");
        Path parent = Files.createDirectories(Path.of(".lab/bench"));
        boolean isCheap = new CatchUpBenchmark(Files.createTempDirectory(parent, "catch-up-")).run(sizes);
        System.out.println(isCheap ? "ok" : "FAILED");
        System.exit(isCheap ? 0 : 1);
    }

    private boolean run(String[] sizes) throws Exception {
        for (int server = 0; server < processes.length; server++) {
            start(server);
        }
        try (KeyValueStore connected = KeyValueStore.connect(peers, Duration.ofMinutes(2))) {
            store = connected;
            boolean isCheap = true;
            for (String megabytes : sizes) {
                isCheap &= measure(Integer.parseInt(megabytes));
            }
            return isCheap;
        } finally {
            Stream.of(processes)
                    .forEach(process -> process.destroyForcibly().onExit().join());
            FileAccess.deleteFolder(folder);
        }
    }

    private boolean measure(int megabytes) throws Exception {
        keys = megabytes * PUTS_PER_MEGABYTE;
        write(Double.MAX_VALUE, count -> writtenKeys < keys);
        highestRate(); // warms up
        double rate = highestRate();
        System.out.printf("store of %d MB: at most %.0f puts/s%n", megabytes, rate);
        for (Process process : processes) {
            output("jcmd", Long.toString(process.pid()), "GC.run");
        }
        System.out.println("  MB of heap after a collection: "
                + status().stream()
                        .map(server -> server.memoryBytes() / 1_000_000)
                        .toList());
        double received = 0;
        for (int i = 0; i < PAUSES; i++) {
            received = Math.max(received, megabytesAfterPause());
        }
        System.out.printf("  a follower that missed %d MB received at most %.1f MB%n", MISSED_MEGABYTES, received);
        return needsOneSnapshot(rate / 2) && received <= 2 * MISSED_MEGABYTES;
    }

    private double highestRate() {
        Stopwatch watch = Stopwatch.createStarted();
        long puts = write(Double.MAX_VALUE, count -> watch.elapsed().compareTo(LOAD_TIME) < 0);
        return puts * 1e9 / watch.elapsed().toNanos();
    }

    private double megabytesAfterPause() throws Exception {
        int follower = follower();
        Verify.verify(catchesUp(follower, 0));
        long before = receivedBytes(follower);
        output("kill", "-STOP", Long.toString(processes[follower].pid()));
        write(Double.MAX_VALUE, count -> count < MISSED_MEGABYTES * PUTS_PER_MEGABYTE);
        output("kill", "-CONT", Long.toString(processes[follower].pid()));
        Verify.verify(catchesUp(follower, 0));
        return (receivedBytes(follower) - before) / 1e6;
    }

    private boolean needsOneSnapshot(double rate) throws Exception {
        int follower = follower();
        long lastIndex = status().get(follower).lastIndex();
        processes[follower].destroyForcibly().waitFor();
        while (status().stream().anyMatch(server -> server.reachable() && server.firstIndex() <= lastIndex + 1)) {
            write(Double.MAX_VALUE, count -> count < 10 * PUTS_PER_MEGABYTE);
        }
        AtomicBoolean isLoaded = new AtomicBoolean(true);
        CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> write(rate, count -> isLoaded.get()));
        Stopwatch watch = Stopwatch.createStarted();
        start(follower);
        boolean hasCaughtUp = catchesUp(follower, 2 * CLIENTS);
        double seconds = watch.elapsed().toMillis() / 1e3;
        isLoaded.set(false);
        long snapshots = Files.readAllLines(logOf(follower)).stream()
                .filter(line -> line.contains("snapshot"))
                .count();
        System.out.printf(
                "  after a restart at %.0f puts/s (%.0f offered): %s after %.1f s, snapshots: %d%n",
                load.get() / seconds, rate, hasCaughtUp ? "caught up" : "still behind", seconds, snapshots);
        return hasCaughtUp && snapshots == 1;
    }

    /** Writes the keys that do not exist yet, and then random ones. Returns the number of puts. */
    private long write(double putsPerSecond, LongPredicate continues) {
        RateLimiter limiter = RateLimiter.create(putsPerSecond);
        Deque<CompletableFuture<?>> open = new ArrayDeque<>();
        long count = 0;
        while (continues.test(count)) {
            limiter.acquire();
            int key = writtenKeys < keys ? writtenKeys++ : random.nextInt(keys);
            open.add(store.putAsync(Ints.toByteArray(key), value));
            count++;
            if (open.size() == CLIENTS) {
                open.remove().join();
            }
        }
        open.forEach(CompletableFuture::join);
        return count;
    }

    private boolean catchesUp(int follower, int toleratedEntries) throws InterruptedException {
        Stopwatch watch = Stopwatch.createStarted();
        while (watch.elapsed().compareTo(MAX_CATCH_UP_TIME) < 0) {
            List<ServerStatus> servers = status();
            if (servers.stream().allMatch(ServerStatus::reachable)) {
                long committed = servers.stream()
                        .mapToLong(ServerStatus::commitIndex)
                        .max()
                        .orElseThrow();
                if (servers.get(follower).lastApplied() + toleratedEntries >= committed) {
                    return true;
                }
            }
            Thread.sleep(300); // real servers can only be polled, and frequent polls would disturb them
        }
        return false;
    }

    private List<ServerStatus> status() {
        return StatusQuery.query(addresses).servers();
    }

    private int follower() {
        return addresses.get(0).text().equals(StatusQuery.query(addresses).leader()) ? 1 : 0;
    }

    private long receivedBytes(int server) throws IOException {
        String sockets = output("ss", "-tinH", "src", addresses.get(server).text());
        return RECEIVED.matcher(sockets)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    private void start(int server) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                "./lab",
                "server",
                "kv",
                "--impl=reference",
                "--until-eof",
                "--peers=" + peers,
                "--id=" + (server + 1),
                "--data=" + folder.resolve("server-" + server));
        processes[server] = command.redirectErrorStream(true)
                .redirectOutput(logOf(server).toFile())
                .start();
    }

    private Path logOf(int server) {
        return folder.resolve(server + ".log");
    }

    private static String output(String... command) throws IOException {
        try (InputStream printed = new ProcessBuilder(command).start().getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
