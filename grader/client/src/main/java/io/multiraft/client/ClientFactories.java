// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.collect.Comparators;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLayers;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.layer.NoTransactions;
import io.multiraft.txn.layer.TxnLayer;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Finds the code of the labs' clients, of which this library contains none. A {@link ServiceLoader} provider comes
 * first: that of the grader compiles the code of its repository. Without one, the reference must be on the class path.
 */
final class ClientFactories {
    private static final String REFERENCE = "io.multiraft.solutions.";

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
        if (group.kind().equals(KvLayers.KIND)) {
            KvClientFactory factory = find(KvClientFactory.class, REFERENCE + "lab2.ClientFactory");
            return new SessionPool(
                    () -> new SessionPool.Session(factory.create(group.members(), options), Optional.empty()),
                    limits,
                    new ClusterWatch(Optional.of(group), Optional.empty()));
        } else if (group.kind().equals(ConfigLayers.KIND)) {
            ShardClientFactory factory = find(ShardClientFactory.class, REFERENCE + "lab4.RoutingClientFactory");
            TxnLayer layer = new TxnLayer(transactionsOf(factory), factory);
            SharedConfig config = new SharedConfig(RetryingConfigClient.learningServers(
                    group.members(), ConfigClientOptions.DEFAULT.withDeadline(options.deadline())));
            return new SessionPool(
                    () -> new SessionPool.Session(
                            factory.create(config.newClient(), options),
                            Optional.of(layer.client(config.newClient(), options))),
                    limits,
                    new ClusterWatch(Optional.of(group), Optional.of(config)));
        }
        throw new CommandFailedException(group.members() + " are " + group.kind()
                + " servers: name the config servers of a sharded cluster, or the servers of a single group of lab 2");
    }

    /** The coordinator comes from the same code as the client, because its protocol must be that of the servers. */
    private static TxnFactory transactionsOf(ShardClientFactory clients) {
        if (clients instanceof TxnFactory provided) {
            return provided;
        }
        return clients.getClass().getName().startsWith(REFERENCE)
                ? instantiate(TxnFactory.class, REFERENCE + "lab4.TransactionFactory")
                : new NoTransactions();
    }

    private static <F> F find(Class<F> type, String reference) {
        return ServiceLoader.load(type, ClientFactories.class.getClassLoader())
                .findFirst()
                .orElseGet(() -> instantiate(type, reference));
    }

    private static <F> F instantiate(Class<F> type, String name) {
        try {
            return Class.forName(name).asSubclass(type).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "the class path has no client of the labs: add the grader.jar of your repository,"
                            + " or the Maven artifact io.multiraft:solutions",
                    e);
        }
    }
}
