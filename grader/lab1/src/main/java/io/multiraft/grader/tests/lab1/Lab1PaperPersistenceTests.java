// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.logWithTerms;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectLastEntry;
import static io.multiraft.grader.tests.lab1.LeaderChecks.commit;
import static io.multiraft.grader.tests.lab1.LeaderChecks.expectCommitted;
import static io.multiraft.grader.tests.lab1.LeaderChecks.propose;

import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;

/**
 * Tests for the persistent state of the Raft paper: what a server must write to stable storage before it replies
 * (Figure 2). When {@code n1} restarts, only its storage survives.
 */
@Order(4)
final class Lab1PaperPersistenceTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(100);

    private static final Text TERM = Text.of("raft-tests.must-save-term");
    private static final Text VOTE = Text.of("raft-tests.must-save-vote");
    private static final Text LOG = Text.of("raft-tests.must-save-log");

    // ---- term and vote --------------------------------------------------------------------------------------------

    @Graded(step = "1C", points = 1, rules = "1C.1")
    void aServerDoesNotVoteTwiceInATermEvenIfItRestarts(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        long term = randomTerm(n1);
        // n1 knows the first term before it votes, so this vote is not saved together with a new term
        n1.receiveDenialInTerm(term, n1.awaitElection());
        n1.run(Duration.ofMillis(5));
        for (int round = 0; round < 10; round++) {
            List<Integer> candidates = new ArrayList<>(List.of(2, 3, 4, 5));
            expectVoteGranted(
                    n1,
                    peer(candidates.remove(n1.random().nextInt(candidates.size())))
                            .inTerm(term));
            for (int restarts = 1; restarts <= 2; restarts++) {
                for (int i = 0; i < restarts; i++) {
                    restart(n1);
                }
                expectVoteDenied(
                        n1,
                        peer(candidates.remove(n1.random().nextInt(candidates.size())))
                                .inTerm(term));
            }
            if (n1.random().nextBoolean()) {
                restart(n1); // so the first request after a restart is not always one to deny
            }
            term += n1.random().nextInt(1, 4);
        }
        // following the leader of a term must not erase the saved vote of that term
        expectVoteGranted(n1, peer(N2).inTerm(term));
        n1.receive(peer(N2).inTerm(term).heartbeat());
        restart(n1);
        expectVoteDenied(n1, peer(N3).inTerm(term));
    }

    @Graded(step = "1C", points = 1, rules = "1C.1 1C.2")
    void aServerDoesNotReturnToAnOlderTermWhenItRestarts(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        long term = randomTerm(n1);
        n1.receive(peer(N2).inTerm(term).heartbeat());
        restart(n1);
        expectVoteDenied(n1, peer(N3).inTerm(term - 1), /* currentTerm= */ term);
        AppendEntriesReply reply = n1.receive(peer(N3).inTerm(term - 1).heartbeat());
        Text facts =
                Text.of("raft-tests.older-leader-after-restart", term, reply.getSuccess(), reply.getTerm(), term - 1);
        n1.require(!reply.getSuccess() && reply.getTerm() == term, Property.DURABILITY, TERM, facts);
        expectVoteGranted(n1, peer(N3).inTerm(term + 2)); // in the term of its leader, n1 need not vote for anybody
        long newerTerm = term + n1.random().nextInt(10, 30);
        n1.receiveDenialInTerm(newerTerm, n1.awaitElection());
        n1.run(Duration.ofMillis(5));
        restart(n1);
        expectVoteDenied(n1, peer(N2).inTerm(newerTerm - 1), /* currentTerm= */ newerTerm);
    }

    @Graded(step = "1C", points = 1, rules = "1C.1")
    void aCandidateThatRestartsRemembersTheVoteForItself(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        for (int round = 0; round < 3; round++) {
            long term = n1.awaitElection().request().getTerm();
            if (round == 1) {
                n1.receive(peer(N3).inTerm(term).heartbeat()); // n1 has lost, but it has still voted
            }
            restart(n1);
            expectVoteDenied(n1, peer(N2).inTerm(term));
            if (term > 1) { // no candidate has the term 0
                expectVoteDenied(n1, peer(N3).inTerm(term - 1), /* currentTerm= */ term);
            }
            long next = n1.awaitElection().request().getTerm();
            Text facts = Text.of("raft-tests.election-after-restart", term, next);
            n1.require(next == term + 1, Property.DURABILITY, TERM, facts);
        }
    }

    // ---- log ------------------------------------------------------------------------------------------------------

    @Graded(step = "1C", points = 1, rules = "1C.3 1C.4 1C.6")
    void acknowledgedEntriesSurviveARestart(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 2));
        restart(n1);
        expectEntryKept(n1, peer(N2).inTerm(2).heartbeat().after("3@2"));
        long term = expectLogKept(n1, "3@2");
        LogEntry second = entry(term + 1, "second");
        expectEntryKept(n1, peer(N3).inTerm(term + 1).entries(second).after("1@1"));
        restart(n1);
        restart(n1);
        expectLogKept(n1, "2@" + (term + 1));
        LogEntry third = entry(term + 5, "third");
        expectEntryKept(n1, peer(N3).inTerm(term + 5).entries(third).after("2@" + (term + 1)));
        restart(n1);
        n1.run(SHORT_TIME);
        Text facts = Text.of("raft-tests.applied-after-restart", n1.lastApplied());
        n1.require(
                n1.lastApplied() == 0, Property.STATE_MACHINE_SAFETY, Text.of("raft-tests.must-relearn-commit"), facts);
        expectEntryKept(
                n1,
                peer(N3).inTerm(term + 5).heartbeat().after("3@" + (term + 5)).leaderCommit(3));
        expectApplied(n1, /* firstIndex= */ 1, "1@1", "second", "third");

        RaftNodeUnderTest repaired = trial.nodeWithScriptedPeers(3);
        Lab1PaperReplicationTests.repeatRequestsAfterARepair(repaired);
        restart(repaired);
        expectLogKept(repaired, "4@2");
        checkLongLogIsCut(trial.nodeWithScriptedPeers(3));
    }

    /** The removed indices have one to three digits, and one or two bytes. */
    private static void checkLongLogIsCut(RaftNodeUnderTest n1) {
        n1.fillLog(N2, CompactedLogs.logOfTerm(1, 300));
        restart(n1);
        long term = expectLogKept(n1, "300@1") + 1;
        expectEntryKept(n1, peer(N3).inTerm(term).entries("9@" + term).after("8@1"));
        restart(n1);
        expectLogKept(n1, "9@" + term);
    }

    @Graded(step = "1C", points = 1, rules = "1C.2 1C.5")
    void aLeaderThatRestartsBecomesAFollowerAndKeepsItsLog(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        long term = n1.becomeLeader();
        ProposedEntry first = propose(n1, "first");
        ProposedEntry second = propose(n1, "second");
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        expectCommitted(n1, first, "first", n2);
        expectCommitted(n1, second, "second", n2);
        n1.run(Duration.ofSeconds(1));
        restart(n1);
        n1.discardRequests();
        n1.run(SHORT_TIME);
        n1.require(
                n1.pollAppendEntries(N2, any -> true).isEmpty(),
                Text.of("raft-tests.must-start-as-follower"),
                Text.of("raft-tests.leads-after-restart", term));
        expectLogKept(n1, second.index() + "@" + term);

        n1.becomeLeader(N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        commit(n1, "third", n3);
        n1.require(
                n3.has(second.index(), entry(term, "second")),
                Property.DURABILITY,
                LOG,
                Text.of("raft-tests.entry-not-sent", second.index(), term));
        expectApplied(n1, second.index(), "second");
    }

    // ---- Figure 8 -------------------------------------------------------------------------------------------------

    @Graded(step = "1C", points = 1, rules = "1C.3")
    void aLeaderThatCrashesAsInFigure8StillHasItsOldEntry(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        Lab1PaperLeaderTests.Figure8 figure = Lab1PaperLeaderTests.playFigure8(n1, n1::restart);
        ProposedEntry newEntry = Lab1PaperLeaderTests.playFigure8e(n1, figure);
        restart(n1);
        expectLogKept(n1, newEntry.index() + "@" + figure.term());
    }

    // ---- expectations ---------------------------------------------------------------------------------------------

    private static long randomTerm(RaftNodeUnderTest n1) {
        return n1.random().nextInt(3, 50);
    }

    /**
     * Sends a RequestVote with a random last entry, so that requests to grant and requests to deny look alike. The log
     * of n1 must be empty, so that every candidate's log is at least as up-to-date.
     */
    private static RequestVoteReply requestVote(RaftNodeUnderTest n1, Peer.InTerm candidate) {
        long term = candidate.term();
        long lastIndex = term <= 1 ? 0 : n1.random().nextInt(1, 100);
        long lastTerm = term <= 1 ? 0 : n1.random().nextLong(1, term);
        return n1.receive(candidate.voteRequest().lastEntry(lastIndex, lastTerm));
    }

    /** Expects that n1 grants its vote to {@code candidate}. */
    private static void expectVoteGranted(RaftNodeUnderTest n1, Peer.InTerm candidate) {
        Lab1PaperElectionTests.expectGranted(n1, requestVote(n1, candidate), candidate, "1C.2");
    }

    /**
     * Expects that n1, whose term was {@code currentTerm} before its restart, does not vote for {@code candidate}.
     */
    private static void expectVoteDenied(RaftNodeUnderTest n1, Peer.InTerm candidate, long currentTerm) {
        long term = candidate.term();
        RequestVoteReply reply = requestVote(n1, candidate);
        Text replyTermAfterRestart =
                Text.of("raft-tests.reply-term-after-restart", currentTerm, "n" + candidate.sender(), reply.getTerm());
        n1.require(
                reply.getTerm() == currentTerm,
                Property.DURABILITY,
                reply.getTerm() > currentTerm ? TERM.breaking("1C.2") : TERM,
                replyTermAfterRestart);
        n1.require(
                !reply.getVoteGranted(),
                term < currentTerm ? Property.PROTOCOL : Property.VOTE_ONCE,
                VOTE,
                term < currentTerm
                        ? Text.of("raft-tests.older-vote-after-restart", currentTerm, "n" + candidate.sender(), term)
                        : Text.of("raft-tests.second-vote-after-restart", "n" + candidate.sender(), term));
    }

    /** Expects that n1 is in the term of {@code candidate}, and does not vote for it. */
    private static void expectVoteDenied(RaftNodeUnderTest n1, Peer.InTerm candidate) {
        expectVoteDenied(n1, candidate, candidate.term());
    }

    /** Expects that n1 accepts {@code request}, because it still has the entry at {@code prev_log_index}. */
    private static void expectEntryKept(RaftNodeUnderTest n1, Peer.AppendEntries request) {
        long index = request.message().getPrevLogIndex();
        long term = request.message().getPrevLogTerm();
        Text description = request.message().getEntriesCount() == 0
                ? Text.of("raft-tests.heartbeat-after-index-of-term", index, term)
                : Text.of("raft-tests.new-entry-after", index, term);
        Text facts = Text.of("raft-tests.rejected-after-restart", description);
        n1.require(n1.receive(request).getSuccess(), Property.DURABILITY, LOG, facts);
    }

    /** Expects that n1 still has its last entry, and no removed ones. Returns the term of its next election. */
    private static long expectLogKept(RaftNodeUnderTest n1, String lastEntry) {
        return expectLastEntry(n1, lastEntry, Property.DURABILITY, "1C.3", "1C.4");
    }

    /** Checks that n1 applies {@code commands}, the first of them at {@code firstIndex}. */
    private static void expectApplied(RaftNodeUnderTest n1, long firstIndex, String... commands) {
        n1.awaitApplied(firstIndex + commands.length - 1);
        n1.require(
                n1.lastApplied() >= firstIndex + commands.length - 1,
                Property.LIVENESS,
                Text.of("raft-tests.must-apply-all"),
                Text.of("raft-tests.few-applied-after-restart", n1.lastApplied(), firstIndex + commands.length - 1),
                status -> status.getLastApplied() == n1.lastApplied() ? "1C.6" : "1C.5");
        for (int i = 0; i < commands.length; i++) {
            String applied = n1.appliedCommand(firstIndex + i);
            Text facts = Text.of("raft-tests.wrong-command-after-restart", firstIndex + i, commands[i], applied);
            n1.require(applied.equals(commands[i]), Property.STATE_MACHINE_SAFETY, LOG, facts);
        }
    }

    /** A server must start from whatever it has stored. */
    private static void restart(RaftNodeUnderTest n1) {
        Demand.by("1C.3", "1C.2").run(n1::restart);
    }
}
