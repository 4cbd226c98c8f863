// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.base.Preconditions;
import com.google.protobuf.ByteString;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A connection to the key-value store. It runs the client of lab 2 or lab 4, which finds the leader and retries, so
 * that each command takes effect at most once.
 *
 * <p>Any number of threads can share one connection. Commands on the same key are sent one after the other, in the
 * order of the calls; commands on different keys run concurrently. A transaction counts as a command on each of its
 * keys. Strings are stored in UTF-8; one that is cut inside a character causes an {@link IllegalArgumentException}.
 *
 * <p>A command without a result throws a {@link StoreException}, or its future fails with one. Callbacks of futures may
 * block, and may call any method of this class. Cancelling a future does not withdraw its command. When earlier calls
 * have filled the connection's share of the memory, even an asynchronous method waits, at most for the timeout.
 */
public final class KeyValueStore implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(Integer.MAX_VALUE);
    private static final byte[] NO_VALUE = {};

    /** How long the library waits for code of the program: for its clients after the timeout, for callbacks at the end. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    private final SessionPool sessions;
    private final Callbacks callbacks = new Callbacks(SessionPool.MAX_BYTES);

    /** For the calls that callbacks make. All threads of {@link #callbacks} may be waiting for them. */
    private final Callbacks nestedCallbacks = new Callbacks(SessionPool.MAX_BYTES);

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
        return new KeyValueStore(ClientFactories.open(ServerProbe.ask(addresses, timeout), timeout));
    }

    /**
     * Runs clients that the caller creates, without transactions. Does not wait for any server.
     *
     * @param clients creates a client that has not been started, and whose deadline is {@code timeout}
     * @param sessions how many clients to create, and thus how many commands can be in progress
     * @throws CommandFailedException if the code of a client throws at its start
     */
    public static KeyValueStore open(Supplier<KvClient> clients, int sessions, Duration timeout) {
        return open(clients, Optional.empty(), sessions, timeout, RequiredCluster.ANY);
    }

    /** Like {@link #open(Supplier, int, Duration)}, with transactions. */
    public static KeyValueStore open(
            Supplier<KvClient> clients, Supplier<TxnClient> txnClients, int sessions, Duration timeout) {
        return open(clients, Optional.of(txnClients), sessions, timeout, RequiredCluster.ANY);
    }

    /**
     * Like {@link #open(Supplier, int, Duration)}, for a cluster that the caller has identified.
     *
     * @param requiredCluster the servers of any other cluster refuse the commands
     */
    public static KeyValueStore open(
            Supplier<KvClient> clients,
            Optional<Supplier<TxnClient>> txnClients,
            int sessions,
            Duration timeout,
            RequiredCluster requiredCluster) {
        requireValid(timeout);
        Preconditions.checkArgument(sessions > 0, "the number of sessions must be positive, not %s", sessions);
        return new KeyValueStore(new SessionPool(
                () -> new SessionPool.Session(clients.get(), txnClients.map(Supplier::get)),
                new SessionPool.Limits(sessions, sessions, sessions, timeout, GRACE_PERIOD),
                new ClusterWatch(Optional.empty(), Optional.empty()),
                requiredCluster));
    }

    private static void requireValid(Duration timeout) {
        Preconditions.checkArgument(
                timeout.compareTo(Duration.ZERO) > 0 && timeout.compareTo(MAX_TIMEOUT) <= 0,
                "the timeout must be positive and at most 68 years, not %s",
                timeout);
    }

    /** The value of {@code key}; empty if the key does not exist. Fails if the value is not UTF-8. */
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
     * Executes all operations of {@code transaction} or none. Needs a sharded cluster with the steps 4E to 4G.
     *
     * @return {@link TxnResult.Committed} or {@link TxnResult.ConditionFailed}; all other results become exceptions
     */
    public TxnResult transact(Transaction transaction) {
        return requireExecuted(transaction, sessions.await(sessions.submit(transaction, () -> false)));
    }

    /** Like {@link #transact}, without waiting. */
    public CompletableFuture<TxnResult> transactAsync(Transaction transaction) {
        return start(transaction, Function.identity());
    }

    /** In one transaction, sets {@code key} to {@code value} if it has the {@code expected} one. Returns whether it had. */
    public boolean compareAndSet(String key, String expected, String value) {
        return compareAndSet(utf8(key), utf8(expected), utf8(value));
    }

    /** Like {@link #compareAndSet(String, String, String)}, for any bytes. */
    public boolean compareAndSet(byte[] key, byte[] expected, byte[] value) {
        return compareAndSet(key, Optional.of(expected), value);
    }

    /** Like {@link #compareAndSet(String, String, String)}; if {@code expected} is empty, the key must not exist. */
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        return compareAndSet(utf8(key), expected.map(KeyValueStore::utf8), utf8(value));
    }

    /** Like {@link #compareAndSet(String, Optional, String)}, for any bytes. */
    public boolean compareAndSet(byte[] key, Optional<byte[]> expected, byte[] value) {
        return transact(conditionalPut(key, expected, value)) instanceof TxnResult.Committed;
    }

    /** Like {@link #compareAndSet(String, String, String)}, without waiting. */
    public CompletableFuture<Boolean> compareAndSetAsync(String key, String expected, String value) {
        return compareAndSetAsync(utf8(key), utf8(expected), utf8(value));
    }

    /** Like {@link #compareAndSet(byte[], byte[], byte[])}, without waiting. */
    public CompletableFuture<Boolean> compareAndSetAsync(byte[] key, byte[] expected, byte[] value) {
        return compareAndSetAsync(key, Optional.of(expected), value);
    }

    /** Like {@link #compareAndSet(String, Optional, String)}, without waiting. */
    public CompletableFuture<Boolean> compareAndSetAsync(String key, Optional<String> expected, String value) {
        return compareAndSetAsync(utf8(key), expected.map(KeyValueStore::utf8), utf8(value));
    }

    /** Like {@link #compareAndSet(byte[], Optional, byte[])}, without waiting. */
    public CompletableFuture<Boolean> compareAndSetAsync(byte[] key, Optional<byte[]> expected, byte[] value) {
        return start(conditionalPut(key, expected, value), TxnResult.Committed.class::isInstance);
    }

    /** Like {@link #execute(KvCommand)}, for a transaction: returns any {@link TxnResult}. */
    public CompletableFuture<TxnResult> execute(Transaction transaction) {
        return submitAsync(isHeldBack -> sessions.submit(transaction, isHeldBack), Function.identity());
    }

    /**
     * Executes any command, and returns what the lab's client reports, including {@link KvResult.TooLarge} and
     * {@link KvResult.GaveUp}. The future fails only if there is no such report.
     */
    public CompletableFuture<KvResult> execute(KvCommand command) {
        return submitAsync(isHeldBack -> sessions.submit(command, isHeldBack), Function.identity());
    }

    /**
     * Waits until the commands of earlier calls have ended, and releases the connections. An interrupt ends these commands
     * at once. Callbacks that have not returned a second later are left running. Later commands fail. Idempotent.
     */
    @Override
    public void close() {
        sessions.close();
        long deadlineNanos = System.nanoTime() + GRACE_PERIOD.toNanos();
        nestedCallbacks.finish(deadlineNanos);
        callbacks.finish(deadlineNanos);
    }

    private KvResult await(KvCommand command) {
        return requireExecuted(command, sessions.await(sessions.submit(command, () -> false)));
    }

    private <T> CompletableFuture<T> start(KvCommand command, Function<KvResult, T> conversion) {
        return submitAsync(
                isHeldBack -> sessions.submit(command, isHeldBack),
                (KvResult result) -> conversion.apply(requireExecuted(command, result)));
    }

    private <T> CompletableFuture<T> start(Transaction transaction, Function<TxnResult, T> conversion) {
        return submitAsync(
                isHeldBack -> sessions.submit(transaction, isHeldBack),
                (TxnResult result) -> conversion.apply(requireExecuted(transaction, result)));
    }

    private <R, T> CompletableFuture<T> submitAsync(
            Function<BooleanSupplier, Call<R>> submit, Function<R, T> conversion) {
        Callbacks receiver = callbacks.runsThisThread() ? nestedCallbacks : callbacks;
        return receiver.relay(submit.apply(receiver::isFull).result, conversion, KeyValueStore::sizeOf);
    }

    private static long sizeOf(Object result) {
        if (result instanceof TxnResult.Committed committed) {
            return committed.values().stream()
                    .flatMap(Optional::stream)
                    .mapToLong(ByteString::size)
                    .sum();
        }
        return result instanceof KvResult.Found found ? found.value().size() : 0;
    }

    private static KvResult requireExecuted(KvCommand command, KvResult result) {
        if (result instanceof KvResult.TooLarge tooLarge) {
            throw new CommandFailedException(
                    "the key or the resulting value is too large: the limit is " + tooLarge.limitBytes() + " bytes");
        } else if (result instanceof KvResult.GaveUp gaveUp) {
            throw StoreException.afterSending(
                    command.getOperation() == Operation.GET, "no result: " + gaveUp.reason(), null);
        }
        return result;
    }

    private static TxnResult requireExecuted(Transaction transaction, TxnResult result) {
        return switch (result) {
            case TxnResult.TooLarge tooLarge ->
                throw new CommandFailedException(
                        "a key, a resulting value, the transaction or what it reads or writes is too large: the limit is "
                                + tooLarge.limitBytes() + " bytes");
            case TxnResult.TooManyOperations tooMany ->
                throw new CommandFailedException(
                        "the transaction has too many operations: the limit is " + tooMany.limit());
            case TxnResult.Unsupported unsupported ->
                throw new CommandFailedException(unsupported.reason() + "; " + adviceFor(unsupported.reason()));
            case TxnResult.Aborted aborted ->
                throw new CommandFailedException("the transaction was aborted: " + aborted.reason());
            case TxnResult.Unknown unknown ->
                throw StoreException.afterSending(transaction.isReadOnly(), "no result: " + unknown.reason(), null);
            case null, default -> result;
        };
    }

    private static String adviceFor(String reasonOfRefusal) {
        return switch (reasonOfRefusal) {
            case TxnClient.NOT_THE_REFERENCE -> "start Java with -Dlab.impl=reference";
            case TxnClient.OTHER_CODE ->
                "name their repository with -Dlab.impl=FOLDER, or restart them if you have changed their code";
            case TxnClient.MIXED_CODE -> "run all groups with the same code";
            default -> "use a sharded cluster and a client with the steps 4E to 4G, such as the reference";
        };
    }

    private static Transaction conditionalPut(byte[] key, Optional<byte[]> expected, byte[] value) {
        if (expected.isEmpty()) {
            return Transaction.EMPTY.expectMissing(key).put(key, value);
        }
        return Transaction.EMPTY.expect(key, expected.get()).put(key, value);
    }

    private static KvCommand command(Operation operation, byte[] key, byte[] value) {
        return KvCommands.command(operation, ByteString.copyFrom(key), ByteString.copyFrom(value));
    }

    private static byte[] utf8(String text) {
        return KvCommands.utf8(text).toByteArray();
    }

    private static Optional<byte[]> bytesOf(KvResult result) {
        return result instanceof KvResult.Found found
                ? Optional.of(found.value().toByteArray())
                : Optional.empty();
    }

    private static Optional<String> textOf(KvResult result) {
        if (!(result instanceof KvResult.Found found)) {
            return Optional.empty();
        } else if (!found.value().isValidUtf8()) {
            throw new CommandFailedException("the value is not UTF-8: pass the key as a byte[] to read its bytes");
        }
        return Optional.of(found.value().toStringUtf8());
    }

    private static boolean existed(KvResult result) {
        return result instanceof KvResult.Done;
    }
}
