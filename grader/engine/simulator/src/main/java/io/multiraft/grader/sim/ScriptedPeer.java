// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.multiraft.node.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A server or client whose messages are scripted by a test. It keeps the messages that it receives, and sends nothing
 * on its own.
 */
public final class ScriptedPeer {
    private final Simulation simulation;
    private final Address address;
    private final Deque<Message> requests = new ArrayDeque<>();
    private final List<Message> replies = new ArrayList<>();
    private Consumer<Message> onReply;
    private long lastDiscardedId;

    ScriptedPeer(Simulation simulation, Address address) {
        this.simulation = simulation;
        this.address = address;
    }

    /** Address of the peer. */
    public Address address() {
        return address;
    }

    /** Derives the random delays of the peer's links from {@code word}, so that renaming the peer changes no run. */
    public void seedLinksWith(String word) {
        simulation.network().seedLinksWith(address, word);
    }

    /** Passes each reply to {@code listener} when it arrives, instead of keeping it. */
    public void onReply(Consumer<Message> listener) {
        onReply = listener;
    }

    void receive(Message message) {
        if (message.isReply() && onReply != null) {
            onReply.accept(message);
        } else if (message.isReply()) {
            replies.add(message);
        } else if (message.id() > lastDiscardedId) {
            requests.add(message);
        }
    }

    /** All requests that have arrived and were neither taken nor discarded yet, oldest first. */
    public List<Message> pendingRequests() {
        return List.copyOf(requests);
    }

    /** Discards all requests that were sent so far, also those that have not arrived yet. */
    public void discardRequests() {
        requests.clear();
        lastDiscardedId = simulation.lastMessageId();
    }

    /** Discards all replies that have arrived so far. */
    public void clearReplies() {
        replies.clear();
    }

    /**
     * Takes the oldest request of {@code rpc} that matches. Older requests of this RPC are discarded. If none matches,
     * all requests of this RPC are discarded.
     */
    public <Q> Optional<Incoming<Q>> take(MethodDescriptor<Q, ?> rpc, Predicate<Q> matches) {
        Iterator<Message> pending = requests.iterator(); // a copy for each request would make a flood take minutes
        while (pending.hasNext()) {
            Message message = pending.next();
            if (!message.method().equals(rpc.getFullMethodName())) {
                continue;
            }
            pending.remove();
            Q request = parse(rpc.getRequestMarshaller(), message);
            if (matches.test(request)) {
                return Optional.of(new Incoming<>(message, request));
            }
        }
        return Optional.empty();
    }

    /** A request that this peer has received. */
    public record Incoming<Q>(Message message, Q request) {}

    /** Replies to a request. A test may do this late, and more than once. */
    public void reply(Incoming<?> incoming, MessageLite reply) {
        simulation.sendScriptedReply(incoming.message(), reply.toByteString());
    }

    /** Sends a request to a node. */
    public <Q extends MessageLite> Call send(Address to, MethodDescriptor<Q, ?> rpc, Q request) {
        return new Call(simulation.sendScriptedRequest(address, to, rpc.getFullMethodName(), request.toByteString()));
    }

    /** A request that this peer has sent. */
    public final class Call {
        private final Message request;

        private Call(Message request) {
            this.request = request;
        }

        /** The request. */
        public Message request() {
            return request;
        }

        /** The first reply, if one has arrived. */
        public <R extends MessageLite> Optional<R> reply(Parser<R> parser) {
            return replies.stream()
                    .filter(reply -> reply.request() == request)
                    .findFirst()
                    .map(reply -> reply.parse(parser));
        }
    }

    @SuppressWarnings("unchecked")
    private static <M> M parse(MethodDescriptor.Marshaller<M> marshaller, Message message) {
        MessageLite prototype = (MessageLite) ((PrototypeMarshaller<M>) marshaller).getMessagePrototype();
        return (M) message.parse(prototype.getParserForType());
    }
}
