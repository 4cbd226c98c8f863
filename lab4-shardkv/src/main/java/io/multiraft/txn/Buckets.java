// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import com.google.protobuf.ByteString;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.function.Consumer;

/** How a coordinator reaches the buckets, whichever groups own them. */
public interface Buckets {
    /** The bucket of {@code key}. */
    int bucketOf(ByteString key);

    /** A number that no other attempt of any client has. */
    long newId();

    /**
     * Has the {@link TxnParticipant} of {@code bucket} handle {@code request}, at most once. The client of step 4A finds
     * the leader and repeats lost messages. Several requests can be in progress. Those to the same bucket keep their
     * order, unless one gets {@code NO_REPLY}; those to different buckets can arrive in any order.
     *
     * @param onReply called exactly once, in a later event, unless the node stops first. If that client gives up, the
     *     status is {@code NO_REPLY}: the request may have been executed, or may still be, even after later ones
     */
    void send(int bucket, TxnRequest request, Consumer<TxnReply> onReply);
}
