// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;

/**
 * A request of a transaction that a bucket has executed. A plain command counts as a {@code RUN}.
 *
 * @param event a number that rises in the course of a run
 * @param bucket any name that tells the bucket from the others
 * @param status that of the reply
 */
public record ExecutedRequest(long event, String bucket, TxnRequest request, Status status) {
    public long attempt() {
        return request.getId();
    }

    public boolean is(TxnRequest.Type type) {
        return request.getType() == type;
    }

    boolean prepares() {
        return is(TxnRequest.Type.PREPARE) && status == Status.OK;
    }

    public boolean commits() {
        return status == Status.COMMITTED || (is(TxnRequest.Type.FINISH) && request.getCommit());
    }

    public boolean aborts() {
        return status == Status.ABORTED || (is(TxnRequest.Type.FINISH) && !request.getCommit());
    }
}
