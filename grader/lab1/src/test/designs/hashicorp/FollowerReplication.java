// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Replicates the log to one follower during one leadership. It sends one request at a time until the logs match, and
 * then pipelines requests until one fails. Heartbeats run on a timer of their own.
 */
final class FollowerReplication {
    private static final int MAX_APPEND_ENTRIES = 64;
    private static final int MAX_PIPELINED_REQUESTS = 8;
    private static final int MAX_PIPELINED_BYTES = 32 << 10;

    private record Inflight(long prevIndex, long lastIndex, int bytes) {}

    private final RaftServer raft;
    private final NodeContext context;
    private final LogStore logs;
    private final Address peer;
    private final Commitment commitment;
    private final long term;
    private final Backoff backoff;
    private final String heartbeatTimer;
    private final String triggerTimer;
    private final String retryTimer;
    private final Deque<Inflight> inflight = new ArrayDeque<>();

    private long nextIndex;
    private boolean pipelining;
    private SnapshotSource snapshot;
    private long lastContactMicros;
    private boolean stopped;

    private long beatsSent;
    private long latestAnsweredBeat;
    private long announcedCommit;
    private long beatsBeforeWait;
    private boolean overdue;

    FollowerReplication(RaftServer raft, Address peer, Commitment commitment) {
        this.raft = raft;
        this.peer = peer;
        this.commitment = commitment;
        context = raft.context();
        logs = raft.logs();
        term = raft.currentTerm();
        backoff = new Backoff(raft.options().heartbeatInterval().multipliedBy(2));
        heartbeatTimer = "heartbeat " + peer;
        triggerTimer = "replicate " + peer;
        retryTimer = "retry " + peer;
        nextIndex = logs.lastIndex() + 1;
        lastContactMicros = context.nowMicros();
    }

    void start() {
        heartbeat();
    }

    void stop() {
        stopped = true;
        context.cancelTimer(heartbeatTimer);
        context.cancelTimer(triggerTimer);
        stopWaiting();
        closeSnapshot();
    }

    /** Announces new entries. Several calls in one event lead to one request. */
    void trigger() {
        context.setTimer(triggerTimer, Duration.ZERO, this::replicate);
    }

    long lastContactMicros() {
        return lastContactMicros;
    }

    /**
     * A bare heartbeat names no log position, so it lets the follower commit nothing. The position is added when
     * there is news, and to every second heartbeat for a follower that has missed the news or has restarted.
     */
    private void heartbeat() {
        long beat = ++beatsSent;
        long commit = Math.min(raft.fsm().commitIndex(), matchIndex());
        boolean positioned = (commit > announcedCommit || beat % 2 == 0) && logs.knowsTermAt(matchIndex());
        announcedCommit = commit;
        AppendEntriesRequest request = newRequest(positioned ? matchIndex() : 0).build();
        context.call(
                peer,
                RaftServiceGrpc.getAppendEntriesMethod(),
                request,
                CallOptions.DEFAULT.withoutDurabilityBarrier(),
                reply -> onHeartbeatReply(beat, reply));
        context.setTimer(heartbeatTimer, raft.options().heartbeatInterval(), this::heartbeat);
    }

    private void onHeartbeatReply(long beat, AppendEntriesReply reply) {
        if (admitReply(reply.getTerm())) {
            latestAnsweredBeat = Math.max(latestAnsweredBeat, beat);
            retryIfLost();
        }
    }

    private void replicate() {
        if (snapshot != null) {
            return;
        }
        if (nextIndex < logs.firstIndex()) {
            if (inflight.isEmpty()) {
                pipelining = false;
                snapshot = new SnapshotSource(raft.fsm().snapshot(), logs, Payload.limit(raft.options()));
                sendChunk();
            }
            return;
        }
        while (nextIndex <= logs.lastIndex() && hasRoom()) {
            sendEntries();
        }
    }

    private boolean hasRoom() {
        return inflight.isEmpty()
                || pipelining
                        && inflight.size() < MAX_PIPELINED_REQUESTS
                        && Payload.size(logs.getLog(nextIndex)) <= freePipelineBytes();
    }

    private int freePipelineBytes() {
        return MAX_PIPELINED_BYTES - inflight.stream().mapToInt(Inflight::bytes).sum();
    }

    private void sendEntries() {
        int limit = Payload.limit(raft.options());
        if (inflight.isEmpty()) {
            startWaiting();
        } else {
            limit = Math.min(limit, freePipelineBytes());
        }
        long prevIndex = nextIndex - 1;
        AppendEntriesRequest.Builder request = newRequest(prevIndex);
        long last = Math.min(logs.lastIndex(), prevIndex + MAX_APPEND_ENTRIES);
        int bytes = 0;
        for (long index = nextIndex; index <= last; index++) {
            LogEntry entry = logs.getLog(index);
            if (index > nextIndex && bytes + Payload.size(entry) > limit) {
                break;
            }
            request.addEntries(entry);
            bytes += Payload.size(entry);
        }
        Inflight sent = new Inflight(prevIndex, prevIndex + request.getEntriesCount(), bytes);
        inflight.add(sent);
        if (pipelining) {
            nextIndex = sent.lastIndex() + 1;
        }
        context.call(
                peer,
                RaftServiceGrpc.getAppendEntriesMethod(),
                request.build(),
                CallOptions.DEFAULT,
                reply -> onAppendReply(sent, reply));
    }

    private AppendEntriesRequest.Builder newRequest(long prevIndex) {
        return AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader(context.self().text())
                .setPrevLogIndex(prevIndex)
                .setPrevLogTerm(prevIndex == 0 ? 0 : logs.termAt(prevIndex))
                .setLeaderCommit(raft.fsm().commitIndex());
    }

    private void onAppendReply(Inflight sent, AppendEntriesReply reply) {
        if (!admitReply(reply.getTerm())) {
            return;
        }
        if (reply.getSuccess()) {
            acknowledge(sent.lastIndex());
        } else if (isCurrentRejection(sent.prevIndex())) {
            backoff.reset();
            restartAt(Math.max(matchIndex() + 1, indexAfterRejection(sent.prevIndex(), reply)));
        }
    }

    private boolean isCurrentRejection(long prevIndex) {
        return prevIndex > matchIndex() && inflight.stream().anyMatch(each -> each.prevIndex() == prevIndex);
    }

    private long indexAfterRejection(long prevIndex, AppendEntriesReply reply) {
        if (reply.getConflictTerm() != 0) {
            for (long index = prevIndex - 1; logs.knowsTermAt(index); index--) {
                if (logs.termAt(index) == reply.getConflictTerm()) {
                    return index + 1;
                }
            }
        }
        return reply.getConflictIndex() == 0 ? prevIndex : Math.min(prevIndex, reply.getConflictIndex());
    }

    private void acknowledge(long index) {
        if (index <= matchIndex()) {
            return;
        }
        commitment.match(peer, index);
        if (snapshot != null) {
            if (index < snapshot.lastIndex() && !logs.knowsTermAt(index)) {
                return;
            }
            closeSnapshot();
        }
        backoff.reset();
        inflight.removeIf(each -> each.lastIndex() <= index);
        if (index + 1 >= nextIndex) {
            pipelining = true;
            nextIndex = (inflight.isEmpty() ? index : inflight.getLast().lastIndex()) + 1;
        }
        if (inflight.isEmpty()) {
            stopWaiting();
        } else {
            startWaiting();
        }
        replicate();
    }

    private void restartAt(long index) {
        pipelining = false;
        inflight.clear();
        stopWaiting();
        nextIndex = index;
        replicate();
    }

    private void sendChunk() {
        InstallSnapshotRequest request = snapshot.readChunk()
                .setTerm(term)
                .setLeader(context.self().text())
                .build();
        long index = request.getLastIncludedIndex();
        long offset = request.getOffset();
        context.call(
                peer,
                RaftServiceGrpc.getInstallSnapshotMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> onChunkReply(index, offset, reply));
        startWaiting();
    }

    private void onChunkReply(long index, long offset, InstallSnapshotReply reply) {
        if (!admitReply(reply.getTerm())) {
            return;
        }
        if (reply.getDone()) {
            acknowledge(index);
        } else if (snapshot != null && snapshot.isAt(index, offset) && reply.getNextOffset() != offset) {
            backoff.reset();
            snapshot.seek(reply.getNextOffset());
            sendChunk();
        }
    }

    private void closeSnapshot() {
        if (snapshot != null) {
            snapshot.close();
            snapshot = null;
        }
    }

    private void startWaiting() {
        overdue = false;
        beatsBeforeWait = beatsSent;
        context.setTimer(retryTimer, backoff.delay(), () -> {
            overdue = true;
            retryIfLost();
        });
    }

    private void stopWaiting() {
        overdue = false;
        context.cancelTimer(retryTimer);
    }

    /** A request counts as lost if it is overdue and the follower has answered a later heartbeat. */
    private void retryIfLost() {
        if (!overdue || latestAnsweredBeat <= beatsBeforeWait) {
            return;
        }
        backoff.fail();
        if (snapshot != null) {
            sendChunk();
        } else {
            restartAt(pipelining ? matchIndex() + 1 : nextIndex);
        }
    }

    /** Handles the term of a reply, and tells whether the rest of the reply still matters. */
    private boolean admitReply(long replyTerm) {
        raft.observeTerm(replyTerm);
        if (stopped) {
            return false;
        }
        lastContactMicros = context.nowMicros();
        return true;
    }

    private long matchIndex() {
        return commitment.matchIndex(peer);
    }
}
