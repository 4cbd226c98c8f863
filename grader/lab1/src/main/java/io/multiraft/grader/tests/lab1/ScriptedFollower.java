// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A scripted follower with a log of its own. It replies to {@code n1}, the leader, as Figures 2 and 13 demand, but only
 * during {@link #respondFor} and {@link #respondUntil}.
 */
final class ScriptedFollower {
    private static final Duration STEP = Duration.ofMillis(1);

    private final RaftNodeUnderTest node;
    private final int number;
    private final List<LogEntry> log = new ArrayList<>();
    private final List<InstallSnapshotRequest> chunks = new ArrayList<>();
    private final List<SnapshotRecord> records = new ArrayList<>();
    private final List<Runnable> heldReplies = new ArrayList<>();
    private Predicate<AppendEntriesRequest> requestFilter = request -> true;
    private Predicate<AppendEntriesRequest> heldRequestFilter = request -> false;
    private boolean sendsConflictHints;
    private long lastIncludedIndex;
    private long lastIncludedTerm;
    private int rejections;
    private int requestsWithEntries;
    private int requestsWithKnownEntries;

    /** The follower {@code n<number>}, which starts with the given log. */
    ScriptedFollower(RaftNodeUnderTest node, int number, LogEntry... log) {
        this.node = node;
        this.number = number;
        this.log.addAll(List.of(log));
    }

    /** The follower, whose log is empty, has installed a snapshot that ends with this entry. */
    void startAfterSnapshot(long index, long term) {
        lastIncludedIndex = index;
        lastIncludedTerm = term;
    }

    /** From now on, rejections carry a conflict hint (§5.3). */
    void enableConflictHints() {
        sendsConflictHints = true;
    }

    /**
     * From now on, the follower accepts only requests that match {@code filter}. Any other request is rejected as usual
     * if the log does not match, and otherwise gets no reply.
     */
    void acceptOnly(Predicate<AppendEntriesRequest> filter) {
        requestFilter = filter;
    }

    /** From now on, the follower accepts no entries. It still answers heartbeats, so the leader need not step down. */
    ScriptedFollower withoutNewEntries() {
        acceptOnly(request -> request.getEntriesCount() == 0);
        return this;
    }

    /** From now on, replies to requests that match {@code filter} are held back until {@link #releaseReplies}. */
    void holdReplies(Predicate<AppendEntriesRequest> filter) {
        heldRequestFilter = filter;
    }

    /** Sends the replies that were held back. */
    void releaseReplies() {
        heldReplies.forEach(Runnable::run);
        heldReplies.clear();
    }

    /** The number in the follower's name: 2 for {@code n2}. */
    int number() {
        return number;
    }

    /** Index of the last log entry. */
    long lastLogIndex() {
        return lastIncludedIndex + log.size();
    }

    /** Index of the last entry that a snapshot has replaced; 0 if there is no snapshot. */
    long lastIncludedIndex() {
        return lastIncludedIndex;
    }

    /** Whether the log has this entry at {@code index}, or a snapshot has replaced the entry at this index. */
    boolean has(long index, LogEntry entry) {
        return has(index, entry::equals);
    }

    /** The same for any entry of this term. */
    boolean has(long index, long term) {
        return has(index, entry -> entry.getTerm() == term);
    }

    private boolean has(long index, Predicate<LogEntry> isExpected) {
        return index <= lastIncludedIndex
                || (index <= lastLogIndex() && isExpected.test(log.get((int) (index - lastIncludedIndex - 1))));
    }

    /** Number of requests rejected so far because the log did not match. */
    int rejections() {
        return rejections;
    }

    /** Number of requests with entries received so far. */
    int requestsWithEntries() {
        return requestsWithEntries;
    }

    /** Number of requests received so far whose first entry the follower already had. */
    int requestsWithKnownEntries() {
        return requestsWithKnownEntries;
    }

    /** All snapshot chunks received so far. */
    List<InstallSnapshotRequest> chunks() {
        return chunks;
    }

    // ---- replies --------------------------------------------------------------------------------------------------

    /** Runs the simulation for {@code time}, while {@code followers} reply to the leader's requests. */
    static void respondFor(RaftNodeUnderTest node, Duration time, ScriptedFollower... followers) {
        respondUntil(node, time, () -> false, followers);
    }

    /** Like {@link #respondFor}, but only until {@code condition} holds; false if it does not hold in time. */
    static boolean respondUntil(
            RaftNodeUnderTest node, Duration timeout, BooleanSupplier condition, ScriptedFollower... followers) {
        Duration end = node.now().plus(timeout);
        while (!condition.getAsBoolean()) {
            if (node.now().compareTo(end) >= 0) {
                return false;
            }
            node.run(STEP);
            Stream.of(followers).forEach(ScriptedFollower::respondToAll);
        }
        return true;
    }

    private void respondToAll() {
        Predicate<AppendEntriesRequest> ofCurrentLeader = request -> request.getTerm() == node.leaderTerm();
        Optional<Incoming<AppendEntriesRequest>> entries = node.pollAppendEntries(number, ofCurrentLeader);
        while (entries.isPresent()) {
            appendEntries(entries.get());
            entries = node.pollAppendEntries(number, ofCurrentLeader);
        }
        Optional<Incoming<InstallSnapshotRequest>> chunk = node.pollInstallSnapshot(number);
        while (chunk.isPresent()) {
            installSnapshot(chunk.get());
            chunk = node.pollInstallSnapshot(number);
        }
    }

    // ---- AppendEntries ----------------------------------------------------------------------------------------------

    private void appendEntries(Incoming<AppendEntriesRequest> incoming) {
        AppendEntriesRequest request = incoming.request();
        long prevLogIndex = request.getPrevLogIndex();
        if (request.getEntriesCount() > 0) {
            requestsWithEntries++;
            requestsWithKnownEntries +=
                    has(prevLogIndex + 1, request.getEntries(0).getTerm()) ? 1 : 0;
        }
        if (prevLogIndex > lastLogIndex()
                || (prevLogIndex >= lastIncludedIndex && term(prevLogIndex) != request.getPrevLogTerm())) {
            reject(incoming);
        } else if (requestFilter.test(request)) {
            for (int i = 0; i < request.getEntriesCount(); i++) {
                store(prevLogIndex + 1 + i, request.getEntries(i));
            }
            reply(request, () -> node.receiveSuccess(incoming));
        }
    }

    private void reject(Incoming<AppendEntriesRequest> incoming) {
        rejections++;
        long prevLogIndex = incoming.request().getPrevLogIndex();
        long conflictTerm = sendsConflictHints && prevLogIndex <= lastLogIndex() ? term(prevLogIndex) : 0;
        long conflictIndex =
                sendsConflictHints ? Math.min(firstIndexWithSameTerm(prevLogIndex), lastLogIndex() + 1) : 0;
        reply(incoming.request(), () -> node.receiveRejection(incoming, conflictTerm, conflictIndex));
    }

    private long firstIndexWithSameTerm(long index) {
        long first = index;
        while (index <= lastLogIndex() && first > lastIncludedIndex + 1 && term(first - 1) == term(index)) {
            first--;
        }
        return first;
    }

    private void reply(AppendEntriesRequest request, Runnable sendReply) {
        if (heldRequestFilter.test(request)) {
            heldReplies.add(sendReply);
        } else {
            sendReply.run();
        }
    }

    private void store(long index, LogEntry entry) {
        if (index <= lastIncludedIndex) {
            return;
        }
        if (index <= lastLogIndex() && term(index) != entry.getTerm()) {
            log.subList((int) (index - lastIncludedIndex - 1), log.size()).clear();
        }
        if (index > lastLogIndex()) {
            log.add(entry);
        }
    }

    private long term(long index) {
        return index == lastIncludedIndex
                ? lastIncludedTerm
                : log.get((int) (index - lastIncludedIndex - 1)).getTerm();
    }

    // ---- InstallSnapshot --------------------------------------------------------------------------------------------

    private void installSnapshot(Incoming<InstallSnapshotRequest> incoming) {
        InstallSnapshotRequest chunk = incoming.request();
        chunks.add(chunk);
        if (chunk.getLastIncludedIndex() <= lastIncludedIndex) {
            reply(incoming, true);
            return;
        }
        if (chunk.getOffset() == 0) {
            records.clear();
        }
        boolean isNextChunk = chunk.getOffset() == records.size();
        if (isNextChunk) {
            records.addAll(chunk.getRecordsList());
        }
        if (isNextChunk && chunk.getDone()) {
            log.clear();
            lastIncludedIndex = chunk.getLastIncludedIndex();
            lastIncludedTerm = chunk.getLastIncludedTerm();
        }
        reply(incoming, isNextChunk && chunk.getDone());
    }

    private void reply(Incoming<InstallSnapshotRequest> incoming, boolean done) {
        node.receiveReply(
                incoming,
                InstallSnapshotReply.newBuilder()
                        .setTerm(incoming.request().getTerm())
                        .setNextOffset(done ? 0 : records.size())
                        .setDone(done)
                        .build());
    }

    /** The latest snapshot's records that have been received so far. */
    List<SnapshotRecord> records() {
        return records;
    }
}
