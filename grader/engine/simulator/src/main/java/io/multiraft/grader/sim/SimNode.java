// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.MemoryStorage.Image;
import io.multiraft.storage.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A simulated node, with its disk, clock and mailbox. */
public final class SimNode {
    /** Longer than any run, but short enough not to overflow in {@link #virtualDelay}. */
    private static final long MAX_DELAY_MICROS = 1L << 50;

    /** An event for the node to handle; {@code message} is the request or reply that it came from, if any, or null. */
    record MailboxEntry(NodeEvent event, Message message) {

        /** What a node has done if it has handled this event, without the payload. */
        Text activity() {
            if (message != null) {
                return message.isReply()
                        ? Text.of("sim.handled-reply", message.methodName(), message.from())
                        : Text.of("sim.handled-request", message.methodName(), message.from());
            } else if (event instanceof NodeEvent.Start) {
                return Text.of("sim.handled-start");
            }
            return event instanceof NodeEvent.TimerFired
                    ? Text.of("sim.handled-timer", event.label())
                    : Text.of("sim.handled-task", event.label());
        }
    }

    /**
     * A timer. If it is reset to a later time, its old event stays in the simulator's queue. An event for the later
     * time is only added when the old event is due. This keeps the queue short: election timers are reset all the time,
     * and hardly ever fire.
     */
    static final class TimerState {
        static final long NEVER = Long.MAX_VALUE;

        /** Virtual time at which the timer fires; {@link #NEVER} if it is not set. */
        long due = NEVER;

        /** Virtual time of the event that is queued for this timer; {@link #NEVER} if there is none. */
        long queuedAt = NEVER;
    }

    private final Address address;
    final int number;
    private final NodeRuntime.NodeFactory nodeFactory;

    private int incarnation;
    private boolean up;
    private boolean paused;
    private long syncCount;
    private NodeRuntime port;
    private final List<Object> objects = new ArrayList<>();
    private MemoryStorage storage;
    final Deque<MailboxEntry> mailbox = new ArrayDeque<>();

    /** Content of the disk. */
    private Image durableImage = Image.EMPTY;

    /**
     * Relaxed writes that are not on disk yet: the content of the storage after each batch of events that made some.
     */
    private final List<Image> relaxedImages = new ArrayList<>();

    /** What the last crash has left on the disk, and what it would have left with all relaxed writes. */
    private Image imageAfterCrash = Image.EMPTY;

    private Image relaxedImageAtCrash = Image.EMPTY;

    /** What the disk will contain when the current sync completes; null if no sync is in progress. */
    private Image syncingImage;

    private List<NodeEffect> effectsAwaitingSync = List.of();

    /** Requests without a reply, by the request ID that the node was given. */
    final Map<Long, Message> pendingRequests = new HashMap<>();

    /** Tasks without a result, by task ID. */
    final Map<Long, Consumer<ByteString>> pendingTasks = new HashMap<>();

    final Map<String, TimerState> timers = new HashMap<>();
    private long lastPendingId;

    /** The last message sent in this incarnation, not counting replies to scripted peers; null if there is none. */
    private Message lastSent;

    /** The last reply to a scripted peer after {@link #lastSent}; null if there is none. */
    private Message laterReply;

    private int clockPermille = 1000;

    /** Virtual time at which the clock last changed its speed, and what the clock showed then. */
    private long clockBaseVirtual;

    private long clockBaseLocal;
    private long seed;
    private long orderSeed;
    private long readBytes;

    SimNode(Address address, int number, NodeRuntime.NodeFactory nodeFactory) {
        this.address = address;
        this.number = number;
        this.nodeFactory = nodeFactory;
    }

    /** Address of the node. */
    public Address address() {
        return address;
    }

    /** Number of times that the node has booted: 1 after its first boot, 2 after its first restart. */
    public int incarnation() {
        return incarnation;
    }

    /** Whether the node is up; a paused node is up, too. */
    public boolean isUp() {
        return up;
    }

    /** Whether the node is up and not paused. */
    public boolean isRunning() {
        return up && !paused;
    }

    /** What is certain to survive if the node crashes now. */
    public Image durableImage() {
        return durableImage;
    }

    /** The keyspaces with relaxed writes that are not on the disk yet. */
    public List<String> keyspacesNotOnDisk() {
        return differingKeyspaces(relaxedImage(), durableImage);
    }

    /** The keyspaces in which the last crash has lost relaxed writes. */
    public List<String> keyspacesLostInLastCrash() {
        return differingKeyspaces(relaxedImageAtCrash, imageAfterCrash);
    }

    private Image relaxedImage() {
        return relaxedImages.isEmpty() ? durableImage : relaxedImages.getLast();
    }

    private static List<String> differingKeyspaces(Image one, Image other) {
        Map<String, ?> first = one.toMap();
        Map<String, ?> second = other.toMap();
        return Stream.concat(first.keySet().stream(), second.keySet().stream())
                .distinct()
                .filter(keyspace -> !Objects.equals(first.get(keyspace), second.get(keyspace)))
                .sorted()
                .toList();
    }

    /** What the node reads from its storage now, including writes that are not durable yet. */
    public Image currentImage() {
        return storage == null ? durableImage : storage.image();
    }

    /**
     * Lets the node handle an event outside of the run, and returns the effects without carrying them out. Only for
     * events that do not change the node, such as a request for its status. The node must be up.
     */
    public List<NodeEffect> query(NodeEvent event, long nowMicros) {
        return run(event, nowMicros);
    }

    /** The factory that creates the node's program. Observers use it to boot a copy of the node outside the run. */
    public NodeRuntime.NodeFactory nodeFactory() {
        return nodeFactory;
    }

    /** What the factories of the code under test have created while the node started; nothing if it is down. */
    public List<Object> objectsUnderTest() {
        return List.copyOf(objects);
    }

    /** See {@link NodeRuntime#effectsSoFar}; none while the node is being created. */
    public List<NodeEffect> effectsSoFar() {
        return port == null ? List.of() : port.effectsSoFar();
    }

    List<NodeEffect> deliver(NodeEvent event, long now) {
        return event instanceof NodeEvent.Start
                ? CreatedObjects.collect(objects::add, () -> run(event, now))
                : run(event, now);
    }

    private List<NodeEffect> run(NodeEvent event, long now) {
        OrderSeed order = OrderSeed.current();
        long outer = order.set(orderSeed);
        try {
            return port.deliver(event, localTime(now));
        } finally {
            order.set(outer);
        }
    }

    /** The timer with this name; it is created if it does not exist. */
    TimerState timer(String name) {
        TimerState known = timers.get(name);
        return known != null ? known : timers.computeIfAbsent(name, key -> new TimerState());
    }

    /** Whether the node can handle an event now: it is running, and its disk is not syncing. */
    public boolean isReady() {
        return up && !paused && syncingImage == null;
    }

    void powerOn(long seed, long now) {
        up = true;
        incarnation++;
        storage = new MemoryStorage(durableImage);
        this.seed = seed;
        orderSeed = OrderSeed.ofServer(seed, number, incarnation);
        port = createRuntime(SimRandom.of(seed, 0x4E4F4445, number, incarnation));
        clockBaseLocal = 0;
        clockBaseVirtual = now;
        clockPermille = 1000;
    }

    private NodeRuntime createRuntime(SimRandom random) {
        Storage counted = new CountingStorage(storage, bytes -> readBytes += bytes);
        long outer = OrderSeed.current().set(orderSeed);
        try {
            return CreatedObjects.collect(objects::add, () -> new NodeRuntime(address, nodeFactory, counted, random));
        } finally {
            OrderSeed.current().set(outer);
        }
    }

    /** The bytes that all incarnations have read from the storage. */
    long readBytes() {
        return readBytes;
    }

    /** Random numbers for a copy of this node that is booted outside of the run. */
    public SimRandom randomForCopy(int copy) {
        return SimRandom.of(seed, 0x434F5059, number, copy);
    }

    void powerOff(int survivingWritesPermille) {
        up = false;
        paused = false;
        imageAfterCrash = survivingImage(survivingWritesPermille);
        relaxedImageAtCrash = isSyncInProgressKept(survivingWritesPermille) ? imageAfterCrash : relaxedImage();
        setDurableImage(imageAfterCrash);
        mailbox.clear();
        pendingRequests.clear();
        pendingTasks.clear();
        timers.clear();
        lastSent = null;
        laterReply = null;
        port = null;
        objects.clear();
        storage = null;
    }

    /** The effects that wait for the sync in progress, if that sync would survive this crash; otherwise none. */
    List<NodeEffect> durableButUnobserved(int survivingWritesPermille) {
        return isSyncInProgressKept(survivingWritesPermille) ? effectsAwaitingSync : List.of();
    }

    private boolean isSyncInProgressKept(int survivingWritesPermille) {
        return survivingWritesPermille >= 1000 && syncingImage != null;
    }

    private Image survivingImage(int survivingWritesPermille) {
        if (isSyncInProgressKept(survivingWritesPermille)) {
            return syncingImage;
        }
        int kept = relaxedImages.size() * survivingWritesPermille / 1000;
        return kept == 0 ? durableImage : relaxedImages.get(kept - 1);
    }

    void setPaused(boolean value) {
        paused = value;
    }

    /** Starts a sync that makes the storage durable; {@code effects} are released when it completes. */
    void beginSync(List<NodeEffect> effects) {
        syncCount++;
        syncingImage = storage.image();
        effectsAwaitingSync = effects;
    }

    /** Number of disk syncs that have begun since the start of the run. */
    long syncCount() {
        return syncCount;
    }

    void completeSync() {
        setDurableImage(syncingImage);
    }

    /** Sets the content of the disk; no write is on its way to the disk afterwards. */
    private void setDurableImage(Image image) {
        durableImage = image;
        syncingImage = null;
        effectsAwaitingSync = List.of();
        relaxedImages.clear();
    }

    /** Records the storage after relaxed writes. Returns whether these are the first ones that wait for a flush. */
    boolean addRelaxedImage() {
        relaxedImages.add(storage.image());
        return relaxedImages.size() == 1;
    }

    /** Relaxed writes reach the disk, unless a sync has already made them durable. */
    void flushRelaxed() {
        if (!relaxedImages.isEmpty()) {
            durableImage = relaxedImages.getLast();
            relaxedImages.clear();
        }
    }

    long addPending(Message request) {
        pendingRequests.put(++lastPendingId, request);
        return lastPendingId;
    }

    long addPending(Consumer<ByteString> onResult) {
        pendingTasks.put(++lastPendingId, onResult);
        return lastPendingId;
    }

    Message lastSent() {
        return lastSent;
    }

    void recordSent(Message message, boolean isReplyToScriptedPeer) {
        if (isReplyToScriptedPeer) {
            laterReply = message;
        } else {
            lastSent = message;
            laterReply = null;
        }
    }

    Message laterReply() {
        return laterReply;
    }

    void setClockRate(int permille, long now) {
        clockBaseLocal = localTime(now);
        clockBaseVirtual = now;
        clockPermille = permille;
    }

    /** Whether the node ignores {@code reply}, because the deadline of its call has passed at {@code now}. */
    public boolean ignores(Message reply, long now) {
        return localTime(now) > reply.deadlineMicros();
    }

    long localTime(long now) {
        return clockBaseLocal + (now - clockBaseVirtual) * clockPermille / 1000;
    }

    /** Converts a delay on the node's clock to virtual time. Rounds up, so that a timer never fires too early. */
    long virtualDelay(long localDelay) {
        return (Math.min(localDelay, MAX_DELAY_MICROS) * 1000 + clockPermille - 1) / clockPermille;
    }

    @Override
    public String toString() {
        return address.text();
    }
}
