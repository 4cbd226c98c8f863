// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.Map;

/** Checks that a server votes for at most one candidate per term, even if it restarts. */
final class VoteOracle extends RaftOracle {

    private record VoterInTerm(Address voter, long term) {}

    private record Vote(String candidate, int incarnation, long event) {}

    private final Map<VoterInTerm, Vote> votes = new HashMap<>();

    /** RequestVote requests whose sender has not written its vote for itself to disk yet. */
    private final ListMultimap<Address, Message> sentBeforeFsync = ArrayListMultimap.create();

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        if (message.sentBeforeFsync()) {
            // The candidate's vote for itself is recorded only when it is durable. Losing it in a crash is harmless:
            // nobody else counts this vote, and after the restart, the server is no longer a candidate.
            sentBeforeFsync.put(message.from(), message);
        } else {
            recordVote(message, request.getTerm(), message.from().text());
        }
    }

    @Override
    void afterDurabilityBarrier(SimNode node) {
        if (sentBeforeFsync.isEmpty()) {
            return;
        }
        for (Message request : sentBeforeFsync.removeAll(node.address())) {
            long term = request.parse(RequestVoteRequest.parser()).getTerm();
            recordVote(request, term, request.from().text());
        }
    }

    @Override
    void onCrash(SimNode node) {
        sentBeforeFsync.removeAll(node.address());
    }

    @Override
    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        if (reply.getVoteGranted()) {
            recordVote(message, request.getTerm(), request.getCandidate());
        }
    }

    private void recordVote(Message message, long term, String candidate) {
        Address voter = message.from();
        Vote vote = new Vote(candidate, message.senderIncarnation(), message.sentEvent());
        Vote before = votes.putIfAbsent(new VoterInTerm(voter, term), vote);
        if (before == null || before.candidate().equals(candidate)) {
            return;
        }
        Object second = nameOf(voter, candidate);
        Object first = nameOf(voter, before.candidate());
        throw before.incarnation() == vote.incarnation()
                ? new Violation(
                        Property.VOTE_ONCE, Text.of("raft.voted-twice", voter, second, term, first, before.event()))
                : new Violation(
                        Property.VOTE_ONCE,
                        Property.DURABILITY,
                        Text.of("raft.vote-lost", voter, second, term, first, before.event()));
    }

    private static Object nameOf(Address voter, String candidate) {
        return voter.text().equals(candidate) ? Text.of("raft.itself") : candidate;
    }
}
