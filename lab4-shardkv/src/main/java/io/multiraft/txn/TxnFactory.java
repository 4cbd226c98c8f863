// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.NodeContext;

/**
 * Creates both sides of transactions. An implementation of the {@code shard} layer has at most one public class that
 * implements this interface. The class has a public constructor without parameters.
 */
public interface TxnFactory {
    /** Creates the participant of a server, which serves all of its buckets. */
    TxnParticipant participant(KvLimits limits);

    /**
     * Creates a coordinator.
     *
     * @param context for time, timers and random numbers; it has no storage
     * @param options how long to wait for locks: pauses of about {@code backoff}, until the {@code deadline}
     */
    TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options);
}
