// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Bucket;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;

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
        throw new TodoException("4E", "store all writes of the transaction, or none");
    }

    /** The first phase. With {@code OK}, the bucket promises that it can commit, and that its reads stay true. */
    TxnReply prepare(TxnRequest request, Bucket bucket) {
        throw new TodoException("4F", "lock all keys or none, and keep the writes in the locks");
    }

    /** At the primary: makes the decision unless there is one, finishes, and replies with the decision that holds. */
    TxnReply decide(TxnRequest request, Bucket bucket) {
        throw new TodoException("4F", "commit or abort, and keep the record of a commit");
    }

    /** The second phase: applies or discards the writes, and unlocks. It cannot fail, and may be repeated. */
    TxnReply finish(TxnRequest request, Bucket bucket) {
        throw new TodoException("4F", "apply or discard the writes, and remove locks and record");
    }

    /** At the primary: deletes the record of a commit, for which no bucket will ask any more. */
    TxnReply forget(TxnRequest request, Bucket bucket) {
        throw new TodoException("4G", "delete the record of the commit");
    }

    @Override
    public boolean mustWait(KvCommand command, Lock lock) {
        throw new TodoException("4F", "decide whether a plain command must wait for the lock");
    }
}
