// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigClient;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnParticipant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the client library the code that {@code ./lab kv} would run. The system property {@code lab.impl} takes the
 * place of {@code --impl}. The library finds this class with a {@link java.util.ServiceLoader}.
 */
public final class RepositoryClients implements KvClientFactory, ShardClientFactory, TxnFactory {
    private final Map<Layer, Implementations> loaded = new ConcurrentHashMap<>();

    @Override
    public KvClient create(List<Address> servers, KvClientOptions options) {
        return codeOf(Layer.KV_CLIENT).kvClient().create(servers, options);
    }

    @Override
    public KvClient create(ConfigClient configClient, KvClientOptions options) {
        return codeOf(Layer.SHARD_CLIENT).shardClient().create(configClient, options);
    }

    @Override
    public TxnParticipant participant(KvLimits limits) {
        return codeOf(Layer.SHARD_CLIENT).factory(TxnFactory.class).participant(limits);
    }

    @Override
    public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
        return codeOf(Layer.SHARD_CLIENT).factory(TxnFactory.class).coordinator(context, buckets, options);
    }

    private Implementations codeOf(Layer layer) {
        return loaded.computeIfAbsent(layer, RepositoryClients::load);
    }

    private static Implementations load(Layer layer) {
        String chosen = System.getProperty(layer.systemProperty(), System.getProperty("lab.impl"));
        LayerCompiler compiler = new LayerCompiler(Implementations.home());
        ImplementationChoice choice = chosen != null
                ? ImplementationChoice.all(chosen)
                : compiler.replaceUnfinishedLayers(
                        Course.of(Implementations.home()).withGivenLabs(ImplementationChoice.all("mine")),
                        LabStep::isOptional,
                        List.of(layer),
                        notice -> {});
        return new Implementations(compiler.compile(choice, List.of(layer)));
    }
}
