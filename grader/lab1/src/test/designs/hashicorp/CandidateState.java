// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashSet;
import java.util.Set;

/** One election. */
final class CandidateState implements RoleState {
    private static final String TIMER = "election";

    private final RaftServer raft;
    private final Set<Address> votes = new HashSet<>();
    private boolean over;

    CandidateState(RaftServer raft) {
        this.raft = raft;
    }

    @Override
    public Role role() {
        return Role.CANDIDATE;
    }

    @Override
    public void enter() {
        NodeContext context = raft.context();
        context.setTimer(TIMER, raft.randomElectionTimeout(), raft::becomeCandidate);
        votes.add(context.self());
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(raft.currentTerm())
                .setCandidate(context.self().text())
                .setLastLogIndex(raft.logs().lastIndex())
                .setLastLogTerm(raft.logs().lastTerm())
                .build();
        for (Address peer : raft.peers()) {
            context.call(
                    peer,
                    RaftServiceGrpc.getRequestVoteMethod(),
                    request,
                    CallOptions.DEFAULT,
                    reply -> onVote(peer, reply));
        }
    }

    @Override
    public void exit() {
        over = true;
        raft.context().cancelTimer(TIMER);
    }

    void tally() {
        if (!over && votes.size() >= raft.quorumSize()) {
            raft.becomeLeader();
        }
    }

    private void onVote(Address voter, RequestVoteReply reply) {
        raft.observeTerm(reply.getTerm());
        if (reply.getVoteGranted()) {
            votes.add(voter);
            tally();
        }
    }
}
