// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.lab1.CompactedLogs.fillAndCommit;
import static io.multiraft.grader.tests.lab1.CompactedLogs.logOfTerm;
import static io.multiraft.grader.tests.lab1.CompactedLogs.nodeWithCompaction;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.ChunkContent;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * A leader whose follower {@code n3} has an empty log, and so needs a snapshot. Both followers answer each
 * AppendEntries, whatever happens to the chunks. The methods wait for these chunks, and check them.
 *
 * @param n2 a follower that has the leader's log
 */
record SnapshotTransfer(RaftNodeUnderTest n1, ScriptedFollower n2, ScriptedFollower n3) {
    /** The index of the last compaction. The next one is not due before the test ends. */
    static final int COMPACTED_INDEX = RaftDimensions.TRAILING_ENTRIES + 12;

    /** Within this time, a leader must send a chunk again, and a follower must catch up. */
    static final Duration TIMEOUT = timeOf(RaftLimits.SNAPSHOT_CATCH_UP);

    private static final int LARGE_COMMANDS = 10;
    private static final long OLD_TERM = 1;

    static final Text SEND_SNAPSHOT = Text.of("raft-tests.must-send-snapshot");
    private static final Text FEW_COPIES = Text.of("raft-tests.must-not-repeat-chunks");

    /** The bytes of all chunks, as a multiple of those of the snapshot. */
    private static final Limit SIZE_FACTOR = new Limit("1D.13", 3);

    // How many copies of a chunk a burst of so many replies may cause.
    private static final Limit COPIES = new Limit("1D.13", 4);
    private static final Limit REPLIES_IN_BURST = new Limit("1D.13", 20);

    /** The state of the leader has 2 MB. */
    static SnapshotTransfer ofLargeState(RaftTrial trial) {
        return ofLargeState(trial, "first");
    }

    /**
     * The same, with this command as the first record. n1 applies and compacts all entries before its election. So it
     * does not matter when a leader takes its snapshot, or how long it postpones a compaction.
     */
    static SnapshotTransfer ofLargeState(RaftTrial trial, String firstCommand) {
        RaftNodeUnderTest n1 = nodeWithCompaction(trial);
        LogEntry[] log = logOfTerm(OLD_TERM, COMPACTED_INDEX + 1);
        log[0] = entry(OLD_TERM, firstCommand);
        for (int i = COMPACTED_INDEX - LARGE_COMMANDS; i < COMPACTED_INDEX; i++) {
            log[i] = entry(OLD_TERM, i + "x".repeat(200_000));
        }
        fillAndCommit(n1, log, log.length);
        n1.becomeLeader(N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n3.enableConflictHints();
        return new SnapshotTransfer(n1, new ScriptedFollower(n1, N2, log), n3);
    }

    /** The term of the entry at {@code index} in the log of a leader with a large state. */
    long termAt(long index) {
        return index <= COMPACTED_INDEX + 1 ? OLD_TERM : n1.leaderTerm();
    }

    /** Lets time pass, while both followers answer. */
    void run(Duration time) {
        ScriptedFollower.respondFor(n1, time, n2, n3);
    }

    /** Waits for the chunk at offset 0, which cannot hold a large state. */
    Incoming<InstallSnapshotRequest> awaitFirstChunk() {
        Incoming<InstallSnapshotRequest> first = awaitChunk(/* offset= */ 0);
        InstallSnapshotRequest chunk = first.request();
        n1.require(
                chunk.getRecordsCount() > 0 && !chunk.getDone(),
                Text.of("raft-tests.must-send-snapshot"),
                Text.of("raft-tests.wrong-first-chunk", chunk.getRecordsCount(), chunk.getDone()));
        return first;
    }

    /** Waits until n1 sends n3 a chunk with this offset. From now on, chunks are delayed; those before it are lost. */
    Incoming<InstallSnapshotRequest> awaitChunk(long offset) {
        return awaitChunk(next -> next == offset, Text.of("raft-tests.chunk-at", offset));
    }

    /** The same for any offset. */
    Incoming<InstallSnapshotRequest> awaitAnyChunk() {
        return awaitChunk(any -> true, Text.of("raft-tests.a-chunk"));
    }

    private Incoming<InstallSnapshotRequest> awaitChunk(LongPredicate isExpected, Text description) {
        n3.delayChunks(true);
        Duration end = n1.now().plus(TIMEOUT);
        Optional<Incoming<InstallSnapshotRequest>> chunk = Optional.empty();
        while (chunk.isEmpty() && n1.now().compareTo(end) < 0) {
            run(Duration.ofMillis(1));
            chunk = n3.takeDelayedChunk()
                    .filter(any -> isExpected.test(any.request().getOffset()));
        }
        n1.require(
                chunk.isPresent(),
                Property.LIVENESS,
                Text.EMPTY,
                Text.of("raft-tests.chunk-not-sent", description),
                status -> n3.chunks().isEmpty() ? ruleOfFirstChunk(status) : "1D.9");
        expectRecordsAtOffset(chunk.orElseThrow().request());
        return chunk.orElseThrow();
    }

    /** The rule that a leader has broken if it sends no chunk at all: it has not even compacted its log, or it has. */
    static String ruleOfFirstChunk(StatusReply status) {
        return status.getFirstIndex() > 1 ? "1D.8" : "1D.1";
    }

    /** n3 answers the chunks before the last one, and then restarts. So n1 must go back from the end of its snapshot. */
    void restartFollowerBeforeLastChunk() {
        Incoming<InstallSnapshotRequest> chunk = awaitAnyChunk();
        Duration end = n1.now().plus(TIMEOUT);
        while (!chunk.request().getDone() && n1.now().compareTo(end) < 0) {
            n3.answerChunk(chunk);
            chunk = awaitAnyChunk();
        }
        n3.restart();
        n3.answerChunk(chunk);
    }

    /** Takes all delayed chunks, and returns those with this offset. */
    List<Incoming<InstallSnapshotRequest>> takeChunks(long offset) {
        return Stream.generate(n3::takeDelayedChunk)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .filter(chunk -> chunk.request().getOffset() == offset)
                .toList();
    }

    // ---- checks of the chunks ---------------------------------------------------------------------------------------

    /** n3 installs a snapshot. Then its replies to AppendEntries are delayed, but it must not get another snapshot. */
    void expectOneSnapshot() {
        n1.require(
                ScriptedFollower.respondUntil(n1, TIMEOUT, () -> n3.lastIncludedIndex() > 0, n2, n3),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                n3.chunks().isEmpty()
                        ? Text.of("raft-tests.no-snapshot", TIMEOUT.toSeconds())
                        : Text.of("raft-tests.no-complete-snapshot", TIMEOUT.toSeconds()),
                SnapshotTransfer::ruleOfFirstChunk);
        int chunksBefore = n3.chunks().size();
        n3.holdReplies(any -> true);
        run(Duration.ofMillis(200));
        n3.holdReplies(any -> false);
        n3.releaseReplies();
        n1.require(
                n3.chunks().size() <= chunksBefore + 3,
                Property.RPC_BUDGET,
                Text.of("raft-tests.must-continue-with-entries"),
                Text.of("raft-tests.chunks-after-done", n3.chunks().size() - chunksBefore));
    }

    /** Expects that the snapshot covers the compacted entries, and has come in several chunks. */
    void expectSeveralChunksOfCompactedLog() {
        boolean isComplete = n3.lastIncludedIndex() >= COMPACTED_INDEX;
        Text facts = Text.of(
                "raft-tests.small-snapshot",
                COMPACTED_INDEX,
                n3.lastIncludedIndex(),
                n3.chunks().size());
        n1.require(isComplete && n3.chunks().size() >= 3, SEND_SNAPSHOT, facts.breaking(isComplete ? "1D.13" : "1D.8"));
    }

    /** Expects that all chunks so far name the leader, its term, and the term of their last included entry. */
    void expectCorrectFields() {
        long term = n1.leaderTerm();
        for (InstallSnapshotRequest chunk : n3.chunks()) {
            long lastTerm = chunk.getLastIncludedTerm();
            Text fields = Text.of("raft-tests.wrong-chunk-fields", term, chunk.getLeader(), chunk.getTerm(), lastTerm);
            boolean isCorrect = chunk.getTerm() == term
                    && chunk.getLeader().equals("n1")
                    && lastTerm == termAt(chunk.getLastIncludedIndex());
            n1.require(isCorrect, Text.of("raft-tests.must-label-chunks"), fields);
        }
    }

    /** Expects that n3 has received the state after the last included entry. The last record has the index of that state. */
    void expectStateOfLastIncludedEntry() {
        List<SnapshotRecord> records = n3.records();
        long index = n3.lastIncludedIndex();
        n1.require(
                !records.isEmpty() && Keys.toLong(records.getLast().getValue(), 0) == index,
                Property.STATE_MACHINE_SAFETY,
                Text.of("raft-tests.must-send-state"),
                Text.of("raft-tests.wrong-snapshot-records", index, records.size()));
    }

    private void expectRecordsAtOffset(InstallSnapshotRequest chunk) {
        boolean isFirstChunk = chunk.equals(n3.chunks().getFirst());
        n2.stateAfter(chunk.getLastIncludedIndex())
                .ifPresent(records -> ChunkContent.check(chunk, records, isFirstChunk));
    }

    void expectEachRecordSentAboutOnce() {
        long size = n3.records().stream()
                .mapToLong(SnapshotRecord::getSerializedSize)
                .sum();
        long sent = n3.chunks().stream()
                .mapToLong(InstallSnapshotRequest::getSerializedSize)
                .sum();
        n1.require(
                SIZE_FACTOR.admits("lab1.cost.chunk-bytes", sent, SIZE_FACTOR.value() * size),
                Property.SIZE_BUDGET,
                FEW_COPIES,
                Text.of("raft-tests.snapshot-too-costly", size, sent));
    }

    /**
     * n3 stands still for a while, and then answers all heartbeats that have piled up. These replies say nothing about
     * the chunk that the first of them has caused. This happens before the transfer begins, and again while it lasts.
     */
    void checkRepliesToHeartbeatsRepeatNoChunk() {
        n3.delayChunks(true);
        checkBurstOfReplies();
        n3.releaseReplies();
        awaitChunk(/* offset= */ 0);
        checkBurstOfReplies();
    }

    private void checkBurstOfReplies() {
        n3.holdReplies(any -> true);
        run(Duration.ofSeconds(1));
        takeChunks(0);
        int replies = 0;
        for (; replies < REPLIES_IN_BURST.value() && n3.releaseOldestReply(); replies++) {
            run(Duration.ofMillis(1));
        }
        run(Duration.ofMillis(5));
        n3.holdReplies(any -> false);
        int copies = takeChunks(0).size();
        n1.require(
                COPIES.admits("lab1.cost.chunk-copies", copies),
                Property.RPC_BUDGET,
                FEW_COPIES,
                Text.of("raft-tests.chunk-repeated", replies, copies));
    }

    /**
     * n3 is slow, and then answers all copies of the first chunk. If each of these replies caused a chunk, all further
     * chunks would be sent as often as the first one.
     */
    void checkRepliesToCopiesRepeatNoChunk() {
        List<Incoming<InstallSnapshotRequest>> unanswered = new ArrayList<>(List.of(awaitChunk(/* offset= */ 0)));
        Duration end = n1.now().plusSeconds(2);
        while (unanswered.size() < 2 * COPIES.value() && n1.now().compareTo(end) < 0) {
            run(Duration.ofMillis(1));
            unanswered.addAll(takeChunks(0));
        }
        for (Incoming<InstallSnapshotRequest> chunk : unanswered) {
            n3.answerChunk(chunk);
            run(Duration.ofMillis(1));
        }
        run(Duration.ofMillis(5));
        int copies = takeChunks(unanswered.get(0).request().getRecordsCount()).size();
        n1.require(
                COPIES.admits("lab1.cost.chunk-copies", copies),
                Property.RPC_BUDGET,
                FEW_COPIES,
                Text.of("raft-tests.next-chunk-repeated", unanswered.size(), copies));
    }

    /**
     * Expects that n1 closes its snapshots. No follower may need one: n1 has stepped down, or all {@code followers}
     * have caught up.
     */
    static void expectSnapshotsClosed(RaftNodeUnderTest n1, Text event, ScriptedFollower... followers) {
        ScriptedFollower.respondFor(n1, timeOf(RaftLimits.SNAPSHOT_CLOSING), followers);
        Text facts = Text.of("raft-tests.snapshots-open", event, n1.openSnapshots());
        n1.requireEfficiency(
                n1.openSnapshots() == 0, Property.SIZE_BUDGET, Text.of("raft-tests.must-close-snapshots"), facts);
    }
}
