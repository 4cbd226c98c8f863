// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends requests on the stream to one server, as its {@link SendWindow}s allow. It sends none until the server has
 * described itself, so a server of another cluster, which refuses the stream, gets no command.
 */
final class ServerLink {
    /** Smaller writes, such as those that unlock keys, do not wait for large ones. */
    private static final int MIN_LARGE_WRITE_BYTES = 4 << 10;

    private static final long DESCRIBE_INTERVAL_MICROS = 100_000;
    private static final DescribeRequest DESCRIBE =
            DescribeRequest.newBuilder().setAllGroups(true).build();

    private final NodeContext network;
    private final Address server;
    private final ClusterWatch cluster;
    private final Consumer<PendingRequest> onEnd;
    private final SendWindow smallWrites = new SendWindow();
    private final SendWindow reads = new SendWindow.ForReads();
    private final SendWindow largeWrites = new SendWindow.ForLargeWrites();
    private final Map<PendingRequest, SendWindow> windowByRequest = new HashMap<>();
    private final LossDetector lossDetector = new LossDetector();
    private Optional<GroupView> view = Optional.empty();
    private long nextDescribeMicros;
    private long minRoundTripMicros = Long.MAX_VALUE;
    private boolean isClosed;

    /** Calls {@code onEnd} just before each request ends, with or without a reply. */
    ServerLink(NodeContext network, Address server, ClusterWatch cluster, Consumer<PendingRequest> onEnd) {
        this.network = network;
        this.server = server;
        this.cluster = cluster;
        this.onEnd = onEnd;
    }

    /** How the server has last described itself; empty until it has replied. */
    Optional<GroupView> view() {
        return view;
    }

    void add(PendingRequest request) {
        SendWindow window = windowFor(request.command());
        window.add(request);
        windowByRequest.put(request, window);
        if (view.isEmpty()) {
            describeIfDue();
        }
        sendWaiting();
    }

    private SendWindow windowFor(SessionCommand command) {
        if (command.readsValues()) {
            return reads;
        }
        return command.bytes() < MIN_LARGE_WRITE_BYTES ? smallWrites : largeWrites;
    }

    void cancelIfUnsent(PendingRequest request) {
        if (!lossDetector.isInFlight(request)) {
            end(request);
        }
    }

    private void sendWaiting() {
        sendWaiting(smallWrites);
        sendWaiting(reads);
        sendWaiting(largeWrites);
    }

    private void sendWaiting(SendWindow window) {
        for (Optional<PendingRequest> next = window.firstWaiting(); next.isPresent(); next = window.firstWaiting()) {
            PendingRequest request = next.get();
            long nowMicros = network.nowMicros();
            if (request.isExpired(nowMicros)) {
                end(request);
            } else if (view.isPresent() && window.hasRoom()) {
                window.markSent(request);
                lossDetector.recordSent(request, nowMicros);
                request.send(reply -> handleReply(request, nowMicros, reply));
            } else {
                return;
            }
        }
    }

    private void handleReply(PendingRequest request, long sentMicros, KvReply reply) {
        if (request.hasEnded()) {
            return;
        }
        if (reply.getError() != ErrorCode.NOT_LEADER && reply.getError() != ErrorCode.WRONG_GROUP) {
            long delayMicros = network.nowMicros() - sentMicros - minRoundTripMicros;
            windowByRequest.get(request).adapt(request.command(), reply, delayMicros);
        }
        cluster.noteReply(request.command(), reply.getError());
        List<PendingRequest.Attempt> attempts = request.attempts();
        end(request);
        sendWaiting();
        attempts.forEach(attempt -> attempt.onReply().accept(reply));
    }

    private void end(PendingRequest request) {
        windowByRequest.remove(request).remove(request);
        lossDetector.remove(request);
        onEnd.accept(request);
        request.end();
    }

    void describeIfDue() {
        if (network.nowMicros() >= nextDescribeMicros) {
            describe(ignored -> {});
        }
    }

    /** Asks the server to describe itself. */
    void describe(Consumer<GroupView> onView) {
        long askedMicros = network.nowMicros();
        nextDescribeMicros = askedMicros + DESCRIBE_INTERVAL_MICROS;
        network.call(server, GroupServiceGrpc.getDescribeMethod(), DESCRIBE, CallOptions.DEFAULT, reply -> {
            if (!isClosed) {
                handleView(reply, askedMicros);
                onView.accept(reply);
            }
        });
    }

    private void handleView(GroupView reply, long askedMicros) {
        view = Optional.of(reply);
        cluster.noteDescription(server);
        minRoundTripMicros = Math.min(minRoundTripMicros, network.nowMicros() - askedMicros);
        lossDetector.findLost(askedMicros, network.nowMicros()).forEach(this::end);
        sendWaiting();
    }

    /** Ends all requests without a reply. The next stream needs a new link, because another server may answer on it. */
    void close() {
        isClosed = true;
        cluster.forget(server);
        List.copyOf(windowByRequest.keySet()).forEach(this::end);
    }
}
