// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.TimeoutNowReply;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.util.List;
import java.util.Optional;

/** The steps of a {@link Script} in which a peer calls n1: as a candidate, or as a leader. */
final class ScriptedRequests {
    private static final Limit ELECTION_DELAY = new Limit("1F.6", 25, Limit.Unit.MILLIS);

    private final OptionalStepsModelTest test;
    private final ScriptedServer n1;
    private final ScriptedReplies replies;
    private final PreVoteRules preVote;
    private final TransferRules transfer;

    /** The latest scripted leader. Its log begins with a part of that of n1. Its term is 0 until there is one. */
    private ScriptedRaftPeer leader = new ScriptedRaftPeer(SELF, LogModel.EMPTY);

    private boolean isAfterStaleTimeoutNow;
    private boolean hasLastSentSnapshot;

    /** A heartbeat of the first scripted leader; null until there is one. */
    private AppendEntriesRequest firstHeartbeat;

    ScriptedRequests(OptionalStepsModelTest test, ScriptedReplies replies, PreVoteRules preVote) {
        this.test = test;
        this.replies = replies;
        this.n1 = test.n1;
        this.preVote = preVote;
        this.transfer = test.transfer;
    }

    /** Whether n1 has just received a TimeoutNow of an earlier term. */
    boolean isAfterStaleTimeoutNow() {
        return isAfterStaleTimeoutNow;
    }

    /** Whether the latest request of a scripted leader was a snapshot. */
    boolean hasLastSentSnapshot() {
        return hasLastSentSnapshot;
    }

    void ask(Peer.CandidateRequest ask) {
        RaftStatus before = n1.status();
        long term = before.term() + ask.candidate().termsAhead();
        // nobody has more entries of a term than its leader
        boolean endsInOwnTerm = n1.ledTerm > 0 && n1.log.lastTerm() == n1.ledTerm;
        long lastIndex = Math.max(0, n1.log.lastIndex() + Math.min(ask.entriesAhead(), endsInOwnTerm ? 0 : 1));
        long lastTerm = Math.max(Math.min(lastIndex, 1), n1.log.term(Math.min(lastIndex, n1.log.lastIndex())));
        if (term < Math.max(1, lastTerm) || n1.isSoleVoter()) {
            return;
        }
        Address peer = test.sender(ask.candidate().sender());
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(term)
                .setCandidate(peer.text())
                .setLastLogIndex(lastIndex)
                .setLastLogTerm(lastTerm)
                .setLeadershipTransfer(ask.ballot() == Script.Ballot.VOTE_FOR_TRANSFER)
                .build();
        MethodDescriptor<RequestVoteRequest, RequestVoteReply> rpc = ask.ballot() == Script.Ballot.PRE_VOTE
                ? RaftServiceGrpc.getPreVoteMethod()
                : RaftServiceGrpc.getRequestVoteMethod();
        preVote.recordTerm(ask.ballot() == Script.Ballot.PRE_VOTE ? 0 : term);
        long sentAt = n1.now();
        RequestVoteReply reply = call(peer, rpc, request, RequestVoteReply.parser(), FieldText.of(request));
        preVote.checkReply(ask.ballot(), request, reply, before, sentAt);
    }

    void lead(Optional<MemberChange> missed, Peer.LeaderRequest lead) {
        replies.fallSilent();
        if (n1.isSoleVoter()) {
            return;
        }
        if (lead.lacking() > 0 || leader.term() != n1.status().term() || leader.term() == 0) {
            electLeader(lead);
        }
        long prevIndex = leader.log().lastIndex();
        Members known = n1.membersAt(prevIndex);
        Optional<Members> committed = missed.flatMap(change -> append(change, known));
        Members before = committed.orElse(known);
        Optional<Members> after = lead.change().flatMap(change -> append(change, before));
        for (int i = 0; i < lead.commands(); i++) {
            leader.append(test.newCommand());
        }
        long lastIndex = leader.log().lastIndex();
        leader.commitUpTo(lead.commits() ? lastIndex : after.isPresent() ? before.index() : 0);
        Text news = Text.concat(describe(missed, committed), describe(lead.change(), after));
        long sentAt = n1.now();
        hasLastSentSnapshot = lead.isSnapshot() && lastIndex > test.committedIndex();
        boolean isAccepted =
                hasLastSentSnapshot ? sendSnapshot(after.orElse(before), news) : sendEntries(prevIndex, news);
        require(
                isAccepted,
                () -> Text.of("raft-optional.leader-rejected", leader.address(), leader.term())
                        .breaking(rulesOfRequest(leader.address(), hasLastSentSnapshot ? "1D.5" : "1B.4")));
        if (lastIndex > prevIndex) {
            n1.log = leader.log();
        }
        preVote.recordTerm(leader.term());
        preVote.recordLeader(leader.term(), sentAt);
    }

    /** The new leader has all committed entries. */
    private void electLeader(Peer.LeaderRequest lead) {
        long lastIndex = Math.max(test.committedIndex(), n1.log.lastIndex() - lead.lacking());
        leader = new ScriptedRaftPeer(
                test.sender(lead.sender()), n1.log.prefix(Math.min(lastIndex, n1.log.lastIndex())));
        leader.startElection(n1.status().term() + 1);
        leader.becomeLeader();
        if (firstHeartbeat == null) {
            firstHeartbeat = leader.entriesRequest(0, 0);
        }
    }

    /** The leader appends {@code change} if it can make it; returns the resulting members. */
    private Optional<Members> append(MemberChange change, Members before) {
        Optional<Members> after = before.after(change, leader.log().lastIndex() + 1)
                .filter(members ->
                        !members.votersExcept(SELF).isEmpty() || before.voters().contains(leader.address()));
        after.ifPresent(leader::append);
        return after;
    }

    private static Text describe(Optional<MemberChange> change, Optional<Members> result) {
        if (result.isEmpty()) {
            return Text.EMPTY;
        }
        return Text.of(
                "raft-optional.with-change", result.get().index(), OptionalStepsHarness.nameOf(change.orElseThrow()));
    }

    private boolean sendEntries(long prevIndex, Text news) {
        AppendEntriesRequest request =
                leader.entriesRequest(prevIndex, leader.log().lastIndex());
        Text content = Text.concat(
                Text.of(
                        "raft-optional.entries",
                        leader.term(),
                        request.getEntriesCount(),
                        prevIndex,
                        request.getLeaderCommit()),
                news);
        return call(
                        leader.address(),
                        RaftServiceGrpc.getAppendEntriesMethod(),
                        request,
                        AppendEntriesReply.parser(),
                        content)
                .getSuccess();
    }

    /** The state is invented. No oracle can object, because n1 never applies the entries that it replaces. */
    private boolean sendSnapshot(Members members, Text news) {
        long index = leader.log().lastIndex();
        InstallSnapshotRequest.Builder request =
                leader.chunkRequest(index, List.of(RaftHarness.inventedState(index)), 0, 1);
        if (members.index() > 0) {
            request.setMembers(members.toMessage());
        }
        Text content = Text.concat(Text.of("raft-optional.snapshot", leader.term(), index), news);
        return call(
                        leader.address(),
                        RaftServiceGrpc.getInstallSnapshotMethod(),
                        request.build(),
                        InstallSnapshotReply.parser(),
                        content)
                .getDone();
    }

    /** The first scripted leader does not know that n1 is in a newer term. */
    void staleHeartbeat() {
        if (firstHeartbeat != null && firstHeartbeat.getTerm() < n1.status().term()) {
            call(
                    new Address(firstHeartbeat.getLeader()),
                    RaftServiceGrpc.getAppendEntriesMethod(),
                    firstHeartbeat,
                    AppendEntriesReply.parser(),
                    FieldText.of(firstHeartbeat));
        }
    }

    void timeoutNow(boolean isStale) {
        long term = n1.status().term() - (isStale ? 1 : 0);
        if (term < 1
                || (!isStale && (term != leader.term() || leader.log().lastIndex() < n1.log.lastIndex()))
                || n1.isSoleVoter()) {
            return;
        }
        Address sender = isStale ? test.sender(2) : leader.address();
        if (!isStale) {
            transfer.recordTimeoutNow(term);
        }
        isAfterStaleTimeoutNow = isStale;
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setTerm(term)
                .setLeader(sender.text())
                .build();
        call(sender, RaftServiceGrpc.getTimeoutNowMethod(), request, TimeoutNowReply.parser(), FieldText.of(request));
        boolean hasCampaigned = test.run(ELECTION_DELAY.value(), () -> preVote.electionTerm() > term && !isStale);
        isAfterStaleTimeoutNow = false;
        require(
                hasCampaigned || isStale || !n1.isVoter(),
                () -> Text.of("raft-optional.timeout-now-ignored", sender, term));
        if (!hasCampaigned && !isStale) {
            transfer.forgetTimeoutNow();
        }
    }

    /** The rules for a request that n1 has not handled. It may have looked at its members, which it must not do. */
    private String[] rulesOfRequest(Address sender, String usual) {
        return n1.involvesNonVoter(sender) ? new String[] {"1G.11", usual} : new String[] {usual};
    }

    private <Q extends MessageLite, R extends MessageLite> R call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, Parser<R> parser, Object content) {
        String method = rpc.getBareMethodName();
        test.record(Text.of("raft-optional.sends", peer, method, content));
        ScriptedPeer.Call call = test.endpoint(peer).send(SELF, rpc, request);
        // the rules about time pause, because they do not know about this request yet
        test.simulation.runUntil(
                n1.now() + RaftLimits.REPLY_DELAY.value() + OptionalStepsModelTest.MOMENT,
                () -> call.reply(parser).isPresent());
        R reply = call.reply(parser).orElse(null);
        String rule = switch (method) {
            case "PreVote" -> "1E.3";
            case "TimeoutNow" -> "1F.6";
            default -> "1A.7";
        };
        require(
                reply != null,
                () -> Text.of("raft-optional.no-reply", method, peer).breaking(rulesOfRequest(peer, rule)));
        test.recordResult(Text.of("raft-optional.replies", FieldText.of((com.google.protobuf.Message) reply)));
        return reply;
    }
}
