// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.base.Splitter;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.rpc.StatusRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.server.ClientHost;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.host.transport.SocketAddresses;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/** Finds out to which group some addresses belong. */
final class ServerProbe implements Node {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final List<Address> servers;
    private final Map<Address, GroupView> views = new HashMap<>();
    private final CompletableFuture<Group> firstReply = new CompletableFuture<>();

    /** The kind of a group's servers, its present members, and how one of them describes it. */
    record Group(String kind, List<Address> members, GroupView view) {}

    private ServerProbe(List<Address> servers) {
        this.servers = servers;
    }

    /** The group of the first server in {@code addresses} that replies, and that knows its cluster. */
    static Group ask(String addresses, Duration timeout) {
        ServerProbe probe = new ServerProbe(Splitter.on(',')
                .trimResults()
                .splitToStream(addresses)
                .map(ServerProbe::parse)
                .toList());
        ConnectFailures failures = new ConnectFailures();
        ClientHost<Node> host =
                SessionPool.openHost(failures, RequiredCluster.ANY, UnaryOperator.identity(), List.of(probe));
        try (host) {
            return probe.firstReply.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("interrupted while connecting to " + addresses, e);
        } catch (ExecutionException | TimeoutException e) {
            throw new CommandFailedException(
                    failures.addTo("no server has answered at " + addresses + " within " + timeout.toMillis() + " ms")
                            + ": start the cluster, or check the addresses");
        }
    }

    private static Address parse(String text) {
        if (text.isEmpty() || !SocketAddresses.isWellFormed(new Address(text))) {
            throw new IllegalArgumentException("'" + text + "' is not an address of the form host:port");
        }
        return new Address(text);
    }

    @Override
    public void start(NodeContext context, Services services) {
        askAll(context);
    }

    private void askAll(NodeContext context) {
        for (Address server : servers) {
            // the replies come in this order
            context.call(
                    server,
                    GroupServiceGrpc.getDescribeMethod(),
                    DescribeRequest.newBuilder().setAllGroups(true).build(),
                    CallOptions.DEFAULT,
                    view -> views.put(server, view));
            context.call(
                    server,
                    StatusServiceGrpc.getStatusMethod(),
                    StatusRequest.getDefaultInstance(),
                    CallOptions.DEFAULT,
                    reply -> handleStatus(server, reply));
        }
        context.setTimer("retry", RETRY_INTERVAL, () -> askAll(context));
    }

    private void handleStatus(Address server, StatusReply reply) {
        if (views.containsKey(server)
                && KnownGroups.isComplete(views.get(server).getGroup())) {
            List<Address> members =
                    reply.getMembersList().stream().map(Address::new).toList();
            firstReply.complete(new Group(reply.getKind(), members, views.get(server)));
        }
    }
}
