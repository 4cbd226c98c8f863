// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on followers and their logs (Figure 2, AppendEntries; §5.3 and §5.4.1;
 * Figure 7). The entry at index 3 with term 2 is written {@code 3@2}; its command is the same text.
 */
@Order(2)
final class Lab1PaperReplicationTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = RaftOptions.DEFAULT.electionTimeoutMax();

    private static final String UP_TO_DATE =
            "RequestVote 2: grant the vote only if the candidate's log is at least as up-to-date as yours. Compare the"
                    + " terms of the last entries first, and then the lengths of the logs (§5.4.1).";
    private static final String CONSISTENCY =
            "AppendEntries 2: reply false if the log has no entry at prevLogIndex, or one of another term (§5.3).";
    private static final String CONFLICT =
            "AppendEntries 3: delete an entry only if it conflicts with a new one, and then with all that follow it"
                    + " (§5.3).";
    private static final String COMMIT =
            "AppendEntries 5: set commitIndex to leaderCommit, but no higher than the last entry of the request.";

    /** Explains the notation for entries; appended to the failure messages that use it. */
    private static final String NOTATION = " (3@2 is the entry at index 3 with term 2)";

    // ---- votes ----------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.1")
    void aServerVotesOnlyForCandidatesWithAnUpToDateLog(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(2, 1, 1, 3);
        expectVote(n1, 10, 2, 3, false);
        expectVote(n1, 11, 0, 0, false);
        expectVote(n1, 12, 3, 2, false);
        expectVote(n1, 13, 9, 2, false);
        expectVote(n1, 14, 3, 3, true);
        expectVote(n1, 15, 4, 3, true);
        expectVote(n1, 16, 9, 1, false);
        expectVote(n1, 17, 1, 4, true);
        expectVote(n1, 18, 9, 5, true);

        Duration begin = n1.now();
        n1.discardRequests();
        for (long term = 19; n1.pollVoteRequest(2, 0).isEmpty(); term++) {
            n1.run(Duration.ofMillis(20));
            n1.requestVote(3, term, 2, 3);
            n1.expect(
                    n1.now().minus(begin).compareTo(TIMEOUT_MAX.plusMillis(75)) < 0,
                    Property.LIVENESS,
                    "Followers 2: only messages of the current leader and granting a vote may reset the election"
                            + " timer.",
                    "n1 sent n2 no RequestVote within the maximum election timeout after it had last granted a vote."
                            + " It received vote requests of higher and higher terms from n3,"
                            + " whose log is less up-to-date");
        }
    }

    /** Expects that n1, whose last entry is at index 3 with term 3, votes for n3 if and only if {@code granted}. */
    private static void expectVote(
            RaftNodeUnderTest n1, long term, long lastLogIndex, long lastLogTerm, boolean granted) {
        RequestVoteReply reply = n1.requestVote(3, term, lastLogIndex, lastLogTerm);
        n1.expect(
                reply.getVoteGranted() == granted && reply.getTerm() == term,
                granted ? Property.PROTOCOL : Property.LEADER_COMPLETENESS,
                UP_TO_DATE,
                "n1, which has acknowledged entries up to index 3 with term 3, "
                        + (reply.getVoteGranted() ? "granted" : "denied")
                        + " its vote to n3, whose last entry is at index " + lastLogIndex + " with term " + lastLogTerm
                        + ". The request was of term " + term + ", and the reply of term " + reply.getTerm());
    }

    // ---- entries --------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.2 1B.5")
    void aFollowerAcceptsEntriesOnlyAfterAMatchingEntry(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        LogEntry[] log = RaftNodeUnderTest.log(1, 1, 4, 4, 5);
        n1.fillLog(2, 1, 1, 2);
        expectRejected(n1, n1.appendEntries(3, 5, 5, 5, 2), 5, 5);
        expectRejected(n1, n1.appendEntries(3, 5, 4, 4, 2, log[4]), 4, 4);
        expectRejected(n1, n1.appendEntries(3, 5, 3, 4, 2, log[3], log[4]), 3, 4);
        expectAccepted(n1, n1.appendEntries(3, 5, 2, 1, 0, log[2], log[3], log[4]), "3@4, 4@4 and 5@5 after 2@1");
        expectAccepted(n1, n1.appendEntries(3, 5, 5, 5, 0), "a heartbeat after 5@5");
        expectAccepted(n1, n1.appendEntries(3, 5, 5, 5, 5), "a heartbeat after 5@5");
        expectApplied(n1, CONSISTENCY, "1@1", "2@1", "3@4", "4@4", "5@5");
        checkLargeTerms(trial.nodeWithScriptedPeers(3));
    }

    /** Detects code that stores a term in an {@code int}, or compares boxed terms with {@code ==}. */
    private static void checkLargeTerms(RaftNodeUnderTest n1) {
        long large = 3_000_000_000L;
        n1.fillLog(2, 300, 300, large);
        expectAccepted(
                n1,
                n1.appendEntries(3, large + 1, 2, 300, 2, entry(large + 1, "new")),
                "3@" + (large + 1) + " after 2@300");
        expectAccepted(n1, n1.appendEntries(3, large + 1, 3, large + 1, 3), "a heartbeat after 3@" + (large + 1));
        expectApplied(n1, CONSISTENCY, "1@300", "2@300", "new");
    }

    /** Expects that n1, with three entries of the terms 1, 1 and 2, has rejected a request of the leader of term 5. */
    private static void expectRejected(
            RaftNodeUnderTest n1, AppendEntriesReply reply, long prevLogIndex, long prevLogTerm) {
        n1.expect(
                !reply.getSuccess() && reply.getTerm() == 5,
                Property.LOG_MATCHING,
                CONSISTENCY,
                "n1 has acknowledged three entries of the terms 1, 1 and 2. It received an AppendEntries with"
                        + " prevLogIndex "
                        + prevLogIndex
                        + " and prevLogTerm " + prevLogTerm + " from the leader of term 5, and replied "
                        + reply.getSuccess() + " with term " + reply.getTerm());
        n1.expect(
                (reply.getConflictTerm() == 0 || (reply.getConflictTerm() == 2 && prevLogIndex == 3))
                        && reply.getConflictIndex() >= 0
                        && reply.getConflictIndex() <= Math.min(prevLogIndex, 4),
                "A conflict hint consists of the term of the follower's entry at prev_log_index, and the first index"
                        + " of that term. If there is no such entry, it is term 0 and the first missing index (§5.3).",
                "n1 has acknowledged three entries of the terms 1, 1 and 2. It rejected an AppendEntries with"
                        + " prevLogIndex "
                        + prevLogIndex + " and prevLogTerm " + prevLogTerm + " with conflict_term "
                        + reply.getConflictTerm() + " and conflict_index " + reply.getConflictIndex());
    }

    @Graded(step = "1B", points = 1, rules = "1B.3")
    void aConflictingEntryIsDeletedWithAllThatFollowIt(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(2, 1, 1, 1, 1);
        expectAccepted(n1, n1.appendEntries(3, 2, 1, 1, 0, entry(2, "2@2")), "2@2 after 1@1");
        expectLastEntry(n1, 2, 2, CONFLICT);
        expectAccepted(n1, n1.appendEntries(2, 7, 0, 0, 0, RaftNodeUnderTest.log(1, 7, 7, 7)), "1@1, 2@7, 3@7 and 4@7");
        expectAccepted(n1, n1.appendEntries(3, 8, 2, 7, 0, entry(8, "3@8"), entry(8, "4@8")), "3@8 and 4@8 after 2@7");
        expectAccepted(n1, n1.appendEntries(3, 8, 4, 8, 4), "a heartbeat after 4@8");
        expectApplied(n1, CONFLICT, "1@1", "2@7", "3@8", "4@8");
    }

    @Graded(step = "1B", points = 1, rules = "1B.3 1B.4")
    void lateAndDuplicatedRequestsNeitherDeleteNorRepeatEntries(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        LogEntry[] log = RaftNodeUnderTest.log(1, 1, 1, 1, 1);
        n1.fillLog(2, 1, 1, 1, 1);
        expectAccepted(n1, n1.appendEntries(2, 1, 0, 0, 0, log[0], log[1]), "1@1 and 2@1 again");
        expectAccepted(n1, n1.appendEntries(2, 1, 1, 1, 0), "a late heartbeat after 1@1");
        expectAccepted(n1, n1.appendEntries(2, 1, 0, 0, 0), "a late heartbeat before the first entry");
        expectAccepted(n1, n1.appendEntries(2, 1, 2, 1, 0, log[2]), "3@1 again");
        expectLastEntry(n1, 4, 1, CONFLICT);

        expectAccepted(n1, n1.appendEntries(2, 9, 2, 1, 0, log[2], log[3], log[4]), "3@1 and 4@1 again, and 5@1");
        expectAccepted(n1, n1.appendEntries(2, 9, 5, 1, 4), "a heartbeat after 5@1");
        expectAccepted(n1, n1.appendEntries(2, 9, 2, 1, 3, log[2]), "3@1 again");
        expectAccepted(n1, n1.appendEntries(2, 9, 4, 1, 5, log[4]), "5@1 again");
        expectApplied(n1, CONFLICT, "1@1", "2@1", "3@1", "4@1", "5@1");
        expectLastEntry(n1, 5, 1, CONFLICT);
    }

    @Graded(step = "1B", points = 1, rules = "1B.6 1B.7")
    void aFollowerCommitsOnlyEntriesKnownToMatchTheLeadersLog(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        LogEntry[] log = RaftNodeUnderTest.log(1, 2, 2, 2);
        n1.fillLog(2, 1, 1, 1, 1);
        expectApplied(n1, COMMIT);
        expectAccepted(n1, n1.appendEntries(3, 2, 1, 1, 3), "a heartbeat after 1@1");
        expectApplied(n1, COMMIT, "1@1");
        expectAccepted(n1, n1.appendEntries(3, 2, 1, 1, 3, log[1]), "2@2 after 1@1");
        expectApplied(n1, COMMIT, "1@1", "2@2");
        expectAccepted(n1, n1.appendEntries(3, 2, 2, 2, 3, log[2], log[3]), "3@2 and 4@2 after 2@2");
        expectApplied(n1, COMMIT, "1@1", "2@2", "3@2");
        expectAccepted(n1, n1.appendEntries(3, 2, 2, 2, 2, log[2]), "3@2 again, with a lower leaderCommit");
        expectApplied(n1, COMMIT, "1@1", "2@2", "3@2");
        expectAccepted(n1, n1.appendEntries(3, 2, 4, 2, 4), "a heartbeat after 4@2");
        expectApplied(n1, COMMIT, "1@1", "2@2", "3@2", "4@2");
    }

    // ---- Figure 7 -------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.4")
    void eachFollowerInFigure7EndsUpWithTheLeadersLog(RaftTrial trial) {
        for (Figure7Log initialLog : Figure7Log.FOLLOWERS) {
            RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
            n1.fillLog(2, initialLog.terms());
            int matchIndex = backUpToMatch(n1, initialLog);
            LogEntry[] log = RaftNodeUnderTest.log(1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8);
            LogEntry[] missing = Arrays.copyOfRange(log, matchIndex, log.length);
            expectAccepted(
                    n1,
                    n1.appendEntries(3, 8, matchIndex, Figure7Log.LEADER.term(matchIndex), 11, missing),
                    "all entries that it lacks");
            expectApplied(n1, CONFLICT, "1@1", "2@1", "3@1", "4@4", "5@4", "6@5", "7@5", "8@6", "9@6", "10@6", "11@8");
            expectLastEntry(n1, 11, 8, CONFLICT);
        }
    }

    /**
     * n3, the leader of term 8, sends heartbeats with lower and lower prevLogIndex, until n1 must accept one; returns
     * the prevLogIndex of this heartbeat.
     */
    private static int backUpToMatch(RaftNodeUnderTest n1, Figure7Log initialLog) {
        int matchIndex = 0;
        while (matchIndex < Figure7Log.LEADER.length()
                && initialLog.term(matchIndex + 1) == Figure7Log.LEADER.term(matchIndex + 1)) {
            matchIndex++;
        }
        for (int index = Figure7Log.LEADER.length(); index >= matchIndex; index--) {
            boolean accepted = n1.appendEntries(3, 8, index, Figure7Log.LEADER.term(index), 0)
                    .getSuccess();
            n1.expect(
                    accepted == (index == matchIndex),
                    Property.LOG_MATCHING,
                    CONSISTENCY,
                    "n1, which started with " + initialLog.label() + " of Figure 7, "
                            + (accepted ? "accepted" : "rejected") + " a heartbeat with prevLogIndex " + index
                            + " and prevLogTerm "
                            + Figure7Log.LEADER.term(index));
        }
        return matchIndex;
    }

    // ---- expectations ---------------------------------------------------------------------------------------------

    private static void expectAccepted(RaftNodeUnderTest n1, AppendEntriesReply reply, String description) {
        n1.expect(
                reply.getSuccess(),
                "AppendEntries 2 to 4: accept new entries if the log has the entry before them.",
                "n1, in term " + reply.getTerm() + ", rejected " + description + NOTATION);
    }

    /** Checks that n1 has applied exactly {@code commands}, from index 1 on. */
    private static void expectApplied(RaftNodeUnderTest n1, String rule, String... commands) {
        n1.run(SHORT_TIME);
        n1.expect(
                n1.lastApplied() <= commands.length,
                Property.STATE_MACHINE_SAFETY,
                rule,
                "n1 applied index " + n1.lastApplied() + ", but could only know that " + commands.length
                        + " entries are committed");
        n1.expect(
                n1.lastApplied() == commands.length,
                Property.LIVENESS,
                "All servers 1: apply every committed entry.",
                "n1 applied only " + n1.lastApplied() + " of " + commands.length + " committed entries");
        for (int index = 1; index <= commands.length; index++) {
            n1.expect(
                    n1.appliedCommand(index).equals(commands[index - 1]),
                    Property.STATE_MACHINE_SAFETY,
                    rule,
                    "n1 applied the command " + n1.appliedCommand(index) + " at index " + index
                            + ", where the leader has " + commands[index - 1] + NOTATION);
        }
    }

    /** Checks that n1's next vote request names this last log entry. */
    private static void expectLastEntry(RaftNodeUnderTest n1, long index, long term, String rule) {
        RequestVoteRequest voteRequest = n1.awaitElection().request();
        n1.expect(
                voteRequest.getLastLogIndex() == index && voteRequest.getLastLogTerm() == term,
                Property.LOG_MATCHING,
                RaftNodeUnderTest.ruleForWrongLastEntry(voteRequest, rule),
                "The last entry of n1 should be " + index + "@" + term + ", but its next RequestVote names "
                        + voteRequest.getLastLogIndex() + "@" + voteRequest.getLastLogTerm() + NOTATION);
    }
}
