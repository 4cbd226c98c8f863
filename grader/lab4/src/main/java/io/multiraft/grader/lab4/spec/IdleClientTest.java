// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Violation.require;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.spec.ReplyingServers;
import io.multiraft.grader.lab2.spec.ScriptedClients;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A command ends while the config servers are down, and must leave no timer behind. The client may still repeat its
 * query until it succeeds, or query at the pace that it had before the command.
 */
final class IdleClientTest extends SimulatedTest<Void> {
    private static final Address CLIENT = new Address("c1");
    private static final List<Address> SERVERS = List.of(new Address("g1-1"), new Address("g1-2"), new Address("g1-3"));
    private static final KvCommand PUT = KvCommands.command(Operation.PUT, "k", "v");
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** Longer than any pause of a client. */
    private static final Duration PERIOD = Duration.ofSeconds(3);

    private final ShardClientFactory factory;
    private final FixedConfigClient configClient = new FixedConfigClient(SERVERS);
    private final List<KvResult> results = new ArrayList<>();
    private int requestCount;

    IdleClientTest(ShardClientFactory factory, long seed) {
        super(seed);
        this.factory = factory;
    }

    @Override
    public void execute(List<Void> none) {
        ReplyingServers.addTo(simulation, SERVERS, MILLI, request -> {
            requestCount++;
            return Optional.empty();
        });
        record(Text.of("shard-spec.config-servers-crash"));
        configClient.setDown(true);
        ClientNode<KvCommand, KvResult> client = ClientNode.ofStore(
                simulation, CLIENT, () -> factory.create(configClient, KvClientOptions.DEFAULT.withDeadline(DEADLINE)));
        boolean pollsFromStart = countQueriesWithin(PERIOD.multipliedBy(4)) > 1;
        awaitGivingUp(client);

        record(Text.of("shard-spec.config-servers-return"));
        configClient.setDown(false);
        configClient.tolerateGaps();
        countQueriesWithin(PERIOD);
        int queries = countQueriesWithin(PERIOD);
        require(results.size() == 1, Property.PROTOCOL, () -> Text.of("routing-task.second-result", CLIENT, 1));
        Efficiency.require(
                requestCount == 0 && (pollsFromStart || queries <= 1),
                Property.RPC_BUDGET,
                () -> Text.of("routing-task.active-after-result", CLIENT, requestCount, queries, PERIOD.toMillis()));
    }

    private void awaitGivingUp(ClientNode<KvCommand, KvResult> client) {
        record(Text.of("kv-spec.client-gets", ScriptedClients.describe(PUT)));
        client.execute(PUT, results::add);
        Duration limit = DEADLINE.plus(TestedClient.OF_LAB_4.deadlineTolerance().duration());
        await(limit.toNanos() / 1_000, () -> !results.isEmpty());
        require(
                !results.isEmpty() && results.get(0) instanceof KvResult.GaveUp,
                Property.LIVENESS,
                () -> Text.of("routing-task.no-result", CLIENT, DEADLINE.toMillis(), limit.toMillis()));
    }

    private int countQueriesWithin(Duration time) {
        int before = configClient.queryCount();
        run(time.toNanos() / 1_000);
        return configClient.queryCount() - before;
    }
}
