// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigClient;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the client library the code that {@code ./lab kv} would run. The system property {@code lab.impl} takes the
 * place of {@code --impl}. The library finds this class with a {@link java.util.ServiceLoader}.
 */
public final class RepositoryClients implements KvClientFactory, ShardClientFactory {
    private final Map<Layer, Implementations> loaded = new ConcurrentHashMap<>();

    @Override
    public KvClient create(List<Address> servers, KvClientOptions options) {
        return codeOf(Layer.KV_CLIENT).kvClient().create(servers, options);
    }

    @Override
    public KvClient create(ConfigClient configClient, KvClientOptions options) {
        return codeOf(Layer.SHARD_CLIENT).shardClient().create(configClient, options);
    }

    private Implementations codeOf(Layer layer) {
        return loaded.computeIfAbsent(layer, RepositoryClients::load);
    }

    private static Implementations load(Layer layer) {
        if (System.getProperty("lab.impl") != null || System.getProperty(layer.systemProperty()) != null) {
            return Implementations.fromSystemProperties();
        }
        LayerCompiler compiler = new LayerCompiler(Implementations.home());
        ImplementationChoice choice = compiler.replaceUnfinishedLayers(
                ImplementationChoice.all("mine"), LabStep::isOptional, List.of(layer), notice -> {});
        return new Implementations(compiler.compile(choice, List.of(layer)));
    }
}
