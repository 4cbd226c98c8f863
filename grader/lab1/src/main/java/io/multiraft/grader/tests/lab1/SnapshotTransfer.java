// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.lab1.CompactedLogs.fillAndCommit;
import static io.multiraft.grader.tests.lab1.CompactedLogs.logOfTerm;
import static io.multiraft.grader.tests.lab1.CompactedLogs.nodeWithCompaction;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * A leader whose follower {@code n3} has an empty log, and so needs a snapshot. Both followers answer each
 * AppendEntries, whatever happens to the chunks.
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

    /** The same for any of the expected offsets. */
    Incoming<InstallSnapshotRequest> awaitChunk(LongPredicate isExpected, Text description) {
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
        return chunk.orElseThrow();
    }

    /** The rule that a leader has broken if it sends no chunk at all: it has not even compacted its log, or it has. */
    static String ruleOfFirstChunk(StatusReply status) {
        return status.getFirstIndex() > 1 ? "1D.8" : "1D.1";
    }

    /** Takes all delayed chunks, and returns those with this offset. */
    List<Incoming<InstallSnapshotRequest>> takeChunks(long offset) {
        return Stream.generate(n3::takeDelayedChunk)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .filter(chunk -> chunk.request().getOffset() == offset)
                .toList();
    }
}
