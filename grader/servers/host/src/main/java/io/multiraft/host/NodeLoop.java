// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import com.google.protobuf.ByteString;
import io.multiraft.host.StageLatencies.Stage;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.transport.TransportListener;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodePort;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The event loop of a node with group commit: the node handles a batch of queued events, one commit puts all their
 * durable writes on the disk, and only then are the resulting messages sent. In this class, "commit" always means this
 * write to disk, not Raft's commit. Everything runs on the event loop's thread, except {@link #enqueueTask}.
 *
 * <ol>
 *   <li>{@link #runBatch}: the node handles a batch of queued events, then the timers that were due when the batch
 *       began or have no delay.
 *   <li>{@link #finishBatch}: if there are durable writes, calls marked {@code beforeFsync} are sent before the commit.
 *       The commit is then a separate task, because Netty writes to the socket only when the current task ends.
 *   <li>{@link #commitAndRelease}: if there are durable writes, or if relaxed ones are too many or too old, all writes
 *       are committed and synced. Then the remaining messages are sent.
 * </ol>
 */
final class NodeLoop {
    /** A batch that takes longer than this, for example because of a slow disk, counts as a stall. */
    private static final long STALL_MICROS = 100_000;

    /**
     * Grace period after a stall, in which the node reads the messages that arrived during the stall. Timers that have
     * become due since the stall began do not fire until the grace period ends.
     */
    private static final long GRACE_MICROS = 50_000;

    private static final long RECLAIM_INTERVAL_MICROS = 5_000_000;

    private final EventLoop eventLoop;
    private final DurableStorage storage;
    private final OutputBuffer output;
    private final HostLimits limits;
    private final HostListener listener;
    private final Supplier<Address> self;
    private final BiConsumer<String, Throwable> onFailure;
    private final long bootNanos = System.nanoTime();

    private final Queue<QueuedEvent> eventQueue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean batchScheduled = new AtomicBoolean();
    private final Timers timers = new Timers();
    private final StageLatencies stageLatencies = new StageLatencies();
    private Optional<NodePort> node = Optional.empty();
    private boolean stopped;
    private boolean commitScheduled;

    /** When the uncommitted relaxed writes must be committed; {@code Long.MAX_VALUE} if there are none. */
    private long commitDueMicros = Long.MAX_VALUE;

    private long batchStartMicros;
    private long graceEndMicros;

    /** Timers that are due at or before this time fire in the current batch. */
    private long timerCutoffMicros;

    private long nextWakeUpMicros = Long.MAX_VALUE;

    /** An event that the node has not handled yet; {@code bytes} is the size of its message. */
    private record QueuedEvent(int bytes, long queuedNanos, Runnable handler) {}

    /**
     * Creates a loop without a node; events are queued until {@link #start}.
     *
     * @param onFailure called when the node or its storage fails, with what the node was doing; the loop has stopped by
     *     then
     */
    NodeLoop(
            EventLoop eventLoop,
            DurableStorage storage,
            OutputBuffer output,
            HostLimits limits,
            HostListener listener,
            Supplier<Address> self,
            BiConsumer<String, Throwable> onFailure) {
        this.eventLoop = eventLoop;
        this.storage = storage;
        this.output = output;
        this.limits = limits;
        this.listener = listener;
        this.self = self;
        this.onFailure = onFailure;
    }

    StageLatencies stageLatencies() {
        return stageLatencies;
    }

    // ---- Events ----------------------------------------------------------------------------------------------------

    /** Creates the node and delivers its start event, unless the loop has stopped. */
    void start(Supplier<NodePort> nodeFactory) {
        if (stopped) {
            return;
        }
        try {
            node = Optional.of(nodeFactory.get());
        } catch (Throwable e) { // as in deliver
            fail("the construction of the node", e);
        }
        deliver(new NodeEvent.Start());
        finishBatch();
        scheduleReclaim();
    }

    private void scheduleReclaim() {
        if (!stopped) {
            schedule(this::reclaimSpace, RECLAIM_INTERVAL_MICROS);
        }
    }

    private void reclaimSpace() {
        if (!stopped) {
            storage.reclaimSpace();
            scheduleReclaim();
        }
    }

    /** Queues a request from another node or a client. */
    void enqueueRequest(
            Address from,
            String method,
            ByteString payload,
            TransportListener.ReplySender replySender,
            Runnable onHandled) {
        enqueue(payload.size(), () -> {
            long startNanos = stageLatencies.start();
            deliver(new NodeEvent.Request(output.register(replySender), from, method, payload));
            stageLatencies.stop(Stage.REQUEST_HANDLER, startNanos);
            onHandled.run();
        });
    }

    /** Queues the reply to a call of this node. */
    void enqueueReply(long callId, ByteString payload, Runnable onHandled) {
        enqueue(payload.size(), () -> {
            stageLatencies.stopRoundTrip(callId);
            long startNanos = stageLatencies.start();
            deliver(new NodeEvent.Reply(callId, payload));
            stageLatencies.stop(Stage.REPLY_HANDLER, startNanos);
            onHandled.run();
        });
    }

    /** Queues a task that was submitted by this process; may be called from any thread. */
    void enqueueTask(String task, ByteString argument, CompletableFuture<ByteString> result) {
        enqueue(argument.size(), () -> deliver(new NodeEvent.Task(output.register(result), task, argument)));
    }

    private void enqueue(int bytes, Runnable handler) {
        eventQueue.add(new QueuedEvent(bytes, stageLatencies.start(), handler));
        scheduleBatch();
    }

    /**
     * Stops the loop; the node receives no further events.
     *
     * @param commitFirst whether to commit outstanding writes first
     */
    void stop(boolean commitFirst) {
        if (!stopped && commitFirst) {
            tryCommit();
        }
        stopped = true;
        eventQueue.clear();
    }

    // ---- Batches ---------------------------------------------------------------------------------------------------

    private void scheduleBatch() {
        if (batchScheduled.compareAndSet(false, true)) {
            eventLoop.execute(failNodeOnError(this::runBatch));
        }
    }

    private void runBatch() {
        batchScheduled.set(false);
        if (stopped || commitScheduled || node.isEmpty()) {
            return; // commitAndRelease or start will schedule the next batch
        }
        batchStartMicros = nowMicros();
        if (batchStartMicros >= graceEndMicros) {
            timerCutoffMicros = batchStartMicros;
        }
        handleQueuedEvents();
        fireDueTimers();
        finishBatch();
    }

    private void handleQueuedEvents() {
        int bytes = 0;
        for (int i = 0; i < limits.maxBatchEvents() && bytes < limits.maxBatchBytes() && !stopped; i++) {
            QueuedEvent event = eventQueue.poll();
            if (event == null) {
                return;
            }
            bytes += event.bytes();
            stageLatencies.stop(Stage.QUEUE, event.queuedNanos());
            event.handler().run();
            // A small request can cause a large write or reply.
            if (Math.max(storage.uncommitted().bytes(), output.replyBytes()) >= limits.maxBatchBytes()) {
                return;
            }
        }
    }

    /**
     * Fires the timers that were due when the batch began, and those without a delay. A timer that became due while
     * the node was busy must wait until the events queued in the meantime are handled. Otherwise, a follower that is
     * slow to append entries would start an election although heartbeats are already in its queue.
     */
    private void fireDueTimers() {
        for (int i = 0; i < limits.maxBatchEvents() && !stopped; i++) {
            Optional<String> due = timers.pollDue(timerCutoffMicros);
            if (due.isEmpty()) {
                return;
            }
            deliver(new NodeEvent.TimerFired(due.get()));
        }
    }

    private void deliver(NodeEvent event) {
        if (stopped) {
            return;
        }
        long now = nowMicros();
        try {
            for (NodeEffect effect : node.orElseThrow().deliver(event, now)) {
                carryOut(effect, now);
            }
        } catch (Throwable e) { // also Errors: a failure of one node must not affect others in this process
            fail(event.summary(), e);
        }
    }

    private void carryOut(NodeEffect effect, long now) {
        switch (effect) {
            case NodeEffect.SetTimer timer ->
                // A timer without a delay fires in the current batch, so that it shares the batch's sync.
                timers.set(timer.name(), timer.delayMicros() == 0 ? timerCutoffMicros : now + timer.delayMicros());
            case NodeEffect.CancelTimer timer -> timers.cancel(timer.name());
            case NodeEffect.Traced traced -> listener.traceEmitted(self.get(), now, traced.event());
            case NodeEffect.Call call -> {
                stageLatencies.startRoundTrip(call.callId());
                output.add(call);
            }
            default -> output.add(effect);
        }
    }

    private long nowMicros() {
        return (System.nanoTime() - bootNanos) / 1_000;
    }

    // ---- Group commit ----------------------------------------------------------------------------------------------

    private void finishBatch() {
        if (stopped) {
            return;
        }
        if (output.hasCallsBeforeFsync() && storage.uncommitted().hasDurableWrites()) {
            output.releaseCallsBeforeFsync();
            commitScheduled = true;
            eventLoop.execute(failNodeOnError(this::commitAndRelease));
        } else {
            commitAndRelease();
        }
    }

    private void commitAndRelease() {
        commitScheduled = false;
        if (stopped) {
            return;
        }
        if (isCommitDue() && !tryCommit()) {
            return;
        }
        long startNanos = stageLatencies.start();
        output.release();
        listener.repliesSent(self.get());
        stageLatencies.stop(Stage.SEND, startNanos);
        if (nowMicros() - batchStartMicros > STALL_MICROS) {
            timerCutoffMicros = batchStartMicros;
            graceEndMicros = nowMicros() + GRACE_MICROS;
        }

        scheduleNext();
    }

    private boolean isCommitDue() {
        DurableStorage.Uncommitted uncommitted = storage.uncommitted();
        return uncommitted.hasDurableWrites()
                || uncommitted.bytes() >= limits.maxRelaxedBytes()
                || nowMicros() >= commitDueMicros;
    }

    /** Commits all outstanding writes. Returns false if this fails; the node has then failed, too. */
    private boolean tryCommit() {
        try {
            long startNanos = System.nanoTime();
            storage.commit();
            listener.synced(self.get(), System.nanoTime() - startNanos);
            stageLatencies.stop(Stage.SYNC, startNanos);
            commitDueMicros = Long.MAX_VALUE;
            return true;
        } catch (Throwable e) { // as in deliver
            fail("a commit to disk", e);
            return false;
        }
    }

    /** Schedules the next run of the loop if there are relaxed writes, queued events or timers. */
    private void scheduleNext() {
        if (stopped) {
            return;
        }
        if (storage.uncommitted().bytes() > 0 && commitDueMicros == Long.MAX_VALUE) {
            commitDueMicros = nowMicros() + limits.maxRelaxedDelay().toNanos() / 1_000;
        }
        if (!eventQueue.isEmpty()) {
            scheduleBatch();
        }
        scheduleWakeUp();
    }

    private void scheduleWakeUp() {
        long nextTimer = Math.max(graceEndMicros, timers.nextDueMicros().orElse(Long.MAX_VALUE));
        long next = Math.min(commitDueMicros, nextTimer);
        if (next < nextWakeUpMicros) {
            nextWakeUpMicros = next;
            schedule(() -> wakeUp(next), Math.max(0, next - nowMicros()));
        }
    }

    private void wakeUp(long scheduledMicros) {
        if (nextWakeUpMicros == scheduledMicros) { // otherwise an earlier wake-up has replaced this one
            nextWakeUpMicros = Long.MAX_VALUE;
            scheduleBatch();
        }
    }

    private void schedule(Runnable task, long delayMicros) {
        var _ = eventLoop.schedule(failNodeOnError(task), delayMicros, TimeUnit.MICROSECONDS);
    }

    /** Wraps {@code task} so that an exception stops the node, because it may leave the loop inconsistent. */
    private Runnable failNodeOnError(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable e) {
                fail("the host's event loop", e);
            }
        };
    }

    private void fail(String during, Throwable cause) {
        stopped = true;
        onFailure.accept(during, cause);
    }
}
