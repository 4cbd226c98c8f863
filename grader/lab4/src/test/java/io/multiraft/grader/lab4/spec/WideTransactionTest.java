// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.TxnSearchTest.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.lab4.harness.ControlledNode;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.ShardServer;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reference commits the widest transaction on a whole cluster, also if all servers are far away. */
class WideTransactionTest {
    private static final int BUCKETS = Transaction.MAX_OPERATIONS;
    private static final List<Address> CONFIG = List.of(new Address("cfg"));
    private static final List<Address> GROUP = List.of(new Address("g1"));

    @ParameterizedTest
    @ValueSource(longs = {30_000, 250_000})
    void itCommitsInAFewRoundTrips(long roundTripMicros) {
        Simulation simulation = new Simulation(
                1, new NetworkModel(roundTripMicros / 2, roundTripMicros / 2, 0, 0, 0, 0), DiskModel.FAST);
        ShardLayers layers = new ShardLayers(
                REFERENCE.raft(),
                REFERENCE.service(),
                REFERENCE.kvStore(),
                REFERENCE.transactions().around(REFERENCE.shard()));
        simulation.addNode(
                CONFIG.get(0), ConfigHarness.serverFactory(REFERENCE, CONFIG, ServiceOptions.DEFAULT, BUCKETS));
        simulation.addNode(GROUP.get(0), report -> new ShardServer(layers, 1, GROUP, CONFIG, ShardOptions.DEFAULT));
        ConfigClient operator = new RetryingConfigClient(CONFIG, ConfigClientOptions.DEFAULT);
        start(
                simulation,
                "operator",
                operator,
                () -> operator.execute(ConfigCommands.join(Map.of(1L, GROUP)), result -> {}));
        simulation.runUntil(3_000_000);

        Transaction widest = new Transaction(IntStream.range(0, BUCKETS)
                .mapToObj(bucket -> TxnOperation.newBuilder()
                        .setKind(TxnOperation.Kind.PUT)
                        .setKey(TxnCommands.keyIn(bucket, BUCKETS))
                        .build())
                .toList());
        TxnClient client = REFERENCE
                .transactions()
                .client(new RetryingConfigClient(CONFIG, ConfigClientOptions.DEFAULT), KvClientOptions.DEFAULT);
        List<TxnResult> results = new ArrayList<>();
        start(simulation, "client", client, () -> client.execute(widest, results::add));
        simulation.runUntil(simulation.nowMicros() + 10 * roundTripMicros);

        assertThat(results).containsExactly(new TxnResult.Committed(List.of()));
    }

    private static void start(Simulation simulation, String name, Node content, Runnable action) {
        ControlledNode node = new ControlledNode(simulation, new Address(name));
        node.boot(content);
        node.run(action);
    }
}
