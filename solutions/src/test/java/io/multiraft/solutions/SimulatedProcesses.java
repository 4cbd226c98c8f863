// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A minimal simulator for the tests of the solutions: processes in virtual time, each with a disk. Unless a test says
 * otherwise, a message takes one millisecond, and messages are never lost or reordered. A durable write is on disk
 * immediately, together with all earlier writes. A crash loses the writes that are not on disk.
 */
public final class SimulatedProcesses {
    private static final long TIMEOUT_MICROS = 60_000_000;
    private static final String ACTION = "action";

    /** A request that a process has sent. */
    public record SentRequest(Address from, Address to, long callId, String method, ByteString payload) {

        /** Whether this is a request of {@code rpc}. */
        public boolean is(MethodDescriptor<?, ?> rpc) {
            return method.equals(rpc.getFullMethodName());
        }

        /** The request message. */
        public <Q> Q parse(MethodDescriptor<Q, ?> rpc) {
            return rpc.parseRequest(payload.newInput());
        }
    }

    private record Event(long atMicros, long order, Runnable action) {}

    private final long seed;
    private final Map<Address, SimulatedProcess> processes = new HashMap<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMicros).thenComparingLong(Event::order));
    private Predicate<SentRequest> isDropped = request -> false;
    private BiFunction<Address, Address, List<Long>> delays = (from, to) -> List.of(1_000L);
    private long now;
    private long nextId;

    /** Creates a simulator without processes; {@code seed} determines the random numbers of all nodes. */
    public SimulatedProcesses(long seed) {
        this.seed = seed;
    }

    // ---- processes --------------------------------------------------------------------------------------------------

    /** Adds a process, which is down until {@link #boot} is called. {@code newNode} creates its node at each boot. */
    public void add(Address address, Supplier<Node> newNode) {
        processes.put(address, new SimulatedProcess(address, newNode));
    }

    /** Whether there is a process with this address. */
    public boolean contains(Address address) {
        return processes.containsKey(address);
    }

    /** Boots a process with the content of its disk. */
    public void boot(Address address) {
        processes.get(address).boot();
    }

    /** Crashes a process, which loses everything that is not on its disk. */
    public void crash(Address address) {
        processes.get(address).runtime = Optional.empty();
    }

    /** Whether a process is up. */
    public boolean isRunning(Address address) {
        return processes.get(address).runtime.isPresent();
    }

    /** Calls {@code action} on the event loop of a process. */
    public void execute(Address address, Runnable action) {
        processes.get(address).action = action;
        processes.get(address).deliver(new NodeEvent.Task(nextId++, ACTION, ByteString.EMPTY));
    }

    /** The content of a process's storage, including writes that are not on disk yet. */
    public MemoryStorage.Image storage(Address address) {
        return processes.get(address).storage.image();
    }

    /** The content of a process's disk. */
    public MemoryStorage.Image disk(Address address) {
        return processes.get(address).disk;
    }

    /** Replaces the content of a process's disk; takes effect at its next boot. */
    public void replaceDisk(Address address, MemoryStorage.Image content) {
        processes.get(address).disk = content;
    }

    // ---- messages ---------------------------------------------------------------------------------------------------

    /** From now on, drops all requests for which {@code condition} is true. It is called for each request. */
    public void dropRequests(Predicate<SentRequest> condition) {
        isDropped = condition;
    }

    /**
     * From now on, calls {@code newDelays} with the sender and the receiver of each request and reply. The function
     * returns one delay in microseconds for each copy of the message that arrives: an empty list drops the message, and
     * several delays duplicate it.
     */
    public void delayMessages(BiFunction<Address, Address, List<Long>> newDelays) {
        delays = newDelays;
    }

    /** Sends a request to a process and returns its reply, which must be immediate. */
    public <Q extends MessageLite, R> R call(Address to, MethodDescriptor<Q, R> rpc, Q request) {
        long requestId = nextId++;
        List<ByteString> replies = new ArrayList<>();
        processes.get(to).replyHandlers.put(requestId, replies::add);
        processes
                .get(to)
                .deliver(new NodeEvent.Request(
                        requestId, new Address("test"), rpc.getFullMethodName(), request.toByteString()));
        if (replies.isEmpty()) {
            throw new AssertionError(to + " does not reply to " + rpc.getFullMethodName());
        }
        return rpc.parseResponse(replies.get(0).newInput());
    }

    /** Replies to a request immediately, in the name of its receiver. */
    public void reply(SentRequest request, MessageLite message) {
        processes.get(request.from()).deliver(new NodeEvent.Reply(request.callId(), message.toByteString()));
    }

    // ---- time -------------------------------------------------------------------------------------------------------

    /** Virtual time since the start. */
    public long nowMillis() {
        return now / 1_000;
    }

    /** Lets {@code millis} of virtual time pass. */
    public void run(long millis) {
        long until = now + millis * 1_000;
        while (!events.isEmpty() && events.element().atMicros() <= until) {
            step();
        }
        now = until;
    }

    /** Runs until {@code condition} holds. Fails if it does not within a minute of virtual time. */
    public void runUntil(BooleanSupplier condition) {
        long limit = now + TIMEOUT_MICROS;
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || now > limit) {
                throw new AssertionError("the condition did not become true within a minute");
            }
            step();
        }
    }

    private void step() {
        Event next = events.remove();
        now = next.atMicros();
        next.action().run();
    }

    private void schedule(long delayMicros, Runnable action) {
        events.add(new Event(now + delayMicros, nextId++, action));
    }

    /** A process and its disk. */
    private final class SimulatedProcess {
        private final Address address;
        private final Supplier<Node> newNode;
        private final Map<String, Long> timers = new HashMap<>();
        private final Map<Long, Consumer<ByteString>> replyHandlers = new HashMap<>();
        private MemoryStorage.Image disk = MemoryStorage.Image.EMPTY;
        private MemoryStorage storage = new MemoryStorage(disk);
        private Optional<NodeRuntime> runtime = Optional.empty();
        private Runnable action = () -> {};
        private int boots;

        SimulatedProcess(Address address, Supplier<Node> newNode) {
            this.address = address;
            this.newNode = newNode;
        }

        void boot() {
            timers.clear();
            replyHandlers.clear();
            storage = new MemoryStorage(disk);
            Random random = new Random(seed + address.text().hashCode() + 31L * boots++);
            runtime = Optional.of(new NodeRuntime(address, report -> this::start, storage, random));
            deliver(new NodeEvent.Start());
        }

        private void start(NodeContext context, Services services) {
            services.handleTask(ACTION, (argument, reply) -> {
                action.run();
                reply.send(ByteString.EMPTY);
            });
            newNode.get().start(context, services);
        }

        void deliver(NodeEvent event) {
            NodeRuntime incarnation = runtime.orElseThrow();
            List<NodeEffect> effects = incarnation.deliver(event, now);
            if (effects.stream().anyMatch(SimulatedProcess::isDurable)) {
                disk = storage.image();
            }
            new ArrayList<>(effects).forEach(effect -> perform(effect, incarnation));
        }

        private static boolean isDurable(NodeEffect effect) {
            return effect instanceof NodeEffect.Write write && write.durability() == Durability.DURABLE;
        }

        private void perform(NodeEffect effect, NodeRuntime incarnation) {
            if (effect instanceof NodeEffect.SetTimer timer) {
                long timerId = nextId++;
                timers.put(timer.name(), timerId);
                schedule(timer.delayMicros(), () -> {
                    if (isCurrent(incarnation) && timers.getOrDefault(timer.name(), -1L) == timerId) {
                        deliver(new NodeEvent.TimerFired(timer.name()));
                    }
                });
            } else if (effect instanceof NodeEffect.CancelTimer timer) {
                timers.remove(timer.name());
            } else if (effect instanceof NodeEffect.Call call) {
                send(new SentRequest(address, call.to(), call.callId(), call.method(), call.payload()), incarnation);
            } else if (effect instanceof NodeEffect.Reply reply) {
                replyHandlers.remove(reply.requestId()).accept(reply.payload());
            }
        }

        private void send(SentRequest request, NodeRuntime incarnation) {
            if (!isDropped.test(request)) {
                delays.apply(address, request.to())
                        .forEach(delay -> schedule(
                                delay,
                                () -> processes.get(request.to()).receive(request, reply -> {
                                    if (isCurrent(incarnation)) {
                                        deliver(new NodeEvent.Reply(request.callId(), reply));
                                    }
                                })));
            }
        }

        private void receive(SentRequest request, Consumer<ByteString> onReply) {
            if (runtime.isPresent()) {
                long requestId = nextId++;
                replyHandlers.put(
                        requestId,
                        reply -> delays.apply(address, request.from())
                                .forEach(delay -> schedule(delay, () -> onReply.accept(reply))));
                deliver(new NodeEvent.Request(requestId, request.from(), request.method(), request.payload()));
            }
        }

        private boolean isCurrent(NodeRuntime incarnation) {
            return runtime.filter(present -> present == incarnation).isPresent();
        }
    }
}
