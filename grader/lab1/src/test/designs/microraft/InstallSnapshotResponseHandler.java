// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.InstallSnapshotReply;

/** Sends the chunk that a follower asks for, or the entries after a snapshot that it has confirmed. */
final class InstallSnapshotResponseHandler extends AbstractFollowerResponseHandler {
    private final long snapshotIndex;
    private final long offset;
    private final InstallSnapshotReply reply;

    InstallSnapshotResponseHandler(
            RaftNodeImpl node, SentRequest sent, long snapshotIndex, long offset, InstallSnapshotReply reply) {
        super(node, sent, reply.getTerm());
        this.snapshotIndex = snapshotIndex;
        this.offset = offset;
        this.reply = reply;
    }

    @Override
    protected void handleResponse(FollowerState follower) {
        if (reply.getDone()) {
            if (follower.confirm(snapshotIndex)) {
                follower.closeTransferIfObsolete(state.log().snapshotIndex());
                node.sendAppendEntriesRequest(follower);
            }
        } else if (answersCurrentChunk(follower.transfer()) && reply.getNextOffset() != offset) {
            follower.transfer().offset(reply.getNextOffset());
            follower.resetBackoff();
            node.sendAppendEntriesRequest(follower);
        }
    }

    private boolean answersCurrentChunk(SnapshotTransfer transfer) {
        return transfer != null && transfer.index() == snapshotIndex && transfer.offset() == offset;
    }
}
