// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Checks that each term has at most one leader, and that the leader has received the votes of a majority. */
final class ElectionOracle extends RaftOracle {

    private final ObservedGroup group;
    private final ReportedStatus status;

    /** By term: the first request of its leader. */
    private final Map<Long, Message> leaders = new HashMap<>();

    private final Map<Candidacy, Set<Address>> votes = new HashMap<>();

    /** The votes that each server has received, including duplicates and those of older terms. */
    private final Multiset<Address> receivedVotes = HashMultiset.create();

    private final Set<Long> termsInReplies = new HashSet<>();

    ElectionOracle(ObservedGroup group, ReportedStatus status) {
        this.status = status;
        this.group = group;
    }

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        votes.computeIfAbsent(new Candidacy(message.from(), request.getTerm()), key -> new TreeSet<>());
    }

    @Override
    void onDelivered(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        termsInReplies.add(reply.getTerm());
        if (reply.getVoteGranted() && reply.getTerm() == request.getTerm()) {
            receivedVotes.add(message.to());
            votes.computeIfAbsent(new Candidacy(message.to(), request.getTerm()), key -> new TreeSet<>())
                    .add(message.from());
        }
    }

    @Override
    void onDelivered(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        termsInReplies.add(reply.getTerm());
    }

    @Override
    void onDelivered(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        termsInReplies.add(reply.getTerm());
    }

    @Override
    void onSentAsLeader(Message request, long term) {
        Address leader = request.from();
        Message other = leaders.putIfAbsent(term, request);
        if (other != null && leader.equals(other.from())) {
            return;
        }
        Supplier<Text> twoLeaders = () ->
                withRule(Text.of("raft.two-leaders", leader, term, other.from(), other.sentEvent()), leader, term);
        Violation.require(other == null, Property.ELECTION_SAFETY, twoLeaders);
        Set<Address> voters = new TreeSet<>(votes.getOrDefault(new Candidacy(leader, term), Set.of()));
        voters.add(leader);
        Optional<Members> members =
                group.leaderMembers().from(leader, term, 0).stream().findFirst();
        if (members.isPresent()) {
            List<Address> entitled = members.get().voters();
            Violation.require(
                    members.get().isMajority(voters),
                    Property.ELECTION_SAFETY,
                    () -> Text.of(
                            "raft-optional.elected-by-others", leader, term, Text.list(voters), Text.list(entitled)));
        } else if (voters.size() < group.majority()) {
            Text facts = Text.of(
                    "raft.leader-without-majority", leader, term, Text.list(voters), group.size(), group.majority());
            throw new Violation(
                    Property.ELECTION_SAFETY,
                    Text.sentences(withRule(facts, leader, term), earlierVotes(leader, term, voters)));
        }
    }

    /** Names the rule by which {@code leader} may not lead {@code term}. A former leader may have failed to step down. */
    private Text withRule(Text facts, Address leader, long term) {
        boolean hasLedBefore = leaders.entrySet().stream()
                .anyMatch(first ->
                        first.getKey() < term && first.getValue().from().equals(leader));
        // otherwise it has raised the term itself, and its requests for votes are still waiting for the disk
        boolean mayHaveAdoptedTerm = termsInReplies.contains(term)
                || group.firstCandidateOf(term).isPresent()
                || !leaders.get(term).from().equals(leader);
        if (hasLedBefore && mayHaveAdoptedTerm && !votes.containsKey(new Candidacy(leader, term))) {
            return status.narrow(leader, facts, reported -> reported.getRole() == ServerRole.LEADER ? "1A.6" : "1A.13");
        }
        boolean mayHaveMiscounted = 1 + receivedVotes.count(leader) >= group.majority();
        return mayHaveMiscounted ? facts.breaking("1A.5", "1A.4") : facts.breaking("1A.4");
    }

    /**
     * Names servers that are not in {@code voters} but voted for the leader in an earlier term. The leader may have
     * counted their votes again.
     */
    private Text earlierVotes(Address leader, long term, Set<Address> voters) {
        List<Long> earlierTerms = votes.keySet().stream()
                .filter(candidacy -> candidacy.candidate().equals(leader) && candidacy.term() < term)
                .map(Candidacy::term)
                .sorted(Comparator.reverseOrder())
                .toList();
        for (long earlier : earlierTerms) {
            Set<Address> others = new TreeSet<>(votes.get(new Candidacy(leader, earlier)));
            others.removeAll(voters);
            if (!others.isEmpty()) {
                return Text.of("raft.earlier-votes", Text.list(others), earlier);
            }
        }
        return Text.EMPTY;
    }
}
