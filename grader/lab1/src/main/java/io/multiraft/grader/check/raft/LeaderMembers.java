// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The members that each leader has had in its log, according to {@link Raft#members}. The model-based test of step 1G
 * checks that this method tells the truth; the other oracles rely on it to judge majorities.
 */
final class LeaderMembers implements OptionalStepsHarness.Listener {
    /** By leader and term: the members at the election, and after each change. */
    private final Map<RaftOracle.Candidacy, List<Members>> lists = new HashMap<>();

    private final Map<Address, Long> latestTerms = new HashMap<>();
    private final Set<Address> soleVoters = new HashSet<>();

    @Override
    public void onRoleChange(Address server, Raft raft) {
        RaftStatus status = raft.status();
        if (status.role() == Role.LEADER) {
            lists.remove(new RaftOracle.Candidacy(server, status.term())); // a sole voter can lose a term in a crash
            onMembersChange(server, raft);
        }
    }

    @Override
    public void onMembersChange(Address server, Raft raft) {
        raft.members().ifPresent(members -> {
            long term = raft.status().term();
            lists.computeIfAbsent(new RaftOracle.Candidacy(server, term), key -> new ArrayList<>())
                    .add(members);
            latestTerms.put(server, term);
            if (members.voters().equals(List.of(server))) {
                soleVoters.add(server);
            }
        });
    }

    /**
     * The members by which a leader may have decided about {@code index}: those in force at this index, and the later
     * ones. For index 0, the first are those that elected it. Empty if the members of the group cannot change.
     */
    List<Members> from(Address leader, long term, long index) {
        if (lists.isEmpty()) {
            return List.of();
        }
        List<Members> all = lists.getOrDefault(new RaftOracle.Candidacy(leader, term), List.of());
        int first = 0;
        while (first + 1 < all.size() && all.get(first + 1).index() <= index) {
            first++;
        }
        return all.subList(first, all.size());
    }

    /** The latest term in which {@code server} was the leader, if it has ever been the only voter; it sent nothing then. */
    Optional<Long> latestTermOfSoleVoter(Address server) {
        return soleVoters.contains(server) ? Optional.of(latestTerms.get(server)) : Optional.empty();
    }

    /** Whether a server has been able to commit entries without sending them. */
    boolean hadSoleVoter() {
        return !soleVoters.isEmpty();
    }
}
