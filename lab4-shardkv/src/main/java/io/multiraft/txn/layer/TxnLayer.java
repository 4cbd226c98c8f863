// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardFactory;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds transactions to the sharded store.
 *
 * @param clients the client of step 4A, which carries the requests of coordinators
 * @param protocol on real servers, the version of the code of {@code transactions}. A server executes no request of a
 *     client with another version, because the two may give the same message different meanings. Empty if it is unknown
 * @param otherProtocols finds the code of a version, so that a client can change to the protocol of the servers
 */
public record TxnLayer(
        TxnFactory transactions,
        ShardClientFactory clients,
        String protocol,
        Function<String, Optional<TxnFactory>> otherProtocols) {

    /** The version of the reference. That of any other code is a hash of its sources. */
    public static final String REFERENCE = "reference";

    /** A layer whose requests name no protocol, and whose servers check none. */
    public TxnLayer(TxnFactory transactions, ShardClientFactory clients) {
        this(transactions, clients, "", version -> Optional.empty());
    }

    /** A copy whose {@link #protocol} is {@code version}. */
    public TxnLayer speaking(String version) {
        return new TxnLayer(transactions, clients, version, otherProtocols);
    }

    /** A copy with {@link #otherProtocols}. */
    public TxnLayer orSpeaking(Function<String, Optional<TxnFactory>> others) {
        return new TxnLayer(transactions, clients, protocol, others);
    }

    /** The layer with the same clients and the protocol {@code version}; empty if its code cannot be found. */
    Optional<TxnLayer> changedTo(String version) {
        return otherProtocols.apply(version).map(code -> new TxnLayer(code, clients, version, otherProtocols));
    }

    /** The members of {@code shard}, with a participant and with recovery. All servers of a cluster need this. */
    public ShardFactory around(ShardFactory shard) {
        return (gid, store, options) -> new TxnMember(this, shard, gid, store, options);
    }

    /** Creates a client that has not been started. It starts {@code configClient}, which nobody else may use. */
    public TxnClient client(ConfigClient configClient, KvClientOptions options) {
        return new TxnClient(this, configClient, options);
    }

    /** Creates a coordinator that has its own timers. */
    public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
        return transactions.coordinator(new PartContext(context, "coordinator"), buckets, options);
    }
}
