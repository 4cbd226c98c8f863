// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.N6;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.lastEntryIndex;
import static io.multiraft.grader.tests.RaftNodeUnderTest.logWithTerms;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectApplied;
import static io.multiraft.grader.tests.lab1.LeaderChecks.CATCH_UP_TIME;
import static io.multiraft.grader.tests.lab1.LeaderChecks.commit;
import static io.multiraft.grader.tests.lab1.LeaderChecks.expectCommitted;
import static io.multiraft.grader.tests.lab1.LeaderChecks.propose;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on leaders and commitment (Figure 2, Rules for Servers; §5.3 and §5.4.2;
 * Figures 7 and 8). A leader may begin its term with a no-op, so the tests use the indices that the node returns for
 * commands.
 */
@Order(3)
final class Lab1PaperLeaderTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(100);

    // How many requests a follower of Figure 7 may have to reject, if the leader has so many new commands.
    private static final Limit FIGURE_7_REJECTIONS = new Limit("1B.16", 30);
    private static final Limit FIGURE_7_COMMANDS = new Limit("1B.16", 5);

    private static final Text MAJORITY = Text.of("raft-tests.must-commit-with-majority");
    private static final Text CURRENT_TERM = Text.of("raft-tests.must-commit-own-term");
    private static final Text MATCH_INDEX = Text.of("raft-tests.must-match-request");
    private static final Text LOG_REPAIR = Text.of("raft-tests.must-repair-log");

    // ---- commitment -----------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.9")
    void aLeaderCommitsAnEntryWhenAMajorityHasItAndNotBefore(RaftTrial trial) {
        RaftNodeUnderTest single = trial.nodeWithScriptedPeers(1);
        single.run(Duration.ofSeconds(1));
        commit(single, "alone");
        for (int size = 2; size <= 5; size++) {
            checkMajorityCommits(trial.nodeWithScriptedPeers(size), size);
        }
        checkOtherRepliesDoNotCommitTheEntry(trial.nodeWithScriptedPeers(5));
    }

    /** The last follower that is needed for a majority does not receive the entry at first. */
    private static void checkMajorityCommits(RaftNodeUnderTest n1, int groupSize) {
        n1.becomeLeader();
        ProposedEntry entry = propose(n1, "x");
        int repliesNeeded = groupSize / 2;
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 1 + repliesNeeded);
        ScriptedFollower last = followers[repliesNeeded - 1];
        last.loseEntriesAfter(entry.index() - 1);
        if (repliesNeeded > 1) {
            replicate(n1, entry, followers);
        }
        Text situation = Text.of("raft-tests.only-minority-has-it", repliesNeeded, groupSize);
        expectNotCommitted(n1, entry, MAJORITY, situation, followers);
        last.stopLosingEntries();
        expectCommitted(n1, entry, "x", followers);
        n1.awaitAppendEntries(
                N2, Text.of("raft-tests.leader-commit", entry.index()), any -> any.getLeaderCommit() >= entry.index());
    }

    /**
     * Only n2 acknowledges the entry. n3 answers only heartbeats, and late replies of n5 acknowledge earlier entries. At the
     * end, n4 completes the majority.
     */
    private static void checkOtherRepliesDoNotCommitTheEntry(RaftNodeUnderTest n1) {
        expectProposalRejected(n1, Text.of("raft-tests.while-follower"));
        long term = n1.becomeLeader();
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3).loseEntriesAfter(0);
        ScriptedFollower n4 = new ScriptedFollower(n1, N4);
        ScriptedFollower n5 = new ScriptedFollower(n1, N5);
        n5.holdReplies(any -> true);
        commit(n1, "first", n2, n4, n5);

        ProposedEntry second = propose(n1, "second");
        n5.loseEntriesAfter(second.index() - 1);
        replicate(n1, second, n2, n3, n5);
        n5.releaseReplies();
        expectNotCommitted(n1, second, MATCH_INDEX, Text.of("raft-tests.only-n2-acknowledged"), n2, n3);
        expectCommitted(n1, second, "second", n4);

        n1.receive(peer(N3).inTerm(term + 1).heartbeat());
        expectProposalRejected(n1, Text.of("raft-tests.after-new-leader"));
    }

    private static void expectProposalRejected(RaftNodeUnderTest n1, Text when) {
        Text facts = Text.of("raft-tests.accepted-command", when);
        n1.require(n1.propose("refused").isEmpty(), Text.of("raft-tests.must-refuse-commands"), facts);
    }

    // ---- late replies ---------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.11 1B.15")
    void staleRepliesChangeNeitherCommitIndexNorMatchIndex(RaftTrial trial) {
        checkReplyFromEarlierTerm(trial.nodeWithScriptedPeers(5), /* isLate= */ true);
        checkReplyFromEarlierTerm(trial.nodeWithScriptedPeers(5), /* isLate= */ false);
        checkStaleRejections(trial.nodeWithScriptedPeers(3));
        checkStaleHints(trial.nodeWithScriptedPeers(3));
        checkRepeatedRepliesConfirmNothingNew(trial.nodeWithScriptedPeers(5));
    }

    /**
     * n2 acknowledges three entries. Then n1 loses them and is elected again. If the reply of n2 {@code isLate}, it
     * arrives only now.
     */
    private static void checkReplyFromEarlierTerm(RaftNodeUnderTest n1, boolean isLate) {
        long firstTerm = n1.becomeLeader(N2, N3);
        propose(n1, "lost 1");
        propose(n1, "lost 2");
        ProposedEntry last = propose(n1, "lost 3");
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        // n2 answers earlier requests, because a leader may wait for each reply before it sends more entries
        n2.holdReplies(request -> isLate && lastEntryIndex(request) >= last.index());
        replicate(n1, last, n2, new ScriptedFollower(n1, N5).loseEntriesAfter(0));
        LogEntry newerEntry = entry(firstTerm + 1, "of n3");
        n1.receive(peer(N3).inTerm(firstTerm + 1).entries(newerEntry));

        long secondTerm = n1.becomeLeader(N4, N5);
        ProposedEntry entry = propose(n1, "kept");
        ScriptedFollower n3 = new ScriptedFollower(n1, N3, newerEntry).loseEntriesAfter(1);
        ScriptedFollower n4 = new ScriptedFollower(n1, N4, newerEntry);
        replicate(n1, entry, n4, n3);
        n2.releaseReplies();
        Text situation = Text.of("raft-tests.reply-of-older-term", secondTerm, n2.lastLogIndex(), firstTerm);
        expectNotCommitted(n1, entry, MATCH_INDEX, situation, n3, n4);
        expectCommitted(n1, entry, "kept", new ScriptedFollower(n1, N5, newerEntry));
    }

    /**
     * All commands are equal. n2 and n3 acknowledge the first two, but only n2 the third. Then all their replies arrive
     * again.
     */
    static void checkRepeatedRepliesConfirmNothingNew(RaftNodeUnderTest n1) {
        n1.becomeLeader();
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        expectCommitted(n1, proposeEqualCommands(n1), "equal", n2, n3);
        ProposedEntry entry = propose(n1, "equal");
        replicate(n1, entry, n2);
        n2.repeatReplies();
        n3.repeatReplies();
        expectNotCommitted(n1, entry, MATCH_INDEX, Text.of("raft-tests.only-minority-has-it", 2, 5), n2);
    }

    /** Two clients send the leader the same command. Returns the entry of the second. */
    static ProposedEntry proposeEqualCommands(RaftNodeUnderTest n1) {
        ProposedEntry first = propose(n1, "equal");
        ProposedEntry second = propose(n1, "equal");
        Text facts = Text.of("raft-tests.equal-command-without-entry", first.index(), second.index());
        n1.require(second.index() > first.index(), Text.EMPTY, facts);
        return second;
    }

    /** n3 rejects many requests, but the rejections reach n1 only when the log of n3 already matches the leader's. */
    private static void checkStaleRejections(RaftNodeUnderTest n1) {
        n1.fillLog(N2, logWithTerms(1, 1, 1));
        n1.becomeLeader(N3);
        // n2 completes the majority, because n3 replies late
        ScriptedFollower n2 = new ScriptedFollower(n1, N2, logWithTerms(1, 1, 1));
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n3.holdReplies(any -> true);
        ScriptedFollower.respondFor(n1, Duration.ofMillis(400), n2, n3);
        n3.holdReplies(any -> false);
        commit(n1, "x", n3);
        n3.releaseReplies();
        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
        commit(n1, "y", n3);

        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
        int requestsBefore = n3.requestsWithEntries();
        ScriptedFollower.respondFor(n1, SHORT_TIME.multipliedBy(5), n2, n3);
        n1.require(
                n3.requestsWithEntries() == requestsBefore,
                Property.RPC_BUDGET,
                Text.of("raft-tests.must-ignore-late-rejection"),
                Text.of("raft-tests.resent-after-late-rejection", n3.requestsWithEntries() - requestsBefore));
    }

    /**
     * n3 rejects requests while its log is empty. The rejections reach n1 when n3 has acknowledged only the first entry,
     * so they do not look late, but their hints lead back to this entry. It is so large that it is sent alone.
     */
    private static void checkStaleHints(RaftNodeUnderTest n1) {
        String padding = "x".repeat(300 << 10);
        LogEntry[] log = {entry(1, "1@1 " + padding), entry(1, "2@1 " + padding), entry(1, "3@1")};
        n1.fillLog(N2, log);
        n1.becomeLeader(N2);
        ScriptedFollower n2 = new ScriptedFollower(n1, N2, log);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n3.enableConflictHints();
        n3.loseEntriesAfter(0);
        n3.holdReplies(any -> true);
        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
        n3.loseEntriesAfter(1);
        n3.holdReplies(any -> false);
        ScriptedFollower.respondUntil(n1, CATCH_UP_TIME, () -> n3.lastLogIndex() == 1, n2, n3);
        ScriptedFollower.respondFor(n1, Duration.ofMillis(5), n2, n3); // requests that have crossed the reply

        int before = n3.requestsWithKnownEntries();
        n3.releaseReplies();
        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
        int resent = n3.requestsWithKnownEntries() - before;
        n1.require(
                resent == 0,
                Property.RPC_BUDGET,
                Text.of("raft-tests.must-stay-above-match"),
                Text.of("raft-tests.resent-after-late-rejection", resent));
    }

    // ---- Figure 7 -------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.13")
    void aLeaderRepairsTheLogOfEachFollowerInFigure7(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(7);
        ScriptedFollower[] followers = IntStream.range(0, Figure7Log.FOLLOWERS.size())
                .mapToObj(i -> new ScriptedFollower(
                        n1, i + 2, Figure7Log.FOLLOWERS.get(i).entries()))
                .toArray(ScriptedFollower[]::new);
        List.of(0, 3, 5).forEach(i -> followers[i].enableConflictHints());
        n1.fillLog(N4, Figure7Log.LEADER.entries());
        n1.receive(peer(N5).inTerm(7).heartbeat().after("10@6"));
        n1.becomeLeader(N2, N3, N6);
        for (int i = 1; i < FIGURE_7_COMMANDS.value(); i++) {
            propose(n1, "long command " + i + "x".repeat(300 << 10));
        }
        ProposedEntry last = propose(n1, "last");
        for (ScriptedFollower follower : followers) {
            expectCaughtUp(n1, follower, last, followers);
        }
        expectCommitted(n1, last, "last", followers);
    }

    private static void expectCaughtUp(
            RaftNodeUnderTest n1, ScriptedFollower follower, ProposedEntry last, ScriptedFollower... all) {
        Text name = Figure7Log.FOLLOWERS.get(follower.number() - 2).label();
        String server = "n" + follower.number();
        LogEntry[] log = Figure7Log.LEADER.entries();
        boolean caughtUp =
                ScriptedFollower.respondUntil(n1, CATCH_UP_TIME, () -> follower.has(last.index(), last.term()), all);
        Text lags = Text.of(
                "raft-tests.figure7-not-repaired", last.term(), last.index(), server, name, CATCH_UP_TIME.toSeconds());
        n1.require(caughtUp, Property.LIVENESS, LOG_REPAIR.breaking(follower.rulesOfProgress()), lags);
        boolean hasRemovedEntries = last.index() < log.length + FIGURE_7_COMMANDS.value();
        for (int index = 1; index <= log.length; index++) {
            Text differs = Text.of("raft-tests.figure7-differs", server, name, index);
            n1.require(
                    follower.has(index, log[index - 1]),
                    Property.LOG_MATCHING,
                    LOG_REPAIR,
                    hasRemovedEntries ? differs.breaking("1B.12") : differs);
        }
        n1.require(
                FIGURE_7_REJECTIONS.admits("lab1.cost.figure7-rejections", follower.rejections()),
                Property.RPC_BUDGET,
                Text.of("raft-tests.must-move-back"),
                Text.of("raft-tests.figure7-rejections", server, name, follower.rejections()));
    }

    // ---- Figure 8 -------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.10")
    void anEntryOfAnOlderTermIsNotCommittedByCountingReplicas(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        long term = playFigure8(n1, () -> {}).term();
        n1.receive(peer(N5).inTerm(term + 1)
                .entries(entry(3, "by n5"), entry(term + 1, "by n5, too"))
                .leaderCommit(2));
        expectApplied(n1, "by n5", "by n5, too");

        RaftNodeUnderTest survivor = trial.nodeWithScriptedPeers(5);
        playFigure8e(survivor, playFigure8(survivor, () -> {}));
    }

    /** Figure 8 (e): the leader replicates an entry of its own term, which also commits the older one. */
    static ProposedEntry playFigure8e(RaftNodeUnderTest n1, Figure8 figure) {
        figure.n2().stopLosingEntries();
        figure.n3().stopLosingEntries();
        return commit(n1, "of its own term", figure.n2(), figure.n3());
    }

    /** The state in Figure 8 (c): n1 is the leader of {@code term}, and n2 and n3 have its entry of an older term. */
    record Figure8(long term, ScriptedFollower n2, ScriptedFollower n3) {}

    /**
     * Plays Figure 8 (a) to (c), with the same terms: n1 is the leader of term 2, and n5 of term 3. After
     * {@code betweenTerms}, n1 is elected again and replicates its entry of term 2 to n2 and n3. That entry is so large
     * that it fills a request of its own.
     */
    static Figure8 playFigure8(RaftNodeUnderTest n1, Runnable betweenTerms) {
        n1.receive(peer(N4).inTerm(1).heartbeat());
        long firstTerm = n1.becomeLeader(N2, N3);
        ProposedEntry oldEntry = propose(n1, "older" + "x".repeat(600 << 10));
        n1.receive(peer(N5).inTerm(firstTerm + 1).heartbeat());
        betweenTerms.run();
        long term = n1.becomeLeader(N2, N3);

        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n2.loseEntriesAfter(oldEntry.index());
        n3.loseEntriesAfter(oldEntry.index());
        boolean replicated = ScriptedFollower.respondUntil(
                n1, CATCH_UP_TIME, () -> Math.min(n2.lastLogIndex(), n3.lastLogIndex()) == oldEntry.index(), n2, n3);
        Text facts = Text.of("raft-tests.figure8-not-replicated", term, firstTerm, CATCH_UP_TIME.toSeconds());
        n1.require(replicated, Property.LIVENESS, LOG_REPAIR.breaking(n2.rulesOfProgress()), facts);
        expectNotCommitted(n1, oldEntry, CURRENT_TERM, Text.of("raft-tests.no-entry-of-own-term", term), n2, n3);
        return new Figure8(term, n2, n3);
    }

    // ---- steps and expectations -----------------------------------------------------------------------------------

    /** The {@code followers} reply until the first of them has the entry. If it never does, a later commit fails. */
    private static void replicate(RaftNodeUnderTest n1, ProposedEntry entry, ScriptedFollower... followers) {
        ScriptedFollower.respondUntil(
                n1, CATCH_UP_TIME, () -> followers[0].has(entry.index(), entry.term()), followers);
    }

    /** Expects that n1 does not apply the entry while {@code followers} reply; {@code situation} completes "although …". */
    private static void expectNotCommitted(
            RaftNodeUnderTest n1, ProposedEntry entry, Text rule, Text situation, ScriptedFollower... followers) {
        ScriptedFollower.respondFor(n1, RaftNodeUnderTest.APPLY_TIMEOUT.plus(SHORT_TIME), followers);
        Text facts = Text.of("raft-tests.applied-too-early", entry.index(), entry.term(), situation);
        n1.require(n1.lastApplied() < entry.index(), Property.LEADER_COMPLETENESS, rule, facts);
    }
}
