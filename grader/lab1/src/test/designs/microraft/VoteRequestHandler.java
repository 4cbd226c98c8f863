// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;

/** Decides whether a candidate gets this server's vote. */
final class VoteRequestHandler extends AbstractRequestHandler<RequestVoteRequest, RequestVoteReply> {

    VoteRequestHandler(RaftNodeImpl node, RequestVoteRequest request) {
        super(node, request);
    }

    @Override
    RequestVoteReply handle() {
        Address candidate = new Address(request.getCandidate());
        if (request.getTerm() < state.term() || (followsAnother(candidate) && node.isLeaderAlive())) {
            return Replies.requestVote(state.term(), false);
        }
        if (request.getTerm() > state.term()) {
            node.toFollower(request.getTerm(), null);
        }
        boolean granted = !followsAnother(candidate)
                && state.votedFor().map(candidate::equals).orElse(true)
                && isCandidateUpToDate();
        if (granted) {
            state.grantVote(candidate);
            node.resetElectionTimer();
        }
        return Replies.requestVote(state.term(), granted);
    }

    private boolean followsAnother(Address candidate) {
        return state.leader().filter(leader -> !leader.equals(candidate)).isPresent();
    }

    private boolean isCandidateUpToDate() {
        RaftLog log = state.log();
        return request.getLastLogTerm() == log.lastTerm()
                ? request.getLastLogIndex() >= log.lastIndex()
                : request.getLastLogTerm() > log.lastTerm();
    }
}
