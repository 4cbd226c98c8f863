// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.cluster.TemporaryCluster;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnLayer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Clients of this project's store, which share the event loop of {@code host}. */
record LabClients(List<KvClient> clients, List<TxnClient> txnClients, ClientHost<Node> host) implements LoadClients {
    /** Starts {@code count} clients, which give up a command after {@code timeout}. */
    static LabClients open(
            Destination target,
            Implementations code,
            int count,
            Duration timeout,
            Optional<Supplier<TxnLayer>> transactions) {
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(timeout);
        List<KvClient> clients = Stream.generate(() -> target.createClient(code, options))
                .limit(count)
                .toList();
        List<TxnClient> txnClients = transactions.stream()
                .flatMap(layer -> Stream.generate(() -> target.createTxnClient(layer, options))
                        .limit(count))
                .toList();
        List<Node> nodes =
                Stream.<Node>concat(clients.stream(), txnClients.stream()).toList();
        return new LabClients(clients, txnClients, target.start(nodes));
    }

    /** Starts the servers of lab 2 in {@code cluster}, and then the clients. */
    static LabClients start(TemporaryCluster cluster, LayerOptions layers, int count, Duration timeout) {
        String peers = String.join(",", TemporaryCluster.freeAddresses(1).get(0));
        ImplementationChoice choice = layers.runnableChoice(LabStep::isOptional, ProcessLayers.KV_SERVER, notice -> {});
        cluster.start((index, data) -> List.of(
                LabHome.path().resolve("lab").toString(),
                "server",
                "kv",
                "--id=" + (index + 1),
                "--peers=" + peers,
                "--data=" + data,
                "--raft=" + choice.of(Layer.RAFT),
                "--kv=" + choice.of(Layer.KV),
                "--until-eof"));
        List<Address> servers = Addresses.parse("--peers", peers);
        cluster.awaitLeader(() -> Optional.ofNullable(StatusQuery.query(servers).leader()));
        Destination target = Destination.singleGroup(servers);
        return open(
                target,
                layers.loadRunnable(LabStep::isOptional, target.layers(), notice -> {}),
                count,
                timeout,
                Optional.empty());
    }

    @Override
    public CompletableFuture<?> run(Consumer<Runnable> action) {
        return host.call(0, (client, onFinished) -> action.accept(() -> onFinished.accept(true)));
    }

    @Override
    public void execute(int client, KvCommand command, Consumer<KvResult> onResult) {
        clients.get(client).execute(command, onResult);
    }

    @Override
    public void close() {
        host.close();
    }
}
