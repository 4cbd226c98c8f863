// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/** The decisions of a leader: what to send, what to commit, and when to purge. */
record ReplicationHandler(EngineConfig config, RaftState state, Leader leader, LogHandler log, Queue<Command> output) {
    private static final long PURGE_PATIENCE_MICROS = 500_000;

    LogId append(ByteString command, long now) {
        log.append(List.of(LogEntry.newBuilder()
                .setTerm(state.vote.term())
                .setCommand(command)
                .build()));
        advance(now);
        return state.logIds.last();
    }

    void tick(long now) {
        if (now + config.tick() > leader.heartbeatAt + config.heartbeat()) {
            broadcastHeartbeat(now);
        }
        tryPurge(now);
    }

    void broadcastHeartbeat(long now) {
        leader.heartbeatAt = now;
        leader.progress.forEach(
                (target, entry) -> output.add(new Command.Heartbeat(target, entry.matching(), state.committed)));
    }

    /** Entries count as lost when a clearly later heartbeat has been answered before them. */
    void heartbeatAnswered(Address target, long sentAt, long now) {
        ProgressEntry entry = leader.progress.get(target);
        entry.recordReply(now);
        entry.abandonLogsSentUntil(sentAt - config.heartbeat() / 2);
        advance(now);
    }

    void updateMatching(Address target, LogId matching, long now) {
        ProgressEntry entry = leader.progress.get(target);
        boolean wasSendingSnapshot = entry.isSendingSnapshot();
        entry.recordReply(now);
        entry.updateMatching(matching);
        if (wasSendingSnapshot && entry.isIdle()) {
            output.add(new Command.EndSnapshot(target));
        }
        advance(now);
    }

    void updateConflicting(Address target, long rejectedIndex, long conflictTerm, long conflictIndex, long now) {
        long hint = conflictIndex > 0 ? conflictIndex : rejectedIndex;
        long endOfTerm = conflictTerm > 0 ? state.logIds.lastIndexOf(conflictTerm) : 0;
        if (endOfTerm > 0 && endOfTerm < rejectedIndex) {
            hint = endOfTerm + 1;
        }
        ProgressEntry entry = leader.progress.get(target);
        entry.recordReply(now);
        entry.updateConflicting(rejectedIndex, hint);
        advance(now);
    }

    void tryPurge(long now) {
        boolean inUse = leader.progress.values().stream()
                .anyMatch(entry ->
                        entry.usesLogUpTo(state.purgeUpTo) && entry.hasRepliedSince(now - PURGE_PATIENCE_MICROS));
        if (!inUse) {
            log.purgeScheduled();
        }
    }

    private void advance(long now) {
        long accepted = leader.quorumAccepted(state.logIds.last().index(), config.quorum());
        if (accepted >= leader.blankIndex) {
            log.commit(accepted);
        }
        leader.progress.forEach((target, entry) -> replicate(target, entry, now));
        tryPurge(now);
    }

    private void replicate(Address target, ProgressEntry entry, long now) {
        Optional<Inflight> data = entry.nextSend(state, now);
        if (data.isPresent()) {
            output.add(new Command.Replicate(target, data.get(), state.committed));
        } else if (entry.isIdle() && entry.announceCommit(state.committed)) {
            output.add(new Command.Heartbeat(target, entry.matching(), state.committed));
        }
    }
}
