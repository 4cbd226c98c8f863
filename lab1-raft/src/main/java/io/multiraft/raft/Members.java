// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import io.multiraft.node.Address;
import io.multiraft.raft.rpc.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The members of a group. The Raft dissertation calls them its configuration.
 *
 * @param index index of the log entry with which they became the members; 0 for those of {@link RaftConfig}
 * @param voters the servers of which majorities consist
 * @param learners the servers that receive the log, but do not count for any majority
 */
public record Members(long index, List<Address> voters, List<Address> learners) {

    public Members {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    /** The members before the first change. */
    public static Members initial(List<Address> voters) {
        return new Members(0, voters, List.of());
    }

    /** The members that an entry or a snapshot lists. */
    public static Members of(MemberList message) {
        return new Members(
                message.getIndex(),
                message.getVotersList().stream().map(Address::new).toList(),
                message.getLearnersList().stream().map(Address::new).toList());
    }

    /** The form for an entry or a snapshot. */
    public MemberList toMessage() {
        return MemberList.newBuilder()
                .setIndex(index)
                .addAllVoters(voters.stream().map(Address::text).toList())
                .addAllLearners(learners.stream().map(Address::text).toList())
                .build();
    }

    /** The voters other than {@code server}. */
    public List<Address> votersExcept(Address server) {
        return voters.stream().filter(voter -> !voter.equals(server)).toList();
    }

    /** Whether more than half of the voters are among {@code servers}. */
    public boolean isMajority(Set<Address> servers) {
        return 2 * voters.stream().filter(servers::contains).count() > voters.size();
    }

    /** The voters, followed by the learners. */
    public List<Address> all() {
        return learners.isEmpty()
                ? voters
                : Stream.concat(voters.stream(), learners.stream()).toList();
    }

    /**
     * The members after {@code change}; empty if it does not fit these members, or would leave no voter.
     *
     * @param entryIndex index of the entry that will contain the result
     */
    public Optional<Members> after(MemberChange change, long entryIndex) {
        Address server = change.server();
        List<Address> newVoters = new ArrayList<>(voters);
        List<Address> newLearners = new ArrayList<>(learners);
        boolean fits = switch (change.kind()) {
            case ADD_LEARNER -> !all().contains(server) && newLearners.add(server);
            case PROMOTE -> newLearners.remove(server) && newVoters.add(server);
            case REMOVE -> newLearners.remove(server) || (newVoters.remove(server) && !newVoters.isEmpty());
        };
        return fits ? Optional.of(new Members(entryIndex, newVoters, newLearners)) : Optional.empty();
    }
}
