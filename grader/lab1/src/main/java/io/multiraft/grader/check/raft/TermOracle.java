// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.Map;

/** Checks the terms of all servers, the commit indices that leaders announce, and that stale requests are rejected. */
final class TermOracle extends RaftOracle {
    private final Map<Address, Long> highestTerm = new HashMap<>();

    /** By sender: the highest term in messages that were sent before the sender's term was on disk. */
    private final Map<Address, Long> highestTermBeforeFsync = new HashMap<>();

    /** A follower of the leader of {@code term}. */
    private record Follower(long term, Address address) {}

    /**
     * The highest commit index that a leader has announced to each follower. A leader may limit leaderCommit to the
     * last index that the request covers. So leaderCommit may decrease after the leader has decremented nextIndex.
     */
    private final Map<Follower, Long> leaderCommits = new HashMap<>();

    /** The leader of {@code term}, to which a server has replied in this term. */
    private record FollowedLeader(long term, String leader) {}

    private final Map<Address, FollowedLeader> lastFollowed = new HashMap<>();

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        checkNewTerm(message, request.getTerm());
        recordTerm(message, request.getTerm(), "sends RequestVote in term ");
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        recordTerm(message, request.getTerm(), "sends AppendEntries in term ");
        long highest = leaderCommits.merge(
                new Follower(request.getTerm(), message.to()), request.getLeaderCommit(), Math::max);
        Violation.unless(
                request.getLeaderCommit() >= Math.min(highest, request.getPrevLogIndex()),
                Property.MONOTONICITY,
                () -> message.from() + ", the leader of term " + request.getTerm() + ", announces commit index "
                        + request.getLeaderCommit() + " to " + message.to() + " after it had announced " + highest
                        + ".");
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        recordTerm(message, request.getTerm(), "sends InstallSnapshot in term ");
    }

    @Override
    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        checkReply(message, request.getTerm(), reply.getTerm(), reply.getVoteGranted());
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        checkReply(message, request.getTerm(), reply.getTerm(), reply.getSuccess());
        if (reply.getTerm() == request.getTerm()) {
            lastFollowed.put(message.from(), new FollowedLeader(request.getTerm(), request.getLeader()));
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        checkReply(message, request.getTerm(), reply.getTerm(), reply.getDone());
    }

    /** A server that has replied to the leader of a term can only become a candidate in a higher term. */
    private void checkNewTerm(Message message, long term) {
        FollowedLeader followed = lastFollowed.get(message.from());
        Violation.unless(
                followed == null || followed.term() != term,
                Property.PROTOCOL,
                () -> message.from() + " requests votes in term " + term + ", but it has already replied to "
                        + followed.leader() + ", the leader of this term. Candidates 1: increment the current term.");
    }

    private void checkReply(Message message, long requestTerm, long replyTerm, boolean accepted) {
        recordTerm(message, replyTerm, "replies with term ");
        Violation.unless(
                replyTerm >= requestTerm,
                Property.MONOTONICITY,
                () -> message.from() + " replies to " + message.methodName() + " of term " + requestTerm + " with term "
                        + replyTerm + ". It must adopt the higher term first.");
        Violation.unless(
                !accepted || replyTerm == requestTerm,
                Property.PROTOCOL,
                () -> message.from() + " is in term " + replyTerm + " and accepts " + message.methodName() + " of term "
                        + requestTerm + ". It must reject a request of an older term.");
    }

    private void recordTerm(Message message, long term, String action) {
        Address node = message.from();
        long before = highestTerm.getOrDefault(node, 0L);
        Violation.unless(
                term >= before,
                Property.MONOTONICITY,
                () -> node + " " + action + term + ", but it was already in term " + before + ".");
        if (message.sentBeforeFsync()) {
            highestTermBeforeFsync.merge(node, term, Math::max);
        } else {
            highestTerm.put(node, term);
        }
    }

    @Override
    void afterDurabilityBarrier(SimNode node) {
        Long term = highestTermBeforeFsync.remove(node.address());
        if (term != null) {
            highestTerm.merge(node.address(), term, Math::max);
        }
    }

    @Override
    void onCrash(SimNode node) {
        lastFollowed.remove(node.address());
        highestTermBeforeFsync.remove(node.address());
    }
}
