// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Bucket;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.List;
import java.util.Optional;

/**
 * The side of a bucket in a transaction (book, chapter 7: participant). Each request is one command in the log of the
 * bucket's group, so it is atomic, and its effects outlive every server.
 */
final class TransactionParticipant implements TxnParticipant {
    private final KvLimits limits;

    TransactionParticipant(KvLimits limits) {
        this.limits = limits;
    }

    @Override
    public TxnReply handle(TxnRequest request, Bucket bucket) {
        return switch (request.getType()) {
            case RUN -> run(request, bucket);
            case PREPARE -> prepare(request, bucket);
            case DECIDE -> decide(request, bucket);
            case FINISH -> finish(request, bucket);
            case FORGET -> forget(request, bucket);
            case OTHER, UNRECOGNIZED -> TxnMessages.reply(Status.ABORTED);
        };
    }

    /** Executes a whole transaction whose keys are all in this bucket. */
    TxnReply run(TxnRequest request, Bucket bucket) {
        // region 4E: store all writes of the transaction, or none
        if (meetsLock(request, bucket)) { // 4F
            return TxnMessages.reply(Status.LOCKED);
        }
        TransactionBuffer buffer = new TransactionBuffer(bucket, limits);
        TxnReply reply = buffer.execute(request.getOperationsList());
        if (reply.getStatus() == Status.OK) {
            buffer.writes().forEach(bucket::write);
        }
        return reply;
        // endregion
    }

    /** The first phase. {@code OK} promises that the bucket can commit, and that the values it has read stay valid. */
    TxnReply prepare(TxnRequest request, Bucket bucket) {
        // region 4F: lock all keys or none, and keep the writes in the locks
        if (meetsLock(request, bucket) || bucket.getRecord(request.getId()).isPresent()) {
            return TxnMessages.reply(Status.LOCKED);
        }
        TransactionBuffer buffer = new TransactionBuffer(bucket, limits);
        TxnReply vote = buffer.execute(request.getOperationsList());
        if (vote.getStatus() == Status.OK) {
            // keys that are only read are locked too, even missing ones: the writes may depend on them
            List<ByteString> keys = keysOf(request);
            keys.forEach(key -> bucket.putLock(key, lockFor(request.getId(), key, buffer)));
            bucket.putRecord(TxnRecord.newBuilder()
                    .setId(request.getId())
                    .addAllBuckets(request.getBucketsList())
                    .addAllKeys(keys)
                    .build());
        }
        return vote;
        // endregion
    }

    /** At the primary: decides and finishes, unless the attempt is decided already. Replies with the decision. */
    TxnReply decide(TxnRequest request, Bucket bucket) {
        // region 4F: commit or abort, and keep the record of a commit
        Optional<TxnRecord> record = bucket.getRecord(request.getId());
        // an abort leaves no record, so a missing record must never become a commit
        if (record.isEmpty()) { // 4G
            return TxnMessages.reply(Status.ABORTED);
        } else if (record.get().getCommitted()) {
            return TxnMessages.reply(Status.COMMITTED);
        }
        finish(request, bucket);
        if (request.getCommit()) {
            bucket.putRecord(record.orElseThrow().toBuilder()
                    .clearKeys()
                    .setCommitted(true)
                    .build());
        }
        return TxnMessages.reply(request.getCommit() ? Status.COMMITTED : Status.ABORTED);
        // endregion
    }

    /** The second phase: applies or discards the writes, and unlocks. It cannot fail, and may be repeated. */
    TxnReply finish(TxnRequest request, Bucket bucket) {
        // region 4F: apply or discard the writes, and remove locks and record
        bucket.getRecord(request.getId()).ifPresent(record -> {
            record.getKeysList().forEach(key -> unlock(key, request.getCommit(), bucket));
            bucket.deleteRecord(record.getId());
        });
        return TxnMessages.reply(Status.OK);
        // endregion
    }

    /** At the primary: deletes the record of a commit, for which no bucket will ask any more. */
    TxnReply forget(TxnRequest request, Bucket bucket) {
        // region 4G: delete the record of the commit
        if (bucket.getRecord(request.getId()).filter(TxnRecord::getCommitted).isPresent()) {
            bucket.deleteRecord(request.getId());
        }
        return TxnMessages.reply(Status.OK);
        // endregion
    }

    @Override
    public boolean mustWait(KvCommand command, Lock lock) {
        // region 4F: decide whether a plain command must wait for the lock
        // the stored value may be outdated: the transaction may have committed, and be visible in another bucket
        return lock.getWrites() || command.getOperation() != Operation.GET;
        // endregion
    }

    // region 4F
    private static List<ByteString> keysOf(TxnRequest request) {
        return request.getOperationsList().stream()
                .map(TxnOperation::getKey)
                .distinct()
                .toList();
    }

    private static boolean meetsLock(TxnRequest request, Bucket bucket) {
        return keysOf(request).stream().anyMatch(key -> bucket.getLock(key).isPresent());
    }

    private static Lock lockFor(long id, ByteString key, TransactionBuffer buffer) {
        Lock.Builder lock = Lock.newBuilder().setId(id);
        if (buffer.writes().containsKey(key)) {
            lock.setWrites(true);
            buffer.writes().get(key).ifPresent(lock::setValue);
        }
        return lock.build();
    }

    private static void unlock(ByteString key, boolean commit, Bucket bucket) {
        Lock lock = bucket.getLock(key).orElse(Lock.getDefaultInstance());
        if (commit && lock.getWrites()) {
            bucket.write(key, lock.hasValue() ? Optional.of(lock.getValue()) : Optional.empty());
        }
        bucket.deleteLock(key);
    }
    // endregion
}
