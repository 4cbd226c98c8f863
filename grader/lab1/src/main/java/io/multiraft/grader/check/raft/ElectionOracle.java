// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that each term has at most one leader, and that the leader has received the votes of a majority. */
final class ElectionOracle extends RaftOracle {

    private record Candidacy(Address candidate, long term) {}

    private final ObservedGroup group;
    private final Map<Long, Address> leaders = new HashMap<>();
    private final Map<Candidacy, Set<Address>> votes = new HashMap<>();

    ElectionOracle(ObservedGroup group) {
        this.group = group;
    }

    @Override
    void onDelivered(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        if (reply.getVoteGranted() && reply.getTerm() == request.getTerm()) {
            votes.computeIfAbsent(new Candidacy(message.to(), request.getTerm()), key -> new TreeSet<>())
                    .add(message.from());
        }
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        checkLeader(message.from(), request.getTerm());
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        checkLeader(message.from(), request.getTerm());
    }

    private void checkLeader(Address leader, long term) {
        Address other = leaders.putIfAbsent(term, leader);
        if (leader.equals(other)) {
            return;
        }
        Violation.unless(
                other == null,
                Property.ELECTION_SAFETY,
                () -> leader + " acts as leader of term " + term + ", but " + other + " is the leader of that term.");
        Set<Address> voters = new TreeSet<>(votes.getOrDefault(new Candidacy(leader, term), Set.of()));
        voters.add(leader);
        Violation.unless(
                voters.size() >= group.majority(),
                Property.ELECTION_SAFETY,
                () -> leader + " acts as leader of term " + term + ", but it has only received the votes of " + voters
                        + ". A majority of " + group.size() + " servers is " + group.majority() + "."
                        + describeEarlierVotes(leader, term, voters));
    }

    /**
     * Names servers that are not in {@code voters} but voted for the leader in an earlier term. The leader may have
     * counted their votes again.
     */
    private String describeEarlierVotes(Address leader, long term, Set<Address> voters) {
        List<Long> earlierTerms = votes.keySet().stream()
                .filter(candidacy -> candidacy.candidate().equals(leader) && candidacy.term() < term)
                .map(Candidacy::term)
                .sorted(Comparator.reverseOrder())
                .toList();
        for (long earlier : earlierTerms) {
            Set<Address> others = new TreeSet<>(votes.get(new Candidacy(leader, earlier)));
            others.removeAll(voters);
            if (!others.isEmpty()) {
                return " The votes of " + others + " were for term " + earlier + ".";
            }
        }
        return "";
    }
}
