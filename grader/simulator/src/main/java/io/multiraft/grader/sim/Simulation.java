// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.TraceEvent;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.storage.Durability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A simulated run: nodes, their disks and the network in virtual time. A single thread processes the events of a queue.
 * The same code under test, the same seed and the same calls always give exactly the same run.
 *
 * <p>A node handles all events in its mailbox, one after the other. If it wrote durably, its disk syncs next, and new
 * events wait in the mailbox. After that, the node's effects are <i>released</i>: its messages are sent, and observers
 * see what it has applied and reported. Only calls with the option {@code beforeFsync} do not wait for the sync. A
 * crash discards the messages that are still waiting for the sync.
 */
public final class Simulation {

    /** Relaxed writes reach the disk after this time, even without a sync. */
    private static final long RELAXED_FLUSH_MICROS = 10_000;

    /** A run may have this many events, plus {@link #EVENT_BUDGET_PER_SECOND} per virtual second, rounded up. */
    private static final long EVENT_BUDGET_BASE = 200_000;

    private static final long EVENT_BUDGET_PER_SECOND = 50_000;

    /**
     * The nodes of a run may send this many bytes. An endless exchange of large messages reaches this limit long before
     * the limits of isolated grading, so it fails in the same way with and without isolation.
     */
    private static final long MAX_SENT_BYTES = 2_000_000_000;

    private final long seed;
    private final DiskModel disk;
    private final SimNetwork network;
    private final Map<Address, SimNode> nodes = new LinkedHashMap<>();
    private final Map<Address, ScriptedPeer> scriptedPeers = new LinkedHashMap<>();
    private final Observers observers = new Observers();

    /**
     * Faults that were triggered while a node's effects are being shown to observers. They begin when the observers
     * have seen everything that the node has applied and reported. Null at all other times.
     */
    private List<Runnable> deferredFaults;

    private final PriorityQueue<SimEvent> queue = new PriorityQueue<>();
    /** The queue, until a {@link ManualControl} takes over. */
    private Consumer<SimEvent> newEvents = queue::add;

    /** Sync times that a test or a fault has set, by node. The sync times of other nodes are random. */
    private final Map<Address, Long> fixedSyncMicros = new LinkedHashMap<>();

    private final TraceHash hash = new TraceHash();
    private final FaultInjector faults = new FaultInjector(this);

    private RunRecorder recorder;
    private boolean hasFullTrace;
    private Describer describer = Describer.SIZES_ONLY;

    /** The node whose code is running; null if there is none. */
    private SimNode runningNode;

    private long now;
    private long nextSequence;
    private long eventCount;
    private long lastEvent = Long.MAX_VALUE;
    private long sentBytes;
    private long lastMessageId;

    /** Creates a run without nodes, at virtual time 0. */
    public Simulation(long seed, NetworkModel networkModel, DiskModel disk) {
        this.seed = seed;
        this.disk = disk;
        this.network = new SimNetwork(seed, networkModel, this::deliverAfter);
    }

    /** The seed of the run. */
    public long seed() {
        return seed;
    }

    // ---- nodes and observers --------------------------------------------------------------------------------------

    /** Adds a node and boots it. */
    public SimNode addNode(Address address, NodeRuntime.NodeFactory nodeFactory) {
        SimNode node = new SimNode(address, nodes.size() + 1, nodeFactory);
        nodes.put(address, node);
        powerOn(node);
        return node;
    }

    /** Adds a peer whose messages are scripted by a test. */
    public ScriptedPeer addScriptedPeer(Address address) {
        ScriptedPeer peer = new ScriptedPeer(this, address);
        scriptedPeers.put(address, peer);
        return peer;
    }

    /** Adds an observer. Observers must be added before the nodes. */
    public void addObserver(Observer observer) {
        observers.add(observer);
    }

    /** All nodes in the order in which they were added. */
    public Collection<SimNode> nodes() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    /**
     * The node at {@code address}.
     *
     * @throws IllegalArgumentException if there is no such node
     */
    public SimNode node(Address address) {
        SimNode node = nodes.get(address);
        if (node == null) {
            throw new IllegalArgumentException("there is no node " + address + "; the nodes are " + nodes.keySet());
        }
        return node;
    }

    /** The injector of faults into this run. */
    public FaultInjector faults() {
        return faults;
    }

    // ---- time -----------------------------------------------------------------------------------------------------

    /** Virtual time since the start of the run, in microseconds. */
    public long nowMicros() {
        return now;
    }

    /** Schedules {@code action} for virtual time {@code timeMicros}, or for now if that time has passed. */
    public void at(long timeMicros, Runnable action) {
        schedule(Math.max(now, timeMicros), SimEvent.OTHER, action);
    }

    private void schedule(long time, int rank, Runnable action) {
        newEvents.accept(new SimEvent(time, rank, nextSequence++, action, null));
    }

    /** Schedules an action that is dropped if {@code node} crashes before that time. */
    private void scheduleOn(SimNode node, long time, int rank, Runnable action) {
        int incarnation = node.incarnation();
        schedule(time, rank, () -> {
            if (isAlive(node, incarnation)) {
                action.run();
            }
        });
    }

    /** Schedules {@code action} to run after {@code delayMicros} of virtual time. */
    public void after(long delayMicros, Runnable action) {
        at(now + delayMicros, action);
    }

    /** Processes all events up to and including virtual time {@code timeMicros}. */
    public void runUntil(long timeMicros) {
        runUntil(timeMicros, () -> false);
    }

    /**
     * Processes events until {@code condition} holds or the deadline has passed. Returns whether the condition holds.
     */
    public boolean runUntil(long deadlineMicros, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            SimEvent next = queue.peek();
            if (next == null || next.time() > deadlineMicros) {
                now = Math.max(now, deadlineMicros);
                return condition.getAsBoolean();
            }
            if (eventCount >= lastEvent) {
                throw new ManualControl.Stopped();
            }
            queue.remove();
            process(next.time(), next.action());
        }
        return true;
    }

    void process(long time, Runnable event) {
        now = time;
        eventCount++;
        checkBudget();
        event.run();
    }

    void stopAfter(long event) {
        lastEvent = event;
    }

    /** Passes the queued events, in their order, and all later ones to {@code receiver}. */
    void divertEvents(Consumer<SimEvent> receiver) {
        newEvents = receiver;
        while (!queue.isEmpty()) {
            receiver.accept(queue.remove());
        }
    }

    void wrapObservers(UnaryOperator<Observer> wrapper) {
        observers.replaceAll(wrapper);
    }

    private void checkBudget() {
        if (eventCount > EVENT_BUDGET_BASE + EVENT_BUDGET_PER_SECOND * (now / 1_000_000 + 1)) {
            throw new BudgetExceeded(Text.of("sim.too-many-events", eventCount, now / 1_000_000, nodes.size()));
        } else if (sentBytes > MAX_SENT_BYTES) {
            throw new BudgetExceeded(Text.of("sim.too-many-bytes", MAX_SENT_BYTES / 1_000_000_000));
        }
    }

    // ---- events of nodes ------------------------------------------------------------------------------------------

    void receive(Message message) {
        ScriptedPeer peer = scriptedPeers.isEmpty() ? null : scriptedPeers.get(message.to());
        if (peer != null) {
            if (recorder != null) {
                recorder.onReceivedByScriptedPeer(message);
                record(message.to(), "receives", text(message));
            }
            peer.receive(message);
            return;
        }
        SimNode node = nodes.get(message.to());
        if (node == null || !node.isUp()) {
            return;
        }
        if (!message.isReply()) {
            long requestId = node.addPending(message);
            NodeEvent event = new NodeEvent.Request(requestId, message.from(), message.method(), message.payload());
            handleOrQueue(node, new SimNode.MailboxEntry(event, message));
        } else if (message.request().senderIncarnation() == node.incarnation()) {
            handleOrQueue(
                    node, new SimNode.MailboxEntry(new NodeEvent.Reply(message.callId(), message.payload()), message));
        }
    }

    private void fireTimer(SimNode node, String name, SimNode.TimerState state) {
        if (state.queuedAt != now) {
            return; // the timer was set to an earlier time, so this event is stale
        }
        state.queuedAt = SimNode.TimerState.NEVER;
        if (state.due == now) {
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
        state.due = now + node.virtualDelay(timer.delayMicros());
        scheduleTimer(node, timer.name(), state);
    }

    private void scheduleTimer(SimNode node, String name, SimNode.TimerState state) {
        if (state.due < state.queuedAt) {
            state.queuedAt = state.due;
            scheduleOn(node, state.due, SimEvent.OTHER, () -> fireTimer(node, name, state));
        }
    }

    /**
     * Submits a task to a node.
     *
     * @param onResult called with the result; never called if the node is down, or crashes before the result is
     *     released
     */
    public void submit(Address address, String task, ByteString argument, Consumer<ByteString> onResult) {
        SimNode node = node(address);
        if (node.isUp()) {
            long taskId = node.addPending(onResult);
            handleOrQueue(node, new SimNode.MailboxEntry(new NodeEvent.Task(taskId, task, argument), null));
        }
    }

    private void handleOrQueue(SimNode node, SimNode.MailboxEntry entry) {
        if (node.isReady() && node.mailbox.isEmpty()) {
            finishBatch(node, handle(node, entry, new Batch()));
        } else {
            node.mailbox.add(entry);
        }
    }

    private void drainMailbox(SimNode node) {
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
        if (recorder != null) {
            recorder.beforeHandler(node, entry.event(), entry.message());
        }
        if (hasFullTrace) {
            String event = entry.message() == null ? entry.event().summary() : text(entry.message());
            boolean isLate = entry.message() != null && isIgnored(entry.message());
            record(node.address(), "handles", isLate ? Text.english("sim.after-deadline", event) : event);
        }
        hash.add(now);
        hash.add(node.number);
        if (entry.message() != null) {
            hash.add(entry.message().id());
            for (Observer observer : observers.onDeliver) {
                observer.onDeliver(entry.message());
            }
        } else {
            hash.add(entry.event().label());
        }
        List<NodeEffect> effects = deliver(node, entry);
        if (recorder != null) {
            recorder.afterHandler(node, effects);
        }
        for (NodeEffect effect : effects) {
            processEffect(node, effect, batch);
        }
        return batch;
    }

    /** Whether {@code message} is a reply that its receiver would ignore now, because the deadline has passed. */
    public boolean isIgnored(Message message) {
        return message.isReply()
                && !isScripted(message.to())
                && node(message.to()).ignores(message, now);
    }

    private List<NodeEffect> deliver(SimNode node, SimNode.MailboxEntry entry) {
        runningNode = node;
        try {
            CallbackFailure.reset();
            RunningCommand.reset();
            List<NodeEffect> effects = node.deliver(entry.event(), now);
            CallbackFailure.rethrow();
            return effects;
        } catch (Throwable e) {
            Optional<Text> command = RunningCommand.activity();
            throw failure(node, command.orElseGet(entry::activity), command.isEmpty() ? entry.message() : null, e);
        } finally {
            runningNode = null;
        }
    }

    /**
     * Wraps whatever the code of a node has thrown. Rethrows JVM errors other than a stack overflow, because a lack of
     * memory, for example, concerns all nodes.
     */
    private static RuntimeException failure(SimNode node, Text activity, Message handled, Throwable thrown) {
        if (thrown instanceof VirtualMachineError error && !(error instanceof StackOverflowError)) {
            throw error;
        }
        return new NodeFailure(node.address(), activity, handled, thrown);
    }

    private void processEffect(SimNode node, NodeEffect effect, Batch batch) {
        if (effect instanceof NodeEffect.SetTimer timer) {
            setTimer(node, timer);
        } else if (effect instanceof NodeEffect.CancelTimer timer) {
            node.timer(timer.name()).due = SimNode.TimerState.NEVER;
        } else if (effect instanceof NodeEffect.Write write) {
            batch.hasDurableWrites |= write.durability() == Durability.DURABLE;
            batch.hasRelaxedWrites |= write.durability() == Durability.RELAXED;
            if (hasFullTrace) {
                record(node.address(), "writes", WriteText.of(write, describer));
            }
        } else if (effect instanceof NodeEffect.Call call && call.beforeFsync()) {
            batch.callsBeforeFsync.add(call);
        } else if (effect instanceof NodeEffect.Traced traced) {
            if (hasFullTrace) {
                record(node, traced.event());
            }
        } else {
            batch.heldEffects.add(effect);
        }
    }

    /** Records a trace event. Its kind and text may be computed by code of the node, which may throw as well. */
    private void record(SimNode node, TraceEvent event) {
        String kind;
        String text;
        try {
            kind = event.kind();
            text = text(event);
        } catch (Throwable e) {
            throw failure(node, Text.of("sim.described-trace-event"), null, e);
        }
        record(node.address(), kind, text);
    }

    private void finishBatch(SimNode node, Batch batch) {
        for (NodeEffect.Call call : batch.callsBeforeFsync) {
            sendCall(node, call);
        }
        if (!node.isUp()) {
            return; // an observer crashed the node while these calls were being sent
        }
        if (batch.hasDurableWrites) {
            node.beginSync(batch.heldEffects);
            scheduleOn(node, now + syncTime(node), SimEvent.DISK, () -> {
                node.completeSync();
                release(node, batch.heldEffects);
                drainMailbox(node);
            });
            return;
        }
        if (batch.hasRelaxedWrites && node.addRelaxedImage()) {
            scheduleOn(node, now + RELAXED_FLUSH_MICROS, SimEvent.DISK, node::flushRelaxed);
        }
        release(node, batch.heldEffects);
    }

    private long syncTime(SimNode node) {
        Long fixed = fixedSyncMicros.get(node.address());
        return fixed != null
                ? fixed
                : SimRandom.of(SimRandom.mix(seed, 0x4449534B), node.number, node.syncCount())
                        .nextLong(disk.syncMinMicros(), disk.syncMaxMicros() + 1);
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
                sendCall(node, call);
            } else if (effect instanceof NodeEffect.Reply reply) {
                Message request = node.pendingRequests.remove(reply.requestId());
                send(node, new Message(++lastMessageId, request, incarnation, reply.payload(), now));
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
        unobserved.stream().filter(Simulation::isObservation).forEach(observation -> observe(node, observation));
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
        if (effect instanceof NodeEffect.Applied applied) {
            hash.add(applied.index());
            hash.add(applied.command());
            if (hasFullTrace) {
                record(
                        node.address(),
                        "applies",
                        "index=" + applied.index() + " command="
                                + describer.command(node.address(), applied.command()));
            }
        } else if (effect instanceof NodeEffect.Report report) {
            hash.add(report.number());
            if (hasFullTrace) {
                record(node.address(), report.kind(), Long.toString(report.number()));
            }
        }
        for (Observer observer : observers.onEffect) {
            observer.onEffect(node, effect);
        }
    }

    // ---- messages -------------------------------------------------------------------------------------------------

    private void sendCall(SimNode node, NodeEffect.Call call) {
        if (node.isUp()) {
            send(
                    node,
                    new Message(
                            ++lastMessageId,
                            node.address(),
                            node.incarnation(),
                            call.to(),
                            call.method(),
                            call.payload(),
                            call.callId(),
                            now,
                            call.beforeFsync(),
                            node.localTime(now) + call.timeoutMicros()));
        }
    }

    /** The id of the latest message; ids increase with time. */
    long lastMessageId() {
        return lastMessageId;
    }

    Message sendScriptedRequest(Address from, Address to, String method, ByteString payload) {
        Message request = new Message(++lastMessageId, from, 1, to, method, payload, 0, now, false, Long.MAX_VALUE);
        sendScripted(request);
        return request;
    }

    void sendScriptedReply(Message request, ByteString payload) {
        sendScripted(new Message(++lastMessageId, request, 1, payload, now));
    }

    /** Sends a message of a scripted peer. Observers do not see this, because they only judge nodes. */
    private void sendScripted(Message message) {
        recordSend(message);
        transmit(message);
    }

    private void send(SimNode node, Message message) {
        node.recordSent(message, message.isReply() && isScripted(message.to()));
        sentBytes += message.payload().size();
        recordSend(message);
        for (Observer observer : observers.onSend) {
            observer.onSend(message);
        }
        transmit(message);
    }

    /** Called before observers see the message, so that the trace also contains a message that violates a property. */
    private void recordSend(Message message) {
        message.setSentEvent(eventCount);
        if (recorder != null) {
            recorder.onSend(message);
        }
        if (hasFullTrace) {
            record(message.from(), "sends", text(message));
        }
    }

    private void transmit(Message message) {
        hash.add(message.payload());
        network.send(message);
    }

    private void deliverAfter(long delay, Message message, SimNetwork.LinkState link) {
        Runnable arrival = () -> {
            if (!link.isCut()) {
                receive(message);
            }
        };
        newEvents.accept(new SimEvent(now + delay, SimEvent.OTHER, nextSequence++, arrival, message));
        if (recorder != null) {
            recorder.onEnRoute(message, now + delay);
        }
    }

    // ---- faults ---------------------------------------------------------------------------------------------------

    /** Boots a node that is down, with the content of its disk. */
    public void powerOn(SimNode node) {
        if (node.isUp()) {
            return;
        }
        runningNode = node;
        node.powerOn(seed, now);
        runningNode = null;
        record(node.address(), "boots", Text.of("sim.incarnation", node.incarnation()));
        hash.add("boot");
        hash.add(node.number);
        observers.all.forEach(observer -> observer.onBoot(node));
        handleOrQueue(node, new SimNode.MailboxEntry(new NodeEvent.Start(), null));
    }

    /**
     * Crashes a node; {@link Effect.Crash} says which writes survive. If a sync in progress takes effect, the restarted
     * node need not apply the entries of that sync again. Therefore observers are shown these applied entries before
     * the crash.
     */
    public void powerOff(SimNode node, int survivingWritesPermille) {
        if (!node.isUp()) {
            return;
        }
        List<Runnable> outerFaults = deferredFaults;
        deferredFaults = new ArrayList<>();
        node.durableButUnobserved(survivingWritesPermille).stream()
                .filter(Simulation::isObservation)
                .forEach(effect -> observe(node, effect));
        record(node.address(), "crashes", "");
        hash.add("crash");
        hash.add(node.number);
        node.powerOff(survivingWritesPermille);
        observers.all.forEach(observer -> observer.onCrash(node));
        List<Runnable> triggeredFaults = deferredFaults;
        deferredFaults = outerFaults;
        triggeredFaults.forEach(this::beginOrDefer);
    }

    /** Pauses a node, or resumes it. A resumed node first handles everything that arrived during the pause. */
    public void setPaused(SimNode node, boolean paused) {
        if (node.isUp()) {
            record(node.address(), paused ? "pauses" : "resumes", "");
            node.setPaused(paused);
            drainMailbox(node);
        }
    }

    /** Sets the speed of a node's clock; 1000 is the correct speed. */
    public void setClockRate(SimNode node, int permille) {
        record(node.address(), "clock", Text.of("sim.permille", permille));
        node.setClockRate(permille, now);
    }

    /** Sets how long each disk sync of a node takes; 0 restores the random times of the {@link DiskModel}. */
    public void setSyncTime(SimNode node, long micros) {
        record(node.address(), "disk", micros == 0 ? Text.of("sim.normal-disk") : Text.of("sim.sync-time", micros));
        if (micros == 0) {
            fixedSyncMicros.remove(node.address());
        } else {
            fixedSyncMicros.put(node.address(), micros);
        }
    }

    /** Heals all faults: the network is reliable, and all nodes run with correct clocks and normal disks. */
    public void healAll() {
        record("-", "heals", "everything");
        network.becomeReliable();
        fixedSyncMicros.clear();
        for (SimNode node : nodes.values()) {
            powerOn(node);
            node.setClockRate(1000, now);
            setPaused(node, false);
        }
    }

    /**
     * Cuts the link from one node to another: all messages are lost. A link that was cut several times works again
     * after as many calls of {@link #heal}.
     */
    public void cut(Address from, Address to) {
        record("network", "cuts", from + " -> " + to);
        network.cut(from, to);
    }

    /** Undoes one {@link #cut}. */
    public void heal(Address from, Address to) {
        record("network", "heals", from + " -> " + to);
        network.heal(from, to);
    }

    /** Whether all messages from one node to another are lost. */
    public boolean isCut(Address from, Address to) {
        return network.isCut(from, to);
    }

    /** Heals all network faults. Faults of nodes remain. */
    public void healNetwork() {
        record("-", "heals", Text.of("sim.the-network"));
        network.becomeReliable();
    }

    /** Makes the network lose, duplicate and delay messages from now on. */
    public void makeUnreliable(Effect.UnreliableNetwork fault) {
        record("network", "noise", Text.of("sim.permille-lost", fault.lossPermille()));
        network.begin(fault);
    }

    SimNetwork network() {
        return network;
    }

    /** Whether {@code address} belongs to a {@link ScriptedPeer}. */
    public boolean isScripted(Address address) {
        return scriptedPeers.containsKey(address);
    }

    Collection<Address> scriptedAddresses() {
        return scriptedPeers.keySet();
    }

    // ---- results and trace ----------------------------------------------------------------------------------------

    /**
     * Explains why nodes make no progress, in one or two sentences for each: what they did last, and what they wait
     * for. If some nodes have set no timer or not replied to an old request, only these are described. Addresses of
     * scripted peers are ignored.
     */
    public Text activityOf(Collection<Address> addresses) {
        List<SimNode> known =
                addresses.stream().filter(nodes::containsKey).map(nodes::get).toList();
        List<SimNode> stalled =
                known.stream().filter(node -> ActivityText.isStalled(node, now)).toList();
        return Text.sentences((stalled.isEmpty() ? known : stalled)
                .stream().map(node -> ActivityText.of(node, now)).toList());
    }

    /** The words of {@link #activityOf}. */
    public String describeActivity(Collection<Address> addresses) {
        return activityOf(addresses).toString();
    }

    /** Number of events so far. */
    public long eventCount() {
        return eventCount;
    }

    /** Hash over everything that has happened so far. Identical runs have the same hash. */
    public long traceHash() {
        return hash.value();
    }

    /** Records the run from now on. {@code traceDescriber} describes the messages and commands in the trace. */
    public void recordTo(RunRecorder newRecorder, Describer traceDescriber) {
        recorder = newRecorder;
        hasFullTrace = true;
        describer = traceDescriber;
        recorder.onStart(this);
    }

    /** Like {@link #recordTo}, but faster: the trace has no lines for the messages and effects of nodes. */
    public void recordEventsTo(RunRecorder newRecorder) {
        recordTo(newRecorder, Describer.SIZES_ONLY);
        hasFullTrace = false;
    }

    /** Records a line that has been printed by the code of a node, or by other code if no node is running. */
    public void recordPrinted(String line) {
        record(runningNode == null ? "-" : runningNode.address().text(), "prints", line);
    }

    /** The text of a trace event. If the event is a Java record, the class name and brackets are removed. */
    private static String text(TraceEvent event) {
        String text = event.toString();
        String prefix = event.getClass().getSimpleName() + "[";
        return text.startsWith(prefix) && text.endsWith("]")
                ? text.substring(prefix.length(), text.length() - 1)
                : text;
    }

    private String text(Message message) {
        return message + " " + describer.message(message);
    }

    /** Tells the recorder, if there is one, what the test does inside the node that is handling an event. */
    public void recordScripted(Supplier<Scripted> action) {
        if (recorder != null && runningNode != null) {
            recorder.onScripted(runningNode, action.get());
        }
    }

    /** Makes the {@link #traceHash} depend on something that no message shows, such as the order of callbacks. */
    public void addToHash(long value) {
        hash.add(value);
    }

    /** Adds a line to the trace that says what a test does or observes. */
    public void recordTestStep(String sentence) {
        recordTestStep(Text.verbatim(sentence));
    }

    /** Like {@link #recordTestStep(String)}, but chooses the words only if the run is recorded. */
    public void recordTestStep(Text sentence) {
        record("test", "step", sentence);
        if (recorder != null) {
            recorder.onTestStep(sentence);
        }
    }

    /** Adds a line to the trace. {@code source} and {@code detail} become strings only if the run is recorded. */
    void record(Object source, String kind, Object detail) {
        if (recorder != null) {
            recorder.record(new TraceRecord(now, eventCount, source.toString(), kind, String.valueOf(detail)));
        }
    }
}
