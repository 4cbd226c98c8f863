// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rules for the snapshots that the server sends (step 1D). */
final class RaftSnapshotRules {
    /** A leader may begin a transfer again if it has sent no chunk for this long. */
    private static final Limit CHUNK_TIMEOUT = new Limit("1D.9", 1, Limit.Unit.SECONDS);

    /**
     * A chunk that the server has sent.
     *
     * @param nextOffset the offset that the follower asked for in its last reply
     * @param compactedUpTo the index up to which the service had asked to compact the log when the chunk was sent
     */
    private record SentChunk(InstallSnapshotRequest request, long sentAt, long nextOffset, long compactedUpTo) {
        boolean isOfSameSnapshot(InstallSnapshotRequest other) {
            return request.getTerm() == other.getTerm()
                    && request.getLastIncludedIndex() == other.getLastIncludedIndex();
        }

        /** A leader may also go back after a late reply for another snapshot, which only repeats some chunks. */
        SentChunk afterReply(InstallSnapshotRequest answered, InstallSnapshotReply reply) {
            long offset =
                    isOfSameSnapshot(answered) ? reply.getNextOffset() : Math.min(nextOffset, reply.getNextOffset());
            return new SentChunk(request, sentAt, offset, compactedUpTo);
        }
    }

    private final JudgedServer n1;
    private final RaftElectionRules electionRules;
    private final RaftLeaderRules leaderRules;

    /** The latest chunk that the server has sent to each follower. */
    private final Map<String, SentChunk> lastChunks = new HashMap<>();

    /** For each follower that has replied done to an older snapshot since that chunk, the index of that snapshot. */
    private final Map<String, Long> lateConfirmations = new HashMap<>();

    /** The records of each snapshot, by its last index. Applied entries never change. */
    private final Map<Long, List<SnapshotRecord>> recordsByIndex = new HashMap<>();

    RaftSnapshotRules(JudgedServer n1, RaftElectionRules electionRules, RaftLeaderRules leaderRules) {
        this.n1 = n1;
        this.electionRules = electionRules;
        this.leaderRules = leaderRules;
    }

    void receiveReply(Message message, InstallSnapshotRequest chunk, InstallSnapshotReply reply) {
        String sender = message.from().text();
        electionRules.adoptTerm(reply.getTerm());
        if (leaderRules.acceptReply(message, chunk.getTerm())) {
            lastChunks.computeIfPresent(sender, (follower, last) -> last.afterReply(chunk, reply));
            if (reply.getDone()) {
                leaderRules.recordMatch(sender, chunk.getLastIncludedIndex());
                SentChunk last = lastChunks.get(sender);
                if (last != null && last.request().getLastIncludedIndex() > chunk.getLastIncludedIndex()) {
                    lateConfirmations.put(sender, chunk.getLastIncludedIndex());
                }
            }
        }
    }

    /** The finding for a follower that needs a snapshot, but has not received it. */
    Text describeStarved(String follower, long seconds) {
        Long olderIndex = lateConfirmations.get(follower);
        if (olderIndex == null || n1.server().openSnapshots() > 0) {
            return Text.of("raft-spec.snapshot-starved", follower, seconds).breaking(ruleOfTransfer(follower));
        }
        long index = lastChunks.get(follower).request().getLastIncludedIndex();
        return Text.of("raft-spec.transfer-ends-after-late-reply", follower, olderIndex, index, seconds);
    }

    /** The rule by which the server must send the next chunk to a follower that needs a snapshot. */
    String ruleOfTransfer(String follower) {
        return lastChunks.containsKey(follower) ? "1D.9" : "1D.8";
    }

    void checkSentChunk(String follower, InstallSnapshotRequest chunk) {
        if (!leaderRules.isFromCurrentLeader(chunk.getTerm(), "InstallSnapshot", /* hasEntries= */ false)) {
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
        boolean isFirstChunk = !lastChunks.containsKey(follower);
        checkOffset(follower, chunk);
        lateConfirmations.remove(follower);
        List<SnapshotRecord> records = recordsByIndex.computeIfAbsent(
                index, last -> CommandList.ofLog(n1.log().prefix(last)).records());
        ChunkContent.check(chunk, records, isFirstChunk);
    }

    /** 1D.9: a leader resends a lost chunk. It resends earlier chunks only if the follower asks for them. */
    private void checkOffset(String follower, InstallSnapshotRequest chunk) {
        long now = n1.nowMicros();
        SentChunk last = lastChunks.get(follower);
        // a leader may have closed the snapshot because its log sufficed (1D.12), and need it again after a compaction
        long compactedUpTo = n1.server().mayBeCompactedUpTo();
        boolean continues = last != null
                && last.isOfSameSnapshot(chunk)
                && last.compactedUpTo() == compactedUpTo
                && now - last.sentAt() <= CHUNK_TIMEOUT.value();
        require(
                !continues || chunk.getOffset() >= Math.min(last.request().getOffset(), last.nextOffset()),
                () -> Text.of("raft-spec.earlier-chunk-resent", follower, chunk.getOffset(), last.nextOffset()));
        lastChunks.put(follower, new SentChunk(chunk, now, continues ? last.nextOffset() : 0, compactedUpTo));
    }
}
