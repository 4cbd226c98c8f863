// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Checks the terms of all servers, and that stale requests are rejected. */
final class TermOracle extends RaftOracle {
    private final ObservedGroup group;
    private final Map<Address, Long> highestTerm = new HashMap<>();
    private final Map<Address, Message> lastMessages = new HashMap<>();

    /** By sender: the highest term in messages that were sent before the sender's term was on disk. */
    private final Map<Address, Long> highestTermBeforeFsync = new HashMap<>();

    /** By server: the latest term whose leader it has been or has heard from. */
    private final Map<Address, Long> termsWithLeader = new HashMap<>();

    /** The leader of {@code term}, to which a server has replied in this term. */
    private record FollowedLeader(long term, String leader, long event) {}

    private final Map<Address, FollowedLeader> lastFollowed = new HashMap<>();

    TermOracle(ObservedGroup group) {
        this.group = group;
    }

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        checkNewTerm(message, request.getTerm());
        recordTerm(message, request.getTerm());
    }

    @Override
    void onSentAsLeader(Message message, long term) {
        recordTerm(message, term);
        termsWithLeader.put(message.from(), term);
    }

    @Override
    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        // end of §6: a server that knows a leader may ignore candidates
        boolean mayIgnore = !reply.getVoteGranted() && knowsLeader(message.from(), reply.getTerm());
        checkReply(message, mayIgnore ? reply.getTerm() : request.getTerm(), reply.getTerm(), reply.getVoteGranted());
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        checkReply(message, request.getTerm(), reply.getTerm(), reply.getSuccess());
        if (reply.getTerm() == request.getTerm()) {
            termsWithLeader.put(message.from(), reply.getTerm());
            lastFollowed.put(
                    message.from(), new FollowedLeader(request.getTerm(), request.getLeader(), message.sentEvent()));
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        checkReply(message, request.getTerm(), reply.getTerm(), reply.getDone());
        if (reply.getTerm() == request.getTerm()) {
            termsWithLeader.put(message.from(), reply.getTerm());
        }
    }

    /** The only member of a group leads without sending anything. */
    private boolean knowsLeader(Address server, long term) {
        return termsWithLeader.getOrDefault(server, -1L) == term
                || !group.leaderMembers().from(server, term, 0).isEmpty();
    }

    /** A server that has replied to the leader of a term can only become a candidate in a higher term. */
    private void checkNewTerm(Message message, long term) {
        FollowedLeader followed = lastFollowed.get(message.from());
        Supplier<Text> facts =
                () -> Text.of("raft.candidate-keeps-term", message.from(), term, followed.leader(), followed.event());
        Violation.require(followed == null || followed.term() != term, Property.PROTOCOL, facts);
    }

    private void checkReply(Message message, long requestTerm, long replyTerm, boolean accepted) {
        recordTerm(message, replyTerm);
        Supplier<Text> termNotAdopted =
                () -> Text.of("raft.term-not-adopted", message.from(), message.methodName(), requestTerm, replyTerm);
        Violation.require(replyTerm >= requestTerm, Property.MONOTONICITY, termNotAdopted);
        Supplier<Text> acceptsOlderTerm =
                () -> Text.of("raft.accepts-older-term", message.from(), replyTerm, message.methodName(), requestTerm);
        Violation.require(!accepted || replyTerm == requestTerm, Property.PROTOCOL, acceptsOlderTerm);
    }

    private void recordTerm(Message message, long term) {
        Address node = message.from();
        long before = highestTerm.getOrDefault(node, 0L);
        if (term < before) {
            Message last = lastMessages.getOrDefault(node, message);
            Text action = message.isReply()
                    ? Text.of("raft.replies-with-term", node, term)
                    : Text.of("raft.sends-in-term", node, message.methodName(), term);
            throw new Violation(
                    Property.MONOTONICITY,
                    last.senderIncarnation() == message.senderIncarnation()
                            ? Text.of("raft.term-decreased", action, before, last.sentEvent())
                            : Text.of("raft.term-lost", action, before, last.sentEvent()));
        }
        lastMessages.put(node, message);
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
