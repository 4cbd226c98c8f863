// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import com.google.protobuf.ByteString;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.List;
import java.util.Optional;

/** Creates and reads the messages of {@code txn.proto}. */
public final class TxnMessages {
    private TxnMessages() {}

    /** A request to execute a transaction whose keys are in one bucket. */
    public static TxnRequest run(List<TxnOperation> operations) {
        return request(TxnRequest.Type.RUN, 0).addAllOperations(operations).build();
    }

    /** A request to prepare the {@code operations} of one bucket. The first of all {@code buckets} is the primary. */
    public static TxnRequest prepare(long id, List<Integer> buckets, List<TxnOperation> operations) {
        return request(TxnRequest.Type.PREPARE, id)
                .addAllBuckets(buckets)
                .addAllOperations(operations)
                .build();
    }

    /** A request to the primary to commit or abort. */
    public static TxnRequest decide(long id, boolean commit) {
        return request(TxnRequest.Type.DECIDE, id).setCommit(commit).build();
    }

    /** A request to apply or discard the writes, and to unlock. */
    public static TxnRequest finish(long id, boolean commit) {
        return request(TxnRequest.Type.FINISH, id).setCommit(commit).build();
    }

    /** A request to the primary to delete its decision. */
    public static TxnRequest forget(long id) {
        return request(TxnRequest.Type.FORGET, id).build();
    }

    private static TxnRequest.Builder request(TxnRequest.Type type, long id) {
        return TxnRequest.newBuilder().setType(type).setId(id);
    }

    /** A reply that has only a status. */
    public static TxnReply reply(TxnReply.Status status) {
        return TxnReply.newBuilder().setStatus(status).build();
    }

    /** The reply {@code OK}, with a {@link #read} for each Get. */
    public static TxnReply ok(List<TxnOperation> reads) {
        return TxnReply.newBuilder().addAllReads(reads).build();
    }

    /** The reply if {@code condition} does not hold. */
    public static TxnReply conditionFailed(TxnOperation condition) {
        return TxnReply.newBuilder()
                .setStatus(TxnReply.Status.CONDITION_FAILED)
                .setPosition(condition.getPosition())
                .build();
    }

    /** The reply if something exceeds {@code limitBytes}. */
    public static TxnReply tooLarge(long limitBytes) {
        return TxnReply.newBuilder()
                .setStatus(TxnReply.Status.TOO_LARGE)
                .setLimitBytes(limitBytes)
                .build();
    }

    /** Says that {@code get} has read {@code value}, which is empty for a missing key. */
    public static TxnOperation read(TxnOperation get, Optional<ByteString> value) {
        TxnOperation.Builder read = TxnOperation.newBuilder().setPosition(get.getPosition());
        value.ifPresent(read::setValue);
        return read.build();
    }

    /** The value of a condition or a {@link #read}; empty for a missing key. */
    public static Optional<ByteString> valueOf(TxnOperation operation) {
        return operation.hasValue() ? Optional.of(operation.getValue()) : Optional.empty();
    }

    /** The size of operations or reads, as {@link Transaction#MAX_BYTES} counts it. */
    public static long bytesOf(List<TxnOperation> operations) {
        long bytes = 0;
        for (TxnOperation operation : operations) {
            bytes += (long) operation.getKey().size() + operation.getValue().size();
        }
        return bytes;
    }
}
