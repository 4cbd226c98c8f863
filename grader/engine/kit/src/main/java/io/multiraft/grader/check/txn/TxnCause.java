// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import io.multiraft.txn.rpc.TxnOperation;
import java.util.List;

/**
 * A request that may have broken a transaction.
 *
 * @param attempt the id of the attempt that is affected
 * @param operations the writes that this attempt has prepared in the bucket; for {@link Kind#PASSED_LOCK}, the operation
 *     that has the lock
 */
public record TxnCause(Kind kind, ExecutedRequest request, long attempt, List<TxnOperation> operations) {
    /** What the request has done. */
    public enum Kind {
        /** A bucket discards its part of an attempt that commits. */
        DISCARDED_PART,
        /** A bucket makes writes visible before the primary has committed. */
        EXPOSED_WRITE,
        WRITE_WITHOUT_COMMIT,
        /** The primary forgets a commit while a bucket is still prepared. */
        EARLY_FORGET,
        /** The primary replies ABORTED after a commit, while a bucket is still prepared. */
        DENIED_COMMIT,
        /** The attempt commits before all its buckets have prepared. */
        UNPREPARED_COMMIT,
        /** The first PREPARE of a bucket succeeds after an abort, and the attempt commits. */
        LATE_PREPARE,
        /** The same for a repeated PREPARE, or for the commit itself. */
        SUCCESS_AFTER_ABORT,
        /** A request uses a key that another attempt has prepared. */
        PASSED_LOCK,
        /** A bucket commits or aborts its writes. That breaks no rule, but a client may have reported the opposite. */
        OUTCOME
    }
}
