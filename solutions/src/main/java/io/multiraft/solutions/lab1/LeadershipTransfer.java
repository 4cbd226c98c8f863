// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.TimeoutNowReply;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import io.multiraft.solutions.lab1.RoleState.Leader;
import java.util.Optional;

/**
 * Optional step 1F: the leader stops accepting commands, brings a follower up to date, and tells it to start an
 * election at once (Raft dissertation, §3.10).
 */
final class LeadershipTransfer {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    // region 1F
    /** A transfer that the leader of {@code term} has begun, and gives up at {@code endMicros}. */
    private record Attempt(Address target, long term, long endMicros) {}

    private Optional<Attempt> attempt = Optional.empty();

    /** The term of the election that the latest TimeoutNow has started. */
    private long requestedTerm;
    // endregion

    LeadershipTransfer(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    // ---- leader -----------------------------------------------------------------------------------------------------

    /** Begins a transfer to {@code target}, which must be another voter. */
    ChangeResult begin(Address target) {
        // region 1F: begin to hand the leadership over to the target
        if (!(node.role() instanceof Leader)) {
            return ChangeResult.NOT_LEADER;
        }
        if (!history.latest().votersExcept(context.self()).contains(target)) {
            return ChangeResult.INVALID;
        }
        if (target().isPresent()) {
            return ChangeResult.BUSY;
        }
        long endMicros = context.nowMicros() + options.electionTimeoutMax().toNanos() / 1_000;
        attempt = Optional.of(new Attempt(target, node.status().term(), endMicros));
        sendTimeoutNowIfReady(target);
        return ChangeResult.ACCEPTED;
        // endregion
    }

    /** The server to which this leader is handing over. During the transfer, the leader accepts no commands. */
    Optional<Address> target() {
        // region 1F (in the skeleton: return Optional.empty();)
        return attempt.filter(current -> current.term() == node.status().term())
                .filter(current -> context.nowMicros() < current.endMicros())
                .map(Attempt::target);
        // endregion
    }

    /**
     * Sends TimeoutNow if {@code follower} is the target and has the whole log. Called after each reply to
     * AppendEntries, so the heartbeats make the leader repeat a lost TimeoutNow.
     */
    void sendTimeoutNowIfReady(Address follower) {
        // region 1F (empty in the skeleton)
        if (target().filter(follower::equals).isPresent()
                && node.role() instanceof Leader leader
                && leader.follower(follower).matchIndex() == node.log().lastIndex()) {
            TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                    .setTerm(node.status().term())
                    .setLeader(context.self().text())
                    .build();
            context.call(follower, RaftServiceGrpc.getTimeoutNowMethod(), request, CallOptions.DEFAULT, reply -> {
                node.observeTerm(reply.getTerm());
            });
        }
        // endregion
    }

    // ---- target -----------------------------------------------------------------------------------------------------

    /** Starts an election without a pre-vote, unless the request is stale. */
    TimeoutNowReply handleTimeoutNow(TimeoutNowRequest request) {
        // region 1F: reply to TimeoutNow: start an election at once
        node.observeTerm(request.getTerm());
        if (request.getTerm() == node.status().term()
                && history.latest().voters().contains(context.self())) {
            requestedTerm = request.getTerm() + 1;
            node.startElection();
        }
        return TimeoutNowReply.newBuilder().setTerm(node.status().term()).build();
        // endregion
    }

    /** Whether TimeoutNow has started the election of {@code term}. Voters then ignore that they have a leader. */
    boolean hasRequested(long term) {
        // region 1F (in the skeleton: return false;)
        return term == requestedTerm;
        // endregion
    }
}
