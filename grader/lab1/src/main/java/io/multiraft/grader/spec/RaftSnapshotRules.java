// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.JudgedServer.MILLI;
import static io.multiraft.grader.spec.JudgedServer.checkReplyTerm;
import static io.multiraft.grader.spec.JudgedServer.require;
import static io.multiraft.grader.spec.JudgedServer.violation;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.JudgedServer.ReplyCheck;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The rules for the chunks of snapshots that the server receives and sends (step 1D). */
final class RaftSnapshotRules {
    /** A leader may abandon a snapshot transfer if the follower has not replied to a chunk for this long. */
    private static final long CHUNK_TIMEOUT = 1_000 * MILLI;

    /**
     * A chunk that the server has sent.
     *
     * @param nextOffset the offset that the follower asked for in its last reply
     */
    private record SentChunk(InstallSnapshotRequest request, long sentAt, long nextOffset) {
        boolean isOfSameSnapshot(InstallSnapshotRequest other) {
            return request.getTerm() == other.getTerm()
                    && request.getLastIncludedIndex() == other.getLastIncludedIndex();
        }
    }

    private final JudgedServer n1;
    private final RaftElectionRules electionRules;
    private final RaftLeaderRules leaderRules;
    private final RaftCommitRules commitRules;

    /** The latest chunk that the server has sent to each follower. */
    private final Map<String, SentChunk> lastChunks = new HashMap<>();

    /** The latest chunk of the snapshot of which the server has received only a part. */
    private Optional<InstallSnapshotRequest> partialSnapshot = Optional.empty();

    /** How many records of this snapshot the server has. */
    private long partialRecords;

    /** True between a restart and the next chunk, because the server may have forgotten the partial snapshot. */
    private boolean partialMayBeLost;

    private long installedIndex;

    /** The committed entries that are covered by the snapshot of the next incoming chunk. */
    private LogModel committedLog = LogModel.EMPTY;

    RaftSnapshotRules(
            JudgedServer n1,
            RaftElectionRules electionRules,
            RaftLeaderRules leaderRules,
            RaftCommitRules commitRules) {
        this.n1 = n1;
        this.electionRules = electionRules;
        this.leaderRules = leaderRules;
        this.commitRules = commitRules;
    }

    void onCrash() {
        partialMayBeLost = true;
    }

    /** The last index of the latest snapshot that the server has installed. */
    long installedIndex() {
        return installedIndex;
    }

    /** Offset of the next chunk of the snapshot that the server is receiving. */
    long nextOffset() {
        return partialRecords;
    }

    /** Tells the judge which committed entries are covered by the snapshot of the next incoming chunk. */
    void learnCommittedLog(LogModel log) {
        committedLog = log;
    }

    // ==== Chunks that the server receives ============================================================================

    ReplyCheck receiveChunk(Message message, InstallSnapshotRequest chunk) {
        if (chunk.getTerm() < n1.term()) {
            long term = n1.term();
            return new ReplyCheck(false, reply -> {
                InstallSnapshotReply actual = reply.parse(InstallSnapshotReply.parser());
                checkReplyTerm(message, actual.getTerm(), term);
                require(!actual.getDone(), () -> Text.of("raft-spec.accepts-older-chunk", term, chunk.getTerm()));
            });
        }
        electionRules.adoptTerm(chunk.getTerm());
        n1.become(RaftSpecification.followLeader(n1.state(), chunk.getTerm(), chunk.getLeader()));
        electionRules.resetElectionTimer();
        long index = chunk.getLastIncludedIndex();
        if (index <= commitRules.knownCommitIndex()) {
            return new ReplyCheck(false, reply -> {
                boolean done = reply.parse(InstallSnapshotReply.parser()).getDone();
                require(done, () -> Text.of("raft-spec.not-done-with-old-snapshot", index));
            });
        }
        return new ReplyCheck(true, reply -> checkChunkReply(chunk, reply.parse(InstallSnapshotReply.parser())));
    }

    private static Text anyOf(Collection<?> alternatives) {
        return Text.join("text.join.or", alternatives);
    }

    /** The field of {@code reply} that tells the leader how to continue. */
    static String describe(InstallSnapshotReply reply) {
        return reply.getDone() ? "done" : "next_offset " + reply.getNextOffset();
    }

    private void checkChunkReply(InstallSnapshotRequest chunk, InstallSnapshotReply reply) {
        Set<Long> received = receivedBefore(chunk);
        Set<Long> permitted = new TreeSet<>();
        boolean mayBeDone = false;
        for (long before : received) {
            if (chunk.getOffset() == before || chunk.getOffset() == 0) {
                mayBeDone |= chunk.getDone();
                permitted.add(chunk.getOffset() + chunk.getRecordsCount());
            }
            if (chunk.getOffset() != before) {
                permitted.add(before);
                permitted.add(0L);
            }
        }
        boolean mustBeDone = chunk.getDone() && received.equals(Set.of(chunk.getOffset()));
        Text done = mayBeDone ? Text.verbatim("done") : Text.EMPTY;
        require(
                reply.getDone() ? mayBeDone : !mustBeDone && permitted.contains(reply.getNextOffset()),
                () -> Text.of(
                        "raft-spec.wrong-chunk-reply",
                        anyOf(new TreeSet<>(received)),
                        Collections.max(received),
                        mustBeDone ? done : anyOf(List.of(done, Text.concat("next_offset ", anyOf(permitted)))),
                        describe(reply)));
        if (reply.getDone()) {
            installedIndex = chunk.getLastIncludedIndex();
            n1.become(RaftSpecification.installSnapshot(n1.state(), chunk, committedLog.prefix(installedIndex)));
            commitRules.onSnapshotInstalled();
            partialSnapshot = Optional.empty();
            partialRecords = 0;
        } else {
            partialSnapshot = Optional.of(chunk);
            partialRecords = reply.getNextOffset();
        }
    }

    /**
     * How many records of the chunk's snapshot the server may have; several numbers if the specification permits more
     * than one.
     */
    private Set<Long> receivedBefore(InstallSnapshotRequest chunk) {
        Optional<InstallSnapshotRequest> same =
                partialSnapshot.filter(partial -> partial.getLastIncludedIndex() == chunk.getLastIncludedIndex());
        boolean certain =
                !partialMayBeLost && same.map(InstallSnapshotRequest::getTerm).equals(Optional.of(chunk.getTerm()));
        partialMayBeLost = false;
        if (same.isEmpty()) {
            return Set.of(0L);
        }
        return certain || partialRecords == 0 ? Set.of(partialRecords) : Set.of(partialRecords, 0L);
    }

    // ==== Chunks that the server sends ===============================================================================

    void receiveReply(String sender, InstallSnapshotRequest chunk, InstallSnapshotReply reply) {
        electionRules.adoptTerm(reply.getTerm());
        if (leaderRules.acceptReply(sender, chunk.getTerm())) {
            lastChunks.computeIfPresent(
                    sender,
                    (follower, last) -> last.isOfSameSnapshot(chunk)
                            ? new SentChunk(last.request(), last.sentAt(), reply.getNextOffset())
                            : last);
            if (reply.getDone()) {
                leaderRules.recordMatch(sender, chunk.getLastIncludedIndex());
            }
        }
    }

    void checkSentChunk(String follower, InstallSnapshotRequest chunk) {
        if (!leaderRules.isFromCurrentLeader(chunk.getTerm(), "InstallSnapshot")) {
            return;
        }
        long index = chunk.getLastIncludedIndex();
        require(chunk.getLeader().equals("n1"), () -> Text.of("raft-spec.wrong-leader-in-chunk", chunk.getLeader()));
        long term = chunk.getLastIncludedTerm();
        require(
                index > 0
                        && index <= n1.server().appliedCommands().size()
                        && n1.log().matches(index, term),
                () -> Text.of("raft-spec.snapshot-of-unapplied-entry", index, term));
        leaderRules.checkPayload(
                "InstallSnapshot",
                chunk.getRecordsList(),
                record -> record.getKey().size() + record.getValue().size());
        checkOffset(follower, chunk);
        List<SnapshotRecord> records = CommandList.ofLog(n1.log().prefix(index)).records();
        long end = chunk.getOffset() + chunk.getRecordsCount();
        boolean endsCorrectly = end <= records.size() && chunk.getDone() == (end == records.size());
        if (!endsCorrectly
                || !records.subList((int) chunk.getOffset(), (int) end).equals(chunk.getRecordsList())) {
            Object done = chunk.getDone() ? "done" : Text.of("raft-spec.not-done");
            Text problem = endsCorrectly
                    ? Text.of("raft-spec.other-records")
                    : Text.of("raft-spec.size-of-state", records.size());
            throw violation(
                    Property.PROTOCOL,
                    Text.of("raft-spec.wrong-chunk", index, chunk.getOffset(), chunk.getRecordsCount(), done, problem));
        }
    }

    /** 1D 9: a leader resends a lost chunk. It resends earlier chunks only if the follower asks for them. */
    private void checkOffset(String follower, InstallSnapshotRequest chunk) {
        long now = n1.nowMicros();
        SentChunk last = lastChunks.get(follower);
        boolean continues = last != null && last.isOfSameSnapshot(chunk) && now - last.sentAt() <= CHUNK_TIMEOUT;
        require(
                !continues || chunk.getOffset() >= Math.min(last.request().getOffset(), last.nextOffset()),
                () -> Text.of("raft-spec.earlier-chunk-resent", follower, chunk.getOffset(), last.nextOffset()));
        lastChunks.put(follower, new SentChunk(chunk, now, continues ? last.nextOffset() : 0));
    }
}
