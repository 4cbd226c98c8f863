// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;

/**
 * Tests for the persistent state of the Raft paper: what a server must write to stable storage before it replies
 * (Figure 2). When {@code n1} restarts, only its storage survives.
 */
@Order(4)
final class Lab1PaperPersistenceTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(100);

    private static final String TERM =
            "currentTerm is persistent: save it before you reply, and load it after a restart (Figure 2).";
    private static final String VOTE =
            "votedFor is persistent: save it before you reply, and load it after a restart (Figure 2).";
    private static final String LOG =
            "log[] is persistent: save changes before you reply, and load it after a restart (Figure 2).";

    // ---- term and vote --------------------------------------------------------------------------------------------

    @Graded(step = "1C", points = 1, rules = "1C.1")
    void aServerDoesNotVoteTwiceInATermEvenIfItRestarts(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        long term = randomTerm(n1);
        // n1 knows the first term before it votes, so this vote is not saved together with a new term
        n1.receiveVoteReplyOfTerm(term, n1.awaitElection(), false);
        n1.run(Duration.ofMillis(5));
        for (int round = 0; round < 10; round++) {
            List<Integer> candidates = new ArrayList<>(List.of(2, 3, 4, 5));
            expectVoteGranted(n1, candidates.remove(n1.random().nextInt(candidates.size())), term);
            for (int restarts = 1; restarts <= 2; restarts++) {
                for (int i = 0; i < restarts; i++) {
                    n1.restart();
                }
                expectVoteDenied(n1, candidates.remove(n1.random().nextInt(candidates.size())), term, term);
            }
            if (n1.random().nextBoolean()) {
                n1.restart(); // so the first request after a restart is not always one to deny
            }
            term += n1.random().nextInt(1, 4);
        }
    }

    @Graded(step = "1C", points = 1, rules = "1C.1 1C.2")
    void aServerDoesNotReturnToAnOlderTermWhenItRestarts(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        long term = randomTerm(n1);
        n1.appendEntries(2, term, 0, 0, 0);
        n1.restart();
        expectVoteDenied(n1, 3, term - 1, term);
        AppendEntriesReply reply = n1.appendEntries(3, term - 1, 0, 0, 0);
        n1.expect(
                !reply.getSuccess() && reply.getTerm() == term,
                Property.DURABILITY,
                TERM,
                "n1 learned of term " + term + ", restarted, and replied " + reply.getSuccess() + " with term "
                        + reply.getTerm() + " to n3, the leader of term " + (term - 1));
        expectVoteGranted(n1, 3, term);
        long newerTerm = term + n1.random().nextInt(10, 30);
        n1.receiveVoteReplyOfTerm(newerTerm, n1.awaitElection(), false);
        n1.run(Duration.ofMillis(5));
        n1.restart();
        expectVoteDenied(n1, 2, newerTerm - 1, newerTerm);
    }

    @Graded(step = "1C", points = 1, rules = "1C.1")
    void aCandidateThatRestartsRemembersTheVoteForItself(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        for (int round = 0; round < 3; round++) {
            long term = n1.awaitElection().request().getTerm();
            n1.restart();
            expectVoteDenied(n1, 2, term, term);
            expectVoteDenied(n1, 3, term - 1, term);
            long next = n1.awaitElection().request().getTerm();
            n1.expect(
                    next == term + 1,
                    Property.DURABILITY,
                    TERM,
                    "n1 was a candidate in term " + term + ", restarted, and started its next election in term "
                            + next);
        }
    }

    // ---- log ------------------------------------------------------------------------------------------------------

    @Graded(step = "1C", points = 1, rules = "1C.3 1C.4 1C.6")
    void acknowledgedEntriesSurviveARestart(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(2, 1, 1, 2);
        n1.restart();
        expectEntryKept(n1, n1.appendEntries(2, 2, 3, 2, 0), "a heartbeat after index 3 of term 2");
        long term = expectLastEntry(n1, 3, 2);
        LogEntry second = entry(term + 1, "second");
        expectEntryKept(n1, n1.appendEntries(3, term + 1, 1, 1, 0, second), "a new entry after index 1 of term 1");
        n1.restart();
        n1.restart();
        expectLastEntry(n1, 2, term + 1);
        LogEntry third = entry(term + 5, "third");
        expectEntryKept(
                n1,
                n1.appendEntries(3, term + 5, 2, term + 1, 0, third),
                "a new entry after index 2 of term " + (term + 1));
        n1.restart();
        n1.run(SHORT_TIME);
        n1.expect(
                n1.lastApplied() == 0,
                Property.STATE_MACHINE_SAFETY,
                "commitIndex is volatile: after a restart, a server learns it again from the leader (Figure 2).",
                "n1 restarted and applied index " + n1.lastApplied() + " before a leader had sent a leaderCommit");
        expectEntryKept(
                n1, n1.appendEntries(3, term + 5, 3, term + 5, 3), "a heartbeat after index 3 of term " + (term + 5));
        expectApplied(n1, 1, "1@1", "second", "third");
    }

    @Graded(step = "1C", points = 1, rules = "1C.2 1C.5")
    void aLeaderThatRestartsBecomesAFollowerAndKeepsItsLog(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        long term = n1.becomeLeader();
        ProposedEntry first = Lab1PaperLeaderTests.propose(n1, "first");
        ProposedEntry second = Lab1PaperLeaderTests.propose(n1, "second");
        ScriptedFollower n2 = new ScriptedFollower(n1, 2);
        Lab1PaperLeaderTests.expectCommitted(n1, first, "first", n2);
        Lab1PaperLeaderTests.expectCommitted(n1, second, "second", n2);
        n1.run(Duration.ofSeconds(1));
        n1.restart();
        n1.discardRequests();
        n1.run(SHORT_TIME);
        n1.expect(
                n1.pollAppendEntries(2, any -> true).isEmpty(),
                "A server must start as a follower (§5.2).",
                "n1, the leader of term " + term + ", restarted and sent AppendEntries without a new election");
        expectLastEntry(n1, second.index(), term);

        n1.becomeLeader(2);
        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        ProposedEntry third = Lab1PaperLeaderTests.propose(n1, "third");
        Lab1PaperLeaderTests.expectCommitted(n1, third, "third", n3);
        n1.expect(
                n3.entryAt(second.index()).equals(Optional.of(entry(term, "second"))),
                Property.DURABILITY,
                LOG,
                "n1 was elected again, but did not send n3 its entry at index " + second.index() + " of term " + term);
        expectApplied(n1, second.index(), "second");
    }

    // ---- Figure 8 -------------------------------------------------------------------------------------------------

    @Graded(step = "1C", points = 1, rules = "1C.3")
    void aLeaderThatCrashesAsInFigure8StillHasItsOldEntry(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        Lab1PaperLeaderTests.Figure8 figure = Lab1PaperLeaderTests.playFigure8(n1, n1::restart);
        figure.n2().acceptOnly(any -> true);
        figure.n3().acceptOnly(any -> true);
        ProposedEntry newEntry = Lab1PaperLeaderTests.propose(n1, "of its own term");
        Lab1PaperLeaderTests.expectCommitted(n1, newEntry, "of its own term", figure.n2(), figure.n3());
        n1.restart();
        expectLastEntry(n1, newEntry.index(), figure.term());
    }

    // ---- expectations ---------------------------------------------------------------------------------------------

    private static long randomTerm(RaftNodeUnderTest n1) {
        return n1.random().nextInt(3, 50);
    }

    /**
     * Sends a RequestVote with a random last entry, so that requests to grant and requests to deny look alike. The log
     * of n1 must be empty, so that every candidate's log is at least as up-to-date.
     */
    private static RequestVoteReply requestVote(RaftNodeUnderTest n1, int candidate, long term) {
        return term <= 1
                ? n1.requestVote(candidate, term, 0, 0)
                : n1.requestVote(
                        candidate,
                        term,
                        n1.random().nextInt(1, 100),
                        n1.random().nextLong(1, term));
    }

    /** Expects that n1 grants its vote to {@code n<candidate>} in {@code term}. */
    private static void expectVoteGranted(RaftNodeUnderTest n1, int candidate, long term) {
        RequestVoteReply reply = requestVote(n1, candidate, term);
        n1.expect(
                reply.getVoteGranted() && reply.getTerm() == term,
                "RequestVote 2: in each term, grant the vote to the first candidate whose log is at least as up-to-date"
                        + " as yours.",
                "n1 received a RequestVote from n" + candidate + " in term " + term + ", and replied "
                        + reply.getVoteGranted() + " with term " + reply.getTerm());
    }

    /**
     * Expects that n1, whose term was {@code currentTerm} before its restart, does not vote for {@code n<candidate>} in
     * {@code term}.
     */
    private static void expectVoteDenied(RaftNodeUnderTest n1, int candidate, long term, long currentTerm) {
        RequestVoteReply reply = requestVote(n1, candidate, term);
        n1.expect(
                reply.getTerm() == currentTerm,
                Property.DURABILITY,
                TERM,
                "n1 had seen term " + currentTerm + ", restarted, and replied to n" + candidate + " with term "
                        + reply.getTerm());
        n1.expect(
                !reply.getVoteGranted(),
                term < currentTerm ? Property.PROTOCOL : Property.VOTE_ONCE,
                VOTE,
                "n1 had " + (term < currentTerm ? "seen term " : "voted for another candidate in term ")
                        + currentTerm + ", restarted, and granted its vote to n"
                        + candidate + " in term " + term);
    }

    /**
     * Expects that {@code reply} is successful, because n1 still has the entry at the request's {@code prev_log_index}.
     *
     * @param request describes the request in messages
     */
    private static void expectEntryKept(RaftNodeUnderTest n1, AppendEntriesReply reply, String request) {
        n1.expect(
                reply.getSuccess(),
                Property.DURABILITY,
                LOG,
                "n1 restarted and rejected " + request
                        + ", although it had acknowledged the entry at that index before the restart");
    }

    /** Checks that n1's next vote request names this last log entry; returns the term of that request. */
    private static long expectLastEntry(RaftNodeUnderTest n1, long index, long term) {
        RequestVoteRequest voteRequest = n1.awaitElection().request();
        n1.expect(
                voteRequest.getLastLogIndex() == index && voteRequest.getLastLogTerm() == term,
                Property.DURABILITY,
                LOG,
                "After its restart, the last entry of n1 must be at index " + index + " of term " + term
                        + ". Its next RequestVote names index "
                        + voteRequest.getLastLogIndex() + " of term "
                        + voteRequest.getLastLogTerm());
        return voteRequest.getTerm();
    }

    /** Checks that n1 applies {@code commands}, the first of them at {@code firstIndex}. */
    private static void expectApplied(RaftNodeUnderTest n1, long firstIndex, String... commands) {
        n1.run(SHORT_TIME);
        n1.expect(
                n1.lastApplied() >= firstIndex + commands.length - 1,
                Property.LIVENESS,
                "All servers 1: apply every committed entry.",
                "n1 restarted and applied only " + n1.lastApplied() + " of " + (firstIndex + commands.length - 1)
                        + " committed entries");
        for (int i = 0; i < commands.length; i++) {
            n1.expect(
                    n1.appliedCommand(firstIndex + i).equals(commands[i]),
                    Property.STATE_MACHINE_SAFETY,
                    LOG,
                    "The command at index " + (firstIndex + i) + " is \"" + commands[i] + "\", but n1 applied \""
                            + n1.appliedCommand(firstIndex + i) + '"');
        }
    }
}
