// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks the chunks that the leader of a {@link SnapshotTransfer} sends to {@code n3}. */
final class TransferChecks {
    static final Text SEND_SNAPSHOT = Text.of("raft-tests.must-send-snapshot");
    private static final Text FEW_COPIES = Text.of("raft-tests.must-not-repeat-chunks");

    /** The bytes of all chunks, as a multiple of those of the snapshot. */
    private static final Limit SIZE_FACTOR = new Limit("1D.13", 3);

    // How many copies of a chunk a burst of so many replies may cause.
    private static final Limit COPIES = new Limit("1D.13", 4);
    private static final Limit REPLIES_IN_BURST = new Limit("1D.13", 20);

    private final SnapshotTransfer transfer;
    private final RaftNodeUnderTest n1;
    private final ScriptedFollower n3;

    TransferChecks(SnapshotTransfer transfer) {
        this.transfer = transfer;
        this.n1 = transfer.n1();
        this.n3 = transfer.n3();
    }

    /** n3 installs a snapshot. Then its replies to AppendEntries are delayed, but it must not get another snapshot. */
    void expectOneSnapshot() {
        n1.require(
                ScriptedFollower.respondUntil(
                        n1, SnapshotTransfer.TIMEOUT, () -> n3.lastIncludedIndex() > 0, transfer.n2(), n3),
                Property.LIVENESS,
                SEND_SNAPSHOT,
                n3.chunks().isEmpty()
                        ? Text.of("raft-tests.no-snapshot", SnapshotTransfer.TIMEOUT.toSeconds())
                        : Text.of("raft-tests.no-complete-snapshot", SnapshotTransfer.TIMEOUT.toSeconds()),
                SnapshotTransfer::ruleOfFirstChunk);
        int chunksBefore = n3.chunks().size();
        n3.holdReplies(any -> true);
        transfer.run(Duration.ofMillis(200));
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
        boolean isComplete = n3.lastIncludedIndex() >= SnapshotTransfer.COMPACTED_INDEX;
        Text facts = Text.of(
                "raft-tests.small-snapshot",
                SnapshotTransfer.COMPACTED_INDEX,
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
                    && lastTerm == transfer.termAt(chunk.getLastIncludedIndex());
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
     * the chunk that the first of them has caused.
     */
    void checkRepliesToHeartbeatsRepeatNoChunk() {
        transfer.awaitChunk(/* offset= */ 0);
        n3.holdReplies(any -> true);
        transfer.run(Duration.ofSeconds(1));
        transfer.takeChunks(0);
        int replies = 0;
        for (; replies < REPLIES_IN_BURST.value() && n3.releaseOldestReply(); replies++) {
            transfer.run(Duration.ofMillis(1));
        }
        transfer.run(Duration.ofMillis(5));
        n3.holdReplies(any -> false);
        int copies = transfer.takeChunks(0).size();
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
        List<Incoming<InstallSnapshotRequest>> unanswered =
                new ArrayList<>(List.of(transfer.awaitChunk(/* offset= */ 0)));
        Duration end = n1.now().plusSeconds(2);
        while (unanswered.size() < 2 * COPIES.value() && n1.now().compareTo(end) < 0) {
            transfer.run(Duration.ofMillis(1));
            unanswered.addAll(transfer.takeChunks(0));
        }
        for (Incoming<InstallSnapshotRequest> chunk : unanswered) {
            n3.answerChunk(chunk);
            transfer.run(Duration.ofMillis(1));
        }
        transfer.run(Duration.ofMillis(5));
        int copies = transfer.takeChunks(unanswered.get(0).request().getRecordsCount())
                .size();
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
