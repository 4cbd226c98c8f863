// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.host.HostConfig;
import io.multiraft.host.HostListener;
import io.multiraft.host.server.ClientHost;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftOptions;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.rpc.TxnOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Distributes commands over clients of the labs, each of which is a session with one command at a time. Thread-safe. */
final class SessionPool {
    /** The limit for the calls that have not ended, and that for the results that wait for a thread. */
    static final long MAX_BYTES = Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8);

    /** The transport drops much longer messages, so no server could refuse them. */
    private static final int MAX_COMMAND_BYTES = 3 << 20;

    private final Supplier<Session> newSession;
    private final Limits limits;
    private final ClusterWatch cluster;
    private final boolean hasTransactions;
    private final CallQueue queue;
    private final ClientHost<Node> host;
    private final ConnectFailures connections = new ConnectFailures() {
        @Override
        public void streamClosed(Address node, Address peer) {
            flowControl.streamClosed(peer);
        }

        @Override
        public void connectFailed(Address node, Address peer, Throwable cause) {
            super.connectFailed(node, peer, cause);
            cluster.noteFailure(peer, cause);
        }
    };

    /** Runs neither a program's code nor a client's, so timeouts hold whatever these do. */
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("store timeouts").factory());

    /** A stack, so that a program uses as few sessions as it can: the servers store each one forever. */
    private final Deque<Session> idleSessions = new ArrayDeque<>();

    private FlowControl flowControl;
    private int callsInProgress;
    private boolean isClosed;

    /** What the code of a client has thrown. This stops all sessions, because they share an event loop. */
    private Optional<Throwable> clientFailure = Optional.empty();

    /** The clients that execute one call at a time. */
    record Session(KvClient client, Optional<TxnClient> txnClient) {
        Stream<Node> nodes() {
            return Stream.concat(Stream.of(client), txnClient.stream());
        }
    }

    /** {@code grace} is how long after the timeout a client may still give up by itself, and say why. */
    record Limits(int sessionsAtStart, int callsPerGroup, int maxSessions, Duration timeout, Duration grace) {}

    /** Creates a pool whose commands reach only the servers of {@code requiredCluster}. */
    SessionPool(Supplier<Session> newSession, Limits limits, ClusterWatch cluster, RequiredCluster requiredCluster) {
        this.newSession = newSession;
        this.limits = limits;
        this.cluster = cluster;
        this.queue = new CallQueue(limits.callsPerGroup(), limits.timeout().toNanos());
        Stream.generate(newSession).limit(limits.sessionsAtStart()).forEach(idleSessions::add);
        this.hasTransactions = idleSessions.element().txnClient().isPresent();
        this.host = openHost(
                connections,
                requiredCluster,
                network -> flowControl = new FlowControl(network, cluster),
                Stream.concat(Stream.of(cluster), idleSessions.stream().flatMap(Session::nodes))
                        .toList());
        long interval = ClusterWatch.INTERVAL.toNanos();
        timer.setRemoveOnCancelPolicy(true);
        Future<?> _ = timer.scheduleWithFixedDelay(this::followCluster, interval, interval, TimeUnit.NANOSECONDS);
    }

    static ClientHost<Node> openHost(
            HostListener listener,
            RequiredCluster requiredCluster,
            UnaryOperator<NodeContext> network,
            List<Node> nodes) {
        try {
            return ClientHost.open(HostConfig.clientOf(requiredCluster).withListener(listener), network, nodes);
        } catch (IOException | CompletionException e) {
            throw new CommandFailedException("the client cannot start: " + thrownByClient(e), thrownByClient(e));
        }
    }

    /** The host wraps what a node has thrown, and its futures wrap that again. */
    private static Throwable thrownByClient(Throwable failure) {
        Throwable ofHost = Objects.requireNonNullElse(failure.getCause(), failure);
        return Objects.requireNonNullElse(ofHost.getCause(), ofHost);
    }

    Call<KvResult> submit(KvCommand command, BooleanSupplier isHeldBack) {
        Call<KvResult> call = new Call<>(
                List.of(command.getKey()),
                command.getSerializedSize(),
                /* isTransaction= */ false,
                command.getOperation() == Operation.GET,
                (session, onResult) -> session.client()
                        .execute(
                                command,
                                result -> onResult.accept(
                                        exceedsLogEntry(result) ? tooLarge(command) : explained(result))));
        if (call.bytes > MAX_COMMAND_BYTES) {
            return admit(call, isHeldBack, Optional.of(tooLarge(command)));
        }
        return admit(call, isHeldBack, Optional.empty());
    }

    private KvResult explained(KvResult result) {
        return result instanceof KvResult.GaveUp gaveUp
                ? new KvResult.GaveUp(connections.addTo(gaveUp.reason()))
                : result;
    }

    private TxnResult explained(TxnResult result) {
        if (result instanceof TxnResult.Aborted aborted) {
            return new TxnResult.Aborted(connections.addTo(aborted.reason()));
        }
        return result instanceof TxnResult.Unknown unknown
                ? new TxnResult.Unknown(connections.addTo(unknown.reason()))
                : result;
    }

    /** Raft refuses such a command before the store sees it, and names a limit that the store would not accept. */
    private static boolean exceedsLogEntry(KvResult result) {
        return result instanceof KvResult.TooLarge refused
                && refused.limitBytes() >= RaftOptions.DEFAULT.maxCommandBytes();
    }

    private static KvResult tooLarge(KvCommand command) {
        KvLimits sizes = KvLimits.DEFAULT;
        return new KvResult.TooLarge(
                command.getKey().size() > sizes.maxKeyBytes() ? sizes.maxKeyBytes() : sizes.maxValueBytes());
    }

    Call<TxnResult> submit(Transaction transaction, BooleanSupplier isHeldBack) {
        List<TxnOperation> operations = transaction.operations();
        Call<TxnResult> call = new Call<>(
                operations.stream().map(TxnOperation::getKey).distinct().toList(),
                TxnMessages.bytesOf(operations),
                /* isTransaction= */ true,
                transaction.isReadOnly(),
                (session, onResult) -> session.txnClient()
                        .orElseThrow()
                        .execute(transaction, result -> onResult.accept(explained(result))));
        return admit(call, isHeldBack, resultWithoutServers(transaction));
    }

    private Optional<TxnResult> resultWithoutServers(Transaction transaction) {
        if (!hasTransactions) {
            return Optional.of(new TxnResult.Unsupported("this connection has no transactions"));
        }
        return transaction.operations().isEmpty()
                ? Optional.of(new TxnResult.Committed(List.of()))
                : transaction.checkLimits(KvLimits.DEFAULT);
    }

    private synchronized <R> Call<R> admit(Call<R> call, BooleanSupplier isHeldBack, Optional<R> immediateResult) {
        call.isHeldBack = isHeldBack;
        if (!isClosed && immediateResult.isPresent()) {
            call.result.complete(immediateResult.get());
        } else {
            awaitRoom(call);
        }
        if (isClosed) {
            abandon(call, "the connection is closed", null);
        }
        abandonIfBroken(call);
        if (!call.result.isDone()) {
            Future<?> expiry = timer.schedule(
                    () -> expire(call), nanosLeft(call) + limits.grace().toNanos(), TimeUnit.NANOSECONDS);
            CompletableFuture<?> _ = call.result.whenComplete((result, failure) -> expiry.cancel(false));
            queue.add(call);
            sendReadyCalls();
        }
        return call;
    }

    private long nanosLeft(Call<?> call) {
        return limits.timeout().toNanos() - (System.nanoTime() - call.submittedNanos);
    }

    /** Slows down a program that calls faster than the cluster executes, or than its callbacks return. */
    private void awaitRoom(Call<?> call) {
        try {
            while (!isClosed && !queue.hasRoomFor(call, MAX_BYTES)) {
                if (nanosLeft(call) <= 0) {
                    abandon(
                            call,
                            "earlier calls or their results have filled the connection's memory until the timeout",
                            null);
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, nanosLeft(call));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abandon(call, "interrupted", null);
        }
    }

    private synchronized void followCluster() {
        if (cluster.problem().isPresent()) {
            queue.calls().forEach(this::abandonIfBroken);
        }
        queue.update(cluster.availability());
        sendReadyCalls();
        notifyAll();
    }

    private void sendReadyCalls() {
        while (callsInProgress < limits.maxSessions()) {
            Optional<Call<?>> next = queue.next(
                    System.nanoTime(),
                    late -> abandon(late, "earlier calls have left too little of the timeout", null));
            if (next.isEmpty()) {
                return;
            }
            send(next.get());
        }
    }

    private <R> void send(Call<R> call) {
        callsInProgress++;
        Optional<Session> idle = Optional.ofNullable(idleSessions.poll());
        CompletableFuture<?> _ = host.<Runnable>call(0, (first, afterBatch) -> {
                    Session session = idle.orElseGet(this::startSession);
                    call.execution.accept(session, result -> afterBatch.accept(() -> finish(call, session, result)));
                })
                .thenAccept(Runnable::run)
                .exceptionally(failure -> {
                    fail(thrownByClient(failure));
                    return null;
                });
    }

    private Session startSession() {
        Session session = newSession.get();
        session.nodes().forEach(host::start);
        return session;
    }

    private synchronized <R> void finish(Call<R> call, Session session, R result) {
        call.result.complete(result);
        idleSessions.push(session);
        callsInProgress--;
        queue.remove(call, System.nanoTime());
        sendReadyCalls();
        notifyAll();
    }

    private synchronized void fail(Throwable cause) {
        if (clientFailure.isEmpty()) {
            clientFailure = Optional.of(cause);
        }
        for (Call<?> call : queue.calls()) {
            abandonIfBroken(call);
            queue.remove(call, System.nanoTime());
        }
    }

    private void expire(Call<?> call) {
        abandon(call, connections.addTo("no result within " + limits.timeout().toMillis() + " ms"), null);
    }

    private void abandonIfBroken(Call<?> call) {
        clientFailure.ifPresent(cause -> abandon(call, "the client has failed: " + cause, cause));
        cluster.problem().ifPresent(reason -> abandon(call, reason, null));
    }

    /** Ends a call, unless it has ended. One that has not been sent never will be. */
    private synchronized void abandon(Call<?> call, String reason, Throwable cause) {
        call.result.completeExceptionally(
                call.isSent
                        ? StoreException.afterSending(call.isReadOnly, reason, cause)
                        : new CommandFailedException(reason + "; the command was not sent", cause));
        if (!call.isSent) {
            queue.remove(call, System.nanoTime());
        }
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
        synchronized (this) { // results are passed on under this lock, so the last one has reached its future
            timer.shutdownNow();
        }
        host.close();
    }

    private synchronized List<Call<?>> refuseFurtherCalls() {
        isClosed = true;
        notifyAll();
        return queue.calls();
    }
}
