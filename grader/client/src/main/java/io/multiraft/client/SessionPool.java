// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.rpc.TxnOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Distributes commands over clients of the labs, each of which is a session with one command at a time. Thread-safe. */
final class SessionPool {
    /** A client should give up by itself at the timeout, and say why. If it does not, the wait ends this much later. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    /** The transport drops much longer messages, so no server could refuse them. */
    private static final int MAX_COMMAND_BYTES = 3 << 20;

    /** More would not be replicated before the clients retry, which adds to the load. */
    private static final int MAX_BYTES_IN_PROGRESS = 2 << 20;

    private final List<KvClient> clients;

    /** One for each of the {@link #clients}; none if the store has no transactions. */
    private final List<TxnClient> txnClients;

    private final ClientHost<Node> host;
    private final Duration timeout;

    /** A stack, so that a program uses as few sessions as it can: the servers store each one forever. */
    private final Deque<Integer> idleSessions = new ArrayDeque<>();

    /** A call that is the first of all its keys is in progress or in {@link #ready}. */
    private final Map<ByteString, Deque<Call<?>>> callsByKey = new HashMap<>();

    private final Deque<Call<?>> ready = new ArrayDeque<>();
    private long bytesInProgress;
    private boolean isClosed;

    /** What the code of a client has thrown. This stops all sessions, because they share an event loop. */
    private Optional<Throwable> clientFailure = Optional.empty();

    /** A command or transaction from its submission to its result. */
    static final class Call<R> {
        private final Set<ByteString> keys;
        private final long bytes;
        private final boolean isReadOnly;

        /** Gets the number of a session, and runs on the event loop. */
        private final BiConsumer<Integer, Consumer<R>> execution;

        private final long submittedNanos = System.nanoTime();
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private int keysWithEarlierCalls;
        private boolean isSent;

        private Call(Set<ByteString> keys, long bytes, boolean isReadOnly, BiConsumer<Integer, Consumer<R>> execution) {
            this.keys = keys;
            this.bytes = bytes;
            this.isReadOnly = isReadOnly;
            this.execution = execution;
        }

        /** Fails only with a {@link StoreException}. Its callbacks must not block. */
        CompletableFuture<R> result() {
            return result;
        }
    }

    SessionPool(List<KvClient> clients, List<TxnClient> txnClients, Duration timeout) {
        this.clients = clients;
        this.txnClients = txnClients;
        this.host = openHost(
                Stream.<Node>concat(clients.stream(), txnClients.stream()).toList());
        this.timeout = timeout;
        IntStream.range(0, clients.size()).forEach(idleSessions::add);
    }

    static <C extends Node> ClientHost<C> openHost(List<C> nodes) {
        try {
            return ClientHost.open(
                    new Address("client-" + ProcessHandle.current().pid()), nodes);
        } catch (IOException | CompletionException e) {
            throw new CommandFailedException("the client cannot start: " + thrownByClient(e), thrownByClient(e));
        }
    }

    /** The host wraps what a node has thrown, and its futures wrap that again. */
    private static Throwable thrownByClient(Throwable failure) {
        Throwable ofHost = Objects.requireNonNullElse(failure.getCause(), failure);
        return Objects.requireNonNullElse(ofHost.getCause(), ofHost);
    }

    Call<KvResult> submit(KvCommand command) {
        Call<KvResult> call = new Call<>(
                Set.of(command.getKey()),
                command.getSerializedSize(),
                command.getOperation() == Operation.GET,
                (session, onResult) -> clients.get(session).execute(command, onResult));
        KvLimits limits = KvLimits.DEFAULT;
        int limit = command.getKey().size() > limits.maxKeyBytes() ? limits.maxKeyBytes() : limits.maxValueBytes();
        return admit(
                call, call.bytes > MAX_COMMAND_BYTES ? Optional.of(new KvResult.TooLarge(limit)) : Optional.empty());
    }

    Call<TxnResult> submit(Transaction transaction) {
        List<TxnOperation> operations = transaction.operations();
        Call<TxnResult> call = new Call<>(
                operations.stream().map(TxnOperation::getKey).collect(Collectors.toSet()),
                TxnMessages.bytesOf(operations),
                isReadOnly(transaction),
                (session, onResult) -> txnClients.get(session).execute(transaction, onResult));
        return admit(call, resultWithoutServers(transaction));
    }

    static boolean isReadOnly(Transaction transaction) {
        return transaction.operations().stream()
                .map(TxnOperation::getKind)
                .allMatch(kind -> kind == TxnOperation.Kind.GET || kind == TxnOperation.Kind.EXPECT);
    }

    private Optional<TxnResult> resultWithoutServers(Transaction transaction) {
        if (txnClients.isEmpty()) {
            return Optional.of(new TxnResult.Unsupported("this connection has no transactions"));
        }
        return transaction.operations().isEmpty()
                ? Optional.of(new TxnResult.Committed(List.of()))
                : transaction.checkLimits(KvLimits.DEFAULT);
    }

    private synchronized <R> Call<R> admit(Call<R> call, Optional<R> immediateResult) {
        if (isClosed) {
            abandon(call, "the connection is closed", null);
        } else if (immediateResult.isPresent()) {
            call.result.complete(immediateResult.get());
        } else {
            setDeadline(call);
            enqueue(call);
            sendReadyCalls();
        }
        return call;
    }

    /** All queues have the order of submission, so no two calls wait for each other. */
    private void enqueue(Call<?> call) {
        for (ByteString key : call.keys) {
            Deque<Call<?>> calls = callsByKey.computeIfAbsent(key, ignored -> new ArrayDeque<>(1));
            if (!calls.isEmpty()) {
                call.keysWithEarlierCalls++;
            }
            calls.add(call);
        }
        if (call.keysWithEarlierCalls == 0) {
            ready.add(call);
        }
    }

    private void dequeue(Call<?> call) {
        for (ByteString key : call.keys) {
            Deque<Call<?>> calls = callsByKey.get(key);
            calls.remove();
            if (calls.isEmpty()) {
                callsByKey.remove(key);
            } else if (--calls.element().keysWithEarlierCalls == 0) {
                ready.add(calls.element());
            }
        }
    }

    private void setDeadline(Call<?> call) {
        CompletableFuture<?> unused = call.result
                .handle((result, failure) -> false)
                .completeOnTimeout(true, timeout.plus(GRACE_PERIOD).toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(isOverdue -> {
                    if (isOverdue) {
                        expire(call);
                    }
                });
    }

    private void sendReadyCalls() {
        while (!ready.isEmpty() && !idleSessions.isEmpty() && bytesInProgress < MAX_BYTES_IN_PROGRESS) {
            Call<?> call = ready.remove();
            clientFailure.ifPresent(cause -> abandonAfterFailure(call, cause));
            if (System.nanoTime() - call.submittedNanos >= timeout.toNanos()) {
                expire(call);
            }
            if (call.result.isDone()) {
                dequeue(call);
            } else {
                send(call, idleSessions.pop());
            }
        }
    }

    private <R> void send(Call<R> call, int session) {
        call.isSent = true;
        bytesInProgress += call.bytes;
        CompletableFuture<?> unused = host.<R>call(
                        session, (client, onResult) -> call.execution.accept(session, onResult))
                .whenComplete((result, failure) -> finish(call, session, result, failure));
    }

    private synchronized <R> void finish(Call<R> call, int session, R result, Throwable failure) {
        if (failure == null) {
            call.result.complete(result);
        } else {
            clientFailure = Optional.of(thrownByClient(failure));
            abandonAfterFailure(call, clientFailure.get());
        }
        idleSessions.push(session);
        bytesInProgress -= call.bytes;
        dequeue(call);
        sendReadyCalls();
    }

    private void expire(Call<?> call) {
        abandon(call, "no result within " + timeout.toMillis() + " ms", null);
    }

    private void abandonAfterFailure(Call<?> call, Throwable cause) {
        abandon(call, "the client has failed: " + cause, cause);
    }

    /** Ends a call, unless it has ended. One that has not been sent never will be. */
    private synchronized void abandon(Call<?> call, String reason, Throwable cause) {
        call.result.completeExceptionally(
                call.isSent
                        ? StoreException.afterSending(call.isReadOnly, reason, cause)
                        : new CommandFailedException(reason + "; the command was not sent", cause));
    }

    /** The result of {@code call}, or its {@link StoreException} with the stack of this thread. */
    <R> R await(Call<R> call) {
        awaitEnd(call);
        try {
            return call.result.join();
        } catch (CompletionException e) {
            throw (StoreException) e.getCause().fillInStackTrace();
        }
    }

    private void awaitEnd(Call<?> call) {
        try {
            call.result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abandon(call, "interrupted", null);
        } catch (ExecutionException e) {
            // the failure stays in the result
        }
    }

    void close() {
        refuseFurtherCalls().forEach(this::awaitEnd);
        host.close();
    }

    private synchronized List<Call<?>> refuseFurtherCalls() {
        isClosed = true;
        return callsByKey.values().stream().flatMap(Deque::stream).toList();
    }
}
