// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import io.multiraft.txn.rpc.TxnRecord;
import java.time.Duration;
import java.util.function.Consumer;

/** Drives transactions. Each client has one, and so has each server, for recovery. Called on the node's event loop. */
public interface TxnCoordinator {
    /**
     * How long a record stays unchanged before its client is presumed dead. A record that lists more than 40 buckets gets
     * 50 ms for each of them instead.
     */
    Duration RECOVERY_DELAY = Duration.ofSeconds(2);

    /**
     * Executes a transaction that is not empty and has passed {@link Transaction#checkLimits}. The next call comes only
     * after the result.
     *
     * @param onResult must be called exactly once
     */
    void execute(Transaction transaction, Consumer<TxnResult> onResult);

    /**
     * Called on the leader of the group that serves {@code bucket}, each time {@code record} has stayed there for another
     * {@link #RECOVERY_DELAY}. The client may be only slow, other servers may do the same, and the record may have
     * changed when a request arrives.
     */
    void recover(int bucket, TxnRecord record);
}
