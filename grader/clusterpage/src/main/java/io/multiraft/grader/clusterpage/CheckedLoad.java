// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.common.base.Throwables;
import com.google.common.primitives.Longs;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A light load that checks the store. Each client has keys of its own, and writes increasing numbers to them. It reads
 * a key before it writes it again, and counts a write as lost if it finds an older value. Thread-safe.
 */
final class CheckedLoad {
    static final String KEY_PREFIX = "page-load-";

    private static final int CLIENTS = 8;
    private static final int KEYS_PER_CLIENT = 8;
    private static final long PAUSE_MILLIS = 50;

    private final Clients clients;
    private final AtomicLong lastValue = new AtomicLong(System.currentTimeMillis() * 1_000);
    private volatile Optional<Run> run = Optional.empty();

    /**
     * The results of the last run.
     *
     * @param checked number of acknowledged writes that were read back
     * @param failure why the clients have stopped by themselves; null if they have not
     */
    record Counts(boolean running, long acknowledged, long checked, long lost, String failure) {}

    CheckedLoad(Clients clients) {
        this.clients = clients;
    }

    /** Starts the clients, unless they run. */
    synchronized void start() {
        if (!counts().running()) {
            Run started = new Run(clients.openKvClients(CLIENTS));
            run = Optional.of(started);
            IntStream.range(0, CLIENTS).forEach(client -> started.visit(client, 0));
        }
    }

    synchronized void stop() {
        run.ifPresent(Run::stop);
    }

    Counts counts() {
        return run.map(Run::counts).orElse(new Counts(false, 0, 0, 0, null));
    }

    /** Whether a read with {@code result} proves that the write of {@code acknowledged} is lost. */
    static boolean isLost(long acknowledged, KvResult result) {
        if (result instanceof KvResult.Found found) {
            Long value = Longs.tryParse(found.value().toStringUtf8());
            return value == null || value < acknowledged; // a later write may have been executed without a result
        }
        return result instanceof KvResult.NoSuchKey;
    }

    private final class Run {
        private final ClientHost<KvClient> host;
        private final Map<String, Long> unchecked = new ConcurrentHashMap<>();
        private final AtomicLong acknowledged = new AtomicLong();
        private final AtomicLong checked = new AtomicLong();
        private final AtomicLong lost = new AtomicLong();
        private volatile boolean running = true;
        private volatile String failure;

        Run(ClientHost<KvClient> host) {
            this.host = host;
        }

        /**
         * Writes one key of a client, checks another one, and goes on after a pause. If each write followed a read of
         * its key, none would reach a leader that is cut off, because the read would get no result.
         */
        void visit(int client, int keyNumber) {
            int next = (keyNumber + 1) % KEYS_PER_CLIENT;
            CompletableFuture<?> unused = write(client, keyOf(client, keyNumber))
                    .thenCompose(done -> check(client, keyOf(client, keyNumber + KEYS_PER_CLIENT / 2)))
                    .whenCompleteAsync(
                            (done, error) -> {
                                if (running && error == null) {
                                    visit(client, next);
                                } else if (running) {
                                    failure = Throwables.getRootCause(error).toString();
                                    stop();
                                }
                            },
                            CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run));
        }

        private static String keyOf(int client, int keyNumber) {
            return KEY_PREFIX + (client * KEYS_PER_CLIENT + keyNumber % KEYS_PER_CLIENT);
        }

        private CompletableFuture<Void> check(int client, String key) {
            Long expected = unchecked.remove(key);
            if (expected == null) {
                return CompletableFuture.completedFuture(null);
            }
            return execute(client, KvCommands.command(Operation.GET, key, "")).thenAccept(result -> {
                checked.addAndGet(result instanceof KvResult.GaveUp ? 0 : 1);
                lost.addAndGet(isLost(expected, result) ? 1 : 0);
            });
        }

        private CompletableFuture<Void> write(int client, String key) {
            long value = lastValue.incrementAndGet();
            return execute(client, KvCommands.command(Operation.PUT, key, Long.toString(value)))
                    .thenAccept(result -> {
                        if (result instanceof KvResult.Done) {
                            acknowledged.incrementAndGet();
                            unchecked.put(key, value);
                        }
                    });
        }

        private CompletableFuture<KvResult> execute(int index, KvCommand command) {
            return host.call(index, (client, onResult) -> client.execute(command, onResult));
        }

        void stop() {
            running = false;
            host.close();
        }

        Counts counts() {
            return new Counts(running, acknowledged.get(), checked.get(), lost.get(), failure);
        }
    }
}
