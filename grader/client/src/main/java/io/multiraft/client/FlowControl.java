// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.primitives.Ints;
import io.grpc.MethodDescriptor;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lies between the clients of the labs and the network. It limits what is in flight to and from each server. A client
 * repeats every slow request; here, the repetition joins the original, unless that is lost or another server leads.
 */
final class FlowControl extends ForwardingNodeContext {
    private static final int WINDOW_BYTES = 2 << 20;

    private static final int MIN_WRITE_WINDOW_BYTES = WINDOW_BYTES / 8;

    /** If large writes take this much longer than a round trip, more of them would delay the heartbeats of the group. */
    private static final long MAX_WRITE_DELAY_MICROS = 80_000;

    /** Allows 64 reads. Their replies fit into the queue of a server, even if all are larger than expected. */
    private static final int MIN_REPLY_BYTES = WINDOW_BYTES / 64;

    /** Smaller writes, such as those that unlock keys, do not wait for large ones. */
    private static final int SMALL_WRITE_BYTES = 4 << 10;

    /** A server answers each request within two seconds, if only with {@code TIMEOUT}. */
    private static final long MAX_SERVICE_MICROS = 3_000_000;

    private static final long ASK_INTERVAL_MICROS = 100_000;
    private static final CallOptions PATIENT = CallOptions.DEFAULT.withDeadline(Duration.ofMinutes(1));
    private static final DescribeRequest DESCRIBE =
            DescribeRequest.newBuilder().setAllGroups(true).build();

    private final ClusterWatch cluster;
    private final Map<Address, Link> links = new HashMap<>();

    /** The latest request of each client id, while it has no reply. */
    private final Map<Long, Request> latest = new HashMap<>();

    /** The stream to one server, which delivers all messages in order until it is closed. */
    private static final class Link {
        private final Window reads = new Window(WINDOW_BYTES);
        private final Window smallWrites = new Window(WINDOW_BYTES);
        private final Window largeWrites = new Window(MIN_WRITE_WINDOW_BYTES);
        private final List<Window> windows = List.of(smallWrites, reads, largeWrites);
        private final Set<Request> sent = new HashSet<>();

        /** Present if the server may get commands. */
        private Optional<GroupView> view = Optional.empty();

        private long nextAskMicros;
        private long minRoundTripMicros = Long.MAX_VALUE;
        private int expectedReplyBytes = KvLimits.DEFAULT.maxValueBytes();
    }

    private static final class Window {
        private final Set<Request> waiting = new LinkedHashSet<>();
        private long bytesInFlight;
        private int limitBytes;

        Window(int limitBytes) {
            this.limitBytes = limitBytes;
        }
    }

    private record Command(long clientId, long sequence, KvCommand content) {}

    /** What one {@link #call} asks for. {@code sender} passes it to the network. */
    private record Attempt(
            Command command, long deadlineMicros, Consumer<Consumer<KvReply>> sender, Consumer<KvReply> onReply) {}

    private static final class Request {
        private final Address server;
        private final Link link;
        private final Window window;

        /** The first attempt and the last one. Emptied at the end, because the host keeps a lost call for a minute. */
        private final Deque<Attempt> attempts = new ArrayDeque<>(2);

        private int bytes;
        private long sentMicros;
        private long arrivedMicros = Long.MAX_VALUE;

        Request(Address server, Link link, Window window) {
            this.server = server;
            this.link = link;
            this.window = window;
        }
    }

    FlowControl(NodeContext network, ClusterWatch cluster) {
        super(network);
        this.cluster = cluster;
    }

    @Override
    @SuppressWarnings("unchecked") // the type of a request determines that of its reply
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        Optional<Command> command = commandIn(request);
        if (request instanceof DescribeRequest) {
            describe(peer, (Consumer<GroupView>) onReply);
        } else if (command.isPresent()
                && (cluster.checksServers() || linkTo(peer).view.isPresent())) {
            submit(
                    peer,
                    new Attempt(
                            command.get(),
                            nowMicros() + options.deadline().toNanos() / 1_000,
                            receiver -> super.call(peer, rpc, request, PATIENT, (Consumer<R>) receiver),
                            (Consumer<KvReply>) onReply));
        } else {
            super.call(peer, rpc, request, options, onReply);
        }
    }

    private static Optional<Command> commandIn(Object request) {
        if (request instanceof KvRequest single) {
            return Optional.of(new Command(single.getClientId(), single.getSequence(), single.getCommand()));
        }
        return request instanceof ShardRequest sharded
                ? Optional.of(new Command(sharded.getClientId(), sharded.getSequence(), sharded.getCommand()))
                : Optional.empty();
    }

    private Link linkTo(Address server) {
        return links.computeIfAbsent(server, ignored -> new Link());
    }

    private void submit(Address server, Attempt attempt) {
        Request earlier = latest.get(attempt.command().clientId());
        if (earlier != null
                && earlier.attempts.getFirst().command().equals(attempt.command())
                && isWorthAwaiting(earlier, server)) {
            if (earlier.attempts.size() == 2) {
                earlier.attempts.removeLast();
            }
            earlier.attempts.add(attempt);
            List.of(earlier.server, server).forEach(this::ask);
            return;
        }
        if (earlier != null && !earlier.link.sent.contains(earlier)) {
            end(earlier);
        }
        enqueue(server, attempt);
    }

    /** Whether {@code alternative} would at best send the client back to the server that has the request. */
    private boolean isWorthAwaiting(Request request, Address alternative) {
        String leader = linkTo(alternative).view.map(GroupView::getLeader).orElse("");
        return request.link
                .view
                .filter(view -> alternative.equals(request.server)
                        || List.of("", view.getAddress(), request.server.text()).contains(leader))
                .isPresent();
    }

    private void enqueue(Address server, Attempt attempt) {
        Link link = linkTo(server);
        KvCommand command = attempt.command().content();
        Window writes = command.getSerializedSize() < SMALL_WRITE_BYTES ? link.smallWrites : link.largeWrites;
        Request request = new Request(server, link, readsValues(command) ? link.reads : writes);
        request.attempts.add(attempt);
        request.window.waiting.add(request);
        latest.put(attempt.command().clientId(), request);
        cluster.noteRequest(command.getKey());
        if (link.view.isEmpty()) {
            ask(server);
        }
        sendWaiting(link);
    }

    private static boolean readsValues(KvCommand command) {
        return TxnCommands.requestIn(command)
                .map(request -> request.getOperationsList().stream()
                        .anyMatch(operation -> operation.getKind() == TxnOperation.Kind.GET))
                .orElse(command.getOperation() == Operation.GET);
    }

    private void sendWaiting(Link link) {
        for (Window window : link.windows) {
            while (!window.waiting.isEmpty()) {
                Request request = window.waiting.iterator().next();
                if (nowMicros() > request.attempts.getLast().deadlineMicros()) {
                    end(request);
                } else if (link.view.isPresent() && window.bytesInFlight < window.limitBytes) {
                    send(request, window.equals(link.reads) ? Math.max(MIN_REPLY_BYTES, link.expectedReplyBytes) : 0);
                } else {
                    break;
                }
            }
        }
    }

    private void send(Request request, int replyBytes) {
        Attempt first = request.attempts.getFirst();
        request.bytes = Math.max(replyBytes, first.command().content().getSerializedSize());
        request.sentMicros = nowMicros();
        request.window.waiting.remove(request);
        request.window.bytesInFlight += request.bytes;
        request.link.sent.add(request);
        first.sender().accept(reply -> handleReply(request, reply));
    }

    /** The first attempt tells the client which server has replied, but it heeds an error only for the last one. */
    private void handleReply(Request request, KvReply reply) {
        Link link = request.link;
        List<Attempt> attempts = List.copyOf(request.attempts);
        if (attempts.isEmpty()) {
            return;
        }
        if (reply.getError() != ErrorCode.NOT_LEADER && reply.getError() != ErrorCode.WRONG_GROUP) {
            adaptWindow(request, reply);
        }
        cluster.noteReply(attempts.get(0).command().content().getKey(), reply.getError());
        end(request);
        sendWaiting(link);
        attempts.forEach(attempt -> attempt.onReply().accept(reply));
    }

    private void adaptWindow(Request request, KvReply reply) {
        Link link = request.link;
        Window window = request.window;
        if (window.equals(link.reads) && reply.getError() != ErrorCode.TIMEOUT) {
            link.expectedReplyBytes = Math.max(reply.getValue().size(), link.expectedReplyBytes * 7 / 8);
        } else if (window.equals(link.largeWrites)) {
            boolean isSlow = nowMicros() - request.sentMicros - link.minRoundTripMicros > MAX_WRITE_DELAY_MICROS;
            window.limitBytes = Ints.constrainToRange(
                    window.limitBytes + (isSlow ? -request.bytes : request.bytes / 4),
                    MIN_WRITE_WINDOW_BYTES,
                    WINDOW_BYTES);
        }
    }

    private void end(Request request) {
        latest.remove(request.attempts.getFirst().command().clientId(), request);
        request.attempts.clear();
        request.link.sent.remove(request);
        request.window.waiting.remove(request);
        request.window.bytesInFlight -= request.bytes;
    }

    private void ask(Address server) {
        if (nowMicros() >= linkTo(server).nextAskMicros) {
            describe(server, view -> {});
        }
    }

    private void describe(Address server, Consumer<GroupView> onView) {
        Link link = linkTo(server);
        long askedMicros = nowMicros();
        link.nextAskMicros = askedMicros + ASK_INTERVAL_MICROS;
        super.call(server, GroupServiceGrpc.getDescribeMethod(), DESCRIBE, CallOptions.DEFAULT, view -> {
            if (link.equals(links.get(server))) {
                link.view = cluster.admit(server, view) ? Optional.of(view) : Optional.empty();
                link.minRoundTripMicros = Math.min(link.minRoundTripMicros, nowMicros() - askedMicros);
                endLostRequests(link, askedMicros);
                sendWaiting(link);
                link.view.ifPresent(onView);
            }
        });
    }

    /** An answered question shows that all earlier requests have arrived, and that no earlier reply is on its way. */
    private void endLostRequests(Link link, long askedMicros) {
        for (Request request : List.copyOf(link.sent)) {
            if (askedMicros - request.arrivedMicros > MAX_SERVICE_MICROS) {
                end(request);
            } else if (askedMicros > request.sentMicros) {
                request.arrivedMicros = Math.min(request.arrivedMicros, nowMicros());
            }
        }
    }

    /** Lets the clients repeat their requests to {@code server}. Sends nothing, so it may be called between events. */
    void streamClosed(Address server) {
        Link link = linkTo(server);
        links.remove(server);
        cluster.forget(server);
        List.copyOf(link.sent).forEach(this::end);
        link.windows.forEach(window -> List.copyOf(window.waiting).forEach(this::end));
    }
}
