// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.ReferenceGroup;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.HostListener;
import io.multiraft.host.server.ClientHost;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.transport.Routes;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardKvServiceGrpc.ShardKvServiceBlockingStub;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import io.multiraft.solutions.lab3.ConfigApplicationFactory;
import io.multiraft.solutions.lab4.TransactionFactory;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The servers of a cluster that a release has left, running today's code. */
final class StoredCluster {
    private static final Address CONFIG_SERVER = new Address("127.0.0.1:22121");
    private static final Implementations CODE = ReferenceGroup.codeWith(new TransactionFactory());

    /** The stored addresses are routed to ports that the operating system chooses. */
    private final Map<Address, Address> routes = new HashMap<>();

    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<ShardKvServiceBlockingStub> groups = new ArrayList<>();
    private final List<CompletableFuture<?>> starts = new ArrayList<>();
    private long sequence;

    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::stop);
    }

    /** Starts the servers, without waiting for them. */
    void start(Path data) throws Exception {
        // to recover a transaction, each group must know all routes from its start
        LocalCluster.freePorts(4)
                .forEach(port -> routes.put(
                        new Address("127.0.0.1:" + (22121 + routes.size())), new Address("127.0.0.1:" + port)));
        startServer(
                new ConfigLayers(new RaftNodeFactory(), new ReplicaFactory(), new ConfigApplicationFactory())
                        .define(1, List.of(CONFIG_SERVER), ServiceOptions.DEFAULT, 10),
                data.resolve("config-1"));
        for (int gid : List.of(1, 2, 3)) {
            startGroup(gid, data);
        }
    }

    void awaitHandovers() throws InterruptedException {
        starts.forEach(CompletableFuture::join);
        Polling polling = new Polling();
        while (!groups.stream().allMatch(StoredCluster::hasCompletedAllHandovers)) {
            polling.pause("a handover is incomplete");
        }
    }

    TxnResult transact(Transaction transaction) throws IOException {
        TxnClient client = Destination.sharded(List.of(CONFIG_SERVER))
                .createTxnClient(CODE::transactions, KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(2)));
        Node routed = (context, services) -> client.start(new RoutingContext(context), services);
        try (ClientHost<Node> host = ClientHost.open(new Address("client"), List.of(routed))) {
            return host.<TxnResult>call(0, (node, onResult) -> client.execute(transaction, onResult))
                    .join();
        }
    }

    private final class RoutingContext extends ForwardingNodeContext {
        RoutingContext(NodeContext context) {
            super(context);
        }

        @Override
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            super.call(routes.get(peer), rpc, request, options, onReply);
        }
    }

    private void startGroup(int gid, Path data) throws Exception {
        List<Address> members = List.of(new Address("127.0.0.1:" + (22121 + gid)));
        Address address = startServer(
                ProcessLayers.shardServer(CODE).define(gid, 1, members, List.of(CONFIG_SERVER), ShardOptions.DEFAULT),
                data.resolve("shard-" + gid + "-1"));
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(address.text()).usePlaintext().build();
        channels.add(channel);
        groups.add(ShardKvServiceGrpc.newBlockingStub(channel));
    }

    private Address startServer(ServerDefinition definition, Path data) throws Exception {
        Routes onFreePorts = new Routes(Optional.of(routes.get(definition.address())), routes);
        Server server = Server.open(definition, data, onFreePorts, HostListener.SILENT, notice -> {});
        servers.add(server);
        starts.add(server.start());

        return server.listenAddress();
    }

    private static boolean hasCompletedAllHandovers(ShardKvServiceBlockingStub group) {
        StatusReply status = group.status(StatusRequest.getDefaultInstance());
        return status.getConfigVersion() == 3
                && status.getRole().equals("LEADER")
                && status.getPendingDeletions() == 0
                && status.getBucketsList().stream().allMatch(bucket -> bucket.getStatus() == BucketStatus.SERVING);
    }

    String execute(Operation operation, String key, String value) {
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(1)
                .setSequence(++sequence)
                .setCommand(KvCommands.command(operation, key, value))
                .build();
        Polling polling = new Polling();
        while (true) {
            polling.pause("no group serves " + key);
            for (ShardKvServiceBlockingStub group : groups) {
                KvReply reply = group.doCommand(request);
                if (reply.getError() == ErrorCode.OK) {
                    return reply.getValue().toStringUtf8();
                }
                assertThat(reply.getError()).isIn(ErrorCode.WRONG_GROUP, ErrorCode.TIMEOUT);
            }
        }
    }
}
