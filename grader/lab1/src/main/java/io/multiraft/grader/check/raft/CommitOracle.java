// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks when servers treat an entry as committed, and that it stays committed (Raft §5.3 and §5.4).
 *
 * <ul>
 *   <li>A leader may commit an entry of its own term that a majority has confirmed to it, and any entry that all servers have confirmed.
 *   <li>A follower may apply entries up to leaderCommit, as far as its log is known to match the leader's log.
 *   <li>Unless the group has only one server, a committed entry has been sent to a follower.
 *   <li>Every later leader has all committed entries.
 * </ul>
 */
final class CommitOracle extends RaftOracle {

    /** What a follower knows about the leader's log, and the highest index that it may apply ({@code commitIndex}). */
    private static final class Follower {
        long leaderTerm;
        long matchedIndex;
        long leaderCommit;
        long commitIndex;

        /** Requests of leaders that it has received, but not answered yet. Only the reply shows what it has accepted. */
        int unansweredRequests;
    }

    /**
     * A committed entry, and the leader that committed it in {@code term}. {@code entryTerm} is 0 if that leader never
     * sent the entry.
     */
    private record Commit(long index, long term, long entryTerm, Address leader, long event) {}

    private final Simulation simulation;
    private final ObservedGroup group;
    private final LogMatchingOracle logs;
    private final ReportedStatus status;

    /** By leader: the followers that have replied to it, in any term and with any result. */
    private final SetMultimap<Address, Address> repliers = HashMultimap.create();
    /** By term and follower: the highest index that the follower has confirmed to the leader of this term. */
    private final Map<Long, Map<Address, Long>> matchIndices = new HashMap<>();

    private final Map<Address, Long> lastLedTerm = new HashMap<>();
    private final PerServer<Follower> followers = new PerServer<>(Follower::new);
    private final Map<Address, Long> lastAppliedInEvent = new HashMap<>();
    private final Map<Candidacy, RequestVoteRequest> candidacies = new HashMap<>();

    /** The committed entries by index, without those that are only known from the snapshot of a scripted leader. */
    private final Map<Long, Commit> commits = new HashMap<>();

    private long committedIndex;

    /** By term: the last entry that the leader of this term has committed. */
    private final TreeMap<Long, Commit> lastCommitOfTerm = new TreeMap<>();

    CommitOracle(Simulation simulation, ObservedGroup group, LogMatchingOracle logs, ReportedStatus status) {
        this.status = status;
        this.simulation = simulation;
        this.group = group;
        this.logs = logs;
    }

    long committedIndex() {
        return committedIndex;
    }

    // ---- replies that a leader receives ---------------------------------------------------------------------------

    @Override
    void onDelivered(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        repliers.put(message.to(), message.from());
        if (reply.getSuccess() && reply.getTerm() == request.getTerm()) {
            recordMatch(message, request.getTerm(), request.getPrevLogIndex() + request.getEntriesCount());
        }
    }

    @Override
    void onDelivered(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        if (reply.getDone() && reply.getTerm() == request.getTerm()) {
            recordMatch(message, request.getTerm(), request.getLastIncludedIndex());
        }
    }

    private void recordMatch(Message message, long term, long index) {
        matchIndices.computeIfAbsent(term, key -> new HashMap<>()).merge(message.from(), index, Math::max);
    }

    // ---- requests of candidates and leaders -----------------------------------------------------------------------

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        candidacies.put(new Candidacy(message.from(), request.getTerm()), request);
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        checkNewLeader(message.from(), request.getTerm());
        long index = request.getPrevLogIndex();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            LogEntry entry = request.getEntries(i);
            checkCommittedEntry(message, request.getTerm(), ++index, entry.getTerm());
        }
        if (request.getLeaderCommit() > committedIndex()) {
            checkAndRecordCommit(message.from(), request.getTerm(), request.getLeaderCommit(), false);
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        checkNewLeader(message.from(), request.getTerm());
    }

    private void checkNewLeader(Address leader, long term) {
        Long before = lastLedTerm.get(leader);
        if (before != null && before == term) {
            return;
        }
        lastLedTerm.put(leader, term);
        RequestVoteRequest candidacy = candidacies.get(new Candidacy(leader, term));
        if (candidacy == null) {
            return;
        }
        for (Commit commit : lastCommitOfTerm.headMap(term).values()) {
            long last = candidacy.getLastLogIndex();
            Supplier<Text> facts = () -> Text.of(
                            "raft.leader-lacks-committed",
                            leader,
                            term,
                            last,
                            commit.leader(),
                            commit.index(),
                            commit.term(),
                            commit.event())
                    .breaking(
                            commit.leader().equals(leader)
                                    ? group.logHistory(leader).rules("1B.3")
                                    : group.logHistory(leader).rules("1B.1", "1B.3"));
            Violation.require(last >= commit.index(), Property.LEADER_COMPLETENESS, facts);
        }
    }

    private void checkCommittedEntry(Message message, long leaderTerm, long index, long entryTerm) {
        Commit commit = commits.get(index);
        if (commit == null) {
            return;
        }
        Violation.require(
                commit.term() >= leaderTerm || commit.entryTerm() == 0 || commit.entryTerm() == entryTerm,
                Property.LEADER_COMPLETENESS,
                () -> Text.of(
                                "raft.leader-replaces-committed",
                                message.from(),
                                leaderTerm,
                                entry(index, entryTerm),
                                commit.leader(),
                                entry(index, commit.entryTerm()),
                                commit.term(),
                                commit.event())
                        .breaking(group.logHistory(message.from()).rules("1B.1", "1B.leader-sends")));
    }

    /**
     * Checks that a leader may commit {@code index}, and records the entries up to this index as committed.
     *
     * @param applies whether the leader applies the entry; otherwise it announces the commit
     */
    private void checkAndRecordCommit(Address leader, long term, long index, boolean applies) {
        Property alsoViolated = applies ? Property.STATE_MACHINE_SAFETY : null;
        Set<Address> holders = holders(leader, term, index);
        if (!group.isMajority(holders, leader, term, index)) {
            Text commit = commitOf(leader, term, Text.of("raft.index", index), applies);
            Text facts = group.leaderMembers().from(leader, term, index).stream()
                    .findFirst()
                    .map(members -> Text.of(
                            "raft-optional.committed-by-others",
                            commit,
                            Text.list(holders),
                            Text.list(members.voters())))
                    .orElseGet(() -> Text.of(
                                    "raft.commit-without-majority",
                                    commit,
                                    Text.list(holders),
                                    group.size(),
                                    group.majority())
                            .breaking(rulesOfMajority(leader, holders)));
            throw new Violation(Property.LEADER_COMPLETENESS, alsoViolated, facts);
        }
        long entryTerm = logs.entryTermInLogOf(term, index).orElse(term);
        if (entryTerm != term && !isCoveredByLaterEntry(leader, term, index)) {
            Text commit = commitOf(leader, term, entry(index, entryTerm), applies);
            Text facts = Text.of("raft.commit-of-older-term", commit, Text.list(holders));
            throw new Violation(Property.LEADER_COMPLETENESS, alsoViolated, facts);
        }
        recordCommits(leader, term, index);
    }

    /** A leader can only have misread replies if enough followers for a majority have sent it any. */
    private String[] rulesOfMajority(Address leader, Set<Address> holders) {
        return Sets.union(holders, repliers.get(leader)).size() >= group.majority()
                ? new String[] {"1B.11", "1B.9"}
                : new String[] {"1B.9"};
    }

    /** Whether the leader may commit an entry at {@code index} or after it. It need not apply or announce all at once. */
    private boolean isCoveredByLaterEntry(Address leader, long term, long index) {
        return Stream.concat(Stream.of(index), matchIndices.getOrDefault(term, Map.of()).values().stream())
                .filter(matched -> matched >= index)
                .anyMatch(matched -> {
                    Set<Address> holders = holders(leader, term, matched);
                    return group.isEveryone(holders, leader, term, matched)
                            || (group.isMajority(holders, leader, term, matched)
                                    && logs.entryTermInLogOf(term, matched).orElse(0) == term);
                });
    }

    private static Text commitOf(Address leader, long term, Text entry, boolean applies) {
        return applies
                ? Text.of("raft.leader-applies", leader, term, entry)
                : Text.of("raft.leader-announces", leader, term, entry);
    }

    private void recordCommits(Address leader, long term, long index) {
        for (long each = committedIndex + 1; each <= index; each++) {
            checkEntryWasSent(leader, each);
            commits.put(
                    each,
                    new Commit(
                            each, term, logs.entryTermInLogOf(term, each).orElse(0), leader, simulation.eventCount()));
        }
        committedIndex = Math.max(committedIndex, index);
        if (commits.containsKey(index)) {
            lastCommitOfTerm.put(term, commits.get(index));
        }
    }

    /** A confirmation alone does not show that an entry is replicated: followers could confirm what they never got. */
    private void checkEntryWasSent(Address leader, long index) {
        Violation.require(
                !group.areAllEntriesSeen() || logs.wasSent(index),
                Property.LEADER_COMPLETENESS,
                Property.STATE_MACHINE_SAFETY,
                () -> Text.of("raft.commit-of-unsent-entry", leader, index));
    }

    /** The leader, and the followers that have confirmed {@code index} to it in {@code term}. */
    private Set<Address> holders(Address leader, long term, long index) {
        Set<Address> holders = new TreeSet<>();
        holders.add(leader);
        matchIndices.getOrDefault(term, Map.of()).forEach((follower, matched) -> {
            if (matched >= index) {
                holders.add(follower);
            }
        });
        return holders;
    }

    // ---- entries that a server applies ----------------------------------------------------------------------------

    /** A server receives an AppendEntries or an InstallSnapshot. */
    void onRequestOfLeader(Message request) {
        follower(request.to()).unansweredRequests++;
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        follower(message.from()).unansweredRequests--;
        if (reply.getTerm() == request.getTerm()) {
            long index = reply.getSuccess() ? request.getPrevLogIndex() + request.getEntriesCount() : 0;
            recordFollower(message, request.getTerm(), index, request.getLeaderCommit());
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        follower(message.from()).unansweredRequests--;
        if (reply.getTerm() == request.getTerm()) {
            long index = request.getLastIncludedIndex();
            if (reply.getDone() && group.hasScriptedMembers()) {
                committedIndex = Math.max(committedIndex, index - 1); // the index can be far too high for a loop
            }
            recordFollower(message, request.getTerm(), reply.getDone() ? index : 0, index);
        }
    }

    private void recordFollower(Message message, long term, long index, long leaderCommit) {
        Follower follower = follower(message.from());
        if (term > follower.leaderTerm) {
            follower.leaderTerm = term;
            follower.matchedIndex = index;
        } else if (term == follower.leaderTerm) {
            follower.matchedIndex = Math.max(follower.matchedIndex, index);
        }
        follower.leaderCommit = Math.max(follower.leaderCommit, leaderCommit);
        follower.commitIndex = Math.max(follower.commitIndex, Math.min(follower.leaderCommit, follower.matchedIndex));
        if (follower.commitIndex > committedIndex()) {
            // commits of real leaders were checked when they were announced, so this leader is scripted by a test
            recordCommits(message.to(), term, follower.commitIndex);
        }
    }

    @Override
    void onApplied(SimNode node, long index, ByteString command) {
        lastAppliedInEvent.put(node.address(), index);
    }

    /**
     * After a restart, checks the entries that the server had applied just before the crash:
     * {@link #afterDurabilityBarrier} was not called for them.
     */
    @Override
    void onReport(SimNode node, String kind, long number, Object detail) {
        if (kind.equals("booted") && number > committedIndex()) {
            checkApplied(node.address(), number);
        }
        if (kind.equals("booted")) {
            // the server may have saved its commitIndex; ApplyOracle checks that it applies the right entries
            follower(node.address()).commitIndex = committedIndex();
        }
    }

    @Override
    void onCrash(SimNode node) {
        lastAppliedInEvent.remove(node.address());
        follower(node.address()).unansweredRequests = 0;
    }

    @Override
    void afterDurabilityBarrier(SimNode node) {
        if (lastAppliedInEvent.isEmpty() || follower(node.address()).unansweredRequests > 0) {
            return;
        }
        // the last applied index is the server's new commitIndex; checking it covers the others
        Long last = lastAppliedInEvent.remove(node.address());
        if (last != null && last > follower(node.address()).commitIndex) {
            checkApplied(node.address(), last);
        }
    }

    private Follower follower(Address node) {
        return followers.of(node);
    }

    /** Names the rule by which a follower may not apply {@code index}. */
    private Text withRuleOfFollower(Text facts, Address node, long index) {
        if (simulation.node(node).incarnation() > 1) {
            return facts.breaking("1C.6", "1B.6");
        }
        return status.narrow(node, facts, reported -> reported.getCommitIndex() >= index ? "1B.6" : "1B.7");
    }

    private void checkApplied(Address node, long index) {
        Follower follower = follower(node);
        Long term = group.leaderMembers().latestTermOfSoleVoter(node).orElse(lastLedTerm.get(node));
        boolean confirmed = term != null && group.isMajority(holders(node, term, index), node, term, index);
        boolean leads = term != null && term == group.leaderTerm() && group.size() > 1;
        if (confirmed || leads) {
            if (index > committedIndex() || !confirmed) {
                checkAndRecordCommit(node, term, index, true);
            }
            return;
        }
        Violation.require(
                group.size() == 1,
                Property.STATE_MACHINE_SAFETY,
                () -> withRuleOfFollower(
                        follower.leaderCommit < index
                                ? Text.of("raft.applied-beyond-leader-commit", node, index, follower.leaderCommit)
                                : Text.of(
                                        "raft.applied-beyond-match",
                                        node,
                                        index,
                                        follower.leaderTerm,
                                        follower.matchedIndex),
                        node,
                        index));
        if (index > committedIndex()) {
            recordCommits(node, term == null ? 0 : term, index);
        }
    }
}
