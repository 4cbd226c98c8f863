// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.spec.JudgedServer.ReplyCheck;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Compares the server under test, {@code n1}, with {@link RaftSpecification}. Before the server handles a message, the
 * judge computes the permitted replies and the next state. (If several next states are permitted, the reply shows which
 * one the server has chosen.) After each event it compares the server's status, its messages, and what it has told its
 * service.
 *
 * <p>The specification leaves some things open: when exactly a timer fires, when a leader sends entries, when it
 * commits them. In these cases, the judge accepts what the server does, within the limits that the handout sets.
 *
 * <p>This class hands each event to the rules that it concerns.
 */
final class RaftJudge implements Observer {
    private final JudgedServer n1;
    private final RaftLeaderRules leaderRules;
    private final RaftCommitRules commitRules;
    private final RaftElectionRules electionRules;
    private final RaftLogRules logRules;
    private final RaftSnapshotRules snapshotRules;
    private final RaftChunkRules chunkRules;
    private final Consumer<RaftStatus> onStatus;

    /** For each request that the server has not answered yet, the function that will check its reply. */
    private final Map<Message, Consumer<Message>> replyChecks = new HashMap<>();

    /** The unanswered request whose reply will show which of several permitted states is next; null if none. */
    private Message undecided;

    private final Set<Message> repliedTo = new HashSet<>();

    /**
     * Creates a judge.
     *
     * @param checksWrites whether to check that an append writes only the new entries
     * @param onStatus gets each status before it is judged
     */
    RaftJudge(JudgedServer n1, boolean checksWrites, Consumer<RaftStatus> onStatus) {
        this.n1 = n1;
        this.onStatus = onStatus;
        this.leaderRules = new RaftLeaderRules(n1);
        this.commitRules = new RaftCommitRules(n1, leaderRules);
        this.electionRules = new RaftElectionRules(n1, leaderRules, commitRules);
        this.logRules = new RaftLogRules(n1, electionRules, commitRules, checksWrites);
        this.snapshotRules = new RaftSnapshotRules(n1, electionRules, leaderRules);
        this.chunkRules = new RaftChunkRules(n1, electionRules, commitRules);
    }

    /** Whether the server has replied to {@code request}. */
    boolean hasReplied(Message request) {
        return repliedTo.contains(request);
    }

    RaftSnapshotRules snapshotRules() {
        return snapshotRules;
    }

    RaftChunkRules chunkRules() {
        return chunkRules;
    }

    /** Whether the server is the leader, and only a message may change this during the next {@code micros}. */
    boolean mustRemainLeaderFor(long micros) {
        return n1.role() == Role.LEADER && !leaderRules.hasLostMajorityAt(n1.nowMicros() + micros);
    }

    // ==== Boot and crash =============================================================================================

    @Override
    public void onBoot(SimNode booted) {
        electionRules.onBoot();
    }

    @Override
    public void onCrash(SimNode crashed) {
        n1.crashes();
        undecided = null;
        replyChecks.clear();
        electionRules.onCrash();
        commitRules.onCrash();
        chunkRules.onCrash();
    }

    /** Called when the server has started, and its state machine knows what it had applied before the crash. */
    void afterBoot() {
        n1.become(n1.state().withCommitIndex(n1.server().appliedCommands().size()));
        observe();
        n1.hasRestarted();
    }

    // ==== After each event ===========================================================================================

    @Override
    public void afterDurabilityBarrier(SimNode released) {
        if (!n1.isRestarting()) {
            observe();
        }
    }

    /** Compares the server's status with the specification. */
    void observe() {
        Optional<RaftStatus> current = n1.server().status();
        if (undecided != null || current.isEmpty()) {
            return;
        }
        RaftStatus status = current.get();
        onStatus.accept(status);
        electionRules.checkStatus(status);
        commitRules.checkStateMachine(chunkRules.rulesOfCollecting());
        logRules.checkStatus(status, chunkRules.installedIndex());
        commitRules.checkCommitIndex(status);
        commitRules.checkApplied(status);
        electionRules.checkTimers();
        if (n1.role() == Role.LEADER) {
            leaderRules.checkHeartbeats();
        }
        n1.hasHandledEvent();
    }

    // ==== Requests and replies that the server receives ==============================================================

    @Override
    public void onDeliver(Message message) {
        observe();
        electionRules.onMessage();
        if (message.isReply()) {
            if (!n1.ignores(message)) {
                receiveReply(message);
            }
            return;
        }
        ReplyCheck expected = switch (message.methodName()) {
            case "RequestVote" -> electionRules.receiveVoteRequest(message, message.parse(RequestVoteRequest.parser()));
            case "AppendEntries" ->
                logRules.receiveAppendEntries(message, message.parse(AppendEntriesRequest.parser()));
            default -> {
                logRules.allowAnyWrites();
                yield chunkRules.receiveChunk(message, message.parse(InstallSnapshotRequest.parser()));
            }
        };
        replyChecks.put(message, expected.check());
        if (expected.decidesState()) {
            undecided = message;
        }
    }

    private void receiveReply(Message message) {
        String sender = message.from().text();
        switch (message.methodName()) {
            case "RequestVote" -> {
                long term = message.request().parse(RequestVoteRequest.parser()).getTerm();
                electionRules.receiveVote(sender, term, message.parse(RequestVoteReply.parser()));
            }
            case "AppendEntries" -> {
                AppendEntriesReply reply = message.parse(AppendEntriesReply.parser());
                AppendEntriesRequest request = message.request().parse(AppendEntriesRequest.parser());
                electionRules.adoptTerm(reply.getTerm());
                if (leaderRules.acceptReply(message, request.getTerm())) {
                    if (reply.getSuccess()) {
                        leaderRules.recordMatch(sender, request.getPrevLogIndex() + request.getEntriesCount());
                    } else {
                        leaderRules.recordRejection(sender);
                    }
                }
            }
            default ->
                snapshotRules.receiveReply(
                        message,
                        message.request().parse(InstallSnapshotRequest.parser()),
                        message.parse(InstallSnapshotReply.parser()));
        }
    }

    // ==== Requests and replies that the server sends =================================================================

    @Override
    public void onSend(Message message) {
        if (message.isReply()) {
            Consumer<Message> check = replyChecks.remove(message.request());
            if (message.request() == undecided) {
                undecided = null;
            }
            if (check != null) {
                check.accept(message);
            }
            if (message.methodName().equals("AppendEntries")
                    && message.parse(AppendEntriesReply.parser()).getSuccess()) {
                chunkRules.onEntriesAccepted();
            }
            repliedTo.add(message.request());
            return;
        }
        observe();
        leaderRules.onRequestTo(message.to().text());
        switch (message.methodName()) {
            case "RequestVote" -> electionRules.checkSentVoteRequest(message.parse(RequestVoteRequest.parser()));
            case "AppendEntries" ->
                leaderRules.checkSentAppendEntries(message.to().text(), message.parse(AppendEntriesRequest.parser()));
            case "PreVote" ->
                throw JudgedServer.violation(Property.PROTOCOL, Text.of("raft-optional.pre-vote-without-option"));
            default ->
                snapshotRules.checkSentChunk(message.to().text(), message.parse(InstallSnapshotRequest.parser()));
        }
    }
}
