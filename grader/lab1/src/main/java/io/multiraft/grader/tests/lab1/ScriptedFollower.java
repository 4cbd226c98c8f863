// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.spec.LogModel;
import io.multiraft.grader.lab1.spec.ScriptedRaftPeer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A {@link ScriptedRaftPeer} as a follower. It answers each request of the leader {@code n1} as Figures 2 and 13 demand,
 * whichever entry the request follows. A test never chooses a reply, only the faults: a follower is paused unless it is
 * passed to {@link #respondFor} or {@link #respondUntil}, and the network may lose entries or delay messages.
 */
public final class ScriptedFollower {
    private static final Duration STEP = Duration.ofMillis(1);

    private final RaftNodeUnderTest node;
    private final int number;
    private final ScriptedRaftPeer peer;
    private final List<InstallSnapshotRequest> chunks = new ArrayList<>();
    private final Deque<Incoming<InstallSnapshotRequest>> delayedChunks = new ArrayDeque<>();
    private final Deque<Runnable> heldReplies = new ArrayDeque<>();
    private final List<Runnable> sentReplies = new ArrayList<>();
    private Predicate<AppendEntriesRequest> heldRequestFilter = request -> false;
    private long lastDeliveredIndex = Long.MAX_VALUE;
    private boolean delaysChunks;

    /** The rule by which the leader must continue after the last reply that matters. */
    private String ruleOfNextRequest = "1B.9";

    private boolean hasLostMessages;
    private boolean hasRejectedLastRequest;

    private int rejections;
    private int requestsWithEntries;
    private int requestsWithKnownEntries;

    /** The follower {@code n<number>}, which starts with the given log. */
    ScriptedFollower(RaftNodeUnderTest node, int number, LogEntry... log) {
        this.node = node;
        this.number = number;
        this.peer = new ScriptedRaftPeer(RaftHarness.address(number), LogModel.of(log));
        peer.omitHints(Integer.MAX_VALUE);
    }

    /** All followers of a group, beginning with {@code n2}. Each starts with the given log. */
    public static ScriptedFollower[] allOf(RaftNodeUnderTest node, int groupSize, LogEntry... log) {
        return IntStream.rangeClosed(2, groupSize)
                .mapToObj(number -> new ScriptedFollower(node, number, log))
                .toArray(ScriptedFollower[]::new);
    }

    /** The follower, whose log is empty, has installed a snapshot that ends with this entry. */
    void startAfterSnapshot(long index, long term) {
        peer.startWith(new LogModel(index, term, List.of()));
    }

    /** From now on, rejections carry a conflict hint (§5.3). */
    void enableConflictHints() {
        peer.omitHints(0);
    }

    // ---- faults ---------------------------------------------------------------------------------------------------

    /**
     * From now on, each request is lost that would add an entry after {@code index} to the log. The follower answers all
     * other requests, so the leader need not step down.
     */
    public ScriptedFollower loseEntriesAfter(long index) {
        lastDeliveredIndex = index;
        return this;
    }

    /** From now on, all entries arrive again. */
    public void stopLosingEntries() {
        loseEntriesAfter(Long.MAX_VALUE);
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

    /** Each reply to an AppendEntries so far arrives again, the latest first. */
    void repeatReplies() {
        sentReplies.reversed().forEach(Runnable::run);
    }

    /** Sends the oldest reply that was held back; false if there is none. */
    boolean releaseOldestReply() {
        if (heldReplies.isEmpty()) {
            return false;
        }
        heldReplies.remove().run();
        return true;
    }

    /**
     * Waits for an AppendEntries of the leader, and returns all that are due. They reach the follower only when they are
     * passed to {@link #answer}; {@code expected} describes them if the leader sends none.
     */
    public List<Incoming<AppendEntriesRequest>> delayRequests(Text expected) {
        List<Incoming<AppendEntriesRequest>> requests = new ArrayList<>();
        requests.add(node.awaitAppendEntries(number, expected, request -> request.getTerm() == node.leaderTerm()));
        forEachArrived(() -> node.pollAppendEntries(number, any -> true), requests::add);
        return requests;
    }

    /** While {@code delays} is true, a chunk reaches the follower only when it is passed to {@link #answerChunk}. */
    void delayChunks(boolean delays) {
        delaysChunks = delays;
    }

    /** Takes the oldest of the delayed chunks. */
    Optional<Incoming<InstallSnapshotRequest>> takeDelayedChunk() {
        return Optional.ofNullable(delayedChunks.poll());
    }

    /** The follower restarts, and so discards the chunks that it has collected. */
    void restart() {
        peer.loseSnapshotRecords(0);
    }

    // ---- what the follower has received -----------------------------------------------------------------------------

    /** The number in the follower's name: 2 for {@code n2}. */
    int number() {
        return number;
    }

    /** Index of the last log entry. */
    long lastLogIndex() {
        return peer.log().lastIndex();
    }

    /** The state after the entry at {@code index}; empty unless the log has all entries up to it. */
    Optional<List<SnapshotRecord>> stateAfter(long index) {
        if (peer.log().snapshotIndex() > 0 || index < 1 || index > lastLogIndex()) {
            return Optional.empty();
        }
        LogEntry[] log =
                LongStream.rangeClosed(1, index).mapToObj(peer.log()::get).toArray(LogEntry[]::new);
        return Optional.of(ScriptedSnapshot.afterEntry(log, log.length).records());
    }

    /** The last index of the snapshot that the follower has installed last; 0 if there is none. */
    long lastIncludedIndex() {
        return peer.installedIndex();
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
        LogModel log = peer.log();
        return index <= log.snapshotIndex() || (index <= log.lastIndex() && isExpected.test(log.get(index)));
    }

    /** The rules by which this follower must have got the entries that it lacks. */
    String[] rulesOfProgress() {
        return switch (ruleOfNextRequest) {
            case "1D.9", "1D.10" -> new String[] {ruleOfNextRequest};
            // the snapshot and the request after it name different terms for one entry, and either can be wrong
            case "1D.8" -> new String[] {"1D.2", "1D.8"};
            default ->
                hasLostMessages && !hasRejectedLastRequest
                        ? node.rulesAboutLog("1B.14", ruleOfNextRequest)
                        : node.rulesAboutLog(ruleOfNextRequest, hasLostMessages ? "1B.14" : "1B.11");
        };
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

    /** All snapshot chunks so far, including the delayed ones. */
    List<InstallSnapshotRequest> chunks() {
        return chunks;
    }

    /** The records of the snapshot that the follower has installed last. */
    List<SnapshotRecord> records() {
        return peer.installedRecords();
    }

    // ---- replies --------------------------------------------------------------------------------------------------

    /** Runs the simulation for {@code time}, while {@code followers} reply to the leader's requests. */
    public static void respondFor(RaftNodeUnderTest node, Duration time, ScriptedFollower... followers) {
        respondUntil(node, time, () -> false, followers);
    }

    /** Like {@link #respondFor}, but only until {@code condition} holds; false if it does not hold in time. */
    public static boolean respondUntil(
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

    /** Answers the requests that have arrived. */
    void respondToAll() {
        forEachArrived(() -> node.pollAppendEntries(number, any -> true), this::answer);
        forEachArrived(() -> node.pollInstallSnapshot(number), chunk -> {
            if (chunk.request().getTerm() < node.leaderTerm()) {
                answerChunk(chunk);
                return;
            }
            chunks.add(chunk.request());
            if (delaysChunks) {
                delayedChunks.add(chunk);
            } else {
                answerChunk(chunk);
            }
        });
    }

    private static <Q> void forEachArrived(Supplier<Optional<Incoming<Q>>> poll, Consumer<Incoming<Q>> action) {
        for (Optional<Incoming<Q>> next = poll.get(); next.isPresent(); next = poll.get()) {
            action.accept(next.get());
        }
    }

    /** Handles a request, or another copy of it. The follower knows the latest term in which n1 was elected. */
    public void answer(Incoming<AppendEntriesRequest> incoming) {
        AppendEntriesRequest request = incoming.request();
        peer.observeTerm(node.leaderTerm());
        if (request.getTerm() < node.leaderTerm()) {
            node.receiveReply(incoming, peer.appendEntries(request));
            return;
        }
        long prevLogIndex = request.getPrevLogIndex();
        boolean hasEntries = request.getEntriesCount() > 0;
        if (hasEntries) {
            requestsWithEntries++;
            requestsWithKnownEntries +=
                    has(prevLogIndex + 1, request.getEntries(0).getTerm()) ? 1 : 0;
        }
        hasRejectedLastRequest = !peer.log().matches(prevLogIndex, request.getPrevLogTerm());
        if (hasRejectedLastRequest) {
            rejections++;
            ruleOfNextRequest = prevLogIndex > 0 && prevLogIndex == lastIncludedIndex() ? "1D.8" : "1B.13";
        } else if (hasEntries && RaftNodeUnderTest.lastEntryIndex(request) > lastDeliveredIndex) {
            hasLostMessages = true;
            return;
        } else if (hasEntries) {
            ruleOfNextRequest = "1B.9";
        }
        AppendEntriesReply reply = peer.appendEntries(request);
        if (heldRequestFilter.test(request)) {
            hasLostMessages = true; // the leader cannot tell a late reply from a lost one
            heldReplies.add(() -> node.receiveReply(incoming, reply));
        } else {
            node.receiveReply(incoming, reply);
            sentReplies.add(() -> node.receiveReply(incoming, reply));
        }
    }

    /** Handles a chunk, and replies to it. */
    void answerChunk(Incoming<InstallSnapshotRequest> chunk) {
        node.receiveReply(chunk, receiveChunk(chunk.request()));
    }

    /** Handles a chunk; returns the reply without sending it. */
    InstallSnapshotReply receiveChunk(InstallSnapshotRequest chunk) {
        peer.observeTerm(node.leaderTerm());
        if (chunk.getTerm() >= node.leaderTerm() && chunk.getLastIncludedIndex() > lastIncludedIndex()) {
            ruleOfNextRequest = chunk.getDone() ? "1D.10" : "1D.9";
        }
        return peer.installSnapshot(chunk, LogModel.EMPTY);
    }
}
