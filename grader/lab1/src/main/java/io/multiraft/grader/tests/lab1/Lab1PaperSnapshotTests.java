// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.logWithTerms;
import static io.multiraft.grader.tests.lab1.CompactedLogs.LARGE_ENTRY_BYTES;
import static io.multiraft.grader.tests.lab1.CompactedLogs.checkFollowerCompacts;
import static io.multiraft.grader.tests.lab1.CompactedLogs.fillAndCommit;
import static io.multiraft.grader.tests.lab1.CompactedLogs.logOfTerm;
import static io.multiraft.grader.tests.lab1.CompactedLogs.nodeWithCompaction;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectAccepted;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectLastApplied;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectLastEntry;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectVoteDenied;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectVoteGranted;
import static io.multiraft.grader.tests.lab1.LeaderChecks.CATCH_UP_TIME;
import static io.multiraft.grader.tests.lab1.LeaderChecks.commit;
import static io.multiraft.grader.tests.lab1.LeaderChecks.propose;
import static io.multiraft.grader.tests.lab1.ScriptedSnapshot.RECORDS_PER_CHUNK;
import static io.multiraft.grader.tests.lab1.ScriptedSnapshot.afterEntry;
import static io.multiraft.grader.tests.lab1.SnapshotTransfer.SEND_SNAPSHOT;
import static io.multiraft.grader.tests.lab1.SnapshotTransfer.expectSnapshotsClosed;

import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on log compaction (§7, Figure 13). Unlike in the paper, the offset of a chunk
 * counts records, not bytes.
 */
@Order(5)
final class Lab1PaperSnapshotTests {

    private static final Text COLLECTING =
            Text.of("raft-tests.must-collect-chunks").breaking("1D.5");
    private static final Text MIXING = COLLECTING.breaking("1D.6", "1D.5");
    private static final Text INSTALL = Text.of("raft-tests.must-install-snapshot");

    // ---- the node as leader ---------------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.8 1D.10 1D.12 1D.13")
    void aFollowerThatLacksDiscardedEntriesGetsASnapshot(RaftTrial trial) {
        SnapshotTransfer transfer = SnapshotTransfer.ofLargeState(trial);
        transfer.expectOneSnapshot();
        transfer.expectCorrectFields();
        commit(transfer.n1(), "next", transfer.n3());

        transfer.expectSeveralChunksOfCompactedLog();
        transfer.expectStateOfLastIncludedEntry();
        transfer.expectEachRecordSentAboutOnce();
        expectSnapshotsClosed(transfer.n1(), Text.of("raft-tests.snapshot-installed"), transfer.n2(), transfer.n3());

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
            ScriptedFollower.respondFor(n1, Duration.ofMillis(100), n2, n3);
            for (int i = 0; i < compacted; i++) {
                propose(n1, "short " + i);
            }
            commit(n1, "last", n2);
            n3.holdReplies(any -> false);
            n3.releaseReplies();
        }
        commit(n1, "next", n3);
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
        Incoming<InstallSnapshotRequest> repeated = transfer.awaitAnyChunk();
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
        transfer.restartFollowerBeforeLastChunk();
        transfer.awaitChunk(/* offset= */ 0);

        n3.delayChunks(false);
        commit(n1, "next", n3);
        transfer.expectStateOfLastIncludedEntry();
        SnapshotTransfer slow = SnapshotTransfer.ofLargeState(trial);
        slow.checkRepliesToHeartbeatsRepeatNoChunk();
        slow.checkRepliesToCopiesRepeatNoChunk();
        new Lab1TaskRuleTests().aLargeRecordIsSentAgainAfterASilence(trial);
    }

    // ---- the log after a snapshot -----------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.2")
    void entriesNextToTheCompactedPartAreNeitherLostNorRepeated(RaftTrial trial) {
        checkFollowerCompacts(nodeWithCompaction(trial));
        RaftNodeUnderTest n1 = nodeWithCompaction(trial);
        fillAndCommit(n1, logOfTerm(1, 6), 5);
        expectAccepted(n1, peer(N2).inTerm(1).entries("5@1", "6@1").after("4@1").leaderCommit(5));
        expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("4@1").leaderCommit(5));
        n1.receive(peer(N2).inTerm(1).entries("1@1", "2@1").leaderCommit(5));
        AppendEntriesReply overlap = n1.receive(peer(N2).inTerm(1)
                .entries("3@1", "4@1", "5@1", "6@1", "7@1")
                .after("2@1")
                .leaderCommit(5));
        if (!overlap.getSuccess()) {
            expectAccepted(n1, peer(N2).inTerm(1).entries("7@1").after("6@1").leaderCommit(5));
        }
        expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("7@1").leaderCommit(7));
        expectLastApplied(n1, 7);
        expectAccepted(n1, peer(N2).inTerm(1).entries("8@1").after("7@1").leaderCommit(8));
        expectLastApplied(n1, 8);
        expectAccepted(
                n1, peer(N2).inTerm(1).entries("9@1", "10@1").after("8@1").leaderCommit(8));
        n1.receive(peer(N3).inTerm(2).entries("8@1", "9@1", "10@2").after("7@1").leaderCommit(8));
        expectAccepted(
                n1, peer(N3).inTerm(2).entries("9@1", "10@2").after("8@1").leaderCommit(8));
        expectLastEntry(n1, "10@2", "1D.2");

        checkFollowerCompactsBeforeItsLeader(trial.cluster(3));
        Demand.by("1D.2").run(() -> checkLeaderCommitsWithoutLaggingFollower(nodeWithCompaction(trial)));
    }

    /**
     * n3 asks for compacted entries, and then falls silent for so long that n1 may give up a transfer. No command may make
     * n1 read the entries that n3 lacks.
     */
    private static void checkLeaderCommitsWithoutLaggingFollower(RaftNodeUnderTest n1) {
        LogEntry[] log = logOfTerm(1, RaftDimensions.TRAILING_ENTRIES + 12);
        fillAndCommit(n1, log, log.length);
        n1.becomeLeader(N2);
        ScriptedFollower n2 = new ScriptedFollower(n1, N2, log);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n3.enableConflictHints();
        n3.delayChunks(true);
        for (int i = 0; i < 4; i++) {
            commit(n1, "with n3 " + i, n2, n3);
            ScriptedFollower.respondFor(n1, Duration.ofMillis(60), n2, n3);
        }
        for (int i = 0; i < 12; i++) {
            ScriptedFollower.respondFor(n1, Duration.ofSeconds(1), n2);
            commit(n1, "without n3 " + i, n2);
        }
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
                CATCH_UP_TIME,
                () -> cluster.lastApplied(follower) > first
                        || cluster.raftStateBytes(follower) > stored + LARGE_ENTRY_BYTES / 2);
        cluster.dropMessagesFrom(follower);
        cluster.run(RaftNodeUnderTest.APPLY_TIMEOUT);
        cluster.healNetwork();

        long index = cluster.commit(1).onServers(2);
        boolean hasCaughtUp = cluster.await(CATCH_UP_TIME, () -> cluster.lastApplied(follower) >= index);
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
        expectLastEntry(n1, "4@2", "1D.2");
        n1.restart();
        expectVotesOfNodeWhoseLogEndsAtIndex4(n1, 20);
        expectLastEntry(n1, "4@2", "1D.2");
        n1.restart();
        expectAccepted(n1, peer(N3).inTerm(30).entries("5@30").after("4@2").leaderCommit(5));
        expectLastApplied(n1, 5);
        expectLastEntry(n1, "5@30", "1D.2");
    }

    private static void expectVotesOfNodeWhoseLogEndsAtIndex4(RaftNodeUnderTest n1, long firstTerm) {
        expectVoteDenied(n1, "4@2", peer(N3).inTerm(firstTerm).voteRequest().lastEntry("3@2"));
        expectVoteDenied(n1, "4@2", peer(N3).inTerm(firstTerm + 1).voteRequest().lastEntry("9@1"));
        expectVoteDenied(n1, "4@2", peer(N3).inTerm(firstTerm + 2).voteRequest());
        expectVoteGranted(
                n1, "4@2", peer(N3).inTerm(firstTerm + 3).voteRequest().lastEntry("4@2"));
        expectVoteGranted(
                n1, "4@2", peer(N3).inTerm(firstTerm + 4).voteRequest().lastEntry("5@3"));
    }

    // ---- the node as follower -------------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.3 1D.4")
    void snapshotsOfOlderTermsAndOfOlderStatesAreIgnored(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        LogEntry[] log = logWithTerms(1, 1, 1, 1, 1, 1);
        fillAndCommit(n1, log, 4);
        for (int index = 3; index <= 4; index++) {
            expectOldSnapshotDone(
                    n1,
                    List.of(peer(N2).inTerm(1).snapshot(afterEntry(log, index).whole())));
            expectLastApplied(n1, 4);
            expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("6@1").leaderCommit(4));
        }
        n1.receive(peer(N3).inTerm(5).heartbeat().after("6@1").leaderCommit(4));
        expectOlderTermRejected(
                n1, n1.receive(peer(N2).inTerm(1).snapshot(afterEntry(log, 6).whole())));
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
        expectLastEntry(n1, "6@1", "1D.4");
        n1.restart(); // now only the state machine knows that four entries are committed
        expectOldSnapshotDone(
                n1, List.of(peer(N3).inTerm(20).snapshot(afterEntry(log, 3).whole())));
        checkChunksResetElectionTimer(trial.nodeWithScriptedPeers(3));
        checkEachChunkOfAnOldSnapshotIsIgnored(trial.nodeWithScriptedPeers(3));
    }

    /**
     * n1 installs a snapshot of three chunks, and gets further entries. Each chunk arrives again, in its own term and when
     * there is a new leader.
     */
    private static void checkEachChunkOfAnOldSnapshotIsIgnored(RaftNodeUnderTest n1) {
        ScriptedSnapshot snapshot = afterEntry(logOfTerm(1, 9), 9);
        List<Peer.InstallSnapshot> chunks = IntStream.range(0, 3)
                .mapToObj(number -> peer(N2).inTerm(1).snapshot(snapshot.chunkAt(number * RECORDS_PER_CHUNK)))
                .toList();
        chunks.forEach(n1::receive);
        expectLastApplied(n1, 9);
        expectAccepted(
                n1, peer(N2).inTerm(1).entries("10@1", "11@1").after("9@1").leaderCommit(9));
        expectOldSnapshotDone(n1, chunks);
        expectAccepted(n1, peer(N2).inTerm(1).heartbeat().after("11@1").leaderCommit(10));
        expectOldSnapshotDone(n1, chunks.reversed());
        expectLastApplied(n1, 10);
        expectAccepted(n1, peer(N3).inTerm(5).heartbeat().after("11@1").leaderCommit(10));
        for (Peer.InstallSnapshot chunk : chunks) {
            expectOlderTermRejected(n1, n1.receive(chunk));
        }
        expectLastEntryAcrossRestart(n1, "11@1");
    }

    private static void expectOldSnapshotDone(RaftNodeUnderTest n1, List<Peer.InstallSnapshot> chunks) {
        for (Peer.InstallSnapshot chunk : chunks) {
            Text facts =
                    Text.of("raft-tests.old-snapshot-not-done", chunk.message().getLastIncludedIndex());
            n1.require(n1.receive(chunk).getDone(), Property.LIVENESS, Text.of("raft-tests.must-reply-done"), facts);
        }
    }

    /** Checks the reply to a chunk of term 1, when n1 is in term 5. */
    private static void expectOlderTermRejected(RaftNodeUnderTest n1, InstallSnapshotReply reply) {
        n1.require(
                !reply.getDone() && reply.getTerm() == 5,
                Text.of("raft-tests.must-reject-older-snapshot"),
                Text.of("raft-tests.reply-to-older-snapshot", reply.getDone(), reply.getTerm()));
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
                conflicting, peer(N2).inTerm(50).entries("5@50").after("4@3").leaderCommit(5));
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
        n1.awaitApplied(log.length);
        Text notApplied = Text.of("raft-tests.few-applied", n1.lastApplied(), log.length);
        n1.require(
                n1.lastApplied() == log.length,
                Property.LIVENESS,
                Text.of("raft-tests.must-apply-snapshot"),
                notApplied,
                status -> status.getFirstIndex() > 1 ? "1D.7" : "1D.4");
        return n1;
    }

    private static void expectLastEntryAcrossRestart(RaftNodeUnderTest n1, String entry) {
        expectLastEntry(n1, entry, "1D.7");
        n1.restart();
        expectLastEntry(n1, entry, "1D.7");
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
        expectNotInstalled(n1, replyToEarlyChunk, MIXING);
        InstallSnapshotReply reply = replyToEarlyChunk;
        for (int chunk = 0; !reply.getDone() && chunk < 10; chunk++) {
            reply = n1.receive(peer(N4).inTerm(2).snapshot(newer.chunkAt((int) reply.getNextOffset())));
        }
        n1.require(reply.getDone(), Property.LIVENESS, MIXING, Text.of("raft-tests.never-done"));
        expectLastApplied(n1, 11);

        ScriptedFollower n4 = new ScriptedFollower(n1, N4);
        n4.startAfterSnapshot(11, 2);
        long term = n1.becomeLeader(N3, N4);
        n1.receiveReply(
                new SnapshotTransfer(n1, n4, new ScriptedFollower(n1, N3)).awaitChunk(/* offset= */ 0),
                Replies.installSnapshot(term + 10, 0, false));
        expectSnapshotsClosed(n1, Text.of("raft-tests.higher-reply-to-chunk"));
        n1.becomeLeader(N3, N4); // it stepped down because of the higher term in the reply
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n1.require(
                ScriptedFollower.respondUntil(n1, CATCH_UP_TIME, () -> n3.lastIncludedIndex() > 0, n3, n4),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                Text.of("raft-tests.no-snapshot-after-install"));
        Text mixedSnapshot = Text.of(
                "raft-tests.mixed-snapshot", newer.records().size(), describeDifference(newer.records(), n3.records()));
        n1.require(n3.records().equals(newer.records()), Property.STATE_MACHINE_SAFETY, MIXING, mixedSnapshot);
        expectNextOffset(n1, replyToEarlyChunk, 0, MIXING);
        checkEachChunkOfAnOldSnapshotIsIgnored(trial.nodeWithScriptedPeers(3));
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
        expectNotInstalled(n1, reply, COLLECTING);
        expectNextOffset(n1, reply, nextOffset, COLLECTING);
    }

    private static void expectNotInstalled(RaftNodeUnderTest n1, InstallSnapshotReply reply, Text rule) {
        n1.require(
                !reply.getDone() && n1.lastApplied() == 0,
                Property.STATE_MACHINE_SAFETY,
                rule,
                reply.getDone()
                        ? Text.of("raft-tests.done-too-early")
                        : Text.of("raft-tests.installed-too-early", n1.lastApplied()));
    }

    private static void expectNextOffset(RaftNodeUnderTest n1, InstallSnapshotReply reply, long nextOffset, Text rule) {
        Text facts = Text.of("raft-tests.wrong-next-offset", nextOffset, reply.getNextOffset());
        n1.require(reply.getNextOffset() == nextOffset || reply.getNextOffset() == 0, rule, facts);
    }
}
