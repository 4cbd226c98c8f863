// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.JudgedServer.MILLI;
import static io.multiraft.grader.spec.JudgedServer.TOLERANCE;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rules for what a leader sends: heartbeats and entries. Tracks what its followers have acknowledged. */
final class RaftLeaderRules {
    private final JudgedServer n1;

    /** A leader that has no replies from a majority for this time may step down. */
    private final long quorumTimeout;

    private final Set<Long> termsAsLeader = new HashSet<>();
    private final Map<String, Long> matchIndex = new HashMap<>();

    /** When each follower has last acknowledged entries or a snapshot. */
    private final Map<String, Long> lastMatchAt = new HashMap<>();

    /**
     * The matchIndex of each follower just before its time in {@link #lastMatchAt}. If several replies arrive at the
     * same time, the server may send a request before it has handled all of them.
     */
    private final Map<String, Long> matchIndexBefore = new HashMap<>();

    private final Map<String, Long> lastReplyAt = new HashMap<>();
    private final Map<String, Long> lastRequestAt = new HashMap<>();

    RaftLeaderRules(JudgedServer n1) {
        this.n1 = n1;
        this.quorumTimeout = 2 * n1.heartbeatInterval();
    }

    void onElected() {
        termsAsLeader.add(n1.state().term());
        matchIndex.clear();
        lastMatchAt.clear();
        for (String peer : n1.peers()) {
            matchIndex.put(peer, 0L);
            lastReplyAt.put(peer, n1.nowMicros());
            lastRequestAt.put(peer, n1.nowMicros() - n1.heartbeatInterval());
        }
    }

    /** The server has sent a request, in any role. */
    void onRequestTo(String peer) {
        lastRequestAt.put(peer, n1.nowMicros());
    }

    /** When the server has last sent a request to {@code peer}; -1 if never. */
    long lastRequestAt(String peer) {
        return lastRequestAt.getOrDefault(peer, -1L);
    }

    Collection<Long> matchIndices() {
        return matchIndex.values();
    }

    /** Notes a reply to a request of {@code term}; returns false if the server is not the leader of this term. */
    boolean acceptReply(String follower, long term) {
        boolean isCurrent = term == n1.state().term() && n1.state().role() == Role.LEADER;
        if (isCurrent) {
            lastReplyAt.put(follower, n1.nowMicros());
        }
        return isCurrent;
    }

    void recordMatch(String follower, long index) {
        if (lastMatchAt.getOrDefault(follower, -1L) < n1.nowMicros()) {
            lastMatchAt.put(follower, n1.nowMicros());
            matchIndexBefore.put(follower, matchIndex.get(follower));
        }
        matchIndex.merge(follower, index, Math::max);
    }

    boolean hasLostMajorityAt(long micros) {
        long recent = lastReplyAt.values().stream()
                .filter(at -> at > micros - quorumTimeout)
                .count();
        return 1 + recent < n1.majority();
    }

    void checkHeartbeats() {
        long now = n1.nowMicros();
        for (String peer : n1.peers()) {
            Violation.unless(
                    now - lastRequestAt.get(peer) <= n1.heartbeatInterval() + TOLERANCE,
                    Property.LIVENESS,
                    () -> "n1, the leader of term " + n1.state().term() + ", must send " + peer + " a heartbeat every "
                            + n1.heartbeatInterval() / MILLI
                            + " ms, and immediately after its election. But the next one is overdue");
        }
    }

    boolean isFromCurrentLeader(long term, String rpc) {
        Violation.unless(
                termsAsLeader.contains(term),
                Property.ELECTION_SAFETY,
                () -> "n1 sends " + rpc + " in term " + term + ", but is not the leader of this term");
        return term == n1.state().term() && n1.state().role() == Role.LEADER;
    }

    void checkSentAppendEntries(String follower, AppendEntriesRequest request) {
        if (!isFromCurrentLeader(request.getTerm(), "AppendEntries")) {
            return;
        }
        Violation.unless(
                matchIndex.containsKey(follower),
                Property.PROTOCOL,
                () -> "n1 sends an AppendEntries to " + follower + ", which is not one of its followers");
        LogModel log = n1.state().log();
        long prev = request.getPrevLogIndex();
        long last = prev + request.getEntriesCount();
        Violation.unless(
                last <= log.lastIndex()
                        && log.matches(prev, request.getPrevLogTerm())
                        && log.entries().subList((int) prev, (int) last).equals(request.getEntriesList()),
                Property.LOG_MATCHING,
                () -> "n1, the leader of term " + request.getTerm() + ", sends " + follower
                        + " an AppendEntries that differs from its own log: prev_log_index " + prev
                        + ", prev_log_term " + request.getPrevLogTerm() + ", "
                        + Quantity.of(request.getEntriesCount(), "entry") + ". "
                        + (prev < 0 || prev > log.lastIndex() || last > log.lastIndex()
                                ? "Its log " + log.describeEnd()
                                : log.matches(prev, request.getPrevLogTerm())
                                        ? "The request must contain the terms and commands of "
                                                + LogModel.describeEntries(prev + 1, last)
                                        : "prev_log_term must be " + log.term(prev)));
        checkPayload(
                "AppendEntries",
                request.getEntriesList().stream()
                        .map(entry -> entry.getCommand().size())
                        .toList());
        checkNotAlreadyAcknowledged(follower, prev, last);
        Violation.unless(
                request.getLeaderCommit() <= n1.state().commitIndex()
                        && request.getLeader().equals("n1"),
                Property.LEADER_COMPLETENESS,
                () -> request.getLeader().equals("n1")
                        ? "n1 sends leader_commit " + request.getLeaderCommit()
                                + ", but may commit its log only up to index "
                                + n1.state().commitIndex()
                        : "n1 sends an AppendEntries with the leader \"" + request.getLeader()
                                + "\" instead of its own address");
    }

    /** Step 1B, and 1D 8: limits the size of the entries or records in a request, unless there is only one. */
    void checkPayload(String rpc, List<Integer> sizes) {
        int bytes = sizes.stream().mapToInt(Integer::intValue).sum();
        Violation.unless(
                sizes.size() <= 1 || bytes <= n1.options().maxPayloadBytes(),
                Property.SIZE_BUDGET,
                () -> "n1 sends an " + rpc + " with " + sizes.size() + " items of " + bytes
                        + " bytes in total, but maxPayloadBytes is "
                        + n1.options().maxPayloadBytes());
    }

    /** 1B 15: nextIndex is always higher than matchIndex, even after a stale reply. */
    private void checkNotAlreadyAcknowledged(String follower, long prev, long last) {
        boolean hasJustAcknowledged = lastMatchAt.getOrDefault(follower, -1L) == n1.nowMicros();
        long acknowledged = hasJustAcknowledged ? matchIndexBefore.get(follower) : matchIndex.get(follower);
        Violation.unless(
                last == prev || prev >= acknowledged,
                Property.RPC_BUDGET,
                () -> "n1 sends " + follower + " " + LogModel.describeEntries(prev + 1, last) + ", but " + follower
                        + " has already acknowledged all entries up to index " + acknowledged);
    }
}
