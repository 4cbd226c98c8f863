// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Bucket;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Executes operations without changing the bucket, and collects their writes. Used for one request. */
final class TransactionBuffer {
    private final Bucket bucket;
    private final KvLimits limits;

    /** The last value of each written key; empty for a deleted one. */
    private final Map<ByteString, Optional<ByteString>> writes = new LinkedHashMap<>();

    TransactionBuffer(Bucket bucket, KvLimits limits) {
        this.bucket = bucket;
        this.limits = limits;
    }

    Map<ByteString, Optional<ByteString>> writes() {
        return writes;
    }

    /** Returns {@code OK} with the reads, or the reply for the first operation that fails. */
    TxnReply execute(List<TxnOperation> operations) {
        throw new TodoException("4E", "execute the operations, and collect their writes");
    }
}
