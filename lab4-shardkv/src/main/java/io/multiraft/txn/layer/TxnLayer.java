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

/**
 * Adds transactions to the sharded store.
 *
 * @param clients the client of step 4A, which carries the requests of coordinators
 */
public record TxnLayer(TxnFactory transactions, ShardClientFactory clients) {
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
