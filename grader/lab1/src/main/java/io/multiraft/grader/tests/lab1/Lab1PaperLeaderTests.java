// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.lastEntryIndex;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final String MAJORITY = "Leaders 4: an entry is committed when a majority of the servers has it.";
    private static final String CURRENT_TERM =
            "Leaders 4: commit an entry by counting replicas only if it is from the current term (§5.4.2, Figure 8).";
    private static final String MATCH_INDEX =
            "Leaders 3: a successful reply sets matchIndex to the last entry of its own request, and counts only in"
                    + " the term of that request.";
    private static final String LOG_REPAIR =
            "Leaders 3: if a follower rejects an AppendEntries, decrement nextIndex and retry, until the logs match"
                    + " (§5.3).";

    // ---- commitment -----------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.9")
    void aLeaderCommitsAnEntryWhenAMajorityHasItAndNotBefore(RaftTrial trial) {
        RaftNodeUnderTest single = trial.nodeWithScriptedPeers(1);
        single.run(Duration.ofSeconds(1));
        expectCommitted(single, propose(single, "alone"), "alone");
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
        ScriptedFollower[] followers = IntStream.range(2, 2 + repliesNeeded)
                .mapToObj(peer -> new ScriptedFollower(n1, peer))
                .toArray(ScriptedFollower[]::new);
        ScriptedFollower last = followers[repliesNeeded - 1];
        last.acceptOnly(request -> lastEntryIndex(request) < entry.index());
        ScriptedFollower.respondFor(n1, SHORT_TIME, followers);
        expectNotCommitted(n1, entry, MAJORITY, "only " + repliesNeeded + " of " + groupSize + " servers had it");
        last.acceptOnly(request -> true);
        expectCommitted(n1, entry, "x", followers);
        n1.awaitAppendEntries(2, "a leaderCommit of " + entry.index(), any -> any.getLeaderCommit() >= entry.index());
    }

    /**
     * Only n2 acknowledges the entry. n3 rejects requests, and late replies of n5 acknowledge earlier entries. At the
     * end, n4 completes the majority.
     */
    private static void checkOtherRepliesDoNotCommitTheEntry(RaftNodeUnderTest n1) {
        expectProposalRejected(n1, "while it was a follower");
        long term = n1.becomeLeader();
        ScriptedFollower n2 = new ScriptedFollower(n1, 2);
        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        ScriptedFollower n4 = new ScriptedFollower(n1, 4);
        ScriptedFollower n5 = new ScriptedFollower(n1, 5);
        ProposedEntry first = propose(n1, "first");
        n5.holdReplies(any -> true);
        expectCommitted(n1, first, "first", n2, n4, n5);

        ProposedEntry second = propose(n1, "second");
        n3.acceptOnly(any -> false);
        n5.acceptOnly(any -> false);
        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3, n5);
        n5.releaseReplies();
        expectNotCommitted(
                n1,
                second,
                MATCH_INDEX,
                "only n2 had acknowledged it. n3 had rejected requests, and n5 had acknowledged earlier entries only");
        expectCommitted(n1, second, "second", n4);

        n1.appendEntries(3, term + 1, 0, 0, 0);
        expectProposalRejected(n1, "after n3 had become the leader of a higher term");
    }

    private static void expectProposalRejected(RaftNodeUnderTest n1, String when) {
        n1.expect(
                n1.propose("refused").isEmpty(),
                "Leaders 2: only the leader may accept commands from clients.",
                "n1 accepted a command " + when);
    }

    // ---- late replies ---------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.11 1B.15")
    void staleRepliesChangeNeitherCommitIndexNorMatchIndex(RaftTrial trial) {
        checkReplyFromEarlierTerm(trial.nodeWithScriptedPeers(5));
        checkMatchIndexIsReset(trial.nodeWithScriptedPeers(5));
        checkStaleRejections(trial.nodeWithScriptedPeers(3));
    }

    /** n2 acknowledges three entries. Its reply arrives after n1 has lost these entries and has been re-elected. */
    private static void checkReplyFromEarlierTerm(RaftNodeUnderTest n1) {
        long firstTerm = n1.becomeLeader(2, 3);
        propose(n1, "lost 1");
        propose(n1, "lost 2");
        ProposedEntry last = propose(n1, "lost 3");
        ScriptedFollower n2 = new ScriptedFollower(n1, 2);
        // n2 answers earlier requests, because a leader may wait for each reply before it sends more entries
        n2.holdReplies(request -> lastEntryIndex(request) >= last.index());
        ScriptedFollower.respondFor(n1, SHORT_TIME, n2);
        LogEntry newerEntry = entry(firstTerm + 1, "of n3");
        n1.appendEntries(3, firstTerm + 1, 0, 0, 0, newerEntry);

        long secondTerm = n1.becomeLeader(4, 5);
        ProposedEntry entry = propose(n1, "kept");
        ScriptedFollower.respondFor(n1, SHORT_TIME, new ScriptedFollower(n1, 4, newerEntry));
        n2.releaseReplies();
        expectNotCommitted(
                n1,
                entry,
                MATCH_INDEX,
                "only n4 had acknowledged it in term " + secondTerm + ". The reply from n2, up to index "
                        + n2.lastLogIndex() + ", belonged to term " + firstTerm);
        expectCommitted(n1, entry, "kept", new ScriptedFollower(n1, 5, newerEntry));
    }

    /** n2 acknowledges three entries. Then n1 loses them and is elected again. */
    private static void checkMatchIndexIsReset(RaftNodeUnderTest n1) {
        long firstTerm = n1.becomeLeader(2, 3);
        ProposedEntry lost = propose(n1, "lost 1");
        propose(n1, "lost 2");
        propose(n1, "lost 3");
        ScriptedFollower.respondFor(n1, SHORT_TIME, new ScriptedFollower(n1, 2));
        LogEntry newerEntry = entry(firstTerm + 1, "of n3");
        n1.appendEntries(3, firstTerm + 1, 0, 0, 0, newerEntry);

        long secondTerm = n1.becomeLeader(4, 5);
        ProposedEntry entry = propose(n1, "kept");
        ScriptedFollower.respondFor(n1, SHORT_TIME, new ScriptedFollower(n1, 4, newerEntry));
        expectNotCommitted(
                n1,
                entry,
                MATCH_INDEX,
                "only n4 had acknowledged it in term " + secondTerm + ". n2 had acknowledged index " + lost.index()
                        + " in term " + firstTerm + ", when n1 had another entry at this index");
        expectCommitted(n1, entry, "kept", new ScriptedFollower(n1, 5, newerEntry));
    }

    /** n3 rejects many requests, but the rejections reach n1 only when the log of n3 already matches the leader's. */
    private static void checkStaleRejections(RaftNodeUnderTest n1) {
        n1.fillLog(2, 1, 1, 1);
        n1.becomeLeader(3);
        ScriptedFollower n2 = new ScriptedFollower(n1, 2); // completes the majority, because n3 replies late
        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        n3.holdReplies(any -> true);
        ScriptedFollower.respondFor(n1, Duration.ofMillis(400), n2, n3);
        n3.holdReplies(any -> false);
        expectCommitted(n1, propose(n1, "x"), "x", n2, n3);
        n3.releaseReplies();
        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
        expectCommitted(n1, propose(n1, "y"), "y", n2, n3);

        ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
        int requestsBefore = n3.requestsWithEntries();
        ScriptedFollower.respondFor(n1, SHORT_TIME.multipliedBy(5), n2, n3);
        n1.expect(
                n3.requestsWithEntries() == requestsBefore,
                Property.RPC_BUDGET,
                "Leaders 3: ignore a rejection that is older than a successful reply.",
                "n1 received rejections that n3 had sent before its log matched, and then sent "
                        + (n3.requestsWithEntries() - requestsBefore)
                        + " more requests with entries that n3 already had");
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
        n1.fillLog(4, Figure7Log.LEADER.terms());
        n1.appendEntries(5, 7, 10, 6, 0);
        n1.becomeLeader(2, 3, 6);
        for (int i = 1; i <= 4; i++) {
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
        String name = Figure7Log.FOLLOWERS.get(follower.number() - 2).label();
        LogEntry[] log = Figure7Log.LEADER.entries();
        boolean caughtUp = ScriptedFollower.respondUntil(
                n1,
                TIMEOUT,
                () -> follower.entryAt(last.index())
                        .filter(e -> e.getTerm() == last.term())
                        .isPresent(),
                all);
        n1.expect(
                caughtUp,
                Property.LIVENESS,
                LOG_REPAIR,
                "n1, the leader of term " + last.term() + ", did not replicate its log up to index " + last.index()
                        + " to n" + follower.number() + ", which started with " + name
                        + " of Figure 7, in the last " + TIMEOUT.toSeconds() + " s");
        for (int index = 1; index <= log.length; index++) {
            n1.expect(
                    follower.entryAt(index).equals(Optional.of(log[index - 1])),
                    Property.LOG_MATCHING,
                    LOG_REPAIR,
                    "n" + follower.number() + ", which started with " + name
                            + " of Figure 7, differs from the leader's log in that figure at index " + index);
        }
        n1.expect(
                follower.rejections() <= 30,
                Property.RPC_BUDGET,
                "Leaders 3: each rejection moves nextIndex back, so there are no more rejections than entries (§5.3).",
                "n" + follower.number() + ", which started with " + name + " of Figure 7, had to reject "
                        + follower.rejections() + " requests");
    }

    // ---- Figure 8 -------------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.10")
    void anEntryOfAnOlderTermIsNotCommittedByCountingReplicas(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        long term = playFigure8(n1, () -> {}).term();
        n1.appendEntries(5, term + 1, 0, 0, 2, entry(3, "by n5"), entry(term + 1, "by n5, too"));
        n1.run(SHORT_TIME);
        n1.expect(
                n1.lastApplied() == 2 && n1.appliedCommand(1).equals("by n5"),
                Property.STATE_MACHINE_SAFETY,
                "Figure 8 (d): n5 can become leader and overwrite the entry of the older term.",
                "n1 must apply exactly the 2 entries from n5, the leader of term " + (term + 1)
                        + ", the first with the command \"by n5\". It applied "
                        + Quantity.of(n1.lastApplied(), "entry")
                        + (n1.lastApplied() == 0
                                ? ""
                                : ", starting with \"" + beginningOf(n1.appliedCommand(1)) + '"'));
        checkFigure8e(trial.nodeWithScriptedPeers(5));
    }

    /** Figure 8 (e): the leader replicates an entry of its own term, which also commits the older one. */
    private static void checkFigure8e(RaftNodeUnderTest n1) {
        Figure8 figure = playFigure8(n1, () -> {});
        ProposedEntry newEntry = propose(n1, "of its own term");
        figure.n2().acceptOnly(any -> true);
        figure.n3().acceptOnly(any -> true);
        expectCommitted(n1, newEntry, "of its own term", figure.n2(), figure.n3());
    }

    /** The state in Figure 8 (c): n1 is the leader of {@code term}, and n2 and n3 have its entry of an older term. */
    record Figure8(long term, ScriptedFollower n2, ScriptedFollower n3) {}

    /**
     * Plays Figure 8 (a) to (c), with the same terms: n1 is the leader of term 2, and n5 of term 3. After
     * {@code betweenTerms}, n1 is elected again and replicates its entry of term 2 to n2 and n3. That entry is so large
     * that it fills a request of its own.
     */
    static Figure8 playFigure8(RaftNodeUnderTest n1, Runnable betweenTerms) {
        n1.appendEntries(4, 1, 0, 0, 0);
        long firstTerm = n1.becomeLeader(2, 3);
        ProposedEntry oldEntry = propose(n1, "older" + "x".repeat(600 << 10));
        n1.appendEntries(5, firstTerm + 1, 0, 0, 0);
        betweenTerms.run();
        long term = n1.becomeLeader(2, 3);

        ScriptedFollower n2 = new ScriptedFollower(n1, 2);
        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        n2.acceptOnly(request -> lastEntryIndex(request) <= oldEntry.index());
        n3.acceptOnly(request -> lastEntryIndex(request) <= oldEntry.index());
        boolean replicated = ScriptedFollower.respondUntil(
                n1, TIMEOUT, () -> Math.min(n2.lastLogIndex(), n3.lastLogIndex()) == oldEntry.index(), n2, n3);
        n1.expect(
                replicated,
                Property.LIVENESS,
                LOG_REPAIR,
                "n1, the leader of term " + term + ", did not replicate its entry of term " + firstTerm
                        + " to both n2 and n3 within " + TIMEOUT.toSeconds() + " s after its election. In this test,"
                        + " requests that go beyond this entry of 600 KiB are lost");
        ScriptedFollower.respondFor(n1, SHORT_TIME.multipliedBy(3), n2, n3);
        expectNotCommitted(
                n1,
                oldEntry,
                CURRENT_TERM,
                "n1 is the leader of term " + term + ", and no entry of that term is on a majority yet");
        return new Figure8(term, n2, n3);
    }

    // ---- steps and expectations -----------------------------------------------------------------------------------

    /** The beginning of a command, short enough for a message. */
    private static String beginningOf(String command) {
        return command.substring(0, Math.min(command.length(), 20));
    }

    /** Proposes a command to the leader n1, which must accept it. */
    static ProposedEntry propose(RaftNodeUnderTest n1, String command) {
        return n1.propose(command)
                .orElseThrow(() -> new Violation(
                        Property.LIVENESS,
                        "n1 must be the leader by now, but it did not accept a command. Leaders 2: accept commands"
                                + " from clients."));
    }

    /** Expects that n1 commits and applies the entry while {@code followers} reply to its requests. */
    static void expectCommitted(
            RaftNodeUnderTest n1, ProposedEntry entry, String command, ScriptedFollower... followers) {
        n1.expect(
                ScriptedFollower.respondUntil(n1, TIMEOUT, () -> n1.lastApplied() >= entry.index(), followers),
                Property.LIVENESS,
                MAJORITY,
                "n1, the leader of term " + entry.term() + ", did not apply index " + entry.index()
                        + " in the last " + TIMEOUT.toSeconds() + " s, although "
                        + (followers.length == 0
                                ? "it alone is a majority"
                                : "enough followers for a majority had the entry or were reachable"));
        n1.expect(
                n1.appliedCommand(entry.index()).equals(command),
                Property.STATE_MACHINE_SAFETY,
                "Leaders 2: apply a command at the index that propose returned for it.",
                "n1 applied the command \"" + beginningOf(n1.appliedCommand(entry.index())) + "\" at index "
                        + entry.index() + " instead of \"" + beginningOf(command) + '"');
    }

    /** Expects that n1 has not applied the entry; {@code situation} completes "although …". */
    private static void expectNotCommitted(RaftNodeUnderTest n1, ProposedEntry entry, String rule, String situation) {
        n1.run(SHORT_TIME);
        n1.expect(
                n1.lastApplied() < entry.index(),
                Property.LEADER_COMPLETENESS,
                rule,
                "n1 applied index " + entry.index() + " of term " + entry.term() + ", although " + situation);
    }
}
