// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.common.base.Throwables;
import com.google.common.primitives.Longs;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A light load that checks the store. Each client has keys of its own, and writes increasing numbers to them. It reads
 * a key before it writes it again, and counts a write as lost if it finds an older value. When the load stops, each
 * client deletes its keys. Those that are left when the process ends are deleted after the next start. Thread-safe.
 */
final class CheckedLoad {
    private static final int CLIENTS = 8;
    private static final int KEYS_PER_CLIENT = 8;
    private static final long PAUSE_MILLIS = 50;

    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private final IntFunction<ClientHost<KvClient>> openClients;
    private final LoadMarkers markers;
    private final AtomicLong lastValue = new AtomicLong(System.currentTimeMillis() * 1_000);
    private volatile Optional<Run> run = Optional.empty();

    /** Completed when all runs so far have ended. */
    private CompletableFuture<?> ended = CompletableFuture.completedFuture(null);

    /**
     * The results of the last run.
     *
     * @param checked number of acknowledged writes that were read back
     * @param firstLoss describes the first lost write; null if there is none
     * @param failure why the load has stopped by itself; null if it has not
     */
    record Counts(boolean running, long acknowledged, long checked, long lost, String firstLoss, String failure) {}

    /** {@code openClients} starts the given number of clients of the cluster in {@code folder}. */
    CheckedLoad(IntFunction<ClientHost<KvClient>> openClients, Path folder) {
        this.openClients = openClients;
        this.markers = new LoadMarkers(folder);
    }

    /** Starts the clients, unless they run. Returns the prefix of their keys. */
    synchronized String start() {
        if (!counts().running()) {
            Run started = new Run(openClients.apply(CLIENTS), markers.add());
            run = Optional.of(started);
            ended = CompletableFuture.allOf(ended, started.start());
        }
        return run.orElseThrow().keyPrefix;
    }

    /** Deletes the keys of the runs of earlier processes. To be called before a load starts. */
    CompletableFuture<Void> deleteLeftovers() {
        return CompletableFuture.allOf(markers.prefixes().stream()
                .map(prefix -> new Run(openClients.apply(CLIENTS), prefix).startDeleting())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Stops the writes. The result is completed when the keys are deleted, which needs a working cluster. */
    synchronized CompletableFuture<?> stop() {
        run.ifPresent(Run::stop);
        return ended.copy();
    }

    /** Notes why a load that runs is about to be stopped without the user's wish. Returns whether it runs. */
    synchronized boolean explainStop(Text reason) {
        run.filter(each -> each.running).ifPresent(each -> each.failure = reason.shown());
        return counts().running();
    }

    Counts counts() {
        return run.map(Run::counts).orElse(new Counts(false, 0, 0, 0, null, null));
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
        private final String keyPrefix;
        private final AtomicInteger undeletedKeys = new AtomicInteger(CLIENTS * KEYS_PER_CLIENT);
        private final Map<String, Long> unchecked = new ConcurrentHashMap<>();
        private final AtomicLong acknowledged = new AtomicLong();
        private final AtomicLong checked = new AtomicLong();
        private final AtomicLong lost = new AtomicLong();
        private final AtomicReference<String> firstLoss = new AtomicReference<>();
        private volatile boolean running = true;
        private volatile String failure;

        Run(ClientHost<KvClient> host, String keyPrefix) {
            this.host = host;
            this.keyPrefix = keyPrefix;
        }

        /** The result is completed when all clients have ended. */
        CompletableFuture<?> start() {
            return runClients((client, end) -> visit(client, 0, end));
        }

        /** Like {@link #start}, without any writes. */
        CompletableFuture<?> startDeleting() {
            return runClients(this::deleteKeys);
        }

        private CompletableFuture<?> runClients(BiConsumer<Integer, CompletableFuture<Void>> work) {
            List<CompletableFuture<Void>> ends = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                ends.add(new CompletableFuture<>());
                work.accept(client, ends.get(client));
            }
            return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                    .thenRunAsync(() -> {
                        host.close();
                        if (undeletedKeys.get() == 0) {
                            markers.remove(keyPrefix);
                        }
                    });
        }

        /**
         * Writes one key of a client, checks another one, and goes on after a pause. If each write followed a read of
         * its key, none would reach a leader that is cut off, because the read would get no result.
         */
        private void visit(int client, int keyNumber, CompletableFuture<Void> end) {
            CompletableFuture<Void> step = write(client, keyOf(client, keyNumber))
                    .thenCompose(done -> check(client, keyOf(client, keyNumber + KEYS_PER_CLIENT / 2)));
            continueAfter(step, end, done -> {
                if (running) {
                    visit(client, (keyNumber + 1) % KEYS_PER_CLIENT, end);
                } else {
                    deleteKeys(client, end);
                }
            });
        }

        private void deleteKeys(int client, CompletableFuture<Void> end) {
            Deque<String> keys = new ArrayDeque<>();
            IntStream.range(0, KEYS_PER_CLIENT).forEach(number -> keys.add(keyOf(client, number)));
            delete(client, keys, end);
        }

        /**
         * A key whose Delete has no result goes to the end of the queue, so that one group does not hold up the keys of the
         * others. The client's session keeps an earlier Put from taking effect later.
         */
        private void delete(int client, Deque<String> keys, CompletableFuture<Void> end) {
            if (keys.isEmpty()) {
                end.complete(null);
                return;
            }
            String key = keys.remove();
            continueAfter(execute(client, KvCommands.command(Operation.DELETE, key, "")), end, result -> {
                if (result instanceof KvResult.GaveUp) {
                    keys.add(key);
                } else {
                    undeletedKeys.decrementAndGet();
                }
                delete(client, keys, end);
            });
        }

        /** A step fails only if the code of a client has thrown, which stops all of them. */
        private <T> void continueAfter(CompletableFuture<T> step, CompletableFuture<Void> end, Consumer<T> next) {
            CompletableFuture<?> _ = step.whenCompleteAsync(
                    (result, error) -> {
                        if (error == null) {
                            next.accept(result);
                        } else {
                            failure = Throwables.getRootCause(error).toString();
                            stop();
                            end.complete(null);
                        }
                    },
                    AFTER_PAUSE);
        }

        private String keyOf(int client, int keyNumber) {
            return keyPrefix + (client * KEYS_PER_CLIENT + keyNumber % KEYS_PER_CLIENT);
        }

        private CompletableFuture<Void> check(int client, String key) {
            Long expected = unchecked.remove(key);
            if (expected == null) {
                return CompletableFuture.completedFuture(null);
            }
            return execute(client, KvCommands.command(Operation.GET, key, "")).thenAccept(result -> {
                checked.addAndGet(result instanceof KvResult.GaveUp ? 0 : 1);
                if (isLost(expected, result)) {
                    firstLoss.compareAndSet(
                            null, describeLoss(key, expected, result).shown());
                    lost.incrementAndGet();
                }
            });
        }

        private static Text describeLoss(String key, long expected, KvResult result) {
            Text read = result instanceof KvResult.Found found
                    ? Quotation.of(found.value())
                    : Text.of("clusterpage.no-value");
            return Text.of("clusterpage.lost-write", Quotation.of(key), Quotation.of(Long.toString(expected)), read);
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
        }

        Counts counts() {
            return new Counts(running, acknowledged.get(), checked.get(), lost.get(), firstLoss.get(), failure);
        }
    }
}
