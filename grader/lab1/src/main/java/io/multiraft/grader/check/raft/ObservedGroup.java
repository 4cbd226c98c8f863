// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the oracles have observed about a group: its size, its running servers and the leader of each term. A server
 * counts as leader as soon as it sends AppendEntries or InstallSnapshot.
 */
final class ObservedGroup extends RaftOracle {
    private final int size;
    private final LeaderMembers leaderMembers = new LeaderMembers();
    private final Set<Address> crashedServers = new HashSet<>();
    /** By term. {@link ElectionOracle} checks that a term has at most one leader. */
    private final Map<Long, Address> leaders = new HashMap<>();

    private final Map<Long, Address> firstCandidates = new HashMap<>();
    private final PerServer<LogHistory> logHistories = new PerServer<>(LogHistory::new);
    private long leaderTerm;

    /** The highest leaderCommit that the leader of {@link #leaderTerm} has sent. */
    private long announcedIndex;

    private long highestTerm;
    private boolean hasScriptedMembers;
    private boolean hasSoleVoterSentEarly;

    ObservedGroup(int size) {
        this.size = size;
    }

    int size() {
        return size;
    }

    /** Whether scripted peers take part in replication. The oracles do not see what these peers send and apply. */
    boolean hasScriptedMembers() {
        return hasScriptedMembers;
    }

    void recordScriptedMember() {
        hasScriptedMembers = true;
    }

    int majority() {
        return size / 2 + 1;
    }

    LogHistory logHistory(Address server) {
        return logHistories.of(server);
    }

    LeaderMembers leaderMembers() {
        return leaderMembers;
    }

    /** Whether {@code holders} are enough for the leader of {@code term} to commit {@code index}. */
    boolean isMajority(Set<Address> holders, Address leader, long term, long index) {
        List<Members> inForce = leaderMembers.from(leader, term, index);
        return inForce.isEmpty()
                ? holders.size() >= majority()
                : inForce.stream().anyMatch(members -> members.isMajority(holders));
    }

    /** Like {@link #isMajority}, but whether they are all voters. */
    boolean isEveryone(Set<Address> holders, Address leader, long term, long index) {
        List<Members> inForce = leaderMembers.from(leader, term, index);
        return inForce.isEmpty()
                ? holders.size() == size
                : inForce.stream().anyMatch(members -> holders.containsAll(members.voters()));
    }

    /** Whether the leader of {@code term} has appended its own removal, so that its followers do not list it any more. */
    boolean hasRemovedItself(Address leader, long term) {
        return leaderMembers.from(leader, term, Long.MAX_VALUE).stream()
                .anyMatch(members -> !members.all().contains(leader));
    }

    /** Whether every committed entry has been in a request that the oracles have seen. */
    boolean areAllEntriesSeen() {
        return size > 1 && !hasScriptedMembers && !leaderMembers.hadSoleVoter();
    }

    /** The rule for logs that contradict each other. A sole voter causes this if it sends entries that it can still lose. */
    String ruleOfSameLog() {
        return hasSoleVoterSentEarly ? "1G.12" : "general.same-log";
    }

    Optional<Address> firstCandidateOf(long term) {
        return Optional.ofNullable(firstCandidates.get(term));
    }

    Optional<Address> leader() {
        return Optional.ofNullable(leaders.get(leaderTerm)).filter(address -> !crashedServers.contains(address));
    }

    long leaderTerm() {
        return leaderTerm;
    }

    long announcedIndex() {
        return announcedIndex;
    }

    long highestTerm() {
        return highestTerm;
    }

    int countTermsWithLeader() {
        return leaders.size();
    }

    @Override
    void onBoot(SimNode node) {
        crashedServers.remove(node.address());
    }

    @Override
    void onCrash(SimNode node) {
        crashedServers.add(node.address());
        logHistories.of(node.address()).restarted();
    }

    @Override
    void onReport(SimNode node, String kind, long number, Object detail) {
        if (kind.equals("compacted")) {
            logHistories.of(node.address()).compacted();
        } else if (kind.equals("installed")) {
            logHistories.of(node.address()).installedSnapshot();
        }
    }

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        firstCandidates.putIfAbsent(request.getTerm(), message.from());
        highestTerm = Math.max(highestTerm, request.getTerm());
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        onSentAsLeader(message, request.getTerm());
        if (message.sentBeforeFsync() && request.getEntriesCount() > 0 && leaderMembers.hadSoleVoter()) {
            hasSoleVoterSentEarly |=
                    isMajority(Set.of(message.from()), message.from(), request.getTerm(), request.getLeaderCommit());
        }
        if (request.getTerm() == leaderTerm) {
            announcedIndex = Math.max(announcedIndex, request.getLeaderCommit());
        }
    }

    @Override
    void onSentAsLeader(Message message, long term) {
        if (term != leaderTerm || term == 0) {
            leaders.putIfAbsent(term, message.from());
        }
        announcedIndex = term > leaderTerm ? 0 : announcedIndex;
        leaderTerm = Math.max(leaderTerm, term);
        highestTerm = Math.max(highestTerm, term);
    }
}
