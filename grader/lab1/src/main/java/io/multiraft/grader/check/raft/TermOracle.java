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
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Checks the terms of all servers, and that stale requests are rejected. */
final class TermOracle extends RaftOracle {
    private final ObservedGroup group;
    private final ReportedStatus status;
    private final PerServer<Server> servers = new PerServer<>(Server::new);

    private static final class Server {
        long highestTerm;

        /** The highest term in messages that were sent before the server's term was on disk. */
        long highestTermBeforeFsync;

        /** The latest term whose leader it has been or has heard from. */
        long termWithLeader = -1;

        /** Null before its first message. */
        Message lastMessage;

        /** Null if it has followed none since its boot. */
        FollowedLeader lastFollowed;
    }

    /** The leader of {@code term}, to which a server has replied in this term. */
    private record FollowedLeader(long term, String leader, long event) {}

    TermOracle(ObservedGroup group, ReportedStatus status) {
        this.status = status;
        this.group = group;
    }

    /** The servers that have sent a message with a term newer than {@code term}. */
    List<Address> serversAfter(long term) {
        return servers.matching(server -> Math.max(server.highestTerm, server.highestTermBeforeFsync) > term);
    }

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        checkNewTerm(message, request.getTerm());
        recordTerm(message, request.getTerm());
    }

    @Override
    void onSentAsLeader(Message message, long term) {
        recordTerm(message, term);
        servers.of(message.from()).termWithLeader = term;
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
            Server server = servers.of(message.from());
            server.termWithLeader = reply.getTerm();
            server.lastFollowed = new FollowedLeader(request.getTerm(), request.getLeader(), message.sentEvent());
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        checkReply(message, request.getTerm(), reply.getTerm(), reply.getDone());
        if (reply.getTerm() == request.getTerm()) {
            servers.of(message.from()).termWithLeader = reply.getTerm();
        }
    }

    /** The only member of a group leads without sending anything. */
    private boolean knowsLeader(Address server, long term) {
        return servers.of(server).termWithLeader == term
                || !group.leaderMembers().from(server, term, 0).isEmpty();
    }

    /** A server that has replied to the leader of a term can only become a candidate in a higher term. */
    private void checkNewTerm(Message message, long term) {
        FollowedLeader followed = servers.of(message.from()).lastFollowed;
        Supplier<Text> facts =
                () -> Text.of("raft.candidate-keeps-term", message.from(), term, followed.leader(), followed.event());
        Violation.require(followed == null || followed.term() != term, Property.PROTOCOL, facts);
    }

    private void checkReply(Message message, long requestTerm, long replyTerm, boolean accepted) {
        recordTerm(message, replyTerm);
        Supplier<Text> termNotAdopted = () -> status.narrow(
                message.from(),
                Text.of("raft.term-not-adopted", message.from(), message.methodName(), requestTerm, replyTerm),
                reported -> reported.getTerm() < requestTerm ? "1A.6" : "1A.7");
        Violation.require(replyTerm >= requestTerm, Property.MONOTONICITY, termNotAdopted);
        Supplier<Text> acceptsOlderTerm =
                () -> Text.of("raft.accepts-older-term", message.from(), replyTerm, message.methodName(), requestTerm)
                        .breaking(message.methodName().equals("InstallSnapshot") ? "1D.3" : "1A.8");
        Violation.require(!accepted || replyTerm == requestTerm, Property.PROTOCOL, acceptsOlderTerm);
    }

    private void recordTerm(Message message, long term) {
        Address node = message.from();
        Server server = servers.of(node);
        long before = server.highestTerm;
        if (term < before) {
            Message last = Objects.requireNonNullElse(server.lastMessage, message);
            Text action = message.isReply()
                    ? Text.of("raft.replies-with-term", node, term)
                    : Text.of("raft.sends-in-term", node, message.methodName(), term);
            String ruleOfMessage = message.isReply() ? "1A.7" : "1A.13";
            throw new Violation(
                    Property.MONOTONICITY,
                    last.senderIncarnation() == message.senderIncarnation()
                            ? status.narrow(
                                    node,
                                    Text.of("raft.term-decreased", action, before, last.sentEvent()),
                                    reported -> reported.getTerm() < before ? "1A.8" : ruleOfMessage)
                            : Text.of("raft.term-lost", action, before, last.sentEvent()));
        }
        server.lastMessage = message;
        if (message.sentBeforeFsync()) {
            server.highestTermBeforeFsync = Math.max(server.highestTermBeforeFsync, term);
        } else {
            server.highestTerm = term;
        }
    }

    @Override
    void afterDurabilityBarrier(SimNode node) {
        Server server = servers.of(node.address());
        server.highestTerm = Math.max(server.highestTerm, server.highestTermBeforeFsync);
    }

    @Override
    void onCrash(SimNode node) {
        Server server = servers.of(node.address());
        server.lastFollowed = null;
        server.highestTermBeforeFsync = 0;
    }
}
