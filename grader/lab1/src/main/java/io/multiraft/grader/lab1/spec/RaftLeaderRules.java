// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.JudgedServer.requireEfficiency;
import static io.multiraft.grader.lab1.spec.JudgedServer.violation;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** The rules for what a leader sends: heartbeats and entries. Tracks what its followers have acknowledged. */
final class RaftLeaderRules {
    private static final Limit QUORUM_INTERVALS = new Limit("1A.13", 2);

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

    /** The followers that have replied to the server, in any term and with any result. */
    private final Set<String> repliers = new HashSet<>();

    /** The followers whose latest reply to an AppendEntries of the current term is a rejection. */
    private final Set<String> rejecting = new HashSet<>();

    private long electedAt;

    RaftLeaderRules(JudgedServer n1) {
        this.n1 = n1;
        this.quorumTimeout = QUORUM_INTERVALS.value() * n1.heartbeatInterval();
    }

    void onElected() {
        termsAsLeader.add(n1.term());
        electedAt = n1.nowMicros();
        matchIndex.clear();
        lastMatchAt.clear();
        rejecting.clear();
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
        repliers.add(reply.from().text());
        boolean isCurrent = term == n1.term() && n1.role() == Role.LEADER;
        if (isCurrent) {
            lastReachedAt.merge(reply.from().text(), reply.request().sentMicros(), Math::max);
        }
        return isCurrent;
    }

    /** Whether so many followers have replied that the server can have mistaken them for a majority. */
    boolean hasRepliesOfMajority() {
        return 1 + repliers.size() >= n1.majority();
    }

    void recordRejection(String follower) {
        rejecting.add(follower);
    }

    void recordMatch(String follower, long index) {
        rejecting.remove(follower);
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

    /** Why the leader may not step down. */
    Text describeMajority() {
        long reachedAt = lastReachedAt.values().stream()
                .sorted(Comparator.reverseOrder())
                .limit(n1.majority() - 1L)
                .reduce(n1.nowMicros(), Math::min);
        return Text.of("raft-spec.majority-reached", (n1.nowMicros() - reachedAt) / MILLI, quorumTimeout / MILLI);
    }

    void checkHeartbeats() {
        for (String peer : n1.peers()) {
            long dueAt = lastRequestAt.get(peer) + n1.heartbeatInterval() + RaftLimits.HEARTBEAT_DELAY.value();
            long since = Math.max(lastRequestAt.get(peer), electedAt);
            require(
                    n1.nowMicros() <= dueAt,
                    Property.LIVENESS,
                    () -> Text.of(
                            "raft-spec.heartbeat-overdue",
                            n1.term(),
                            peer,
                            (n1.nowMicros() - since) / MILLI,
                            (dueAt - since) / MILLI,
                            n1.heartbeatInterval() / MILLI));
        }
    }

    /** Checks that the server has led {@code term}, and returns whether it still does. */
    boolean isFromCurrentLeader(long term, String rpc, boolean hasEntries) {
        require(termsAsLeader.contains(term), Property.ELECTION_SAFETY, () -> {
            Text facts = Text.of("raft-spec.sends-without-leadership", rpc, term);
            String ruleOfRole = termsAsLeader.isEmpty() ? "1A.4" : "1A.13";
            return hasEntries ? facts.breaking("1B.8", ruleOfRole) : facts.breaking(ruleOfRole);
        });
        return term == n1.term() && n1.role() == Role.LEADER;
    }

    void checkSentAppendEntries(String follower, AppendEntriesRequest request) {
        if (!isFromCurrentLeader(request.getTerm(), "AppendEntries", request.getEntriesCount() > 0)) {
            return;
        }
        require(matchIndex.containsKey(follower), () -> Text.of("raft-spec.not-a-follower", follower));
        LogModel log = n1.log();
        long prev = request.getPrevLogIndex();
        long last = prev + request.getEntriesCount();
        long prevTerm = request.getPrevLogTerm();
        boolean matches = log.matches(prev, prevTerm);
        if (last > log.lastIndex() || !matches || !log.between(prev, last).equals(request.getEntriesList())) {
            Text difference = prev < 0 || last > log.lastIndex()
                    ? Text.of("raft-spec.its-log", log.describeEnd())
                    : matches
                            ? describeFirstDifference(request)
                            : Text.of("raft-spec.must-be-prev-term", log.term(prev));
            long count = last - prev;
            Text facts = Text.of(
                            "raft-spec.request-differs-from-log",
                            n1.term(),
                            follower,
                            prev,
                            prevTerm,
                            count,
                            difference)
                    .breaking(n1.logHistory().rules("1B.leader-sends", "1B.12"));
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

    private Text describeFirstDifference(AppendEntriesRequest request) {
        long prev = request.getPrevLogIndex();
        int position = IntStream.range(0, request.getEntriesCount())
                .filter(i -> !request.getEntries(i).equals(n1.log().get(prev + 1 + i)))
                .findFirst()
                .orElseThrow();
        long index = prev + 1 + position;
        long term = request.getEntries(position).getTerm();
        return term == n1.log().term(index)
                ? Text.of("raft-spec.other-command", index, term)
                : Text.of("raft-spec.other-entry-term", index, term, n1.log().term(index));
    }

    /** Step 1B, and 1D.8: limits the size of the entries or records in a request, unless there is only one. */
    <T> void checkPayload(String rpc, List<T> items, ToIntFunction<T> size) {
        int bytes = items.stream().mapToInt(size).sum();
        int limit = n1.options().maxPayloadBytes();
        Supplier<Text> facts = () -> Text.of("raft-spec.payload-too-large", rpc, items.size(), bytes, limit)
                .breaking(rpc.equals("AppendEntries") ? "1B.16" : "1D.13");
        requireEfficiency(items.size() <= 1 || bytes <= limit, Property.SIZE_BUDGET, facts);
    }

    /** 1B.15: nextIndex is always higher than matchIndex, even after a stale reply. */
    private void checkNotAlreadyAcknowledged(String follower, long prev, long last) {
        boolean hasJustAcknowledged = lastMatchAt.getOrDefault(follower, -1L) == n1.nowMicros();
        long acknowledged = hasJustAcknowledged ? matchIndexBefore.get(follower) : matchIndex.get(follower);
        Supplier<Text> facts = () -> Text.of(
                        "raft-spec.resends-acknowledged",
                        follower,
                        n1.log().describeEntries(prev + 1, last),
                        acknowledged)
                .breaking(rejecting.contains(follower) ? new String[] {"1B.15"} : new String[] {"1B.11", "1B.15"});
        requireEfficiency(last == prev || prev >= acknowledged, Property.RPC_BUDGET, facts);
    }
}
