// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.common.base.Suppliers;
import io.multiraft.client.KeyValueStore;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.load.Implementations;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Opens the clients of the page. Their clocks are as slow as those of the servers, or they would give up too early. */
final class Clients {
    /** A client gives up after this time on its own clock. */
    static final Duration DEADLINE = Duration.ofSeconds(10);

    /** The real time that the {@link #DEADLINE} takes at the lowest speed. */
    static final Duration LONGEST_DEADLINE = DEADLINE.multipliedBy(Collections.max(Conditions.SLOWDOWNS));

    private final RunningCluster cluster;
    private final Supplier<Implementations> code;
    private final Conditions conditions;

    /** {@code code} provides the implementation of the client; it is first called when a client is needed. */
    Clients(RunningCluster cluster, Supplier<Implementations> code, Conditions conditions) {
        this.cluster = cluster;
        this.code = Suppliers.memoize(code::get);
        this.conditions = conditions;
    }

    /** A client of the key-value store that has not been started. */
    private KvClient createKvClient() {
        KvClient client =
                cluster.destination().createClient(code.get(), KvClientOptions.DEFAULT.withDeadline(DEADLINE));
        return new KvClient() {
            @Override
            public void start(NodeContext context, Services services) {
                client.start(new SlowedContext(context, conditions), services);
            }

            @Override
            public void execute(KvCommand command, Consumer<KvResult> onResult) {
                client.execute(command, onResult);
            }
        };
    }

    BlockingKvClient openKvClient() {
        KvClient client = createKvClient();
        return BlockingKvClient.open(() -> KeyValueStore.open(
                () -> client,
                Optional.empty(),
                1,
                LONGEST_DEADLINE,
                cluster.destination().requiredCluster()));
    }

    ClientHost<KvClient> openKvClients(int count) {
        return open(Stream.generate(this::createKvClient).limit(count).toList());
    }

    BlockingConfigClient openConfigClient() {
        ConfigClient client = new RetryingConfigClient(
                cluster.layout().configServers(), ConfigClientOptions.DEFAULT.withDeadline(DEADLINE));
        return new BlockingConfigClient(open(List.of(new ConfigClient() {
            @Override
            public void start(NodeContext context, Services services) {
                client.start(new SlowedContext(context, conditions), services);
            }

            @Override
            public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
                client.execute(command, onResult);
            }
        })));
    }

    private <C extends Node> ClientHost<C> open(List<C> clients) {
        return cluster.destination().start(clients);
    }
}
