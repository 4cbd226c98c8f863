// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvLimits;
import io.multiraft.txn.Bucket;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Executes operations without changing the bucket, and collects their writes. Used for one request. */
final class TransactionBuffer {
    private final Bucket bucket;
    private final KvLimits limits;

    /** The last value of each written key; an empty Optional if the key is deleted. */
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
        // region 4E: execute the operations, and collect their writes
        List<TxnOperation> reads = new ArrayList<>();
        for (TxnOperation operation : operations) {
            ByteString key = operation.getKey();
            switch (operation.getKind()) {
                case GET -> reads.add(TxnMessages.read(operation, get(key)));
                case PUT -> writes.put(key, Optional.of(operation.getValue()));
                case APPEND ->
                    writes.put(
                            key, Optional.of(get(key).orElse(ByteString.EMPTY).concat(operation.getValue())));
                case DELETE -> writes.put(key, Optional.empty());
                case EXPECT -> {
                    if (!get(key).equals(TxnMessages.valueOf(operation))) {
                        return TxnMessages.conditionFailed(operation);
                    }
                }
                case UNRECOGNIZED -> {} // never enters the log
            }
            // check the limits now, because a bucket that has promised to commit must not fail later
            if (writtenBytes(key) > limits.maxValueBytes()) {
                return TxnMessages.tooLarge(limits.maxValueBytes());
            } else if (writes.keySet().stream().mapToInt(this::writtenBytes).sum() > Transaction.MAX_WRITTEN_BYTES) {
                return TxnMessages.tooLarge(Transaction.MAX_WRITTEN_BYTES);
            } else if (TxnMessages.bytesOf(reads) > Transaction.MAX_BYTES) {
                return TxnMessages.tooLarge(Transaction.MAX_BYTES);
            }
        }
        return TxnMessages.ok(reads);
        // endregion
    }

    // region 4E
    /** A transaction sees its own writes. */
    private Optional<ByteString> get(ByteString key) {
        return writes.containsKey(key) ? writes.get(key) : bucket.get(key);
    }

    private int writtenBytes(ByteString key) {
        return writes.getOrDefault(key, Optional.empty()).map(ByteString::size).orElse(0);
    }
    // endregion
}
