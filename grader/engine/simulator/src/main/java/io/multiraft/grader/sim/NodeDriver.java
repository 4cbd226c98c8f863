// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.storage.Durability;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the nodes of a {@link Simulation}: their handlers, timers and disks.
 *
 * <p>A node handles all events in its mailbox, one after the other. If it wrote durably, its disk syncs next, and new
 * events wait in the mailbox. After that, the node's effects are <i>released</i>: its messages are sent, and observers
 * see what it has applied and reported. Only calls with the option {@code beforeFsync} do not wait for the sync. A
 * crash discards the messages that are still waiting for the sync.
 */
final class NodeDriver {
    /** Id of the random stream of sync times, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4449534B;

    /** Relaxed writes reach the disk after this time, even without a sync. */
    private static final long RELAXED_FLUSH_MICROS = 10_000;

    private final Simulation simulation;
    private final DiskModel disk;
    private final Observers observers;
    private final RunTrace trace;

    /**
     * Faults that were triggered while a node's effects are being shown to observers. They begin when the observers
     * have seen everything that the node has applied and reported. Null at all other times.
     */
    private List<Runnable> deferredFaults;

    /** Sync times that a test or a fault has set, by node. Without an entry, or with 0, they are random. */
    final Map<Address, Long> fixedSyncMicros = new LinkedHashMap<>();

    /** The node whose code is running; null if there is none. */
    SimNode runningNode;

    NodeDriver(Simulation simulation, DiskModel disk, Observers observers, RunTrace trace) {
        this.simulation = simulation;
        this.disk = disk;
        this.observers = observers;
        this.trace = trace;
    }

    void powerOn(SimNode node) {
        if (node.isUp()) {
            return;
        }
        runningNode = node;
        trace.recorder.beforeCode(node);
        try {
            node.powerOn(simulation.seed(), simulation.nowMicros());
        } finally {
            trace.recorder.afterCode();
        }
        runningNode = null;
        simulation.record(node.address(), "boots", Text.of("sim.incarnation", node.incarnation()));
        trace.hash.add("boot");
        trace.hash.add(node.number);
        observers.all.forEach(observer -> observer.onBoot(node));
        handleOrQueue(node, new SimNode.MailboxEntry(new NodeEvent.Start(), null));
    }

    void powerOff(SimNode node, int survivingWritesPermille) {
        if (!node.isUp()) {
            return;
        }
        List<Runnable> outerFaults = deferredFaults;
        deferredFaults = new ArrayList<>();
        node.durableButUnobserved(survivingWritesPermille).stream()
                .filter(NodeDriver::isObservation)
                .forEach(effect -> observe(node, effect));
        simulation.record(node.address(), "crashes", "");
        trace.hash.add("crash");
        trace.hash.add(node.number);
        node.powerOff(survivingWritesPermille);
        observers.all.forEach(observer -> observer.onCrash(node));
        List<Runnable> triggeredFaults = deferredFaults;
        deferredFaults = outerFaults;
        triggeredFaults.forEach(this::beginOrDefer);
    }

    // ---- timers ---------------------------------------------------------------------------------------------------

    private void fireTimer(SimNode node, String name, SimNode.TimerState state) {
        if (state.queuedAt != simulation.nowMicros()) {
            return; // the timer was set to an earlier time, so this event is stale
        }
        state.queuedAt = SimNode.TimerState.NEVER;
        if (state.due == simulation.nowMicros()) {
            expire(node, name);
        } else {
            scheduleTimer(node, name, state);
        }
    }

    void expire(SimNode node, String timer) {
        node.timer(timer).due = SimNode.TimerState.NEVER;
        handleOrQueue(node, new SimNode.MailboxEntry(new NodeEvent.TimerFired(timer), null));
    }

    private void setTimer(SimNode node, NodeEffect.SetTimer timer) {
        SimNode.TimerState state = node.timer(timer.name());
        state.due = simulation.nowMicros() + node.virtualDelay(timer.delayMicros());
        scheduleTimer(node, timer.name(), state);
    }

    private void scheduleTimer(SimNode node, String name, SimNode.TimerState state) {
        if (state.due < state.queuedAt) {
            state.queuedAt = state.due;
            scheduleOn(node, state.due, SimEvent.OTHER, () -> fireTimer(node, name, state));
        }
    }

    /** Schedules an action that is dropped if {@code node} crashes before that time. */
    private void scheduleOn(SimNode node, long time, int rank, Runnable action) {
        int incarnation = node.incarnation();
        simulation.schedule(time, rank, () -> {
            if (isAlive(node, incarnation)) {
                action.run();
            }
        });
    }

    // ---- handlers -------------------------------------------------------------------------------------------------

    void handleOrQueue(SimNode node, SimNode.MailboxEntry entry) {
        if (node.isReady() && node.mailbox.isEmpty()) {
            finishBatch(node, handle(node, entry, new Batch()));
        } else {
            node.mailbox.add(entry);
        }
    }

    void drainMailbox(SimNode node) {
        if (!node.isReady() || node.mailbox.isEmpty()) {
            return;
        }
        Batch batch = new Batch();
        int size = node.mailbox.size();
        for (int i = 0; i < size; i++) {
            handle(node, node.mailbox.remove(), batch);
        }
        finishBatch(node, batch);
    }

    /** What a node did while it handled one or more events, without a disk sync between them. */
    private static final class Batch {
        final List<NodeEffect> heldEffects = new ArrayList<>(4);
        final List<NodeEffect.Call> callsBeforeFsync = new ArrayList<>();
        boolean hasDurableWrites;
        boolean hasRelaxedWrites;
    }

    private Batch handle(SimNode node, SimNode.MailboxEntry entry, Batch batch) {
        simulation.budget.onHandled(node, entry);
        trace.beforeHandler(node, entry);
        if (entry.message() != null) {
            for (Observer observer : observers.onDeliver) {
                observer.onDeliver(entry.message());
            }
        }
        List<NodeEffect> effects = deliver(node, entry);
        trace.recorder.afterHandler(node, effects);
        for (NodeEffect effect : effects) {
            processEffect(node, effect, batch);
        }
        return batch;
    }

    private List<NodeEffect> deliver(SimNode node, SimNode.MailboxEntry entry) {
        runningNode = node;
        trace.recorder.beforeCode(node);
        try {
            CallbackFailure.reset();
            RunningCommand.reset();
            List<NodeEffect> effects = node.deliver(entry.event(), simulation.nowMicros());
            CallbackFailure.rethrow();
            return effects;
        } catch (Throwable e) {
            Optional<Text> command = RunningCommand.activity();
            throw failure(node, command.orElseGet(entry::activity), command.isEmpty() ? entry.message() : null, e);
        } finally {
            runningNode = null;
            trace.recorder.afterCode();
        }
    }

    /**
     * Wraps whatever the code of a node has thrown. Rethrows JVM errors other than a stack overflow, because a lack of
     * memory, for example, concerns all nodes.
     */
    static RuntimeException failure(SimNode node, Text activity, Message handled, Throwable thrown) {
        if (thrown instanceof VirtualMachineError error && !(error instanceof StackOverflowError)) {
            throw error;
        }
        return new NodeFailure(node.address(), activity, handled, thrown);
    }

    private void processEffect(SimNode node, NodeEffect effect, Batch batch) {
        switch (effect) {
            case NodeEffect.SetTimer timer -> setTimer(node, timer);
            case NodeEffect.CancelTimer timer -> node.timer(timer.name()).due = SimNode.TimerState.NEVER;
            case NodeEffect.Write write -> {
                batch.hasDurableWrites |= write.durability() == Durability.DURABLE;
                batch.hasRelaxedWrites |= write.durability() == Durability.RELAXED;
                trace.wrote(node, write);
            }
            case NodeEffect.Call call when call.beforeFsync() -> batch.callsBeforeFsync.add(call);
            case NodeEffect.Traced traced -> trace.emitted(node, traced.event());
            default -> batch.heldEffects.add(effect);
        }
    }

    // ---- disk syncs and the release of effects --------------------------------------------------------------------

    private void finishBatch(SimNode node, Batch batch) {
        for (NodeEffect.Call call : batch.callsBeforeFsync) {
            simulation.sendCall(node, call);
        }
        if (!node.isUp()) {
            return; // an observer crashed the node while these calls were being sent
        }
        if (batch.hasDurableWrites) {
            node.beginSync(batch.heldEffects);
            scheduleOn(node, simulation.nowMicros() + syncTime(node), SimEvent.DISK, () -> {
                node.completeSync();
                release(node, batch.heldEffects);
                drainMailbox(node);
            });
            return;
        }
        if (batch.hasRelaxedWrites && node.addRelaxedImage()) {
            scheduleOn(node, simulation.nowMicros() + RELAXED_FLUSH_MICROS, SimEvent.DISK, node::flushRelaxed);
        }
        release(node, batch.heldEffects);
    }

    private long syncTime(SimNode node) {
        long fixed = fixedSyncMicros.getOrDefault(node.address(), 0L);
        if (fixed != 0) {
            return fixed;
        }
        SimRandom random = SimRandom.of(SimRandom.mix(simulation.seed(), RANDOM_STREAM), node.number, node.syncCount());
        return random.nextLong(disk.syncMinMicros(), disk.syncMaxMicros() + 1);
    }

    /**
     * Sends the messages of a node, returns the results of its tasks, and shows observers what it has applied and
     * reported. If an observer triggers a crash when it sees the first of several applied entries, observers still see
     * the other entries, because the node has applied them, too. The crash discards only unsent messages and results.
     */
    private void release(SimNode node, List<NodeEffect> effects) {
        int incarnation = node.incarnation();
        List<Runnable> outerFaults = deferredFaults;
        deferredFaults = new ArrayList<>();
        boolean areAllObserved = false;
        for (int i = 0; i < effects.size() && isAlive(node, incarnation); i++) {
            NodeEffect effect = effects.get(i);
            if (effect instanceof NodeEffect.Call call) {
                simulation.sendCall(node, call);
            } else if (effect instanceof NodeEffect.Reply reply) {
                simulation.sendReply(node, reply);
            } else if (effect instanceof NodeEffect.TaskResult result) {
                node.pendingTasks.remove(result.taskId()).accept(result.result());
            } else if (!areAllObserved) {
                observe(node, effect);
            }
            if (!deferredFaults.isEmpty()) {
                beginDeferredFaults(node, areAllObserved ? List.of() : effects.subList(i + 1, effects.size()));
                areAllObserved = true;
            }
        }
        deferredFaults = outerFaults;
        if (isAlive(node, incarnation)) {
            for (Observer observer : observers.afterDurabilityBarrier) {
                observer.afterDurabilityBarrier(node);
            }
        }
    }

    private void beginDeferredFaults(SimNode node, List<NodeEffect> unobserved) {
        unobserved.stream().filter(NodeDriver::isObservation).forEach(observation -> observe(node, observation));
        while (!deferredFaults.isEmpty()) {
            deferredFaults.remove(0).run();
        }
    }

    private static boolean isAlive(SimNode node, int incarnation) {
        return node.isUp() && node.incarnation() == incarnation;
    }

    private static boolean isObservation(NodeEffect effect) {
        return effect instanceof NodeEffect.Applied || effect instanceof NodeEffect.Report;
    }

    /**
     * Begins a fault now, unless the effects of a node are being released. In that case, defers the fault until
     * observers have seen everything that this node has applied and reported.
     */
    void beginOrDefer(Runnable fault) {
        if (deferredFaults == null) {
            fault.run();
        } else {
            deferredFaults.add(fault);
        }
    }

    private void observe(SimNode node, NodeEffect effect) {
        trace.observed(node, effect);
        for (Observer observer : observers.onEffect) {
            observer.onEffect(node, effect);
        }
    }
}
