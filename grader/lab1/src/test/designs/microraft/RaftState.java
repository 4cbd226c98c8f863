// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import java.util.List;
import java.util.Optional;

/** The state of a server. The leader state and the candidate state exist only in their roles. */
final class RaftState {
    private final Address self;
    private final List<Address> remoteMembers;
    private final RaftStore store;
    private final RaftLog log;

    private Role role = Role.FOLLOWER;
    private long term;
    private Address votedFor;
    private Address leader;
    private long commitIndex;
    private long lastApplied;
    private LeaderState leaderState;
    private CandidateState candidateState;

    RaftState(Address self, List<Address> members, RaftStore store, long appliedIndex) {
        RestoredRaftState restored = store.restore();
        this.self = self;
        this.remoteMembers =
                members.stream().filter(member -> !member.equals(self)).toList();
        this.store = store;
        this.log = new RaftLog(store, restored);
        this.term = restored.term();
        this.votedFor = restored.votedFor();
        this.commitIndex = appliedIndex;
        this.lastApplied = appliedIndex;
    }

    Address self() {
        return self;
    }

    List<Address> remoteMembers() {
        return remoteMembers;
    }

    int majority() {
        return (remoteMembers.size() + 1) / 2 + 1;
    }

    RaftLog log() {
        return log;
    }

    Role role() {
        return role;
    }

    long term() {
        return term;
    }

    Optional<Address> votedFor() {
        return Optional.ofNullable(votedFor);
    }

    Optional<Address> leader() {
        return Optional.ofNullable(leader);
    }

    long commitIndex() {
        return commitIndex;
    }

    void commitIndex(long index) {
        commitIndex = index;
    }

    long lastApplied() {
        return lastApplied;
    }

    void lastApplied(long index) {
        lastApplied = index;
    }

    LeaderState leaderState() {
        return leaderState;
    }

    CandidateState candidateState() {
        return candidateState;
    }

    void grantVote(Address candidate) {
        if (!candidate.equals(votedFor)) {
            votedFor = candidate;
            store.persistTerm(term, votedFor);
        }
    }

    void toFollower(long newTerm, Address newLeader) {
        if (newTerm > term) {
            term = newTerm;
            votedFor = null;
            store.persistTerm(term, null);
        }
        if (leaderState != null) {
            leaderState.followers().forEach(FollowerState::closeTransfer);
        }
        role = Role.FOLLOWER;
        leader = newLeader;
        leaderState = null;
        candidateState = null;
    }

    void toCandidate() {
        role = Role.CANDIDATE;
        leader = null;
        term++;
        votedFor = self;
        store.persistTerm(term, votedFor);
        candidateState = new CandidateState(majority());
        candidateState.grantVote(self);
    }

    void toLeader(long nowMicros) {
        role = Role.LEADER;
        leader = self;
        candidateState = null;
        leaderState = new LeaderState(remoteMembers, log.lastIndex(), nowMicros);
    }
}
