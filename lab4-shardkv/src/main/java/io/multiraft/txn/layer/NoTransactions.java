// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnParticipant;

/** Stands in for an implementation of lab 4 that has no {@link TxnFactory}. */
public final class NoTransactions implements TxnFactory {
    @Override
    public TxnParticipant participant(KvLimits limits) {
        throw missing();
    }

    @Override
    public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
        throw missing();
    }

    private static TodoException missing() {
        return new TodoException("4E", "add the classes for transactions from the current skeleton");
    }
}
