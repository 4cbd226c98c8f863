// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.TOLERANCE;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.JudgedServer.requireEfficiency;
import static io.multiraft.grader.lab1.spec.JudgedServer.violation;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** The rules for what a leader sends: heartbeats and entries. Tracks what its followers have acknowledged. */
final class RaftLeaderRules {
    private final JudgedServer n1;

    /** A leader may step down unless a majority has answered requests that are younger than this. */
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

    private final Map<String, Long> lastReachedAt = new HashMap<>();
    private final Map<String, Long> lastRequestAt = new HashMap<>();

    RaftLeaderRules(JudgedServer n1) {
        this.n1 = n1;
        this.quorumTimeout = 2 * n1.heartbeatInterval();
    }

    void onElected() {
        termsAsLeader.add(n1.term());
        matchIndex.clear();
        lastMatchAt.clear();
        for (String peer : n1.peers()) {
            matchIndex.put(peer, 0L);
            lastReachedAt.put(peer, n1.nowMicros());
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

    /**
     * Notes a reply to a request of {@code term}; returns false if the server is not the leader of this term. A late reply
     * shows only that the follower could be reached when the request was sent.
     */
    boolean acceptReply(Message reply, long term) {
        boolean isCurrent = term == n1.term() && n1.role() == Role.LEADER;
        if (isCurrent) {
            lastReachedAt.merge(reply.from().text(), reply.request().sentMicros(), Math::max);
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
        long recent = lastReachedAt.values().stream()
                .filter(at -> at > micros - quorumTimeout)
                .count();
        return 1 + recent < n1.majority();
    }

    void checkHeartbeats() {
        long now = n1.nowMicros();
        for (String peer : n1.peers()) {
            Supplier<Text> facts =
                    () -> Text.of("raft-spec.heartbeat-overdue", n1.term(), peer, n1.heartbeatInterval() / MILLI);
            require(now - lastRequestAt.get(peer) <= n1.heartbeatInterval() + TOLERANCE, Property.LIVENESS, facts);
        }
    }

    boolean isFromCurrentLeader(long term, String rpc) {
        Supplier<Text> facts = () -> Text.of("raft-spec.sends-without-leadership", rpc, term);
        require(termsAsLeader.contains(term), Property.ELECTION_SAFETY, facts);
        return term == n1.term() && n1.role() == Role.LEADER;
    }

    void checkSentAppendEntries(String follower, AppendEntriesRequest request) {
        if (!isFromCurrentLeader(request.getTerm(), "AppendEntries")) {
            return;
        }
        require(matchIndex.containsKey(follower), () -> Text.of("raft-spec.not-a-follower", follower));
        LogModel log = n1.log();
        long prev = request.getPrevLogIndex();
        long last = prev + request.getEntriesCount();
        long prevTerm = request.getPrevLogTerm();
        boolean matches = log.matches(prev, prevTerm);
        if (last > log.lastIndex()
                || !matches
                || !log.entries().subList((int) prev, (int) last).equals(request.getEntriesList())) {
            Text difference = prev < 0 || last > log.lastIndex()
                    ? Text.of("raft-spec.its-log", log.describeEnd())
                    : matches
                            ? Text.of("raft-spec.must-contain", LogModel.describeEntries(prev + 1, last))
                            : Text.of("raft-spec.must-be-prev-term", log.term(prev));
            long count = last - prev;
            Text facts = Text.of(
                    "raft-spec.request-differs-from-log", n1.term(), follower, prev, prevTerm, count, difference);
            throw violation(Property.LOG_MATCHING, facts);
        }
        checkPayload(
                "AppendEntries",
                request.getEntriesList(),
                entry -> entry.getCommand().size());
        checkNotAlreadyAcknowledged(follower, prev, last);
        Supplier<Text> wrongLeader = () -> Text.of("raft-spec.wrong-leader-in-request", request.getLeader());
        require(request.getLeader().equals("n1"), wrongLeader);
        Supplier<Text> tooMuch =
                () -> Text.of("raft-spec.announces-too-much", request.getLeaderCommit(), n1.commitIndex());
        require(request.getLeaderCommit() <= n1.commitIndex(), Property.LEADER_COMPLETENESS, tooMuch);
    }

    /** Step 1B, and 1D 8: limits the size of the entries or records in a request, unless there is only one. */
    <T> void checkPayload(String rpc, List<T> items, ToIntFunction<T> size) {
        int bytes = items.stream().mapToInt(size).sum();
        int limit = n1.options().maxPayloadBytes();
        Supplier<Text> facts = () -> Text.of("raft-spec.payload-too-large", rpc, items.size(), bytes, limit);
        requireEfficiency(items.size() <= 1 || bytes <= limit, Property.SIZE_BUDGET, facts);
    }

    /** 1B 15: nextIndex is always higher than matchIndex, even after a stale reply. */
    private void checkNotAlreadyAcknowledged(String follower, long prev, long last) {
        boolean hasJustAcknowledged = lastMatchAt.getOrDefault(follower, -1L) == n1.nowMicros();
        long acknowledged = hasJustAcknowledged ? matchIndexBefore.get(follower) : matchIndex.get(follower);
        Supplier<Text> facts = () -> Text.of(
                "raft-spec.resends-acknowledged", follower, LogModel.describeEntries(prev + 1, last), acknowledged);
        requireEfficiency(last == prev || prev >= acknowledged, Property.RPC_BUDGET, facts);
    }
}
