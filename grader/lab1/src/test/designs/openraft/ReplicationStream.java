// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Carries the data of one leadership to one follower, and reports the replies. */
final class ReplicationStream {
    private static final int HEARTBEATS_PER_CHUNK_TIMEOUT = 2;

    private final NodeContext context;
    private final RaftOptions options;
    private final Address target;
    private final long term;
    private final Consumer<Notification> core;

    private SnapshotReader snapshot;
    private long offset;

    ReplicationStream(
            NodeContext context, RaftOptions options, Address target, long term, Consumer<Notification> core) {
        this.context = context;
        this.options = options;
        this.target = target;
        this.term = term;
        this.core = core;
    }

    void sendHeartbeat(LogId matching, long committed) {
        long sentAt = context.nowMicros();
        append(
                matching,
                List.of(),
                committed,
                reply -> report(reply.getTerm(), new Notification.HeartbeatAnswered(sentAt)));
    }

    void sendLogs(LogId prev, List<LogEntry> entries, long committed) {
        LogId last = new LogId(entries.get(entries.size() - 1).getTerm(), prev.index() + entries.size());
        append(prev, entries, committed, reply -> {
            Notification.Result result = reply.getSuccess()
                    ? new Notification.Matched(last)
                    : new Notification.Conflict(prev.index(), reply.getConflictTerm(), reply.getConflictIndex());
            report(reply.getTerm(), result);
        });
    }

    void sendSnapshot(SnapshotReader reader) {
        snapshot = reader;
        offset = 0;
        sendChunk();
    }

    void endSnapshot() {
        if (snapshot != null) {
            context.cancelTimer(chunkTimer());
            snapshot.close();
            snapshot = null;
        }
    }

    private void append(LogId prev, List<LogEntry> entries, long committed, Consumer<AppendEntriesReply> onReply) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader(context.self().text())
                .setPrevLogIndex(prev.index())
                .setPrevLogTerm(prev.term())
                .addAllEntries(entries)
                .setLeaderCommit(committed)
                .build();
        CallOptions callOptions = CallOptions.DEFAULT.withoutDurabilityBarrier();
        context.call(target, RaftServiceGrpc.getAppendEntriesMethod(), request, callOptions, onReply);
    }

    private void sendChunk() {
        LogId last = snapshot.last();
        long sentOffset = offset;
        InstallSnapshotRequest request = snapshot.chunkAt(offset, options.maxPayloadBytes())
                .setTerm(term)
                .setLeader(context.self().text())
                .build();
        context.call(
                target,
                RaftServiceGrpc.getInstallSnapshotMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> onChunkReply(last, sentOffset, reply));
        Duration timeout = options.heartbeatInterval().multipliedBy(HEARTBEATS_PER_CHUNK_TIMEOUT);
        context.setTimer(chunkTimer(), timeout, this::sendChunk);
    }

    private void onChunkReply(LogId last, long sentOffset, InstallSnapshotReply reply) {
        report(reply.getTerm(), reply.getDone() ? new Notification.Matched(last) : new Notification.ChunkAnswered());
        boolean isCurrent = snapshot != null && snapshot.last().equals(last) && sentOffset == offset;
        if (isCurrent && !reply.getDone() && reply.getNextOffset() != offset) {
            offset = reply.getNextOffset();
            sendChunk();
        }
    }

    private void report(long replyTerm, Notification.Result result) {
        core.accept(new Notification(target, term, replyTerm, result));
    }

    private String chunkTimer() {
        return "chunk-" + target.text();
    }
}
