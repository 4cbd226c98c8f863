// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;

/**
 * The role of a server in its current term, with the volatile state that belongs to the role: votes on candidates,
 * nextIndex and matchIndex on leaders. A new role starts with new state.
 */
sealed interface RoleState {

    /** The role without its state. */
    Role role();

    /** The leader of the current term, as far as this server knows. */
    Optional<Address> leader();

    /** A server that replicates the log of a leader. */
    record Follower(Optional<Address> leader) implements RoleState {
        @Override
        public Role role() {
            return Role.FOLLOWER;
        }
    }

    /**
     * A server that tries to become the leader.
     *
     * @param votes the servers that voted for this candidate; a set, because replies can be duplicated
     */
    record Candidate(Set<Address> votes) implements RoleState {
        /** A candidate without votes. */
        Candidate() {
            this(new HashSet<>());
        }

        @Override
        public Role role() {
            return Role.CANDIDATE;
        }

        @Override
        public Optional<Address> leader() {
            return Optional.empty();
        }
    }

    /**
     * The server that has won the election of the current term.
     *
     * @param self this server's address
     * @param followers nextIndex and matchIndex for each other server
     * @param pendingReads reads that wait until leadership is confirmed
     * @param nonVoters the servers that count for no majority; empty except in optional step 1G
     * @param overdueSinceMicros since when the current chunk of each follower has been overdue, if it is
     */
    record Leader(
            Address self,
            List<Progress> followers,
            PendingReads pendingReads,
            Set<Address> nonVoters,
            Map<Address, Long> overdueSinceMicros)
            implements RoleState {
        private static final long MAX_SILENCE_MICROS = 10_000_000;

        /**
         * The state of a leader after its election.
         *
         * @param lastIndex the leader's last log index
         */
        static Leader of(Address self, List<Address> peers, long lastIndex) {
            List<Progress> followers =
                    peers.stream().map(peer -> new Progress(peer, lastIndex)).toList();
            return new Leader(
                    self, new ArrayList<>(followers), new PendingReads(peers), new HashSet<>(), new HashMap<>());
        }

        @Override
        public Role role() {
            return Role.LEADER;
        }

        @Override
        public Optional<Address> leader() {
            return Optional.of(self);
        }

        /**
         * Closes each snapshot whose current chunk has been overdue for ten seconds, because an open snapshot keeps old
         * data on the disk. If the follower replies again, it gets a new snapshot.
         */
        void endSnapshotsOfSilentFollowers(long nowMicros) {
            for (Progress follower : followers) {
                Optional<SnapshotSender> sender = follower.snapshotSender();
                if (sender.isEmpty() || !sender.get().isOverdue(nowMicros)) {
                    overdueSinceMicros.remove(follower.peer());
                    continue;
                }
                overdueSinceMicros.putIfAbsent(follower.peer(), nowMicros);
                if (nowMicros - overdueSinceMicros.get(follower.peer()) > MAX_SILENCE_MICROS) {
                    follower.endSnapshot();
                }
            }
        }

        /** The progress of {@code peer}. */
        Progress follower(Address peer) {
            for (Progress follower : followers) {
                if (follower.peer().equals(peer)) {
                    return follower;
                }
            }
            throw new NoSuchElementException(peer + " is not a follower of " + self);
        }

        /** The matchIndex of each voter, including the leader, whose own value is {@code lastIndex}. */
        long[] matchIndices(long lastIndex) {
            long[] indices = new long[followers.size() + 1];
            int count = 0;
            if (!nonVoters.contains(self)) {
                indices[count++] = lastIndex;
            }
            for (Progress follower : followers) {
                if (!nonVoters.contains(follower.peer())) {
                    indices[count++] = follower.matchIndex();
                }
            }
            return Arrays.copyOf(indices, count);
        }

        // region 1G
        /** From now on, the leader replicates to {@code servers}, and counts majorities among {@code voters}. */
        void setMembers(Set<Address> servers, List<Address> voters, long lastIndex) {
            followers.stream()
                    .filter(follower -> !servers.contains(follower.peer()))
                    .forEach(Progress::remove);
            followers.removeIf(Progress::isRemoved);
            for (Address server : servers) {
                if (!server.equals(self)
                        && followers.stream().map(Progress::peer).noneMatch(server::equals)) {
                    followers.add(new Progress(server, lastIndex));
                }
            }
            nonVoters.clear();
            nonVoters.addAll(servers);
            nonVoters.add(self);
            nonVoters.removeAll(voters);
            pendingReads.setVoters(voters, self);
        }
        // endregion
    }
}
