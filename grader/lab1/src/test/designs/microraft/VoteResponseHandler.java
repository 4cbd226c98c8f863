// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RequestVoteReply;

/** Counts a vote, and takes over the leadership when a majority has voted. */
final class VoteResponseHandler extends AbstractResponseHandler {
    private final Address voter;
    private final RequestVoteReply reply;

    VoteResponseHandler(RaftNodeImpl node, Address voter, long requestTerm, RequestVoteReply reply) {
        super(node, Role.CANDIDATE, requestTerm, reply.getTerm());
        this.voter = voter;
        this.reply = reply;
    }

    @Override
    protected void handleResponse() {
        if (reply.getVoteGranted()) {
            state.candidateState().grantVote(voter);
            if (state.candidateState().isMajorityGranted()) {
                node.toLeader();
            }
        }
    }
}
