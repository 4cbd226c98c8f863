// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.AppendEntriesReply;

/** Records what a follower has stored, commits if possible, and sends the next entries. */
final class AppendEntriesSuccessResponseHandler extends AbstractFollowerResponseHandler {
    private final long confirmedIndex;

    AppendEntriesSuccessResponseHandler(
            RaftNodeImpl node, SentRequest sent, long confirmedIndex, AppendEntriesReply reply) {
        super(node, sent, reply.getTerm());
        this.confirmedIndex = confirmedIndex;
    }

    @Override
    protected void handleResponse(FollowerState follower) {
        if (!follower.confirm(confirmedIndex)) {
            return;
        }
        follower.closeTransferIfObsolete(state.log().snapshotIndex());
        if (follower.isAwaitedIndexConfirmed()) {
            follower.resetBackoff();
        }
        if (!node.tryAdvanceCommitIndex()
                && (node.isBehind(follower) || follower.matchIndex() == state.commitIndex())) {
            node.sendAppendEntriesRequest(follower);
        }
    }
}
