// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.NodeContext;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnParticipant;

/** Creates both sides of transactions (steps 4E to 4G). The framework finds this class by its interface. */
public final class TransactionFactory implements TxnFactory {
    @Override
    public TxnParticipant participant(KvLimits limits) {
        return new TransactionParticipant(limits);
    }

    @Override
    public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
        return new TransactionCoordinator(context, buckets, options);
    }
}
