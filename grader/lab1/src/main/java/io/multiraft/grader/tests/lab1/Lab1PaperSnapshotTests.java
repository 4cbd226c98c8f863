// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.logWithTerms;
import static io.multiraft.grader.tests.lab1.Lab1PaperReplicationTests.expectLastEntry;
import static io.multiraft.grader.tests.lab1.ScriptedSnapshot.RECORDS_PER_CHUNK;
import static io.multiraft.grader.tests.lab1.ScriptedSnapshot.afterEntry;
import static io.multiraft.grader.tests.lab1.SnapshotTransfer.COMPACTED_INDEX;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on log compaction (§7, Figure 13). Unlike in the paper, the offset of a chunk
 * counts records, not bytes.
 */
@Order(5)
final class Lab1PaperSnapshotTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(100);

    /** 1D 9: within this time, a leader must send a chunk again, and a follower must catch up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Text SEND_SNAPSHOT = Text.of("raft-tests.must-send-snapshot");
    private static final Text FEW_COPIES = Text.of("raft-tests.must-not-repeat-chunks");
    private static final int MAX_COPIES_AT_ONCE = 4;
    static final int LARGE_ENTRY_BYTES = 10_000;

    private static final Text LAST_INCLUDED = Text.of("raft-tests.must-remember-compacted");
    private static final Text CHUNKS = Text.of("raft-tests.must-collect-chunks");
    private static final Text INSTALL = Text.of("raft-tests.must-install-snapshot");

    // ---- the node as leader ---------------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.8 1D.10 1D.12 1D.13")
    void aFollowerThatLacksDiscardedEntriesGetsASnapshot(RaftTrial trial) {
        SnapshotTransfer transfer = SnapshotTransfer.ofLargeState(trial);
        RaftNodeUnderTest n1 = transfer.n1();
        ScriptedFollower n3 = transfer.n3();
        expectOneSnapshot(transfer);
        Lab1PaperLeaderTests.commit(n1, "next", n3);
        int chunks = n3.chunks().size();
        Text facts = Text.of("raft-tests.small-snapshot", COMPACTED_INDEX, n3.lastIncludedIndex(), chunks);
        n1.require(n3.lastIncludedIndex() >= COMPACTED_INDEX && chunks >= 3, SEND_SNAPSHOT, facts);
        long term = n1.leaderTerm();
        for (InstallSnapshotRequest chunk : n3.chunks()) {
            long lastTerm = chunk.getLastIncludedTerm();
            Text fields = Text.of("raft-tests.wrong-chunk-fields", term, chunk.getLeader(), chunk.getTerm(), lastTerm);
            boolean isCorrect = chunk.getTerm() == term
                    && chunk.getLeader().equals("n1")
                    && lastTerm == transfer.termAt(chunk.getLastIncludedIndex());
            n1.require(isCorrect, Text.of("raft-tests.must-label-chunks"), fields);
        }
        expectStateAfter(n1, n3.records(), n3.lastIncludedIndex());
        expectEachRecordSentAboutOnce(n1, n3);
        expectSnapshotsClosed(n1, Text.of("raft-tests.snapshot-installed"), transfer.n2(), n3);
        checkConflictInCompactedPart(nodeWithCompaction(trial), /* isLate= */ false);
        checkConflictInCompactedPart(nodeWithCompaction(trial), /* isLate= */ true);
    }

    /**
     * All entries of n3 are of an older term than those of n1, so its hints lead into the compacted part of the log. If
     * they are late, even the entry that n3 has rejected is compacted.
     */
    private static void checkConflictInCompactedPart(RaftNodeUnderTest n1, boolean isLate) {
        int compacted = RaftDimensions.TRAILING_ENTRIES + 8;
        LogEntry[] log = logOfTerm(2, compacted + 2);
        fillAndCommit(n1, log, compacted);
        n1.becomeLeader(N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3, logOfTerm(1, 3 * compacted));
        n3.enableConflictHints();
        if (isLate) {
            ScriptedFollower n2 = new ScriptedFollower(n1, N2, log);
            n3.holdReplies(any -> true);
            ScriptedFollower.respondFor(n1, SHORT_TIME, n2, n3);
            for (int i = 0; i < compacted; i++) {
                Lab1PaperLeaderTests.propose(n1, "short " + i);
            }
            Lab1PaperLeaderTests.commit(n1, "last", n2);
            n3.holdReplies(any -> false);
            n3.releaseReplies();
        }
        Lab1PaperLeaderTests.commit(n1, "next", n3);
    }

    static LogEntry[] logOfTerm(long term, int length) {
        long[] terms = new long[length];
        Arrays.fill(terms, term);
        return logWithTerms(terms);
    }

    private static void expectEachRecordSentAboutOnce(RaftNodeUnderTest n1, ScriptedFollower n3) {
        long size = n3.records().stream()
                .mapToLong(SnapshotRecord::getSerializedSize)
                .sum();
        long sent = n3.chunks().stream()
                .mapToLong(InstallSnapshotRequest::getSerializedSize)
                .sum();
        n1.require(
                sent <= 3 * size,
                Property.SIZE_BUDGET,
                FEW_COPIES,
                Text.of("raft-tests.snapshot-too-costly", size, sent));
    }

    /**
     * n3 stands still for a while, and then answers all heartbeats that have piled up. These replies say nothing about
     * the chunk that the first of them has caused.
     */
    static void checkRepliesToHeartbeatsRepeatNoChunk(SnapshotTransfer transfer) {
        RaftNodeUnderTest n1 = transfer.n1();
        ScriptedFollower n3 = transfer.n3();
        transfer.awaitChunk(/* offset= */ 0);
        n3.holdReplies(any -> true);
        transfer.run(Duration.ofSeconds(1));
        transfer.takeChunks(0);
        int replies = 0;
        for (; replies < 20 && n3.releaseOldestReply(); replies++) {
            transfer.run(Duration.ofMillis(1));
        }
        transfer.run(Duration.ofMillis(5));
        n3.holdReplies(any -> false);
        int copies = transfer.takeChunks(0).size();
        n1.require(
                copies <= MAX_COPIES_AT_ONCE,
                Property.RPC_BUDGET,
                FEW_COPIES,
                Text.of("raft-tests.chunk-repeated", replies, copies));
    }

    /**
     * n3 is slow, and then answers all copies of the first chunk. If each of these replies caused a chunk, all further
     * chunks would be sent as often as the first one.
     */
    private static void checkRepliesToCopiesRepeatNoChunk(SnapshotTransfer transfer) {
        RaftNodeUnderTest n1 = transfer.n1();
        List<Incoming<InstallSnapshotRequest>> unanswered =
                new ArrayList<>(List.of(transfer.awaitChunk(/* offset= */ 0)));
        Duration end = n1.now().plusSeconds(2);
        while (unanswered.size() < 2 * MAX_COPIES_AT_ONCE && n1.now().compareTo(end) < 0) {
            transfer.run(Duration.ofMillis(1));
            unanswered.addAll(transfer.takeChunks(0));
        }
        for (Incoming<InstallSnapshotRequest> chunk : unanswered) {
            transfer.n3().answerChunk(chunk);
            transfer.run(Duration.ofMillis(1));
        }
        transfer.run(Duration.ofMillis(5));
        int copies = transfer.takeChunks(unanswered.get(0).request().getRecordsCount())
                .size();
        n1.require(
                copies <= MAX_COPIES_AT_ONCE,
                Property.RPC_BUDGET,
                FEW_COPIES,
                Text.of("raft-tests.next-chunk-repeated", unanswered.size(), copies));
    }

    /** No follower may need a snapshot: n1 has stepped down, or all {@code followers} have caught up. */
    private static void expectSnapshotsClosed(RaftNodeUnderTest n1, Text event, ScriptedFollower... followers) {
        ScriptedFollower.respondFor(n1, Duration.ofMillis(1_100), followers);
        Text facts = Text.of("raft-tests.snapshots-open", event, n1.openSnapshots());
        n1.requireEfficiency(
                n1.openSnapshots() == 0, Property.SIZE_BUDGET, Text.of("raft-tests.must-close-snapshots"), facts);
    }

    /** n3 installs a snapshot. Then its replies to AppendEntries are delayed, but it must not get another snapshot. */
    private static void expectOneSnapshot(SnapshotTransfer transfer) {
        RaftNodeUnderTest n1 = transfer.n1();
        ScriptedFollower n3 = transfer.n3();
        n1.require(
                ScriptedFollower.respondUntil(n1, TIMEOUT, () -> n3.lastIncludedIndex() > 0, transfer.n2(), n3),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                n3.chunks().isEmpty()
                        ? Text.of("raft-tests.no-snapshot", TIMEOUT.toSeconds())
                        : Text.of("raft-tests.no-complete-snapshot", TIMEOUT.toSeconds()));
        int chunksBefore = n3.chunks().size();
        n3.holdReplies(any -> true);
        transfer.run(SHORT_TIME.multipliedBy(2));
        n3.holdReplies(any -> false);
        n3.releaseReplies();
        n1.require(
                n3.chunks().size() <= chunksBefore + 3,
                Property.RPC_BUDGET,
                Text.of("raft-tests.must-continue-with-entries"),
                Text.of("raft-tests.chunks-after-done", n3.chunks().size() - chunksBefore));
    }

    @Graded(step = "1D", points = 1, rules = "1D.8 1D.9 1D.13")
    void aLeaderResendsLostChunksAndRestartsASnapshotOnRequest(RaftTrial trial) {
        SnapshotTransfer transfer = SnapshotTransfer.ofLargeState(trial);
        RaftNodeUnderTest n1 = transfer.n1();
        ScriptedFollower n3 = transfer.n3();
        Incoming<InstallSnapshotRequest> first = transfer.awaitFirstChunk();
        transfer.awaitFirstChunk();
        Incoming<InstallSnapshotRequest> thirdAttempt = transfer.awaitFirstChunk();
        n3.answerChunk(thirdAttempt);
        long nextOffset = thirdAttempt.request().getRecordsCount();
        Incoming<InstallSnapshotRequest> second = transfer.awaitChunk(nextOffset); // this chunk is delayed, too
        Incoming<InstallSnapshotRequest> repeated = transfer.awaitChunk(any -> true, Text.of("raft-tests.a-chunk"));
        long offset = repeated.request().getOffset();
        n1.require(offset >= nextOffset, SEND_SNAPSHOT, Text.of("raft-tests.earlier-chunk-resent", nextOffset, offset));
        n3.restart();
        n3.answerChunk(repeated);
        Incoming<InstallSnapshotRequest> restarted = transfer.awaitChunk(/* offset= */ 0);
        if (!second.request().getDone()) {
            // the delayed chunks arrive after all, and their replies are lost; n3 needs neither of them any more
            n3.receiveChunk(first.request());
            long afterSecond = n3.receiveChunk(second.request()).getNextOffset();
            n3.answerChunk(restarted);
            Incoming<InstallSnapshotRequest> third = transfer.awaitChunk(afterSecond);
            n3.restart();
            n3.answerChunk(third);
            transfer.awaitChunk(/* offset= */ 0);
        }

        n3.delayChunks(false);
        Lab1PaperLeaderTests.commit(n1, "next", n3);
        expectStateAfter(n1, n3.records(), n3.lastIncludedIndex());
        SnapshotTransfer slow = SnapshotTransfer.ofLargeState(trial);
        checkRepliesToHeartbeatsRepeatNoChunk(slow);
        checkRepliesToCopiesRepeatNoChunk(slow);
        new Lab1TaskRuleTests().aLargeRecordIsSentAgainAfterASilence(trial);
    }

    private static void expectStateAfter(RaftNodeUnderTest n1, List<SnapshotRecord> records, long index) {
        n1.require(
                !records.isEmpty()
                        && Keys.toLong(records.get(records.size() - 1).getValue(), 0) == index,
                Property.STATE_MACHINE_SAFETY,
                Text.of("raft-tests.must-send-state"),
                Text.of("raft-tests.wrong-snapshot-records", index, records.size()));
    }

    // ---- the log after a snapshot -----------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.2")
    void entriesNextToTheCompactedPartAreNeitherLostNorRepeated(RaftTrial trial) {
        checkFollowerCompacts(nodeWithCompaction(trial));
        RaftNodeUnderTest n1 = nodeWithCompaction(trial);
        fillAndCommit(n1, logOfTerm(1, 6), 5);
        expectAccepted(
                n1,
                peer(N2).inTerm(1).entries("5@1", "6@1").after("4@1").leaderCommit(5),
                Text.of("raft-tests.entries-after-compacted"));
        expectAccepted(
                n1,
                peer(N2).inTerm(1).heartbeat().after("4@1").leaderCommit(5),
                Text.of("raft-tests.heartbeat-after-compacted"));
        n1.receive(peer(N2).inTerm(1).entries("1@1", "2@1").leaderCommit(5));
        AppendEntriesReply overlap = n1.receive(peer(N2).inTerm(1)
                .entries("3@1", "4@1", "5@1", "6@1", "7@1")
                .after("2@1")
                .leaderCommit(5));
        if (!overlap.getSuccess()) {
            expectAccepted(
                    n1,
                    peer(N2).inTerm(1).entries("7@1").after("6@1").leaderCommit(5),
                    Text.of("raft-tests.entry-at", 7));
        }
        expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("7@1").leaderCommit(7));
        expectLastApplied(n1, 7);
        expectAccepted(
                n1, peer(N2).inTerm(1).entries("8@1").after("7@1").leaderCommit(8), Text.of("raft-tests.entry-at", 8));
        expectLastApplied(n1, 8);
        expectAccepted(
                n1,
                peer(N2).inTerm(1).entries("9@1", "10@1").after("8@1").leaderCommit(8),
                Text.of("raft-tests.entries-after-empty-log"));
        n1.receive(peer(N3).inTerm(2).entries("8@1", "9@1", "10@2").after("7@1").leaderCommit(8));
        expectAccepted(
                n1,
                peer(N3).inTerm(2).entries("9@1", "10@2").after("8@1").leaderCommit(8),
                Text.of("raft-tests.entry-of-new-leader"));
        expectLastEntry(n1, "10@2", LAST_INCLUDED);

        checkFollowerCompactsBeforeItsLeader(trial.cluster(3));
    }

    /**
     * A follower catches up and compacts its log, but its replies are lost. So the leader's next request may begin in the
     * compacted part. The leader has no reason to send a snapshot, because its own log is complete.
     */
    private static void checkFollowerCompactsBeforeItsLeader(RaftCluster cluster) {
        long first = cluster.commit(1).onServers(3);
        int follower = cluster.nodeAfter(cluster.awaitLeader());
        cluster.crash(follower);
        long stored = cluster.raftStateBytes(follower);
        cluster.commit(2 * RaftDimensions.TRAILING_ENTRIES)
                .ofBytes(LARGE_ENTRY_BYTES)
                .onServers(2);
        cluster.setEntriesPerCompaction(follower, 1);
        cluster.restart(follower);
        cluster.await(
                TIMEOUT,
                () -> cluster.lastApplied(follower) > first
                        || cluster.raftStateBytes(follower) > stored + LARGE_ENTRY_BYTES / 2);
        cluster.dropMessagesFrom(follower);
        cluster.run(RaftNodeUnderTest.APPLY_TIMEOUT);
        cluster.healNetwork();

        long index = cluster.commit(1).onServers(2);
        boolean hasCaughtUp = cluster.await(TIMEOUT, () -> cluster.lastApplied(follower) >= index);
        Text facts = Text.of(
                "raft-tests.compacting-follower-lags", cluster.address(follower), cluster.lastApplied(follower), index);
        cluster.require(hasCaughtUp, Property.LIVENESS, facts);
    }

    @Graded(step = "1D", points = 1, rules = "1D.2")
    void votesTakeTheCompactedPartOfTheLogIntoAccount(RaftTrial trial) {
        checkFollowerCompacts(nodeWithCompaction(trial));
        RaftNodeUnderTest n1 = nodeWithCompaction(trial);
        fillAndCommit(n1, logWithTerms(1, 1, 2, 2), 4);
        expectVotesOfNodeWhoseLogEndsAtIndex4(n1, 10);
        expectLastEntry(n1, "4@2", LAST_INCLUDED);
        n1.restart();
        expectVotesOfNodeWhoseLogEndsAtIndex4(n1, 20);
        expectLastEntry(n1, "4@2", LAST_INCLUDED);
        n1.restart();
        expectAccepted(
                n1,
                peer(N3).inTerm(30).entries("5@30").after("4@2").leaderCommit(5),
                Text.of("raft-tests.entry-after-compacted"));
        expectLastApplied(n1, 5);
        expectLastEntry(n1, "5@30", LAST_INCLUDED);
    }

    /** The first entry is so large that the size of the storage shows whether it is still there. */
    static void checkFollowerCompacts(RaftNodeUnderTest n1) {
        LogEntry[] log = logOfTerm(1, RaftDimensions.TRAILING_ENTRIES + 8);
        log[0] = entry(1, "1@1 " + SimRandom.of(1).nextLetters(LARGE_ENTRY_BYTES));
        fillAndCommit(n1, log, log.length);
        n1.require(
                n1.raftStateBytes() < LARGE_ENTRY_BYTES / 2,
                Property.SIZE_BUDGET,
                Text.of("raft-tests.must-compact"),
                Text.of("raft-tests.large-entry-kept", log.length, n1.raftStateBytes()));
    }

    private static void expectVotesOfNodeWhoseLogEndsAtIndex4(RaftNodeUnderTest n1, long firstTerm) {
        expectVoteDenied(n1, peer(N3).inTerm(firstTerm).voteRequest().lastEntry("3@2"));
        expectVoteDenied(n1, peer(N3).inTerm(firstTerm + 1).voteRequest().lastEntry("9@1"));
        expectVoteDenied(n1, peer(N3).inTerm(firstTerm + 2).voteRequest());
        expectVoteGranted(n1, peer(N3).inTerm(firstTerm + 3).voteRequest().lastEntry("4@2"));
        expectVoteGranted(n1, peer(N3).inTerm(firstTerm + 4).voteRequest().lastEntry("5@3"));
    }

    private static void expectVoteGranted(RaftNodeUnderTest n1, Peer.RequestVote request) {
        expectVote(n1, request, /* granted= */ true);
    }

    private static void expectVoteDenied(RaftNodeUnderTest n1, Peer.RequestVote request) {
        expectVote(n1, request, /* granted= */ false);
    }

    private static void expectVote(RaftNodeUnderTest n1, Peer.RequestVote request, boolean granted) {
        long term = request.message().getTerm();
        long lastLogIndex = request.message().getLastLogIndex();
        long lastLogTerm = request.message().getLastLogTerm();
        RequestVoteReply reply = n1.receiveUntilHeard(request);
        Text decision = Lab1PaperReplicationTests.decision(reply);
        Text facts = Text.of("raft-tests.vote-after-compaction", decision, term, lastLogIndex, lastLogTerm);
        Property property = granted ? Property.PROTOCOL : Property.LEADER_COMPLETENESS;
        n1.require(reply.getVoteGranted() == granted, property, LAST_INCLUDED, facts);
    }

    // ---- the node as follower -------------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.3 1D.4")
    void snapshotsOfOlderTermsAndOfOlderStatesAreIgnored(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        LogEntry[] log = logWithTerms(1, 1, 1, 1, 1, 1);
        fillAndCommit(n1, log, 4);
        for (int index = 3; index <= 4; index++) {
            InstallSnapshotReply reply = n1.receive(
                    peer(N2).inTerm(1).snapshot(afterEntry(log, index).whole()));
            Text oldSnapshotNotDone = Text.of("raft-tests.old-snapshot-not-done", index);
            n1.require(reply.getDone(), Property.LIVENESS, Text.of("raft-tests.must-reply-done"), oldSnapshotNotDone);
            expectLastApplied(n1, 4);
            expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("6@1").leaderCommit(4));
        }
        n1.receive(peer(N3).inTerm(5).heartbeat().after("6@1").leaderCommit(4));
        InstallSnapshotReply replyToOlderTerm =
                n1.receive(peer(N2).inTerm(1).snapshot(afterEntry(log, 6).whole()));
        n1.require(
                !replyToOlderTerm.getDone() && replyToOlderTerm.getTerm() == 5,
                Text.of("raft-tests.must-reject-older-snapshot"),
                Text.of("raft-tests.reply-to-older-snapshot", replyToOlderTerm.getDone(), replyToOlderTerm.getTerm()));
        expectLastApplied(n1, 4);
        InstallSnapshotReply replyToHigherTerm =
                n1.receive(peer(N3).inTerm(8).snapshot(afterEntry(log, 3).whole()));
        n1.require(
                replyToHigherTerm.getTerm() == 8
                        && n1.receive(peer(N2).inTerm(7).voteRequest().lastEntry("9@6"))
                                        .getTerm()
                                == 8,
                Text.of("raft-tests.must-adopt-term"),
                replyToHigherTerm.getTerm() == 8
                        ? Text.of("raft-tests.term-of-snapshot-forgotten")
                        : Text.of("raft-tests.term-of-snapshot-ignored", replyToHigherTerm.getTerm()));
        expectLastEntry(n1, "6@1", INSTALL);
        n1.restart(); // now only the state machine knows that four entries are committed
        n1.require(
                n1.receive(peer(N3).inTerm(20).snapshot(afterEntry(log, 3).whole()))
                        .getDone(),
                Property.LIVENESS,
                Text.of("raft-tests.must-reply-done"),
                Text.of("raft-tests.old-snapshot-not-done", 3));
        checkChunksResetElectionTimer(trial.nodeWithScriptedPeers(3));
    }

    private static void checkChunksResetElectionTimer(RaftNodeUnderTest n1) {
        ScriptedSnapshot state = afterEntry(logWithTerms(1, 1, 1, 1, 1, 1), 6);
        for (int chunk = 0; chunk < 15; chunk++) {
            n1.receive(peer(N2).inTerm(1).snapshot(state.chunkAt(0)));
            n1.run(Duration.ofMillis(140));
        }
        n1.require(
                n1.pollVoteRequest(N3, /* term= */ 0).isEmpty(),
                Property.LIVENESS,
                Text.of("raft-tests.must-reset-timer-for-chunks"),
                Text.of("raft-tests.election-despite-chunks"));
    }

    @Graded(step = "1D", points = 1, rules = "1D.7")
    void aSnapshotKeepsTheEntriesAfterAMatchingEntry(RaftTrial trial) {
        RaftNodeUnderTest matching = nodeWithInstalledSnapshot(trial, logWithTerms(1, 1, 1, 1));
        Text facts = Text.of("raft-tests.entries-after-snapshot-lost");
        matching.require(
                matching.receive(peer(N3).inTerm(3).heartbeat().after("6@1").leaderCommit(4))
                        .getSuccess(),
                Property.DURABILITY,
                INSTALL,
                facts);
        expectLastEntryAcrossRestart(matching, "6@1");

        RaftNodeUnderTest conflicting = nodeWithInstalledSnapshot(trial, logWithTerms(1, 1, 3, 3));
        expectLastEntryAcrossRestart(conflicting, "4@3");
        expectAccepted(
                conflicting,
                peer(N2).inTerm(50).entries("5@50").after("4@3").leaderCommit(5),
                Text.of("raft-tests.entry-after-snapshot"));
        expectLastApplied(conflicting, 5);
        expectLastEntryAcrossRestart(conflicting, "5@50");

        RaftNodeUnderTest shorter = nodeWithInstalledSnapshot(trial, logWithTerms(1, 1, 1, 1, 1, 1, 1, 1));
        expectLastEntryAcrossRestart(shorter, "8@1");
    }

    /**
     * n1 has six entries of term 1. n3, the leader of term 3, sends it a snapshot of {@code log}.
     */
    private static RaftNodeUnderTest nodeWithInstalledSnapshot(RaftTrial trial, LogEntry[] log) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(N2, logWithTerms(1, 1, 1, 1, 1, 1));
        InstallSnapshotReply reply = n1.receive(
                peer(N3).inTerm(3).snapshot(afterEntry(log, log.length).whole()));
        Text facts = Text.of("raft-tests.complete-snapshot-not-done", log.length);
        n1.require(reply.getDone(), Property.LIVENESS, INSTALL, facts);
        if (log.length == 4 && log[3].getTerm() == 1 && n1.lastApplied() == 0) {
            // n1 has the entries, so it may have ignored the snapshot
            n1.receive(peer(N3).inTerm(3).heartbeat().after("4@1").leaderCommit(4));
        }
        expectLastApplied(n1, log.length);
        return n1;
    }

    private static void expectLastEntryAcrossRestart(RaftNodeUnderTest n1, String entry) {
        expectLastEntry(n1, entry, INSTALL);
        n1.restart();
        expectLastEntry(n1, entry, Text.sentences(Text.of("raft-tests.after-restart"), INSTALL));
    }

    @Graded(step = "1D", points = 1, rules = "1D.5 1D.6")
    void duplicatedMissingAndForeignChunksDoNotCorruptASnapshot(RaftTrial trial) {
        // n2, n4 and n5 have committed the entries of both snapshots; the logs of n1 and n3 are empty
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        ScriptedSnapshot older = afterEntry(logWithTerms(1, 1, 1, 1, 1, 1, 1, 1, 1), 9);
        expectIncomplete(
                n1, n1.receive(peer(N2).inTerm(1).snapshot(older.chunkAt(2 * RECORDS_PER_CHUNK))), /* nextOffset= */ 0);
        expectIncomplete(
                n1, n1.receive(peer(N2).inTerm(1).snapshot(older.chunkAt(0))), /* nextOffset= */ RECORDS_PER_CHUNK);
        expectIncomplete(
                n1, n1.receive(peer(N2).inTerm(1).snapshot(older.chunkAt(0))), /* nextOffset= */ RECORDS_PER_CHUNK);
        expectIncomplete(
                n1,
                n1.receive(peer(N2).inTerm(1).snapshot(older.chunkAt(2 * RECORDS_PER_CHUNK))),
                /* nextOffset= */ RECORDS_PER_CHUNK);

        // n1 has already received the older snapshot's record for the entry at index 3. In the newer log, this entry
        // has no command, so the newer snapshot has no such record.
        LogEntry[] log = logWithTerms(1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2);
        log[2] = entry(1, "");
        ScriptedSnapshot newer = afterEntry(log, 11);
        InstallSnapshotReply replyToEarlyChunk =
                n1.receive(peer(N4).inTerm(2).snapshot(newer.chunkAt(RECORDS_PER_CHUNK)));
        expectNotInstalled(n1, replyToEarlyChunk);
        InstallSnapshotReply reply = replyToEarlyChunk;
        for (int chunk = 0; !reply.getDone() && chunk < 10; chunk++) {
            reply = n1.receive(peer(N4).inTerm(2).snapshot(newer.chunkAt((int) reply.getNextOffset())));
        }
        n1.require(reply.getDone(), Property.LIVENESS, CHUNKS, Text.of("raft-tests.never-done"));
        expectLastApplied(n1, 11);

        ScriptedFollower n4 = new ScriptedFollower(n1, N4);
        n4.startAfterSnapshot(11, 2);
        long term = n1.becomeLeader(N3, N4);
        n1.receiveReply(
                new SnapshotTransfer(n1, n4, new ScriptedFollower(n1, N3)).awaitChunk(/* offset= */ 0),
                InstallSnapshotReply.newBuilder().setTerm(term + 10).build());
        expectSnapshotsClosed(n1, Text.of("raft-tests.higher-reply-to-chunk"));
        n1.becomeLeader(N3, N4); // it stepped down because of the higher term in the reply
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n1.require(
                ScriptedFollower.respondUntil(n1, TIMEOUT, () -> n3.lastIncludedIndex() > 0, n3, n4),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                Text.of("raft-tests.no-snapshot-after-install"));
        Text mixedSnapshot = Text.of(
                "raft-tests.mixed-snapshot", newer.records().size(), describeDifference(newer.records(), n3.records()));
        n1.require(n3.records().equals(newer.records()), Property.STATE_MACHINE_SAFETY, CHUNKS, mixedSnapshot);
        expectNextOffset(n1, replyToEarlyChunk, 0);
    }

    private static Text describeDifference(List<SnapshotRecord> expected, List<SnapshotRecord> actual) {
        List<SnapshotRecord> unexpected = new ArrayList<>(actual);
        unexpected.removeAll(expected);
        return unexpected.isEmpty()
                ? Text.of("raft-tests.records-missing", actual.size())
                : Text.of(
                        "raft-tests.foreign-record",
                        actual.size(),
                        unexpected.get(0).getKey().toStringUtf8());
    }

    private static void expectIncomplete(RaftNodeUnderTest n1, InstallSnapshotReply reply, long nextOffset) {
        expectNotInstalled(n1, reply);
        expectNextOffset(n1, reply, nextOffset);
    }

    private static void expectNotInstalled(RaftNodeUnderTest n1, InstallSnapshotReply reply) {
        n1.require(
                !reply.getDone() && n1.lastApplied() == 0,
                Property.STATE_MACHINE_SAFETY,
                CHUNKS,
                reply.getDone()
                        ? Text.of("raft-tests.done-too-early")
                        : Text.of("raft-tests.installed-too-early", n1.lastApplied()));
    }

    private static void expectNextOffset(RaftNodeUnderTest n1, InstallSnapshotReply reply, long nextOffset) {
        Text facts = Text.of("raft-tests.wrong-next-offset", nextOffset, reply.getNextOffset());
        n1.require(reply.getNextOffset() == nextOffset || reply.getNextOffset() == 0, CHUNKS, facts);
    }

    // ---- steps and expectations -----------------------------------------------------------------------------------

    /** A node that compacts its log every 4 entries. */
    static RaftNodeUnderTest nodeWithCompaction(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.setEntriesPerCompaction(4);
        n1.restart();
        return n1;
    }

    /** n2 sends {@code log} and commits a part of it. Nothing is compacted before, so the rules of step 1B apply. */
    static void fillAndCommit(RaftNodeUnderTest n1, LogEntry[] log, long commitIndex) {
        long term = log[log.length - 1].getTerm();
        n1.fillLog(N2, log);
        Lab1PaperReplicationTests.expectAccepted(
                n1, peer(N2).inTerm(term).heartbeat().after(log.length, term).leaderCommit(commitIndex));
        expectLastApplied(n1, commitIndex);
    }

    private static void expectAccepted(RaftNodeUnderTest n1, Peer.AppendEntries request, Text description) {
        AppendEntriesReply reply = n1.receive(request);
        Text facts = Text.of("raft-tests.rejected-request", reply.getTerm(), description);
        n1.require(reply.getSuccess(), LAST_INCLUDED, facts);
    }

    private static void expectAccepted(RaftNodeUnderTest n1, Peer.AppendEntries heartbeat) {
        long index = heartbeat.message().getPrevLogIndex();
        expectAccepted(n1, heartbeat, Text.of("raft-tests.heartbeat-after-index", index));
    }

    private static void expectLastApplied(RaftNodeUnderTest n1, long index) {
        n1.awaitApplied(index);
        n1.require(
                n1.lastApplied() <= index,
                Property.STATE_MACHINE_SAFETY,
                Text.of("raft-tests.must-apply-only-committed"),
                Text.of("raft-tests.applied-beyond-commit", n1.lastApplied(), index));
        n1.require(
                n1.lastApplied() == index,
                Property.LIVENESS,
                Text.of("raft-tests.must-apply-snapshot"),
                Text.of("raft-tests.applied-below-commit", n1.lastApplied(), index));
    }
}
