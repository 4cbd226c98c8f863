// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.LayerContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.node.TraceEvent;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Runs a {@link Node} in this process. It passes events to the node's handlers, timers and callbacks, serialises
 * messages, and collects the node's effects.
 */
public final class NodeRuntime implements NodePort {

    /**
     * Creates the node at each boot. With {@code report}, a test harness around the node can emit effects of its own.
     */
    @FunctionalInterface
    public interface NodeFactory {
        /** Returns a node that has not been started yet. */
        Node create(Consumer<NodeEffect> report);
    }

    private final Address self;
    private final Node node;
    private final Storage storage;
    private final RandomGenerator random;
    private final Context context = new Context();

    private final Map<String, Handler> handlers = new HashMap<>();
    private final Map<String, BiConsumer<ByteString, Reply<ByteString>>> taskHandlers = new HashMap<>();
    private final TimerTable timers = new TimerTable();
    private final Map<Long, PendingCall<?>> pendingCalls = new LinkedHashMap<>();

    private List<NodeEffect> effects = new ArrayList<>();
    private long now;
    private long lastCallId;
    private boolean starting;

    /**
     * Creates the node; {@link NodeEvent.Start} must be its first event.
     *
     * @param storage the node's storage; each write is also reported as an effect
     * @param random the node's source of randomness
     */
    public NodeRuntime(Address self, NodeFactory nodeFactory, Storage storage, RandomGenerator random) {
        this.self = self;
        this.storage = new RecordingStorage(storage);
        this.random = random;
        this.node = nodeFactory.create(effect -> effects.add(effect));
    }

    @Override
    public List<NodeEffect> deliver(NodeEvent event, long nowMicros) {
        now = nowMicros;
        if (event instanceof NodeEvent.Request request) {
            deliverRequest(request);
        } else if (event instanceof NodeEvent.Reply reply) {
            PendingCall<?> call = pendingCalls.remove(reply.callId());
            if (call != null && now <= call.expiresAt) {
                call.complete(reply.payload());
            }
        } else if (event instanceof NodeEvent.TimerFired timer) {
            timers.fire(timer.name());
        } else if (event instanceof NodeEvent.Task task) {
            deliverTask(task);
        } else if (event instanceof NodeEvent.Start) {
            starting = true;
            node.start(context, new Registry());
            starting = false;
        }
        List<NodeEffect> eventEffects = effects;
        effects = new ArrayList<>(8);
        return eventEffects;
    }

    /** A view of the effects of the event in progress, or else of the next one. It grows while the node runs. */
    public List<NodeEffect> effectsSoFar() {
        return Collections.unmodifiableList(effects);
    }

    private void deliverRequest(NodeEvent.Request request) {
        Handler handler = handlers.get(request.method());
        if (handler != null) { // a request for an unknown method gets no reply
            handler.handle(request.requestId(), request.payload());
        }
    }

    private void deliverTask(NodeEvent.Task task) {
        BiConsumer<ByteString, Reply<ByteString>> handler = taskHandlers.get(task.name());
        if (handler == null) {
            throw new IllegalStateException(self + " has no handler for the task " + task.name());
        }
        handler.accept(
                task.argument(),
                new SingleReply<>(result -> addEffect(new NodeEffect.TaskResult(task.taskId(), result))));
    }

    private void addEffect(NodeEffect effect) {
        effects.add(effect);
    }

    private void removeExpiredCalls() {
        // calls are in chronological order, and nearly all have the same timeout: check only the oldest ones
        Iterator<PendingCall<?>> oldest = pendingCalls.values().iterator();
        while (oldest.hasNext() && oldest.next().expiresAt < now) {
            oldest.remove();
        }
    }

    /** Checks the type of the message, because code with raw types or unchecked casts can pass any object. */
    private static <M> ByteString encode(MethodDescriptor.Marshaller<M> marshaller, M message) {
        Objects.requireNonNull(message, "the message to send is null");
        Class<M> type = ((PrototypeMarshaller<M>) marshaller).getMessageClass();
        if (!type.isInstance(message)) {
            // the name of the actual class could tell code under test which test has passed it this object
            throw new IllegalStateException("the message to send must have the type " + type.getSimpleName());
        }
        return ((MessageLite) message).toByteString();
    }

    @SuppressWarnings("unchecked")
    private static <M> M decode(MethodDescriptor.Marshaller<M> marshaller, ByteString payload) {
        MessageLite prototype = (MessageLite) ((PrototypeMarshaller<M>) marshaller).getMessagePrototype();
        try {
            return (M) prototype.getParserForType().parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedMessageException(
                    "cannot parse a " + prototype.getClass().getSimpleName(), e);
        }
    }

    private interface Handler {
        void handle(long requestId, ByteString payload);
    }

    private record PendingCall<R>(long expiresAt, MethodDescriptor.Marshaller<R> marshaller, Consumer<R> onReply) {
        void complete(ByteString payload) {
            onReply.accept(decode(marshaller, payload));
        }
    }

    /** Sends one reply and throws if there is a second one. */
    private static final class SingleReply<R> implements Reply<R> {
        private final Consumer<R> sender;
        private boolean sent;

        SingleReply(Consumer<R> sender) {
            this.sender = sender;
        }

        @Override
        public void send(R reply) {
            if (sent) {
                throw new IllegalStateException("a reply to this request was sent already");
            }
            sent = true;
            sender.accept(reply);
        }
    }

    private final class Registry implements Services {
        @Override
        public <Q, R> void handle(MethodDescriptor<Q, R> rpc, Function<Q, R> handler) {
            handleAsync(rpc, (request, reply) -> reply.send(handler.apply(request)));
        }

        @Override
        public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
            register(
                    handlers,
                    rpc.getFullMethodName(),
                    (requestId, payload) -> handler.accept(
                            decode(rpc.getRequestMarshaller(), payload),
                            new SingleReply<>(reply -> addEffect(
                                    new NodeEffect.Reply(requestId, encode(rpc.getResponseMarshaller(), reply))))));
        }

        @Override
        public void handleTask(String name, BiConsumer<ByteString, Reply<ByteString>> handler) {
            register(taskHandlers, name, handler);
        }

        private <H> void register(Map<String, H> registry, String name, H handler) {
            if (!starting) {
                throw new IllegalStateException(
                        "cannot register a handler for " + name + ": this is only possible during start");
            }
            if (registry.putIfAbsent(name, handler) != null) {
                throw new IllegalStateException(name + " already has a handler");
            }
        }
    }

    private final class Context implements NodeContext {

        @Override
        public Address self() {
            return self;
        }

        @Override
        public long nowMicros() {
            return now;
        }

        @Override
        public void setTimer(String name, Duration delay, Runnable task) {
            if (delay.isNegative()) {
                throw new IllegalArgumentException(
                        "the delay of timer " + LayerContext.chosenName(name) + " is negative: " + delay);
            }
            addEffect(new NodeEffect.SetTimer(timers.set(name, task), delay.toNanos() / 1_000));
        }

        @Override
        public void cancelTimer(String name) {
            String cancelled = timers.cancel(name);
            if (cancelled != null) {
                addEffect(new NodeEffect.CancelTimer(cancelled));
            }
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Storage storage() {
            return storage;
        }

        @Override
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            removeExpiredCalls();
            long timeoutMicros = options.deadline().toNanos() / 1_000;
            long callId = ++lastCallId;
            pendingCalls.put(callId, new PendingCall<>(now + timeoutMicros, rpc.getResponseMarshaller(), onReply));
            Objects.requireNonNull(peer, "peer");
            ByteString encoded = encode(rpc.getRequestMarshaller(), request);
            addEffect(new NodeEffect.Call(
                    callId, peer, rpc.getFullMethodName(), encoded, timeoutMicros, options.beforeFsync()));
        }

        @Override
        public void trace(TraceEvent event) {
            addEffect(new NodeEffect.Traced(Objects.requireNonNull(event, "event")));
        }
    }

    private final class RecordingStorage extends ForwardingStorage {
        RecordingStorage(Storage delegate) {
            super(delegate);
        }

        @Override
        public void write(Durability durability, WriteBatch batch) {
            super.write(durability, batch);
            addEffect(new NodeEffect.Write(durability, batch));
        }
    }
}
