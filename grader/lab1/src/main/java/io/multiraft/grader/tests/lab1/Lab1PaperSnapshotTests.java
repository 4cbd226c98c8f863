// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on log compaction (§7, Figure 13). Unlike in the paper, the offset of a chunk
 * counts records, not bytes.
 */
@Order(5)
final class Lab1PaperSnapshotTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int RECORDS_PER_CHUNK = 4;

    private static final String SEND_SNAPSHOT =
            "Log compaction: a leader must send a snapshot to a follower that lacks discarded entries (§7).";
    private static final int LARGE_ENTRY_BYTES = 10_000;

    private static final String LAST_INCLUDED =
            "Log compaction: lastIncludedIndex and lastIncludedTerm stand for the discarded entries, in votes and in"
                    + " the AppendEntries consistency check (§7).";
    private static final String CHUNKS =
            "InstallSnapshot, rules 2 to 5: install a snapshot only when you have all of its chunks, in order (Figure 13).";
    private static final String INSTALL =
            "InstallSnapshot, rules 6 to 8: if the log has the last included entry, keep the entries after it; otherwise"
                    + " discard the whole log. Then replace the state (Figure 13).";

    // ---- the node as leader ---------------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.8 1D.10 1D.12")
    void aFollowerThatLacksDiscardedEntriesGetsASnapshot(RaftTrial trial) {
        RaftNodeUnderTest n1 = nodeWithCompaction(trial, 4);
        long term = n1.becomeLeader();
        ProposedEntry last = commitLargeCommands(n1);
        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        expectOneSnapshot(n1, n3);
        ProposedEntry next = Lab1PaperLeaderTests.propose(n1, "next");
        Lab1PaperLeaderTests.expectCommitted(n1, next, "next", n3);
        n1.expect(
                n3.lastIncludedIndex() >= last.index() - 4 && n3.chunks().size() >= 3,
                SEND_SNAPSHOT,
                "n1 was told to compact its log at least up to index " + (last.index() - 4)
                        + " and has a state of 2 MB. It sent n3, whose log was empty, a snapshot up to index "
                        + n3.lastIncludedIndex() + " in "
                        + Quantity.of(n3.chunks().size(), "chunk")
                        + ". The snapshot must cover the compacted entries and have at least 3 chunks");
        for (InstallSnapshotRequest chunk : n3.chunks()) {
            n1.expect(
                    chunk.getTerm() == term && chunk.getLeader().equals("n1") && chunk.getLastIncludedTerm() == term,
                    "InstallSnapshot must contain the leader's term and name, and the term of the last included entry"
                            + " (Figure 13).",
                    "n1, the leader of term " + term + ", sent n3 a chunk with leader \"" + chunk.getLeader()
                            + "\", term "
                            + chunk.getTerm() + " and last_included_term " + chunk.getLastIncludedTerm());
        }
        expectStateAfter(n1, n3.records(), n3.lastIncludedIndex());
        expectSnapshotsClosed(n1, "n3 had installed its snapshot");
    }

    private static void expectSnapshotsClosed(RaftNodeUnderTest n1, String event) {
        n1.run(Duration.ofSeconds(1));
        n1.expect(
                n1.openSnapshots() == 0,
                Property.SIZE_BUDGET,
                "An open snapshot uses resources: close it when the follower has installed it or no longer needs it.",
                "One second after " + event + ", n1 still has open snapshots: " + n1.openSnapshots());
    }

    /**
     * n3 installs a snapshot. After that, it receives no AppendEntries for a while, but must not get another snapshot.
     */
    private static void expectOneSnapshot(RaftNodeUnderTest n1, ScriptedFollower n3) {
        n3.acceptOnly(any -> false);
        n1.expect(
                ScriptedFollower.respondUntil(n1, TIMEOUT, () -> n3.lastIncludedIndex() > 0, n3),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                "n1 did not send a complete snapshot to n3, whose log is empty, in the last " + TIMEOUT.toSeconds()
                        + " s");
        int chunksBefore = n3.chunks().size();
        ScriptedFollower.respondFor(n1, SHORT_TIME.multipliedBy(2), n3);
        n3.acceptOnly(any -> true);
        n1.expect(
                n3.chunks().size() <= chunksBefore + 3,
                Property.RPC_BUDGET,
                "Log compaction: once a follower has installed a snapshot, continue with AppendEntries (§7).",
                "n1 sent n3 " + (n3.chunks().size() - chunksBefore)
                        + " more chunks after n3 had installed the snapshot");
    }

    @Graded(step = "1D", points = 1, rules = "1D.8 1D.9")
    void aLeaderResendsLostChunksAndRestartsASnapshotOnRequest(RaftTrial trial) {
        RaftNodeUnderTest n1 = nodeWithCompaction(trial, 4);
        n1.becomeLeader();
        commitLargeCommands(n1);
        awaitChunk(n1, 0);
        InstallSnapshotRequest secondAttempt = awaitChunk(n1, 0).request();
        Incoming<InstallSnapshotRequest> thirdAttempt = awaitChunk(n1, 0);
        n1.expect(
                thirdAttempt.request().getRecordsCount() > 0 && !secondAttempt.getDone(),
                SEND_SNAPSHOT,
                "n1 has a state of 2 MB. Its first chunk to n3 has "
                        + thirdAttempt.request().getRecordsCount() + " records, and done is "
                        + secondAttempt.getDone() + ". This chunk must contain records and must not be the last");
        long nextOffset = thirdAttempt.request().getRecordsCount();
        requestOffset(n1, thirdAttempt, nextOffset);
        awaitChunk(n1, nextOffset); // this chunk is lost, too
        Incoming<InstallSnapshotRequest> repeated = awaitChunk(n1, any -> true, "chunk");
        n1.expect(
                repeated.request().getOffset() >= nextOffset,
                SEND_SNAPSHOT,
                "n3 had received the first " + nextOffset
                        + " records. The next chunk was lost, but instead of sending it"
                        + " again, n1 sent a chunk with offset "
                        + repeated.request().getOffset());
        requestOffset(n1, repeated, 0);
        Incoming<InstallSnapshotRequest> restarted = awaitChunk(n1, 0);
        if (!repeated.request().getDone()) {
            // the chunks that seemed to be lost have arrived after all, so n3 needs neither of the first two
            long afterSecond =
                    repeated.request().getOffset() + repeated.request().getRecordsCount();
            requestOffset(n1, restarted, afterSecond);
            requestOffset(n1, awaitChunk(n1, afterSecond), 0);
            awaitChunk(n1, 0);
        }

        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        ProposedEntry next = Lab1PaperLeaderTests.propose(n1, "next");
        Lab1PaperLeaderTests.expectCommitted(n1, next, "next", n3);
        expectStateAfter(n1, n3.records(), n3.lastIncludedIndex());
    }

    /** Commits a short command and ten commands of 200 kB on n1 and n2; returns the last one. */
    private static ProposedEntry commitLargeCommands(RaftNodeUnderTest n1) {
        ScriptedFollower n2 = new ScriptedFollower(n1, 2);
        ProposedEntry last = Lab1PaperLeaderTests.propose(n1, "first");
        for (int i = 1; i <= 10; i++) {
            String command = i + "x".repeat(200_000);
            ProposedEntry entry = Lab1PaperLeaderTests.propose(n1, command);
            Lab1PaperLeaderTests.expectCommitted(n1, entry, command, n2);
            last = entry;
        }
        return last;
    }

    /**
     * Waits until n1 sends n3 a chunk with this offset. Meanwhile n3, whose log is empty, rejects each AppendEntries
     * with a prevLogIndex above 0.
     */
    private static Incoming<InstallSnapshotRequest> awaitChunk(RaftNodeUnderTest n1, long offset) {
        return awaitChunk(n1, next -> next == offset, "chunk with offset " + offset);
    }

    private static Incoming<InstallSnapshotRequest> awaitChunk(
            RaftNodeUnderTest n1, LongPredicate isExpected, String description) {
        Duration end = n1.now().plusSeconds(2);
        while (n1.now().compareTo(end) < 0) {
            n1.run(Duration.ofMillis(1));
            n1.pollAppendEntries(3, any -> any.getPrevLogIndex() > 0 && any.getTerm() == n1.leaderTerm())
                    .ifPresent(entries -> n1.receiveRejection(entries, 0, 0));
            Optional<Incoming<InstallSnapshotRequest>> chunk = n1.pollInstallSnapshot(3);
            if (chunk.filter(any -> isExpected.test(any.request().getOffset())).isPresent()) {
                return chunk.get();
            }
        }
        throw new Violation(
                Property.LIVENESS,
                "n3, whose log is empty, needs a " + description + ", but n1 sent none in the last 2 s."
                        + " A leader must continue at the next_offset of the last reply, and send a chunk again if it gets no reply. "
                        + SEND_SNAPSHOT);
    }

    /** n3 replies to a chunk, and asks for the chunk at {@code nextOffset}. */
    private static void requestOffset(RaftNodeUnderTest n1, Incoming<InstallSnapshotRequest> chunk, long nextOffset) {
        n1.receiveReply(
                chunk,
                InstallSnapshotReply.newBuilder()
                        .setTerm(chunk.request().getTerm())
                        .setNextOffset(nextOffset)
                        .build());
    }

    private static void expectStateAfter(RaftNodeUnderTest n1, List<SnapshotRecord> records, long index) {
        n1.expect(
                !records.isEmpty()
                        && Keys.toLong(records.get(records.size() - 1).getValue(), 0) == index,
                Property.STATE_MACHINE_SAFETY,
                "A snapshot must contain the state of the state machine directly after the last included entry (§7).",
                "n1 sent a snapshot with last_included_index " + index + ", but its " + records.size()
                        + " records are not the state after this entry");
    }

    // ---- the log after a snapshot -----------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.2")
    void entriesNextToTheCompactedPartAreNeitherLostNorRepeated(RaftTrial trial) {
        RaftNodeUnderTest n1 = nodeWithCompaction(trial, 4);
        LogEntry[] log = logWithLargeFirstEntry(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
        n1.fillLog(2, Arrays.copyOf(log, 6));
        expectAccepted(n1, n1.appendEntries(2, 1, 6, 1, 5), "a heartbeat after index 6");
        expectLastApplied(n1, 5);
        expectFirstEntryRemoved(n1);
        expectAccepted(
                n1, n1.appendEntries(2, 1, 4, 1, 5, log[4], log[5]), "entries directly after the compacted part");
        expectAccepted(n1, n1.appendEntries(2, 1, 4, 1, 5), "a heartbeat directly after the compacted part");
        n1.appendEntries(2, 1, 0, 0, 5, log[0], log[1]);
        AppendEntriesReply overlap = n1.appendEntries(2, 1, 2, 1, 5, log[2], log[3], log[4], log[5], log[6]);
        if (!overlap.getSuccess()) {
            expectAccepted(n1, n1.appendEntries(2, 1, 6, 1, 5, log[6]), "the entry at index 7");
        }
        expectAccepted(n1, n1.appendEntries(2, 1, 7, 1, 7), "a heartbeat after index 7");
        expectLastApplied(n1, 7);
        expectAccepted(n1, n1.appendEntries(2, 1, 7, 1, 8, log[7]), "the entry at index 8");
        expectLastApplied(n1, 8);
        expectAccepted(
                n1,
                n1.appendEntries(2, 1, 8, 1, 8, log[8], log[9]),
                "entries after a log that is completely compacted");
        n1.appendEntries(3, 2, 7, 1, 8, log[7], log[8], entry(2, "10@2"));
        expectAccepted(
                n1, n1.appendEntries(3, 2, 8, 1, 8, log[8], entry(2, "10@2")), "a new entry from n3 at index 10");
        expectLastEntry(n1, 10, 2, LAST_INCLUDED);
    }

    @Graded(step = "1D", points = 1, rules = "1D.2")
    void votesTakeTheCompactedPartOfTheLogIntoAccount(RaftTrial trial) {
        RaftNodeUnderTest n1 = nodeWithCompaction(trial, 4);
        n1.fillLog(2, logWithLargeFirstEntry(1, 1, 2, 2));
        expectAccepted(n1, n1.appendEntries(2, 2, 4, 2, 4), "a heartbeat after index 4");
        expectLastApplied(n1, 4);
        expectFirstEntryRemoved(n1);
        expectVotesOfNodeWhoseLogEndsAtIndex4(n1, 10);
        expectLastEntry(n1, 4, 2, LAST_INCLUDED);
        n1.restart();
        expectVotesOfNodeWhoseLogEndsAtIndex4(n1, 20);
        expectLastEntry(n1, 4, 2, LAST_INCLUDED);
        n1.restart();
        expectAccepted(
                n1, n1.appendEntries(3, 30, 4, 2, 5, entry(30, "5@30")), "an entry directly after the compacted part");
        expectLastApplied(n1, 5);
        expectLastEntry(n1, 5, 30, LAST_INCLUDED);
    }

    /** A log whose first entry is so large that the size of the storage shows whether it is still there. */
    private static LogEntry[] logWithLargeFirstEntry(long... terms) {
        LogEntry[] log = RaftNodeUnderTest.log(terms);
        log[0] = entry(terms[0], "1@" + terms[0] + " " + SimRandom.of(1).nextLetters(LARGE_ENTRY_BYTES));
        return log;
    }

    private static void expectFirstEntryRemoved(RaftNodeUnderTest n1) {
        n1.expect(
                n1.raftStateBytes() < LARGE_ENTRY_BYTES / 2,
                Property.SIZE_BUDGET,
                "compact(index) must remove all entries up to and including index, also from the disk.",
                "n1, a follower, was told to compact its log up to index 4. Only the entry at index 1 is large, but n1"
                        + " still stores " + n1.raftStateBytes() + " bytes of term, vote and log");
    }

    private static void expectVotesOfNodeWhoseLogEndsAtIndex4(RaftNodeUnderTest n1, long firstTerm) {
        expectVote(n1, firstTerm, 3, 2, false);
        expectVote(n1, firstTerm + 1, 9, 1, false);
        expectVote(n1, firstTerm + 2, 0, 0, false);
        expectVote(n1, firstTerm + 3, 4, 2, true);
        expectVote(n1, firstTerm + 4, 1, 3, true);
    }

    private static void expectVote(
            RaftNodeUnderTest n1, long term, long lastLogIndex, long lastLogTerm, boolean granted) {
        RequestVoteReply reply = n1.requestVote(3, term, lastLogIndex, lastLogTerm);
        n1.expect(
                reply.getVoteGranted() == granted,
                granted ? Property.PROTOCOL : Property.LEADER_COMPLETENESS,
                LAST_INCLUDED,
                "n1, which had acknowledged entries up to index 4 with term 2 and was told to compact them, "
                        + (granted ? "denied" : "granted") + " its vote in term " + term
                        + " to n3, whose last entry is at index " + lastLogIndex + " with term " + lastLogTerm);
    }

    // ---- the node as follower -------------------------------------------------------------------------------------

    @Graded(step = "1D", points = 1, rules = "1D.3 1D.4")
    void snapshotsOfOlderTermsAndOfOlderStatesAreIgnored(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        LogEntry[] log = RaftNodeUnderTest.log(1, 1, 1, 1, 1, 1);
        n1.fillLog(2, 1, 1, 1, 1, 1, 1);
        expectAccepted(n1, n1.appendEntries(2, 1, 6, 1, 4), "a heartbeat after index 6");
        expectLastApplied(n1, 4);
        for (int index = 3; index <= 4; index++) {
            InstallSnapshotReply reply = n1.installSnapshot(
                    2, ScriptedSnapshot.afterEntry(log, index).singleChunk("n2", 1));
            n1.expect(
                    reply.getDone(),
                    Property.LIVENESS,
                    "If the state already covers a snapshot, reply with done, so that the leader continues with"
                            + " AppendEntries.",
                    "n1, which has applied index 4, did not reply with done to a snapshot up to index " + index);
            expectLastApplied(n1, 4);
            expectAccepted(n1, n1.appendEntries(2, 1, 6, 1, 4), "a heartbeat after index 6");
        }
        n1.appendEntries(3, 5, 6, 1, 4);
        InstallSnapshotReply replyToOlderTerm =
                n1.installSnapshot(2, ScriptedSnapshot.afterEntry(log, 6).singleChunk("n2", 1));
        n1.expect(
                !replyToOlderTerm.getDone() && replyToOlderTerm.getTerm() == 5,
                "InstallSnapshot 1: reply with the current term, and ignore the snapshot, if the leader's term is"
                        + " older.",
                "n1 had seen term 5, received a snapshot from n2, the leader of term 1, and replied with done = "
                        + replyToOlderTerm.getDone() + " and term " + replyToOlderTerm.getTerm());
        expectLastApplied(n1, 4);
        InstallSnapshotReply replyToHigherTerm =
                n1.installSnapshot(3, ScriptedSnapshot.afterEntry(log, 3).singleChunk("n3", 8));
        n1.expect(
                replyToHigherTerm.getTerm() == 8 && n1.requestVote(2, 7, 9, 6).getTerm() == 8,
                "All servers 2: adopt any higher term seen in a request or reply (§5.1).",
                "n1 received a snapshot from the leader of term 8, and replied with term " + replyToHigherTerm.getTerm()
                        + (replyToHigherTerm.getTerm() == 8
                                ? ". But its reply to the next request, a RequestVote of"
                                        + " term 7, did not have term 8"
                                : ""));
        expectLastEntry(n1, 6, 1, INSTALL);
        checkChunksResetElectionTimer(trial.nodeWithScriptedPeers(3));
    }

    private static void checkChunksResetElectionTimer(RaftNodeUnderTest n1) {
        ScriptedSnapshot state = ScriptedSnapshot.afterEntry(RaftNodeUnderTest.log(1, 1, 1, 1, 1, 1), 6);
        for (int chunk = 0; chunk < 15; chunk++) {
            n1.installSnapshot(2, state.chunk("n2", 1, 0, RECORDS_PER_CHUNK));
            n1.run(Duration.ofMillis(150));
        }
        n1.expect(
                n1.pollVoteRequest(3, 0).isEmpty(),
                Property.LIVENESS,
                "Followers 2: start no election while the current leader sends valid requests, also InstallSnapshot"
                        + " (§5.2).",
                "n1 started an election, although n2, the current leader, sent a snapshot chunk every 150 ms");
    }

    @Graded(step = "1D", points = 1, rules = "1D.7")
    void aSnapshotKeepsTheEntriesAfterAMatchingEntry(RaftTrial trial) {
        RaftNodeUnderTest nodeWithMatchingLog = nodeWithInstalledSnapshot(trial, 1, 1, 1, 1);
        nodeWithMatchingLog.expect(
                nodeWithMatchingLog.appendEntries(3, 3, 6, 1, 4).getSuccess(),
                Property.DURABILITY,
                INSTALL,
                "n1 had acknowledged entries up to index 6, and installed a snapshot whose last entry was its own"
                        + " entry at index 4. Now it rejects a heartbeat after index 6");
        expectLastEntryAcrossRestart(nodeWithMatchingLog, 6, 1);

        RaftNodeUnderTest nodeWithConflictingLog = nodeWithInstalledSnapshot(trial, 1, 1, 3, 3);
        expectLastEntryAcrossRestart(nodeWithConflictingLog, 4, 3);
        expectAccepted(
                nodeWithConflictingLog,
                nodeWithConflictingLog.appendEntries(2, 50, 4, 3, 5, entry(50, "5@50")),
                "an entry directly after the snapshot");
        expectLastApplied(nodeWithConflictingLog, 5);
        expectLastEntryAcrossRestart(nodeWithConflictingLog, 5, 50);

        RaftNodeUnderTest nodeWithShorterLog = nodeWithInstalledSnapshot(trial, 1, 1, 1, 1, 1, 1, 1, 1);
        expectLastEntryAcrossRestart(nodeWithShorterLog, 8, 1);
    }

    /**
     * n1 has six entries of term 1. n3, the leader of term 3, sends it a snapshot of a log whose entries have these
     * {@code terms}.
     */
    private static RaftNodeUnderTest nodeWithInstalledSnapshot(RaftTrial trial, long... terms) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.fillLog(2, 1, 1, 1, 1, 1, 1);
        InstallSnapshotReply reply = n1.installSnapshot(
                3,
                ScriptedSnapshot.afterEntry(RaftNodeUnderTest.log(terms), terms.length)
                        .singleChunk("n3", 3));
        n1.expect(
                reply.getDone(),
                Property.LIVENESS,
                INSTALL,
                "n1 did not reply with done to a complete snapshot up to index " + terms.length);
        expectLastApplied(n1, terms.length);
        return n1;
    }

    private static void expectLastEntryAcrossRestart(RaftNodeUnderTest n1, long index, long term) {
        expectLastEntry(n1, index, term, INSTALL);
        n1.restart();
        expectLastEntry(n1, index, term, "This was after a restart. " + INSTALL);
    }

    @Graded(step = "1D", points = 1, rules = "1D.5 1D.6")
    void duplicatedMissingAndForeignChunksDoNotCorruptASnapshot(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        ScriptedSnapshot older = ScriptedSnapshot.afterEntry(RaftNodeUnderTest.log(1, 1, 1, 1, 1, 1, 1, 1, 1), 9);
        expectIncomplete(n1, n1.installSnapshot(2, older.chunk("n2", 1, RECORDS_PER_CHUNK, RECORDS_PER_CHUNK)), 0);
        expectIncomplete(n1, n1.installSnapshot(2, older.chunk("n2", 1, 0, RECORDS_PER_CHUNK)), RECORDS_PER_CHUNK);
        expectIncomplete(n1, n1.installSnapshot(2, older.chunk("n2", 1, 0, RECORDS_PER_CHUNK)), RECORDS_PER_CHUNK);
        expectIncomplete(
                n1,
                n1.installSnapshot(2, older.chunk("n2", 1, 2 * RECORDS_PER_CHUNK, RECORDS_PER_CHUNK)),
                RECORDS_PER_CHUNK);

        // n1 has already received the older snapshot's record for the entry at index 3. In the newer log, this entry
        // has no command, so the newer snapshot has no such record.
        LogEntry[] log = RaftNodeUnderTest.log(1, 1, 1, 1, 2, 2, 2, 2, 2, 2, 2);
        log[2] = entry(1, "");
        ScriptedSnapshot newer = ScriptedSnapshot.afterEntry(log, 11);
        InstallSnapshotReply replyToEarlyChunk =
                n1.installSnapshot(3, newer.chunk("n3", 2, RECORDS_PER_CHUNK, RECORDS_PER_CHUNK));
        expectNotInstalled(n1, replyToEarlyChunk);
        InstallSnapshotReply reply = replyToEarlyChunk;
        for (int chunk = 0; !reply.getDone() && chunk < 10; chunk++) {
            reply = n1.installSnapshot(3, newer.chunk("n3", 2, (int) reply.getNextOffset(), RECORDS_PER_CHUNK));
        }
        n1.expect(
                reply.getDone(),
                Property.LIVENESS,
                CHUNKS,
                "n1 received the chunk that it had asked for 10 times in a row, but did not reply with done");
        expectLastApplied(n1, 11);

        long term = n1.becomeLeader(2);
        n1.receiveReply(
                awaitChunk(n1, 0),
                InstallSnapshotReply.newBuilder().setTerm(term + 10).build());
        expectSnapshotsClosed(n1, "it had received a reply of a higher term to a snapshot chunk");
        n1.becomeLeader(2); // it stepped down because of the higher term in the reply
        ScriptedFollower n3 = new ScriptedFollower(n1, 3);
        n1.expect(
                ScriptedFollower.respondUntil(n1, TIMEOUT, () -> n3.lastIncludedIndex() > 0, n3),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                "n1, whose log starts after a snapshot, sent no complete snapshot to n3, whose log is empty");
        n1.expect(
                n3.records().equals(newer.records()),
                Property.STATE_MACHINE_SAFETY,
                CHUNKS,
                "n1 received some chunks of one snapshot, and then the chunks that it asked for of a newer one with "
                        + newer.records().size() + " records. As leader, it sent n3 "
                        + describeDifference(newer.records(), n3.records()));
        expectNextOffset(n1, replyToEarlyChunk, 0);
    }

    private static String describeDifference(List<SnapshotRecord> expected, List<SnapshotRecord> actual) {
        List<SnapshotRecord> unexpected = new ArrayList<>(actual);
        unexpected.removeAll(expected);
        String difference = unexpected.isEmpty()
                ? ", in which records are missing, repeated or out of order"
                : ", among them one that the newer snapshot does not have: "
                        + unexpected.get(0).getKey().toStringUtf8();
        return "a snapshot with " + actual.size() + " records" + difference;
    }

    private static void expectIncomplete(RaftNodeUnderTest n1, InstallSnapshotReply reply, long nextOffset) {
        expectNotInstalled(n1, reply);
        expectNextOffset(n1, reply, nextOffset);
    }

    private static void expectNotInstalled(RaftNodeUnderTest n1, InstallSnapshotReply reply) {
        n1.expect(
                !reply.getDone() && n1.lastApplied() == 0,
                Property.STATE_MACHINE_SAFETY,
                CHUNKS,
                (reply.getDone() ? "n1 replied with done" : "n1 applied index " + n1.lastApplied())
                        + " before it had received all chunks of the snapshot");
    }

    private static void expectNextOffset(RaftNodeUnderTest n1, InstallSnapshotReply reply, long nextOffset) {
        n1.expect(
                reply.getNextOffset() == nextOffset || reply.getNextOffset() == 0,
                CHUNKS,
                "n1 needs the chunk at offset " + nextOffset + " of a snapshot next, but asks for the chunk at offset "
                        + reply.getNextOffset());
    }

    // ---- steps and expectations -----------------------------------------------------------------------------------

    /** A node that compacts its log every {@code entries} entries. */
    private static RaftNodeUnderTest nodeWithCompaction(RaftTrial trial, long entries) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.setEntriesPerCompaction(entries);
        n1.restart();
        return n1;
    }

    private static void expectAccepted(RaftNodeUnderTest n1, AppendEntriesReply reply, String description) {
        n1.expect(reply.getSuccess(), LAST_INCLUDED, "n1, in term " + reply.getTerm() + ", rejected " + description);
    }

    private static void expectLastApplied(RaftNodeUnderTest n1, long index) {
        n1.run(SHORT_TIME);
        n1.expect(
                n1.lastApplied() <= index,
                Property.STATE_MACHINE_SAFETY,
                "All servers 1: apply an entry only when it is committed.",
                "n1 applied index " + n1.lastApplied() + ", but only index " + index + " is committed");
        n1.expect(
                n1.lastApplied() == index,
                Property.LIVENESS,
                "All servers 1: apply every committed entry. Installing a snapshot applies all entries that it covers.",
                "n1 has applied index " + n1.lastApplied() + ", but index " + index + " is committed");
    }

    /** Checks that n1's next vote request names this last log entry. */
    private static void expectLastEntry(RaftNodeUnderTest n1, long index, long term, String rule) {
        RequestVoteRequest voteRequest = n1.awaitElection().request();
        n1.expect(
                voteRequest.getLastLogIndex() == index && voteRequest.getLastLogTerm() == term,
                Property.LOG_MATCHING,
                RaftNodeUnderTest.ruleForWrongLastEntry(voteRequest, rule),
                "The last entry of n1 should be at index " + index + " with term " + term
                        + ", but its next RequestVote names index " + voteRequest.getLastLogIndex() + " with term "
                        + voteRequest.getLastLogTerm());
    }
}
