// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;

/**
 * What a bucket does for transactions. All servers of its group execute the same requests from their log, so a
 * participant must be deterministic, and must keep all its state in the {@link Bucket}.
 */
public interface TxnParticipant {
    /** Executes a request. After a crash, all of its changes are there or none. A reply is limited to 690 KiB. */
    TxnReply handle(TxnRequest request, Bucket bucket);

    /** Whether a plain command must wait because its key has {@code lock}. If so, its client repeats it. */
    boolean mustWait(KvCommand command, Lock lock);
}
