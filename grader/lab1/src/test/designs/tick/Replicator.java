// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.*;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.rpc.*;
import java.time.Duration;
import java.util.*;

/**
 * Drives one follower during one term of leadership, as in braft: empty probes find the common prefix, then a pipeline
 * of requests follows.
 */
final class Replicator {
    private static final int MAX_FLIGHTS = 16;
    private static final int WINDOW_BYTES = 48 << 10;

    private record Flight(long prev, long last, int bytes, long sentAt) {}

    private final Replica owner;
    private final Journal journal;
    private final Address peer;
    private final long term;
    private final Timeout heartbeat = new Timeout();
    private final Deque<Flight> flights = new ArrayDeque<>();
    private final Timeout resend = new Timeout();
    private SyncSource source;
    private long chunkSentAt;
    private boolean probing = true;
    private boolean stopped;
    private long next;
    private long clock;
    private int epoch;
    long match;
    long round;
    long silentTicks;

    Replicator(Replica owner, Address peer) {
        this.owner = owner;
        this.journal = owner.journal;
        this.peer = peer;
        this.term = owner.term;
        this.next = journal.head + 1;
    }

    void stop() {
        stopped = true;
        dropSource(); // at step-down
    }

    void tick() {
        clock++;
        silentTicks++;
        if (heartbeat.tick()) {
            ping();
        }
        if (resend.tick()) {
            if (responsive()) {
                sendChunk();
            } else if (clock - chunkSentAt > owner.ticks(Duration.ofMillis(1100))) {
                dropSource(); // a fresh snapshot is better when the follower returns
            } else {
                resend.start(1);
            }
        }
    }

    private boolean responsive() {
        return silentTicks <= owner.ticks(owner.options.electionTimeoutMax());
    }

    private void dropSource() {
        if (source != null) {
            source.snapshot.close();
            source = null;
            resend.stop();
        }
    }

    private void sendChunk() {
        SyncSource from = source;
        InstallSnapshotRequest request = from.chunk(owner.options.maxPayloadBytes())
                .setTerm(term)
                .setLeader(owner.ctx.self().text())
                .build();
        chunkSentAt = clock;
        resend.start(3 * Replica.TICKS_PER_HEARTBEAT);
        owner.ctx.call(peer, RaftServiceGrpc.getInstallSnapshotMethod(), request, CallOptions.DEFAULT, reply -> {
            if (accept(reply.getTerm())) {
                onChunkReply(from, request, reply);
            }
        });
    }

    private void onChunkReply(SyncSource from, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        if (reply.getDone()) {
            long confirmed = request.getLastIncludedIndex();
            if (source != null && source.snapshot.lastIncludedIndex() <= confirmed) {
                dropSource(); // finished
            }
            onSuccess(confirmed, 0);
        } else if (from == source && request.getOffset() == from.offset && reply.getNextOffset() != from.offset) {
            from.offset = reply.getNextOffset();
            sendChunk();
        }
    }

    /** A heartbeat; while probing, it is the probe. */
    void ping() {
        heartbeat.start(Replica.TICKS_PER_HEARTBEAT);
        long prev = probing ? next - 1 : match;
        send(prev < journal.base ? 0 : prev, List.of());
    }

    /** Fills the pipeline. */
    void pump() {
        if (next <= journal.base && source == null && responsive()) {
            Snapshot snapshot = owner.machine.snapshot();
            source = new SyncSource(snapshot, journal.termAt(snapshot.lastIncludedIndex()));
            flights.clear();
            sendChunk();
        }
        while (!probing && next > journal.base && next <= journal.head && flights.size() < MAX_FLIGHTS) {
            int room = WINDOW_BYTES - flights.stream().mapToInt(Flight::bytes).sum();
            room = Math.min(room, owner.options.maxPayloadBytes());
            List<LogEntry> batch = new ArrayList<>();
            int bytes = 0;
            for (long i = next; i <= journal.head; i++) {
                LogEntry entry = journal.get(i);
                int size = entry.getSerializedSize() + 4;
                boolean alone = batch.isEmpty() && flights.isEmpty();
                if (bytes + size > room && !alone) {
                    break;
                }
                batch.add(entry);
                bytes += size;
            }
            if (batch.isEmpty()) {
                return;
            }
            long prev = next - 1;
            next += batch.size();
            flights.add(new Flight(prev, next - 1, bytes, clock));
            send(prev, batch);
        }
    }

    private void send(long prev, List<LogEntry> batch) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader(owner.ctx.self().text())
                .setPrevLogIndex(prev)
                .setPrevLogTerm(journal.termAt(prev))
                .addAllEntries(batch)
                .setLeaderCommit(owner.commit)
                .build();
        long last = prev + batch.size();
        long sentAt = clock;
        int sentEpoch = epoch;
        long sentRound = owner.round;
        CallOptions options = CallOptions.DEFAULT.withoutDurabilityBarrier();
        owner.ctx.call(peer, RaftServiceGrpc.getAppendEntriesMethod(), request, options, reply -> {
            if (!accept(reply.getTerm())) {
                return;
            }
            round = Math.max(round, sentRound);
            owner.wake();
            if (reply.getSuccess()) {
                onSuccess(last, sentAt);
            } else if (sentEpoch == epoch && prev > match) {
                onRejection(prev, reply);
            }
        });
    }

    private void onSuccess(long last, long sentAt) {
        match = Math.max(match, last);
        if (match >= journal.base) {
            dropSource(); // caught up through entries
        }
        flights.removeIf(flight -> flight.last() <= match);
        if (match >= next - 1) {
            probing = false;
            next = match + 1;
        } else if (!flights.isEmpty() && flights.peek().sentAt() + 2 <= sentAt) {
            rewind(match + 1); // a later request is answered, so the oldest flight is lost
        }
        owner.wake();
    }

    private void onRejection(long prev, AppendEntriesReply reply) {
        long resume = reply.getConflictIndex() > 0 ? reply.getConflictIndex() : prev;
        if (reply.getConflictTerm() > 0) {
            long own = journal.lastIndexOfTerm(reply.getConflictTerm());
            if (own > 0) {
                resume = own + 1;
            }
        }
        rewind(Math.max(match + 1, Math.min(resume, prev)));
    }

    /** Empties the pipeline. If the follower is not known to match there, probes. */
    private void rewind(long to) {
        epoch++;
        flights.clear();
        next = to;
        probing = next - 1 > match;
        if (probing) {
            ping();
        }
        owner.wake();
    }

    /** Whether a reply belongs to this leadership. */
    private boolean accept(long replyTerm) {
        owner.onReplyTerm(replyTerm);
        if (stopped) {
            return false;
        }
        silentTicks = 0;
        return true;
    }
}
