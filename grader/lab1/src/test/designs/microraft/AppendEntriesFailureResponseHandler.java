// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.AppendEntriesReply;

/** Moves a follower's next index after a rejection, and probes the new position. */
final class AppendEntriesFailureResponseHandler extends AbstractFollowerResponseHandler {
    private final long rejectedIndex;
    private final AppendEntriesReply reply;

    AppendEntriesFailureResponseHandler(
            RaftNodeImpl node, SentRequest sent, long rejectedIndex, AppendEntriesReply reply) {
        super(node, sent, reply.getTerm());
        this.rejectedIndex = rejectedIndex;
        this.reply = reply;
    }

    @Override
    protected void handleResponse(FollowerState follower) {
        if (rejectedIndex != follower.nextIndex() - 1 || !moveNextIndex(follower)) {
            return;
        }
        follower.closeTransferIfObsolete(state.log().snapshotIndex());
        if (follower.transfer() == null) {
            follower.resetBackoff();
            node.sendAppendEntriesRequest(follower);
        }
    }

    private boolean moveNextIndex(FollowerState follower) {
        // A follower that has compacted the previous entry points forward, even if it has acknowledged that entry.
        if (follower.acceptForwardHint(
                Math.min(reply.getConflictIndex(), state.log().lastIndex() + 1))) {
            return true;
        }
        if (rejectedIndex <= follower.matchIndex()) {
            return false;
        }
        follower.nextIndex(Math.max(follower.matchIndex() + 1, Math.min(hintedIndex(), rejectedIndex)));
        return true;
    }

    private long hintedIndex() {
        if (reply.getConflictTerm() > 0) {
            long lastOfTerm = state.log().lastIndexUpToTerm(reply.getConflictTerm());
            if (lastOfTerm < rejectedIndex && state.log().contains(lastOfTerm, reply.getConflictTerm())) {
                return lastOfTerm + 1;
            }
        }
        return reply.getConflictIndex() > 0 ? reply.getConflictIndex() : rejectedIndex;
    }
}
