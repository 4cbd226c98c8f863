// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Distributes commands over clients of the labs, each of which is a session with one command at a time. Thread-safe. */
final class SessionPool {
    /** A client should give up by itself at the timeout, and say why. If it does not, the wait ends this much later. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    /** The transport drops much longer messages, so no server could refuse them. */
    private static final int MAX_COMMAND_BYTES = 3 << 20;

    /** More would not be replicated before the clients retry, which adds to the load. */
    private static final int MAX_BYTES_IN_PROGRESS = 2 << 20;

    private final ClientHost<KvClient> host;
    private final Duration timeout;

    /** A stack, so that a program uses as few sessions as it can: the servers store each one forever. */
    private final Deque<Integer> idleSessions = new ArrayDeque<>();

    /** The first call of each key is in progress or in {@link #ready}. */
    private final Map<ByteString, Deque<Call>> callsByKey = new HashMap<>();

    private final Deque<Call> ready = new ArrayDeque<>();
    private long bytesInProgress;
    private boolean isClosed;

    /** What the code of a client has thrown. This stops all sessions, because they share an event loop. */
    private Optional<Throwable> clientFailure = Optional.empty();

    /** A command from its submission to its result. */
    static final class Call {
        private final KvCommand command;
        private final long submittedNanos = System.nanoTime();
        private final CompletableFuture<KvResult> result = new CompletableFuture<>();
        private boolean isSent;

        private Call(KvCommand command) {
            this.command = command;
        }

        /** Fails only with a {@link StoreException}. Its callbacks must not block. */
        CompletableFuture<KvResult> result() {
            return result;
        }
    }

    SessionPool(List<KvClient> clients, Duration timeout) {
        this.host = openHost(clients);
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

    synchronized Call submit(KvCommand command) {
        Call call = new Call(command);
        if (isClosed) {
            abandon(call, "the connection is closed", null);
        } else if (command.getSerializedSize() > MAX_COMMAND_BYTES) {
            KvLimits limits = KvLimits.DEFAULT;
            call.result.complete(new KvResult.TooLarge(
                    command.getKey().size() > limits.maxKeyBytes() ? limits.maxKeyBytes() : limits.maxValueBytes()));
        } else {
            setDeadline(call);
            enqueue(call);
            sendReadyCalls();
        }
        return call;
    }

    private void enqueue(Call call) {
        Deque<Call> calls = callsByKey.computeIfAbsent(call.command.getKey(), key -> new ArrayDeque<>(1));
        calls.add(call);
        if (calls.size() == 1) {
            ready.add(call);
        }
    }

    private void dequeue(Call call) {
        Deque<Call> calls = callsByKey.get(call.command.getKey());
        calls.remove();
        if (calls.isEmpty()) {
            callsByKey.remove(call.command.getKey());
        } else {
            ready.add(calls.element());
        }
    }

    private void setDeadline(Call call) {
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
            Call call = ready.remove();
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

    private void send(Call call, int session) {
        call.isSent = true;
        bytesInProgress += call.command.getSerializedSize();
        CompletableFuture<?> unused = host.<KvResult>call(
                        session, (client, onResult) -> client.execute(call.command, onResult))
                .whenComplete((result, failure) -> finish(call, session, result, failure));
    }

    private synchronized void finish(Call call, int session, KvResult result, Throwable failure) {
        if (failure == null) {
            call.result.complete(result);
        } else {
            clientFailure = Optional.of(thrownByClient(failure));
            abandonAfterFailure(call, clientFailure.get());
        }
        idleSessions.push(session);
        bytesInProgress -= call.command.getSerializedSize();
        dequeue(call);
        sendReadyCalls();
    }

    private void expire(Call call) {
        abandon(call, "no result within " + timeout.toMillis() + " ms", null);
    }

    private void abandonAfterFailure(Call call, Throwable cause) {
        abandon(call, "the client has failed: " + cause, cause);
    }

    /** Ends a call, unless it has ended. One that has not been sent never will be. */
    private synchronized void abandon(Call call, String reason, Throwable cause) {
        call.result.completeExceptionally(
                call.isSent
                        ? StoreException.afterSending(call.command, reason, cause)
                        : new CommandFailedException(reason + "; the command was not sent", cause));
    }

    /** The result of {@code call}, or its {@link StoreException} with the stack of this thread. */
    KvResult await(Call call) {
        awaitEnd(call);
        try {
            return call.result.join();
        } catch (CompletionException e) {
            throw (StoreException) e.getCause().fillInStackTrace();
        }
    }

    private void awaitEnd(Call call) {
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

    private synchronized List<Call> refuseFurtherCalls() {
        isClosed = true;
        return callsByKey.values().stream().flatMap(Deque::stream).toList();
    }
}
