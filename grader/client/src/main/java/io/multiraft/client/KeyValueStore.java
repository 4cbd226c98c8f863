// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.base.Preconditions;
import com.google.protobuf.ByteString;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A connection to the key-value store. It runs the client of lab 2 or lab 4, which finds the leader and retries, so
 * that each command takes effect at most once.
 *
 * <p>Any number of threads can share one connection. Commands on the same key are sent one after the other, in the
 * order of the calls; commands on different keys run concurrently. Strings are stored in UTF-8.
 *
 * <p>A command without a result throws a {@link StoreException}, or its future fails with one. Callbacks of futures may
 * call any method of this class. Cancelling a future does not withdraw its command.
 */
public final class KeyValueStore implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(Integer.MAX_VALUE);
    private static final int DEFAULT_SESSIONS = 64;
    private static final byte[] NO_VALUE = {};

    /** Keeps the program's callbacks off the event loop, and adds a thread while one of them waits for a future. */
    private static final Executor CALLBACKS =
            new ForkJoinPool(Math.max(4, Runtime.getRuntime().availableProcessors()));

    private final SessionPool sessions;
    private final Set<CompletableFuture<?>> incompleteFutures = ConcurrentHashMap.newKeySet();

    private KeyValueStore(SessionPool sessions) {
        this.sessions = sessions;
    }

    /** Like {@link #connect(String, Duration)}, with a timeout of 30 seconds. */
    public static KeyValueStore connect(String addresses) {
        return connect(addresses, DEFAULT_TIMEOUT);
    }

    /**
     * Connects to a cluster.
     *
     * @param addresses {@code HOST:PORT,…} of config servers, or of servers of a single group; one must answer
     * @param timeout time limit for connecting, and for each command from its call on
     * @throws CommandFailedException if no such server answers in time
     * @throws IllegalArgumentException if an address is invalid, or the timeout is not positive
     * @throws IllegalStateException if the class path has neither the grader nor the reference
     */
    public static KeyValueStore connect(String addresses, Duration timeout) {
        requireValid(timeout);
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(timeout);
        return open(ClientFactories.forGroup(ServerProbe.ask(addresses, timeout), options), DEFAULT_SESSIONS, timeout);
    }

    /**
     * Runs clients that the caller creates. Does not wait for any server.
     *
     * @param clients creates a client that has not been started, and whose deadline is {@code timeout}
     * @param sessions how many clients to create, and thus how many commands can be in progress
     * @throws CommandFailedException if the code of a client throws at its start
     */
    public static KeyValueStore open(Supplier<KvClient> clients, int sessions, Duration timeout) {
        requireValid(timeout);
        Preconditions.checkArgument(sessions > 0, "the number of sessions must be positive, not %s", sessions);
        return new KeyValueStore(
                new SessionPool(Stream.generate(clients).limit(sessions).toList(), timeout));
    }

    private static void requireValid(Duration timeout) {
        Preconditions.checkArgument(
                timeout.compareTo(Duration.ZERO) > 0 && timeout.compareTo(MAX_TIMEOUT) <= 0,
                "the timeout must be positive and at most 68 years, not %s",
                timeout);
    }

    /** The value of {@code key}; empty if the key does not exist. */
    public Optional<String> get(String key) {
        return textOf(await(command(Operation.GET, utf8(key), NO_VALUE)));
    }

    /** Like {@link #get(String)}, for any bytes. */
    public Optional<byte[]> get(byte[] key) {
        return bytesOf(await(command(Operation.GET, key, NO_VALUE)));
    }

    /** Like {@link #get(String)}, without waiting. */
    public CompletableFuture<Optional<String>> getAsync(String key) {
        return start(command(Operation.GET, utf8(key), NO_VALUE), KeyValueStore::textOf);
    }

    /** Like {@link #get(byte[])}, without waiting. */
    public CompletableFuture<Optional<byte[]>> getAsync(byte[] key) {
        return start(command(Operation.GET, key, NO_VALUE), KeyValueStore::bytesOf);
    }

    /** Sets the value of {@code key}. */
    public void put(String key, String value) {
        await(command(Operation.PUT, utf8(key), utf8(value)));
    }

    /** Like {@link #put(String, String)}, for any bytes. */
    public void put(byte[] key, byte[] value) {
        await(command(Operation.PUT, key, value));
    }

    /** Like {@link #put(String, String)}, without waiting. */
    public CompletableFuture<Void> putAsync(String key, String value) {
        return start(command(Operation.PUT, utf8(key), utf8(value)), done -> null);
    }

    /** Like {@link #put(byte[], byte[])}, without waiting. */
    public CompletableFuture<Void> putAsync(byte[] key, byte[] value) {
        return start(command(Operation.PUT, key, value), done -> null);
    }

    /** Appends to the value of {@code key}. A missing key counts as an empty value. */
    public void append(String key, String value) {
        await(command(Operation.APPEND, utf8(key), utf8(value)));
    }

    /** Like {@link #append(String, String)}, for any bytes. */
    public void append(byte[] key, byte[] value) {
        await(command(Operation.APPEND, key, value));
    }

    /** Like {@link #append(String, String)}, without waiting. */
    public CompletableFuture<Void> appendAsync(String key, String value) {
        return start(command(Operation.APPEND, utf8(key), utf8(value)), done -> null);
    }

    /** Like {@link #append(byte[], byte[])}, without waiting. */
    public CompletableFuture<Void> appendAsync(byte[] key, byte[] value) {
        return start(command(Operation.APPEND, key, value), done -> null);
    }

    /** Removes {@code key}, and returns whether it existed. */
    public boolean delete(String key) {
        return existed(await(command(Operation.DELETE, utf8(key), NO_VALUE)));
    }

    /** Like {@link #delete(String)}, for any bytes. */
    public boolean delete(byte[] key) {
        return existed(await(command(Operation.DELETE, key, NO_VALUE)));
    }

    /** Like {@link #delete(String)}, without waiting. */
    public CompletableFuture<Boolean> deleteAsync(String key) {
        return start(command(Operation.DELETE, utf8(key), NO_VALUE), KeyValueStore::existed);
    }

    /** Like {@link #delete(byte[])}, without waiting. */
    public CompletableFuture<Boolean> deleteAsync(byte[] key) {
        return start(command(Operation.DELETE, key, NO_VALUE), KeyValueStore::existed);
    }

    /**
     * Executes any command, and returns what the lab's client reports, including {@link KvResult.TooLarge} and
     * {@link KvResult.GaveUp}. The future fails only if there is no such report.
     */
    public CompletableFuture<KvResult> execute(KvCommand command) {
        return forProgram(sessions.submit(command).result());
    }

    /**
     * Waits until the commands of earlier calls have ended, and releases the connections. An interrupt ends these commands
     * at once. Later commands fail. Idempotent.
     */
    @Override
    public void close() {
        sessions.close();
        incompleteFutures.forEach(
                future -> future.exceptionally(failure -> null).join());
    }

    private KvResult await(KvCommand command) {
        return requireExecuted(command, sessions.await(sessions.submit(command)));
    }

    private <T> CompletableFuture<T> start(KvCommand command, Function<KvResult, T> conversion) {
        return forProgram(sessions.submit(command)
                .result()
                .thenApply(result -> conversion.apply(requireExecuted(command, result))));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private <T> CompletableFuture<T> forProgram(CompletableFuture<T> onEventLoop) {
        CompletableFuture<T> future = new CompletableFuture<>();
        incompleteFutures.add(future);
        CompletableFuture<?> unused = onEventLoop.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        future.complete(value);
                    } else {
                        future.completeExceptionally(
                                failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                    incompleteFutures.remove(future);
                },
                CALLBACKS);
        return future;
    }

    private static KvResult requireExecuted(KvCommand command, KvResult result) {
        if (result instanceof KvResult.TooLarge tooLarge) {
            throw new CommandFailedException(
                    "the key or the resulting value is too large: the limit is " + tooLarge.limitBytes() + " bytes");
        } else if (result instanceof KvResult.GaveUp gaveUp) {
            throw StoreException.afterSending(command, "no result: " + gaveUp.reason(), null);
        }
        return result;
    }

    private static KvCommand command(Operation operation, byte[] key, byte[] value) {
        return KvCommands.command(operation, ByteString.copyFrom(key), ByteString.copyFrom(value));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Optional<byte[]> bytesOf(KvResult result) {
        return result instanceof KvResult.Found found
                ? Optional.of(found.value().toByteArray())
                : Optional.empty();
    }

    private static Optional<String> textOf(KvResult result) {
        return bytesOf(result).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private static boolean existed(KvResult result) {
        return result instanceof KvResult.Done;
    }
}
