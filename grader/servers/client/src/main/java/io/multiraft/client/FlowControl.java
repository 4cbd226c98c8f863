// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.grpc.MethodDescriptor;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lies between the clients of the labs and the network, and passes their commands to a {@link ServerLink} for each
 * server. A client retries every slow request. Here, the retry waits for the reply to the original request, unless that
 * is lost or another server leads.
 */
final class FlowControl extends ForwardingNodeContext {
    /** A request stands for all its retries, so it must outlast the deadline of a single attempt. */
    private static final CallOptions LONG_DEADLINE = CallOptions.DEFAULT.withDeadline(Duration.ofMinutes(1));

    private final NodeContext network;
    private final ClusterWatch cluster;
    private final Map<Address, ServerLink> links = new HashMap<>();

    /** The latest request of each client, until it ends. */
    private final Map<Long, PendingRequest> latestByClientId = new HashMap<>();

    FlowControl(NodeContext network, ClusterWatch cluster) {
        super(network);
        this.network = network;
        this.cluster = cluster;
    }

    @Override
    @SuppressWarnings("unchecked") // the type of a request determines that of its reply
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        Optional<SessionCommand> command = SessionCommand.in(request);
        if (request instanceof DescribeRequest) {
            linkTo(peer).describe((Consumer<GroupView>) onReply);
        } else if (command.isPresent() && canDescribeItself(peer)) {
            PendingRequest.Attempt attempt = new PendingRequest.Attempt(
                    command.get(),
                    nowMicros() + TimeUnit.MICROSECONDS.convert(options.deadline()),
                    receiver -> network.call(peer, rpc, request, LONG_DEADLINE, (Consumer<R>) receiver),
                    (Consumer<KvReply>) onReply);
            submit(peer, attempt);
        } else {
            network.call(peer, rpc, request, options, onReply);
        }
    }

    private boolean canDescribeItself(Address server) {
        return cluster.checksServers() || linkTo(server).view().isPresent();
    }

    private ServerLink linkTo(Address server) {
        return links.computeIfAbsent(server, address -> new ServerLink(network, address, cluster, this::forget));
    }

    private void forget(PendingRequest request) {
        latestByClientId.remove(request.command().clientId(), request);
    }

    private void submit(Address server, PendingRequest.Attempt attempt) {
        cluster.noteAttempt(attempt.command());
        long clientId = attempt.command().clientId();
        PendingRequest earlier = latestByClientId.get(clientId);
        if (earlier != null) {
            if (earlier.command().equals(attempt.command()) && isWorthAwaiting(earlier, server)) {
                earlier.attach(attempt);
                linkTo(earlier.server()).describeIfDue(); // shows whether the request is lost
                linkTo(server).describeIfDue(); // shows whether another server leads
                return;
            }
            linkTo(earlier.server()).cancelIfUnsent(earlier);
        }
        PendingRequest request = new PendingRequest(server, attempt);
        latestByClientId.put(clientId, request);
        linkTo(server).add(request);
    }

    /** Whether {@code alternative} would at best send the client back to the server that has the request. */
    private boolean isWorthAwaiting(PendingRequest request, Address alternative) {
        Optional<GroupView> receiver = linkTo(request.server()).view();
        if (receiver.isEmpty()) {
            return false;
        } else if (alternative.equals(request.server())) {
            return true;
        }
        String leader = linkTo(alternative).view().map(GroupView::getLeader).orElse("");
        // The client may know the receiver by another name than its group does.
        return leader.isEmpty()
                || leader.equals(receiver.get().getAddress())
                || leader.equals(request.server().text());
    }

    /** Lets the clients repeat their requests to {@code server}. Sends nothing, so it may be called between events. */
    void streamClosed(Address server) {
        ServerLink link = links.remove(server);
        if (link != null) {
            link.close();
        }
    }
}
