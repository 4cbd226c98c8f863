// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Executes the steps that lead to the transfer of a snapshot to {@code peer}. They wait for what they need, because a
 * leader may postpone a compaction, and demand nothing: the steps after them find a leader that makes no progress.
 */
record LaggingFollower(
        RaftModelTest test,
        JudgedServer n1,
        List<ScriptedRaftPeer> peers,
        ScriptedRaftFollowers followers,
        ScriptedRaftPeer peer) {
    /** More than a compacted log may keep. */
    private static final int COMMANDS = RaftDimensions.TRAILING_ENTRIES + 2;

    private static final long TIMEOUT = 3_000 * MILLI;
    private static final long PAUSE = 5 * MILLI;

    void leaveBehind() {
        if (n1.role() != Role.LEADER) {
            return;
        }
        test.record(Text.of("raft-spec.follower-misses-commands", peer.name()));
        List<ScriptedRaftPeer> others =
                peers.stream().filter(other -> other != peer).toList();
        test.proposeMany(COMMANDS);
        long lastIndex = n1.log().lastIndex();
        repeatUntil(() -> n1.server().appliedCommands().size() >= lastIndex, () -> reply(others));
        test.recordResult(
                Text.of("raft-spec.compacts", n1.server().appliedCommands().size()));
        repeatUntil(() -> n1.compactedIndex() > peer.log().lastIndex(), () -> {
            test.submit(InspectedServer.COMPACT, ByteString.EMPTY);
            reply(others);
        });
        peer.requests().clear();
    }

    void delayReply(int answeredChunks) {
        int[] remaining = {answeredChunks};
        awaitChunk(chunk -> remaining[0]-- == 0).ifPresent(chunk -> followers.replyLate(peer, chunk));
    }

    void replaceReply(Pick which) {
        List<Message> delayed = followers.chunksWithLateReply(peer);
        if (delayed.isEmpty()) {
            return;
        }
        Message earlier = which.from(delayed);
        long offset = parse(earlier).getOffset();
        awaitChunk(chunk -> chunk.getOffset() >= offset)
                .map(LaggingFollower::parse)
                .ifPresent(lost -> {
                    peer.requests().clear();
                    test.record(Text.of(
                            "raft-spec.chunk-lost", peer.name(), lost.getOffset(), lost.getLastIncludedIndex()));
                    followers.deliverLateReplyTo(earlier);
                });
    }

    /** All peers reply until the leader sends the wanted chunk, or the last one. That chunk has no reply yet. */
    private Optional<Message> awaitChunk(Predicate<InstallSnapshotRequest> isWanted) {
        if (n1.role() != Role.LEADER || n1.compactedIndex() <= peer.log().lastIndex()) {
            return Optional.empty();
        }
        test.record(Text.of("raft-spec.all-reply"));
        repeatUntil(
                () -> peer.openChunk()
                        .map(LaggingFollower::parse)
                        .filter(chunk -> chunk.getDone() || isWanted.test(chunk))
                        .isPresent(),
                () -> reply(peers));
        return peer.openChunk();
    }

    private static InstallSnapshotRequest parse(Message chunk) {
        return chunk.parse(InstallSnapshotRequest.parser());
    }

    private void reply(List<ScriptedRaftPeer> replying) {
        followers.replyToPendingRequests(replying, Set.of());
    }

    private void repeatUntil(BooleanSupplier isDone, Runnable round) {
        long end = n1.nowMicros() + TIMEOUT;
        while (n1.role() == Role.LEADER && !isDone.getAsBoolean() && n1.nowMicros() < end) {
            round.run();
            test.run(PAUSE);
        }
    }
}
