// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.logWithTerms;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectAccepted;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectApplied;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectLastEntry;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectVoteDenied;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectVoteGranted;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.spec.LogModel;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on followers and their logs (Figure 2, AppendEntries; §5.3 and §5.4.1;
 * Figure 7). The entry at index 3 with term 2 is written {@code 3@2}; its command is the same text.
 */
@Order(2)
final class Lab1PaperReplicationTests {
    private static final Duration TIMEOUT_MAX = RaftOptions.DEFAULT.electionTimeoutMax();

    private static final Text CONSISTENCY = Text.of("raft-tests.must-check-prev-entry");

    // ---- votes ----------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.1")
    void aServerVotesOnlyForCandidatesWithAnUpToDateLog(RaftTrial trial) {
        Lab1PaperElectionTests.checkElectionsBeginInTime(trial);
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 3));
        expectVoteDenied(n1, "3@3", peer(N3).inTerm(10).voteRequest().lastEntry("2@3"));
        expectVoteDenied(n1, "3@3", peer(N3).inTerm(11).voteRequest());
        expectVoteDenied(n1, "3@3", peer(N3).inTerm(12).voteRequest().lastEntry("3@2"));
        expectVoteDenied(n1, "3@3", peer(N3).inTerm(13).voteRequest().lastEntry("9@2"));
        expectVoteGranted(n1, "3@3", peer(N3).inTerm(14).voteRequest().lastEntry("3@3"));
        expectVoteGranted(n1, "3@3", peer(N3).inTerm(15).voteRequest().lastEntry("4@3"));
        expectVoteDenied(n1, "3@3", peer(N3).inTerm(16).voteRequest().lastEntry("9@1"));
        expectVoteGranted(n1, "3@3", peer(N3).inTerm(17).voteRequest().lastEntry("1@4"));
        expectVoteGranted(n1, "3@3", peer(N3).inTerm(18).voteRequest().lastEntry("9@5"));

        // the new term may reset the timer, but the requests after it must not
        n1.receive(peer(N3).inTerm(19).voteRequest().lastEntry("2@3"));
        Duration begin = n1.now();
        n1.discardRequests();
        while (n1.pollVoteRequest(N2, /* term= */ 0).isEmpty()) {
            n1.run(Duration.ofMillis(20));
            n1.receive(peer(N3).inTerm(19).voteRequest().lastEntry("2@3"));
            n1.require(
                    n1.now().minus(begin).compareTo(TIMEOUT_MAX.plusMillis(100)) < 0,
                    Property.LIVENESS,
                    Text.of("raft-tests.must-not-reset-timer"),
                    Text.of("raft-tests.election-postponed-by-stale-log"));
        }
    }

    // ---- entries --------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.2 1B.5")
    void aFollowerAcceptsEntriesOnlyAfterAMatchingEntry(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 2));
        expectRejected(n1, peer(N3).inTerm(5).heartbeat().after("5@5").leaderCommit(2));
        expectRejected(n1, peer(N3).inTerm(5).entries("5@5").after("4@4").leaderCommit(2));
        expectRejected(n1, peer(N3).inTerm(5).entries("4@4", "5@5").after("3@4").leaderCommit(2));
        expectRejected(n1, peer(N3).inTerm(5).heartbeat().after("3@4").leaderCommit(2));
        expectApplied(n1);
        expectAccepted(n1, peer(N3).inTerm(5).entries("3@4", "4@4", "5@5").after("2@1"));
        expectAccepted(n1, peer(N3).inTerm(5).heartbeat().after("5@5"));
        expectAccepted(n1, peer(N3).inTerm(5).heartbeat().after("5@5").leaderCommit(5));
        expectApplied(n1, "1@1", "2@1", "3@4", "4@4", "5@5");
        checkLargeTerms(trial.nodeWithScriptedPeers(3));
    }

    /** Detects code that stores a term in an {@code int}, or compares boxed terms with {@code ==}. */
    private static void checkLargeTerms(RaftNodeUnderTest n1) {
        long large = 3_000_000_000L;
        n1.fillLog(N2, logWithTerms(300, 300, large));
        expectAccepted(
                n1,
                peer(N3).inTerm(large + 1)
                        .entries(entry(large + 1, "new"))
                        .after("2@300")
                        .leaderCommit(2));
        expectAccepted(
                n1,
                peer(N3).inTerm(large + 1).heartbeat().after("3@" + (large + 1)).leaderCommit(3));
        expectApplied(n1, "1@300", "2@300", "new");
    }

    /** Expects that n1, with three entries of the terms 1, 1 and 2, rejects a request of the leader of term 5. */
    private static void expectRejected(RaftNodeUnderTest n1, Peer.AppendEntries request) {
        long prevLogIndex = request.message().getPrevLogIndex();
        long prevLogTerm = request.message().getPrevLogTerm();
        AppendEntriesReply reply = n1.receive(request);
        Text replyToMismatch =
                Text.of("raft-tests.reply-to-mismatch", prevLogIndex, prevLogTerm, reply.getSuccess(), reply.getTerm());
        n1.require(
                !reply.getSuccess() && reply.getTerm() == 5,
                reply.getSuccess() ? Property.LOG_MATCHING : Property.PROTOCOL,
                CONSISTENCY,
                replyToMismatch);
        long term = reply.getConflictTerm();
        long index = reply.getConflictIndex();
        boolean isCorrect = index >= 0 && index <= 4 && (term == 0 || term == 2 || (term == 1 && index <= 2));
        Text hint = Text.of("raft-tests.conflict-hint", prevLogIndex, prevLogTerm, term, index);
        n1.require(isCorrect, Text.of("raft-tests.must-hint-correctly"), hint);
    }

    @Graded(step = "1B", points = 1, rules = "1B.3")
    void aConflictingEntryIsDeletedWithAllThatFollowIt(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 1, 1));
        expectAccepted(n1, peer(N3).inTerm(2).entries("2@2").after("1@1"));
        expectLastEntry(n1, "2@2", "1B.3");
        expectAccepted(n1, peer(N2).inTerm(7).entries("1@1", "2@7", "3@7", "4@7"));
        expectAccepted(n1, peer(N3).inTerm(8).entries("3@8", "4@8").after("2@7"));
        expectAccepted(n1, peer(N3).inTerm(8).heartbeat().after("4@8").leaderCommit(4));
        expectApplied(n1, "1@1", "2@7", "3@8", "4@8");
        checkOnlyTermsTellEntriesApart(trial.nodeWithScriptedPeers(3));
    }

    /** All entries have the same command, as if several clients had sent it. The conflict is at the first index. */
    private static void checkOnlyTermsTellEntriesApart(RaftNodeUnderTest n1) {
        LogEntry older = entry(1, "equal");
        LogEntry newer = entry(2, "equal");
        expectAccepted(n1, peer(N2).inTerm(1).entries(older, older, older));
        expectAccepted(n1, peer(N3).inTerm(2).entries(newer));
        expectAccepted(n1, peer(N3).inTerm(2).entries(newer).after("1@2").leaderCommit(2));
        expectApplied(n1, "equal", "equal");
        expectLastEntry(n1, "2@2", "1B.3");
    }

    @Graded(step = "1B", points = 1, rules = "1B.3 1B.4")
    void lateAndDuplicatedRequestsNeitherDeleteNorRepeatEntries(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 1, 1));
        // late requests, which end before the log does
        expectAccepted(n1, peer(N2).inTerm(1).entries("1@1", "2@1"));
        expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("1@1"));
        expectAccepted(n1, peer(N2).inTerm(1).heartbeat());
        expectAccepted(n1, peer(N2).inTerm(1).entries("3@1").after("2@1"));
        expectLastEntry(n1, "4@1", "1B.4");

        expectAccepted(n1, peer(N2).inTerm(9).entries("3@1", "4@1", "5@1").after("2@1"));
        expectAccepted(n1, peer(N2).inTerm(9).heartbeat().after("5@1").leaderCommit(4));
        expectAccepted(n1, peer(N2).inTerm(9).entries("3@1").after("2@1").leaderCommit(3));
        expectAccepted(n1, peer(N2).inTerm(9).entries("5@1").after("4@1").leaderCommit(5));
        expectApplied(n1, "1@1", "2@1", "3@1", "4@1", "5@1");
        expectLastEntry(n1, "5@1", "1B.4");
        RaftNodeUnderTest repaired = trial.nodeWithScriptedPeers(3);
        repeatRequestsAfterARepair(repaired);
        expectLastEntry(repaired, "4@2", "1B.3");
    }

    /** The request that has removed a conflict arrives again when the log ends with 4@2. So do those of the old leader. */
    static void repeatRequestsAfterARepair(RaftNodeUnderTest n1) {
        Peer.AppendEntries ofOldLeader = peer(N2).inTerm(1).entries("1@1", "2@1", "3@1");
        Peer.AppendEntries repair = peer(N3).inTerm(2).entries("2@2").after("1@1");
        expectAccepted(n1, ofOldLeader);
        expectAccepted(n1, repair);
        expectAccepted(n1, peer(N3).inTerm(2).entries("2@2", "3@2", "4@2").after("1@1"));
        expectAccepted(n1, repair);
        n1.receive(ofOldLeader);
        n1.receive(peer(N2).inTerm(1).heartbeat().after("1@1").leaderCommit(1));
        expectApplied(n1);
    }

    @Graded(step = "1B", points = 1, rules = "1B.6 1B.7")
    void aFollowerCommitsOnlyEntriesKnownToMatchTheLeadersLog(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 1, 1));
        expectApplied(n1);
        expectAccepted(n1, peer(N3).inTerm(2).heartbeat().after("1@1").leaderCommit(3));
        expectApplied(n1, "1@1");
        expectAccepted(n1, peer(N3).inTerm(2).entries("2@2").after("1@1").leaderCommit(3));
        expectApplied(n1, "1@1", "2@2");
        expectAccepted(n1, peer(N3).inTerm(2).entries("3@2", "4@2").after("2@2").leaderCommit(3));
        expectApplied(n1, "1@1", "2@2", "3@2");
        expectAccepted(n1, peer(N3).inTerm(2).entries("3@2").after("2@2").leaderCommit(2));
        expectApplied(n1, "1@1", "2@2", "3@2");
        expectAccepted(n1, peer(N3).inTerm(2).heartbeat().after("4@2").leaderCommit(4));
        expectApplied(n1, "1@1", "2@2", "3@2", "4@2");
    }

    // ---- Figure 7 -------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.4")
    void eachFollowerInFigure7EndsUpWithTheLeadersLog(RaftTrial trial) {
        for (Figure7Log initialLog : Figure7Log.FOLLOWERS) {
            RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
            n1.fillLog(N2, initialLog.entries());
            int matchIndex = backUpToMatch(n1, initialLog);
            LogEntry[] log = logWithTerms(1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8);
            LogEntry[] missing = Arrays.copyOfRange(log, matchIndex, log.length);
            expectAccepted(
                    n1,
                    peer(N3).inTerm(8)
                            .entries(missing)
                            .after(matchIndex, Figure7Log.LEADER.log().term(matchIndex))
                            .leaderCommit(11));
            expectApplied(n1, "1@1", "2@1", "3@1", "4@4", "5@4", "6@5", "7@5", "8@6", "9@6", "10@6", "11@8");
            expectLastEntry(n1, "11@8", "1B.3");
        }
    }

    /**
     * n3, the leader of term 8, sends heartbeats with lower and lower prevLogIndex, until n1 must accept one; returns
     * the prevLogIndex of this heartbeat.
     */
    private static int backUpToMatch(RaftNodeUnderTest n1, Figure7Log initialLog) {
        LogModel log = Figure7Log.LEADER.log();
        int matchIndex = (int) log.commonPrefix(initialLog.log());
        for (long index = log.lastIndex(); index >= matchIndex; index--) {
            long term = log.term(index);
            boolean accepted = n1.receive(peer(N3).inTerm(8).heartbeat().after(index, term))
                    .getSuccess();
            n1.require(
                    accepted == (index == matchIndex),
                    accepted ? Property.LOG_MATCHING : Property.PROTOCOL,
                    accepted ? CONSISTENCY.breaking("1B.2") : CONSISTENCY,
                    accepted
                            ? Text.of("raft-tests.figure7-accepted", initialLog.label(), index, term)
                            : Text.of("raft-tests.figure7-rejected", initialLog.label(), index, term));
        }
        return matchIndex;
    }
}
