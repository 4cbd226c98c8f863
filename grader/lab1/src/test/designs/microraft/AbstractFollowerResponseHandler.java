// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** Handles a follower's reply on the leader. Every such reply shows that the follower is reachable. */
abstract class AbstractFollowerResponseHandler extends AbstractResponseHandler {
    private final SentRequest sent;

    AbstractFollowerResponseHandler(RaftNodeImpl node, SentRequest sent, long replyTerm) {
        super(node, Role.LEADER, sent.term(), replyTerm);
        this.sent = sent;
    }

    @Override
    protected final void handleResponse() {
        FollowerState follower = state.leaderState().follower(sent.follower());
        follower.responseReceived(sent.sequenceNumber(), node.nowMicros());
        handleResponse(follower);
    }

    protected abstract void handleResponse(FollowerState follower);
}
