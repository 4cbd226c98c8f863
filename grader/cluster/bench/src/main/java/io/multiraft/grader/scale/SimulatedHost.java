// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.google.protobuf.ByteString;
import io.multiraft.host.HostLimits;
import io.multiraft.host.Timers;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodePort;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * Runs a node on a {@link Machine}, with the steps of the real host's event loop: the node handles a batch of events,
 * the calls marked {@code beforeFsync} are sent, the writes are synced, and the other messages are sent. Each step
 * waits for a device, and the next batch waits for the last step. Nothing is lost, and nothing crashes.
 */
final class SimulatedHost {
    private static final HostLimits LIMITS = HostLimits.DEFAULT;
    private static final long NEVER = Long.MAX_VALUE;

    /** What the write-ahead log adds to a key and its value: the kind of change, the keyspace and two lengths. */
    private static final int RECORD_OVERHEAD_BYTES = 7;

    /** The headers of Ethernet, IP, TCP, HTTP/2 and gRPC. */
    private static final int FRAME_OVERHEAD_BYTES = 100;

    private final Address address;
    private final Machine machine;
    private final VirtualTime time;
    private final Map<Address, SimulatedHost> network;
    private final NodePort node;

    private final Queue<NodeEvent> mailbox = new ArrayDeque<>();
    private final Timers timers = new Timers();
    private final Map<Long, Caller> pendingRequests = new HashMap<>();
    private final List<Message> callsBeforeFsync = new ArrayList<>();
    private final List<Message> heldMessages = new ArrayList<>();
    private long lastRequestId;
    private long unreadFrames;
    private boolean isBusy;
    private long wakeUpMicros = NEVER;
    private long timersHeldUntilMicros;

    private long uncommittedBytes;
    private long commitDueMicros = NEVER;

    private record Caller(Address address, long callId) {}

    /** A request; or a reply, if {@code method} is empty. */
    private record Message(Address to, long callId, String method, ByteString payload) {}

    /** Adds a host to {@code network}. Its node starts when the time next runs. */
    SimulatedHost(
            Address address,
            Machine machine,
            VirtualTime time,
            Map<Address, SimulatedHost> network,
            Node node,
            RandomGenerator random) {
        this.address = address;
        this.machine = machine;
        this.time = time;
        this.network = network;
        this.node = new NodeRuntime(address, report -> node, new MemoryStorage(MemoryStorage.Image.EMPTY), random);
        network.put(address, this);
        enqueue(new NodeEvent.Start());
    }

    /** No timer fires for this time, so that another server of the group wins the first election. */
    void holdTimers(long micros) {
        timersHeldUntilMicros = time.nowMicros() + micros;
    }

    /** Queues an event of the node's own process. */
    void enqueue(NodeEvent event) {
        mailbox.add(event);
        time.after(0, this::scheduleBatch);
    }

    private void receive(Address from, List<Message> frame) {
        unreadFrames++;
        for (Message message : frame) {
            if (message.method().isEmpty()) {
                mailbox.add(new NodeEvent.Reply(message.callId(), message.payload()));
            } else {
                pendingRequests.put(++lastRequestId, new Caller(from, message.callId()));
                mailbox.add(new NodeEvent.Request(lastRequestId, from, message.method(), message.payload()));
            }
        }
        scheduleBatch();
    }

    // ---- Batches ---------------------------------------------------------------------------------------------------

    private void scheduleBatch() {
        if (!isBusy) {
            isBusy = true;
            machine.processor().submit(this::handleBatch, this::commitAndRelease);
        }
    }

    /** Returns the processor time of the batch. */
    private long handleBatch() {
        long micros = unreadFrames * machine.costs().frameMicros();
        unreadFrames = 0;
        for (int i = 0; i < LIMITS.maxBatchEvents() && !mailbox.isEmpty(); i++) {
            micros += handle(mailbox.remove());
        }
        for (int i = 0; i < LIMITS.maxBatchEvents() && time.nowMicros() >= timersHeldUntilMicros; i++) {
            Optional<String> due = timers.pollDue(time.nowMicros());
            if (due.isEmpty()) {
                break;
            }
            micros += handle(new NodeEvent.TimerFired(due.get()));
        }
        return micros;
    }

    private long handle(NodeEvent event) {
        long records = 0;
        for (NodeEffect effect : ExperimentFailure.guard(address, () -> node.deliver(event, time.nowMicros()))) {
            if (effect instanceof NodeEffect.Write write) {
                records += write.batch().operations().size();
            }
            carryOut(effect);
        }
        return machine.costs().eventMicros() + records * machine.costs().recordMicros();
    }

    private void carryOut(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Write write -> addUncommitted(write);
            case NodeEffect.SetTimer timer -> timers.set(timer.name(), time.nowMicros() + timer.delayMicros());
            case NodeEffect.CancelTimer timer -> timers.cancel(timer.name());
            case NodeEffect.Call call ->
                (call.beforeFsync() ? callsBeforeFsync : heldMessages)
                        .add(new Message(call.to(), call.callId(), call.method(), call.payload()));
            case NodeEffect.Reply reply -> {
                Caller caller = pendingRequests.remove(reply.requestId());
                heldMessages.add(new Message(caller.address(), caller.callId(), "", reply.payload()));
            }
            case NodeEffect.TaskResult _, NodeEffect.Applied _, NodeEffect.Report _, NodeEffect.Traced _ -> {}
        }
    }

    private void addUncommitted(NodeEffect.Write write) {
        write.batch().operations().forEach(operation -> uncommittedBytes += RECORD_OVERHEAD_BYTES + bytesOf(operation));
        boolean mayWait = write.durability() == Durability.RELAXED && uncommittedBytes < LIMITS.maxRelaxedBytes();
        long delayMicros = mayWait ? LIMITS.maxRelaxedDelay().toNanos() / 1_000 : 0;
        commitDueMicros = Math.min(commitDueMicros, time.nowMicros() + delayMicros);
    }

    private static int bytesOf(WriteBatch.Operation operation) {
        return switch (operation) {
            case WriteBatch.Put put -> put.key().size() + put.value().size();
            case WriteBatch.Delete delete -> delete.key().size();
            case WriteBatch.DeleteRange range ->
                range.from().size() + range.to().size();
            case WriteBatch.Replace _ -> 0;
        };
    }

    // ---- Output ----------------------------------------------------------------------------------------------------

    private void commitAndRelease() {
        if (commitDueMicros > time.nowMicros()) {
            heldMessages.addAll(0, callsBeforeFsync);
            callsBeforeFsync.clear();
            send(heldMessages, this::scheduleNext);
            return;
        }
        long bytes = uncommittedBytes;
        uncommittedBytes = 0;
        commitDueMicros = NEVER;
        send(callsBeforeFsync, () -> machine.sync(bytes, () -> send(heldMessages, this::scheduleNext)));
    }

    /** Sends one frame to each destination and empties the list. Continues when the processor has done its part. */
    private void send(List<Message> messages, Runnable next) {
        if (messages.isEmpty()) {
            next.run();
            return;
        }
        Map<Address, List<Message>> frames = new LinkedHashMap<>();
        messages.forEach(message ->
                frames.computeIfAbsent(message.to(), to -> new ArrayList<>()).add(message));
        messages.clear();
        frames.forEach((to, frame) -> machine.send(
                bytesOf(frame), () -> time.after(machine.costs().latencyMicros(), () -> deliver(to, frame))));
        machine.processor().submit(() -> 0, next);
    }

    private static long bytesOf(List<Message> frame) {
        long bytes = FRAME_OVERHEAD_BYTES;
        for (Message message : frame) {
            bytes += message.method().length() + message.payload().size();
        }
        return bytes;
    }

    private void deliver(Address to, List<Message> frame) {
        SimulatedHost receiver = network.get(to);
        if (receiver != null) {
            receiver.receive(address, frame);
        }
    }

    private void scheduleNext() {
        isBusy = false;
        long nextTimer = Math.max(timersHeldUntilMicros, timers.nextDueMicros().orElse(NEVER));
        long next = Math.min(commitDueMicros, nextTimer);
        if (!mailbox.isEmpty() || next <= time.nowMicros()) {
            scheduleBatch();
        } else if (next < wakeUpMicros) {
            wakeUpMicros = next;
            time.after(next - time.nowMicros(), this::wakeUp);
        }
    }

    private void wakeUp() {
        if (wakeUpMicros == time.nowMicros()) { // otherwise an earlier wake-up has replaced this one
            wakeUpMicros = NEVER;
            if (!isBusy) {
                scheduleNext();
            }
        }
    }
}
