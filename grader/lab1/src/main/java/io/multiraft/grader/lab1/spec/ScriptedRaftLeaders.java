// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.RaftModelTest.REPLY_TIMEOUT;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.lab1.spec.RaftStep.AppendEntries;
import io.multiraft.grader.lab1.spec.RaftStep.CommandSize;
import io.multiraft.grader.lab1.spec.RaftStep.InstallSnapshot;
import io.multiraft.grader.lab1.spec.RaftStep.Leader;
import io.multiraft.grader.lab1.spec.RaftStep.RepeatRequest;
import io.multiraft.grader.lab1.spec.RaftStep.RequestVote;
import io.multiraft.grader.lab1.spec.RaftStep.RequestVoteAndLose;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Plays the peers as candidates and leaders: they send requests to the server under test. */
final class ScriptedRaftLeaders {
    private static final int MAX_NEW_ENTRIES = 3;

    /** A request that a peer has sent to the server. */
    private record Sent(MessageLite request, Text text, Supplier<ScriptedPeer.Call> resend) {}

    private final RaftModelTest test;
    private final JudgedServer n1;
    private final RaftJudge judge;
    private final RaftTestProfile profile;
    private final List<ScriptedRaftPeer> peers;
    private final List<Sent> sent = new ArrayList<>();

    ScriptedRaftLeaders(RaftModelTest test, RaftJudge judge, RaftTestProfile profile) {
        this.test = test;
        this.n1 = test.n1;
        this.judge = judge;
        this.profile = profile;
        this.peers = test.peers;
    }

    private <Q extends MessageLite, R extends MessageLite> R send(
            ScriptedRaftPeer peer, MethodDescriptor<Q, R> rpc, Q request, Parser<R> parser, Text text) {
        test.record(text);
        Supplier<ScriptedPeer.Call> sending =
                () -> test.endpoint(peer.address()).send(SELF, rpc, request);
        ScriptedPeer.Call call = sending.get();
        Supplier<Text> facts = () -> Text.of("raft-spec.no-reply", rpc.getBareMethodName(), REPLY_TIMEOUT / MILLI);
        require(test.runUntil(REPLY_TIMEOUT, () -> judge.hasReplied(call.request())), facts);
        test.run(MILLI);
        sent.add(new Sent(request, text, sending));
        return call.reply(parser).orElseThrow();
    }

    // ==== Elections ==================================================================================================

    private long termOf(ScriptedRaftPeer candidate, int termOffset) {
        return Math.max(candidate.term() + 1, n1.term() + termOffset);
    }

    void requestVote(RequestVote step) {
        ScriptedRaftPeer candidate = step.candidate().from(peers);
        catchUp(candidate, step.missingEntries()); // it adopts the leader's term, so it must choose its own afterwards
        long term = termOf(candidate, step.termOffset());
        RequestVoteRequest request = candidate.startElection(term);
        int votes = step.reachesPeers() ? 1 + votesOfPeers(candidate, request) : 1;
        RequestVoteReply reply = requestVote(candidate, request);
        if (votes + (reply.getVoteGranted() ? 1 : 0) >= n1.majority()) {
            candidate.becomeLeader();
            test.recordResult(Text.of("raft-spec.peer-elected", candidate.name(), term));
        }
        candidate.observeTerm(reply.getTerm());
    }

    void raiseTerms(long term) {
        requestVoteAndLose(peers.get(0), term);
        peers.forEach(peer -> peer.observeTerm(term));
    }

    void requestVoteAndLose(RequestVoteAndLose step) {
        ScriptedRaftPeer candidate = step.candidate().from(peers);
        long wanted = Math.max(0, n1.log().lastIndex() + step.entriesAhead());
        candidate.receiveEntriesUpTo(wanted);
        if (step.hasNewLeader()) {
            leader(new Leader(true, step.candidate(), false)).ifPresent(leader -> {
                appendNewEntries(leader, Math.max(1, missingEntries(leader, wanted)));
                catchUp(candidate, 0);
            });
        } else if (candidate.log().lastIndex() < wanted) {
            leaders().stream().findFirst().ifPresent(leader -> {
                appendNewEntries(leader, missingEntries(leader, wanted));
                catchUp(candidate, (int) Math.max(0, leader.log().lastIndex() - wanted));
            });
        }
        requestVoteAndLose(candidate, termOf(candidate, step.termOffset()));
    }

    private static int missingEntries(ScriptedRaftPeer leader, long wanted) {
        return (int) Math.min(wanted - leader.log().lastIndex(), MAX_NEW_ENTRIES);
    }

    /** The candidate does not win, because all replies to it are lost. */
    void requestVoteAndLose(ScriptedRaftPeer candidate, long term) {
        requestVote(candidate, candidate.startElection(term));
    }

    /** Before its election, a peer may have received some entries of a leader. */
    private void catchUp(ScriptedRaftPeer peer, int missingEntries) {
        leaders().stream().filter(leader -> leader != peer).findFirst().ifPresent(leader -> {
            long last = leader.log().lastIndex();
            replicate(leader, peer, Math.max(0, last - missingEntries));
        });
    }

    private RequestVoteReply requestVote(ScriptedRaftPeer candidate, RequestVoteRequest request) {
        long lastIndex = request.getLastLogIndex();
        Text text = Text.of(
                "raft-spec.asks-for-vote", candidate.name(), request.getTerm(), lastIndex, request.getLastLogTerm());
        RequestVoteReply reply =
                send(candidate, RaftServiceGrpc.getRequestVoteMethod(), request, RequestVoteReply.parser(), text);
        test.recordResult(reply.getVoteGranted() ? Text.of("raft-spec.grants-it") : Text.of("raft-spec.rejects-it"));
        return reply;
    }

    private int votesOfPeers(ScriptedRaftPeer candidate, RequestVoteRequest request) {
        int votes = 0;
        for (ScriptedRaftPeer peer : peers) {
            if (peer != candidate
                    && peer.adopt(RaftSpecification.requestVote(peer.state(), request))
                            .getVoteGranted()) {
                votes++;
            }
        }
        return votes;
    }

    /**
     * The leaders among the peers, the one of the latest term first. A deposed leader may not know that it is deposed.
     */
    private List<ScriptedRaftPeer> leaders() {
        return peers.stream()
                .filter(ScriptedRaftPeer::isLeader)
                .sorted(Comparator.comparing(ScriptedRaftPeer::term).reversed())
                .toList();
    }

    /** The peer that acts as the leader in a step. If there is none, the peers first elect one without n1. */
    private Optional<ScriptedRaftPeer> leader(Leader wanted) {
        List<ScriptedRaftPeer> leaders = leaders();
        if (leaders.isEmpty() || wanted.isNew()) {
            for (int i = 0; i < peers.size(); i++) {
                ScriptedRaftPeer peer = wanted.firstCandidate().plus(i).from(peers);
                if (elect(peer)) {
                    return Optional.of(peer);
                }
            }
        }
        return leaders.stream()
                .skip(wanted.isOldest() ? Math.max(0, leaders.size() - 1) : 0)
                .findFirst();
    }

    /** Lets the peers elect {@code candidate} in a new term, if its log allows it. */
    private boolean elect(ScriptedRaftPeer candidate) {
        long term = 1 + peers.stream().mapToLong(ScriptedRaftPeer::term).max().orElse(0);
        if (1 + votesOfPeers(candidate, candidate.startElection(term)) < n1.majority()) {
            return false;
        }
        candidate.becomeLeader();
        return true;
    }

    // ==== Entries ====================================================================================================

    void fillLog(RaftStep.FillLog step) {
        leader(new Leader(true, new Pick(1), false)).ifPresent(leader -> {
            for (int i = 0; i < step.entries(); i++) {
                leader.append(test.newCommand(CommandSize.SHORT));
            }
            // if the first peer lags, the server completes the majority
            peers.stream()
                    .skip(step.lags() ? 1 : 0)
                    .filter(peer -> peer != leader)
                    .forEach(peer -> replicate(leader, peer, leader.log().lastIndex()));
            long matching = leader.log().commonPrefix(n1.log());
            appendEntries(leader, matching, leader.log().lastIndex() - matching);
            leader.commitUpTo(leader.log().lastIndex());
            appendEntries(leader, leader.log().lastIndex(), 0);
        });
    }

    void appendEntries(AppendEntries step) {
        leader(step.leader()).ifPresent(leader -> appendEntries(leader, step));
    }

    private void appendEntries(ScriptedRaftPeer leader, AppendEntries step) {
        if (profile.hasEntries()) {
            appendNewEntries(leader, step.newEntries());
            if (step.commits()) {
                commit(leader);
            }
        }
        LogModel log = leader.log();
        long last = log.lastIndex();
        long matching = log.commonPrefix(n1.log());
        long wanted = switch (step.prev()) {
            case LAST_MATCH -> matching;
            case BEFORE_LAST_MATCH -> matching - 1;
            case AFTER_LAST_MATCH -> matching + 1;
            case HALFWAY_TO_LAST_MATCH -> matching / 2;
            case LAST_OF_LOG -> last;
            case NONE -> 0;
        };
        long prev = Math.max(0, Math.min(last, wanted));
        long count = switch (step.portion()) {
            case WHOLE -> last - prev;
            case HALF -> (last - prev) / 2;
            case ONE_ENTRY -> Math.min(last - prev, 1);
            case NOTHING -> 0;
        };
        appendEntries(leader, prev, count);
    }

    private void appendEntries(ScriptedRaftPeer leader, long prev, long count) {
        AppendEntriesRequest request = leader.entriesRequest(prev, prev + count);
        Text entries =
                count == 0 ? Text.of("raft-tests.heartbeat") : leader.log().describeEntries(prev + 1, prev + count);
        long prevTerm = request.getPrevLogTerm();
        long commit = request.getLeaderCommit();
        Text text = Text.of("raft-spec.sends-entries", leader.name(), leader.term(), entries, prev, prevTerm, commit);
        AppendEntriesReply reply =
                send(leader, RaftServiceGrpc.getAppendEntriesMethod(), request, AppendEntriesReply.parser(), text);
        test.recordResult(reply.getSuccess() ? Text.of("raft-spec.accepts-this") : Text.of("raft-spec.rejects-this"));
        leader.observeTerm(reply.getTerm());
    }

    /**
     * A new leader looks for the last matching entry, sends everything after it, and commits it. So the server applies
     * its whole log, and each command can be compared.
     */
    void completeLog() {
        ScriptedRaftPeer leader = peers.stream()
                .sorted(Comparator.comparing(
                                (ScriptedRaftPeer peer) -> -peer.log().lastTerm())
                        .thenComparing(peer -> -peer.log().lastIndex()))
                .filter(this::elect)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the peers cannot elect a leader"));
        if (n1.term() > leader.term()) {
            leader.observeTerm(n1.term());
            elect(leader);
        }
        long matching = leader.log().commonPrefix(n1.log());
        if (matching < leader.log().lastIndex()) {
            appendEntries(leader, matching + 1, 0);
        }
        appendEntries(leader, matching, 0);
        if (profile.hasEntries()) {
            appendNewEntries(leader, 1);
            commit(leader);
            appendEntries(leader, matching, leader.log().lastIndex() - matching);
        }
    }

    private void appendNewEntries(ScriptedRaftPeer leader, int count) {
        for (int i = 0; i < count; i++) {
            leader.append(test.newCommand(CommandSize.USUAL));
        }
    }

    /** A leader copies its log to the other peers, and commits it if a majority has it even without n1. */
    private void commit(ScriptedRaftPeer leader) {
        ServerState state = leader.state();
        long last = state.log().lastIndex();
        int copies = 1;
        for (ScriptedRaftPeer peer : peers) {
            if (peer != leader && replicate(leader, peer, last)) {
                copies++;
            }
        }
        if (peers.size() == 1 && n1.term() == state.term() && n1.log().matches(last, state.term())) {
            copies++; // in a group of two, there is no majority without n1
        }
        if (copies >= n1.majority() && state.log().lastTerm() == state.term()) {
            leader.commitUpTo(last);
        }
    }

    /** A leader copies the first {@code count} entries of its log to another peer; false if the peer rejects them. */
    private static boolean replicate(ScriptedRaftPeer leader, ScriptedRaftPeer peer, long count) {
        return peer.adopt(RaftSpecification.appendEntries(peer.state(), leader.entriesRequest(0, count)))
                .getSuccess();
    }

    // ==== Snapshots and repeated requests ============================================================================

    void installSnapshot(InstallSnapshot step) {
        leader(step.leader()).ifPresent(leader -> installSnapshot(leader, step));
    }

    private void installSnapshot(ScriptedRaftPeer leader, InstallSnapshot step) {
        appendNewEntries(leader, step.newEntries());
        commit(leader);
        long index = leader.state().commitIndex() - step.lag();
        if (index <= 0) {
            return;
        }
        LogModel log = leader.log().prefix(index);
        List<SnapshotRecord> records = CommandList.ofLog(log).records();
        long next = Math.min(judge.chunkRules().nextOffset(), records.size() - 1);
        int offset = (int)
                switch (step.offset()) {
                    case EXPECTED -> next;
                    case START -> 0;
                    case TOO_HIGH -> Math.min(next + 2, records.size() - 1);
                    case TOO_LOW -> next / 2;
                };
        int end = offset + Math.min(records.size() - offset, step.maxRecords());
        InstallSnapshotRequest chunk =
                leader.chunkRequest(index, records, offset, end).build();
        judge.chunkRules().learnCommittedLog(log);
        Text sentRecords = chunk.getDone()
                ? Text.of("raft-spec.last-records", offset, end - 1)
                : Text.of("raft-spec.records", offset, end - 1);
        Text text =
                Text.of("raft-spec.sends-chunk", leader.name(), chunk.getTerm(), sentRecords, index, log.lastTerm());
        InstallSnapshotReply reply =
                send(leader, RaftServiceGrpc.getInstallSnapshotMethod(), chunk, InstallSnapshotReply.parser(), text);
        test.recordResult(Text.of("raft-spec.replies-to-chunk", RaftChunkRules.describe(reply)));
        leader.observeTerm(reply.getTerm());
    }

    void repeatRequest(RepeatRequest step) {
        if (sent.isEmpty()) {
            return;
        }
        int back = Math.min(sent.size() - 1, step.back());
        Sent old = sent.get(sent.size() - 1 - back);
        if (old.request() instanceof InstallSnapshotRequest chunk) {
            judge.chunkRules().learnCommittedLog(committedLog(chunk.getLastIncludedIndex()));
        }
        test.record(Text.of("raft-spec.request-repeated", old.text()));
        ScriptedPeer.Call call = old.resend().get();
        test.runUntil(REPLY_TIMEOUT, () -> judge.hasReplied(call.request()));
        test.run(MILLI);
    }

    private LogModel committedLog(long index) {
        return peers.stream()
                .filter(peer -> peer.state().commitIndex() >= index)
                .findFirst()
                .map(peer -> peer.log().prefix(index))
                .orElseThrow();
    }
}
