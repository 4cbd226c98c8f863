// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Wraps requests in commands of the store, which all other layers route, replicate and deduplicate like any other. */
public final class TxnCommands {
    /**
     * The operation of a wrapped request. It is not declared, so exhaustive switches keep compiling, and a store without
     * transactions refuses it.
     */
    private static final int OPERATION = 0x54584E;

    /** With some room to the limits of a log entry and of a record. */
    static final int MAX_ENCODED_BYTES = 690 << 10;

    /** Precedes the cursor in a Get for {@link Leftovers}, and the page in its reply. */
    static final ByteString INSPECTION = Keys.ofText("\0multiraft.txn.Leftovers\0");

    /** Has no effect, except that its empty reply replaces the one in its sender's session. */
    static final TxnRequest RELEASE = TxnRequest.newBuilder()
            .setExtra(Keys.ofText("\0multiraft.txn.Release\0"))
            .build();

    /** Marks a request that a server has put in place of one with another protocol. It names the server's protocol. */
    static final ByteString OTHER_PROTOCOL = Keys.ofText("\0multiraft.txn.OtherProtocol\0");

    /** Sessions never expire, so a longer reply must not stay in one. */
    static final int MAX_KEPT_REPLY_BYTES = 1 << 10;

    private TxnCommands() {}

    /** A key that belongs to {@code bucket}. */
    public static ByteString keyIn(int bucket, int bucketCount) {
        Objects.checkIndex(bucket, bucketCount);
        return RoutingKeys.of(bucketCount).keyIn(bucket);
    }

    /** The command that carries {@code request} to the bucket of {@code key}. */
    public static KvCommand wrap(ByteString key, TxnRequest request) {
        return KvCommand.newBuilder()
                .setOperationValue(OPERATION)
                .setKey(key)
                .setValue(request.toByteString())
                .build();
    }

    /** Whether {@code command} has the operation of a wrapped request. */
    public static boolean isWrapped(KvCommand command) {
        return command.getOperationValue() == OPERATION;
    }

    /** Whether {@code request} is a whole transaction without writes. Each execution of it gives a right answer. */
    static boolean isRepeatable(TxnRequest request) {
        return request.getType() == TxnRequest.Type.RUN && new Transaction(request.getOperationsList()).isReadOnly();
    }

    /** The request that {@code command} carries, if it carries one. */
    public static Optional<TxnRequest> requestIn(KvCommand command) {
        try {
            return isWrapped(command) ? Optional.of(TxnRequest.parseFrom(command.getValue())) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // the store refuses the operation
        }
    }

    /** What {@code reply}, the {@code OK} to a wrapped request, carries. */
    public static TxnReply replyIn(KvReply reply) {
        return decode(TxnReply.parser(), reply.getValue());
    }

    /** What a coordinator gets instead of a reply. */
    public static TxnReply noReply(String reason) {
        return TxnReply.newBuilder()
                .setStatus(TxnReply.Status.NO_REPLY)
                .setReason(reason)
                .build();
    }

    static TxnReply refusal(String reason) {
        return noReply(reason).toBuilder().setRefused(true).build();
    }

    static KvReply replyWith(ByteString value) {
        return KvReply.newBuilder().setValue(value).build();
    }

    /** Why {@code request} must not be sent to {@code bucket}; empty if it may. */
    public static Optional<String> problemOf(TxnRequest request, int bucket, int bucketCount, KvLimits limits) {
        List<TxnOperation> operations = request.getOperationsList();
        if (request.getSerializedSize() > MAX_ENCODED_BYTES
                || request.getBucketsCount() > Transaction.MAX_OPERATIONS
                || new Transaction(operations).checkLimits(limits).isPresent()) {
            return Optional.of("the request exceeds the limits of a transaction");
        } else if (request.getType() == TxnRequest.Type.UNRECOGNIZED
                || operations.stream().anyMatch(operation -> operation.getKind() == TxnOperation.Kind.UNRECOGNIZED)) {
            return Optional.of("the request has an unknown type or operation");
        } else if (operations.stream()
                .anyMatch(operation -> Key2BucketID.of(operation.getKey(), bucketCount) != bucket)) {
            return Optional.of("the request to bucket " + bucket + " has a key of another bucket");
        } else if ((request.getType() == TxnRequest.Type.PREPARE && request.getBucketsCount() == 0)
                || request.getBucketsList().stream().anyMatch(other -> other < 0 || other >= bucketCount)) {
            return Optional.of("the request lists no bucket, or one that does not exist");
        }
        return Optional.empty();
    }

    /** A Get for a page of the locks and records in the bucket of {@code key}. The first cursor is empty. */
    public static KvCommand inspect(ByteString key, ByteString cursor) {
        return KvCommands.command(Operation.GET, key, INSPECTION.concat(cursor));
    }

    /** The page in the {@code value} that such a Get has read. A server without transactions has no leftovers. */
    public static Leftovers leftoversIn(ByteString value) {
        return value.startsWith(INSPECTION)
                ? decode(Leftovers.parser(), value.substring(INSPECTION.size()))
                : Leftovers.getDefaultInstance();
    }

    static <M> M decode(Parser<M> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a reply or record of a transaction is invalid: " + bytes, e);
        }
    }
}
