// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A simulated run: nodes, their disks and the network in virtual time. A single thread processes the events of a queue.
 * The same code under test, the same seed and the same calls always give exactly the same run.
 *
 * <p>This class keeps the time, and connects the nodes to the {@link SimNetwork}. The {@link NodeDriver} runs the nodes,
 * and the {@link RunTrace} records what happens.
 */
public final class Simulation {

    final RunBudget budget = new RunBudget();

    private final long seed;
    private final NodeDriver driver;
    private final SimNetwork network;
    private final Map<Address, SimNode> nodes = new LinkedHashMap<>();
    private final Map<Address, ScriptedPeer> scriptedPeers = new LinkedHashMap<>();
    private final Observers observers = new Observers();

    private final PriorityQueue<SimEvent> queue = new PriorityQueue<>();
    /** The queue, until a {@link ManualControl} takes over. */
    private Consumer<SimEvent> newEvents = queue::add;

    private final RunTrace trace = new RunTrace(this);
    private final EventTimes eventTimes = new EventTimes();
    private final FaultInjector faults = new FaultInjector(this);

    private long now;
    private long nextSequence;
    private long eventCount;
    private boolean isInEvent;
    private long lastEvent = Long.MAX_VALUE;
    private long lastMessageId;

    /** Creates a run without nodes, at virtual time 0. */
    public Simulation(long seed, NetworkModel networkModel, DiskModel disk) {
        this.seed = seed;
        this.driver = new NodeDriver(this, disk, observers, trace);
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

    void wrapObservers(UnaryOperator<Observer> wrapper) {
        observers.replaceAll(wrapper);
    }

    /** See {@link ManualControl#stopAfter}. */
    void stopAfter(long events) {
        lastEvent = events;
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

    void schedule(long time, int rank, Runnable action) {
        newEvents.accept(new SimEvent(time, rank, nextSequence++, action, null));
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
        eventTimes.add(eventCount, now);
        budget.check(eventCount, now, nodes.size());
        isInEvent = true;
        event.run();
        isInEvent = false;
    }

    /** Whether an event is being processed, so that the caller is a node or an observer, and not the test. */
    public boolean isInEvent() {
        return isInEvent;
    }

    /** Passes the queued events, in their order, and all later ones to {@code receiver}. */
    void divertEvents(Consumer<SimEvent> receiver) {
        newEvents = receiver;
        while (!queue.isEmpty()) {
            receiver.accept(queue.remove());
        }
    }

    // ---- events of nodes ------------------------------------------------------------------------------------------

    void receive(Message message) {
        ScriptedPeer peer = scriptedPeers.isEmpty() ? null : scriptedPeers.get(message.to());
        if (peer != null) {
            trace.receivedByScriptedPeer(message);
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
            driver.handleOrQueue(node, new SimNode.MailboxEntry(event, message));
        } else if (message.request().senderIncarnation() == node.incarnation()) {
            driver.handleOrQueue(
                    node, new SimNode.MailboxEntry(new NodeEvent.Reply(message.callId(), message.payload()), message));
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
            driver.handleOrQueue(node, new SimNode.MailboxEntry(new NodeEvent.Task(taskId, task, argument), null));
        }
    }

    /** Whether {@code message} is a reply that its receiver would ignore now, because the deadline has passed. */
    public boolean isIgnored(Message message) {
        return message.isReply()
                && !isScripted(message.to())
                && node(message.to()).ignores(message, now);
    }

    // ---- messages -------------------------------------------------------------------------------------------------

    void sendCall(SimNode node, NodeEffect.Call call) {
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

    void sendReply(SimNode node, NodeEffect.Reply reply) {
        Message request = node.pendingRequests.remove(reply.requestId());
        send(node, new Message(++lastMessageId, request, node.incarnation(), reply.payload(), now));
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

    /** Replies to a {@code request} whose receiver is a scripted peer. */
    public void sendScriptedReply(Message request, ByteString payload) {
        sendScripted(new Message(++lastMessageId, request, 1, payload, now));
    }

    /** Sends a message of a scripted peer. Observers do not see this, because they only judge nodes. */
    private void sendScripted(Message message) {
        trace.sent(message);
        transmit(message);
    }

    private void send(SimNode node, Message message) {
        node.recordSent(message, message.isReply() && isScripted(message.to()));
        budget.onSent(message);
        trace.sent(message);
        for (Observer observer : observers.onSend) {
            observer.onSend(message);
        }
        transmit(message);
    }

    private void transmit(Message message) {
        trace.hash.add(message.payload());
        network.send(message);
    }

    private void deliverAfter(long delay, Message message, SimNetwork.LinkState link) {
        Runnable arrival = () -> {
            if (!link.isCut()) {
                receive(message);
            }
        };
        newEvents.accept(new SimEvent(now + delay, SimEvent.OTHER, nextSequence++, arrival, message));
        trace.recorder.onEnRoute(message, now + delay);
    }

    // ---- faults ---------------------------------------------------------------------------------------------------

    /** Boots a node that is down, with the content of its disk. */
    public void powerOn(SimNode node) {
        driver.powerOn(node);
    }

    /**
     * Crashes a node; {@link Effect.Crash} says which writes survive. If a sync in progress takes effect, the restarted
     * node need not apply the entries of that sync again. Therefore observers are shown these applied entries before
     * the crash.
     */
    public void powerOff(SimNode node, int survivingWritesPermille) {
        driver.powerOff(node, survivingWritesPermille);
    }

    /** Pauses a node, or resumes it. A resumed node first handles everything that arrived during the pause. */
    public void setPaused(SimNode node, boolean paused) {
        if (node.isUp()) {
            record(node.address(), paused ? "pauses" : "resumes", "");
            node.setPaused(paused);
            driver.drainMailbox(node);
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
        driver.fixedSyncMicros.put(node.address(), micros);
    }

    /** Heals all faults: the network is reliable, and all nodes run with correct clocks and normal disks. */
    public void healAll() {
        record("-", "heals", "everything");
        network.becomeReliable();
        driver.fixedSyncMicros.clear();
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

    NodeDriver driver() {
        return driver;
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

    /** The bytes that the nodes have read from their storage so far, and the bytes of all messages. */
    public long readBytes() {
        return budget.sentBytes()
                + nodes.values().stream().mapToLong(SimNode::readBytes).sum();
    }

    /** Number of events so far. */
    public long eventCount() {
        return eventCount;
    }

    /** When the events so far have happened. */
    public EventTimes eventTimes() {
        return eventTimes;
    }

    /** Hash over everything that has happened so far. Identical runs have the same hash. */
    public long traceHash() {
        return trace.hash.value();
    }

    /** Records the run from now on. {@code traceDescriber} describes the messages and commands in the trace. */
    public void recordTo(RunRecorder newRecorder, Describer traceDescriber) {
        trace.start(newRecorder, traceDescriber, /* full= */ true);
    }

    /** Like {@link #recordTo}, but faster: the trace has no lines for the messages and effects of nodes. */
    public void recordEventsTo(RunRecorder newRecorder) {
        trace.start(newRecorder, Describer.SIZES_ONLY, /* full= */ false);
    }

    /** Records a line that has been printed by the code of a node, or by other code if no node is running. */
    public void recordPrinted(String line) {
        record(driver.runningNode == null ? "-" : driver.runningNode.address().text(), "prints", line);
    }

    /** Tells the recorder, if there is one, what the test does inside the node that is handling an event. */
    public void recordScripted(Supplier<Scripted> action) {
        if (trace.isRecorded() && driver.runningNode != null) {
            trace.recorder.onScripted(driver.runningNode, action.get());
        }
    }

    /** Makes the {@link #traceHash} depend on something that no message shows, such as the order of callbacks. */
    public void addToHash(long value) {
        trace.hash.add(value);
    }

    /** Adds a line to the trace that says what a test does or observes. */
    public void recordTestStep(String sentence) {
        recordTestStep(Text.verbatim(sentence));
    }

    /** Like {@link #recordTestStep(String)}, but chooses the words only if the run is recorded. */
    public void recordTestStep(Text sentence) {
        record("test", "step", sentence);
        trace.recorder.onTestStep(sentence);
    }

    /** See {@link RunRecorder#onSentence}. */
    public void recordSentence(Text sentence) {
        trace.recorder.onSentence(sentence);
    }

    /** See {@link RunRecorder#onSentenceReplaced}. */
    public void replaceSentence(Text earlier, Text exact) {
        trace.recorder.onSentenceReplaced(earlier, exact);
    }

    /** Adds a line to the trace. {@code source} and {@code detail} become strings only if the run is recorded. */
    void record(Object source, String kind, Object detail) {
        if (trace.isRecorded()) {
            trace.recorder.record(new TraceRecord(now, eventCount, source.toString(), kind, String.valueOf(detail)));
        }
    }
}
