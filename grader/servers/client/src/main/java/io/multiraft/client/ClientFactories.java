// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.collect.Comparators;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLayers;
import io.multiraft.txn.layer.TxnLayer;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;

/** Creates the sessions of a connection, with the code of a {@link ClientProvider}. */
final class ClientFactories {

    private static final int CALLS_PER_GROUP = 64;
    private static final int MAX_SESSIONS = 4_096;

    /** A client gives up this much before the timeout, at most, so that its reason reaches the program in time. */
    private static final Duration MAX_MARGIN = Duration.ofMillis(250);

    /** With a short timeout, the margin is only this part of it. */
    private static final int MARGIN_PART = 20;

    private ClientFactories() {}

    static SessionPool open(ServerProbe.Group group, Duration timeout) {
        Duration margin = Comparators.min(timeout.dividedBy(MARGIN_PART), MAX_MARGIN);
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(timeout.minus(margin));
        SessionPool.Limits limits =
                new SessionPool.Limits(/* sessionsAtStart= */ 1, CALLS_PER_GROUP, MAX_SESSIONS, timeout, Duration.ZERO);
        ClientProvider code = ServiceLoader.load(ClientProvider.class, ClientProvider.class.getClassLoader())
                .findFirst()
                .orElseGet(ReferenceClients::new);
        Optional<Code> ofServers = ClientProvider.codeOfServers(group.view());
        RequiredCluster cluster = RequiredCluster.ANY.withGroup(group.view().getGroup());
        if (group.kind().equals(KvLayers.KIND)) {
            KvClientFactory factory = code.kvClient(ofServers);
            return new SessionPool(
                    () -> new SessionPool.Session(factory.create(group.members(), options), Optional.empty()),
                    limits,
                    new ClusterWatch(Optional.of(group), Optional.empty()),
                    cluster);
        } else if (group.kind().equals(ConfigLayers.KIND)) {
            TxnLayer layer = code.shardClient(ofServers);
            SharedConfig config = new SharedConfig(RetryingConfigClient.learningServers(
                    group.members(), ConfigClientOptions.DEFAULT.withDeadline(options.deadline())));
            return new SessionPool(
                    () -> new SessionPool.Session(
                            layer.clients().create(config.newClient(), options),
                            Optional.of(layer.client(config.newClient(), options))),
                    limits,
                    new ClusterWatch(Optional.of(group), Optional.of(config)),
                    cluster);
        }
        throw new CommandFailedException(group.members() + " are " + group.kind()
                + " servers: name the config servers of a sharded cluster, or the servers of a single group of lab 2");
    }
}
