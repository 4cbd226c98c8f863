// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Order;

/**
 * Tests for the rules of the Raft paper on terms, votes and elections (Figure 2, §5.1 and §5.2). The node under test is
 * {@code n1}; its peers are scripted.
 */
@Order(1)
final class Lab1PaperElectionTests {
    private static final Duration TIMEOUT_MIN = RaftOptions.DEFAULT.electionTimeoutMin();
    private static final Duration TIMEOUT_MAX = RaftOptions.DEFAULT.electionTimeoutMax();
    private static final Duration HEARTBEAT = RaftOptions.DEFAULT.heartbeatInterval();
    /** Additional time for network delay, and for servers that check their election timeout only at intervals. */
    private static final Duration TOLERANCE = HEARTBEAT;

    private static final String NO_HEARTBEAT =
            ", but sent no AppendEntries as leader in the next " + TOLERANCE.toMillis() + " ms";

    private static final String OLDER_TERM_VOTE_REQUEST =
            "RequestVote 1: reply false, with the current term, if the request's term is older (§5.1).";
    private static final String OLDER_TERM_LEADER =
            "AppendEntries 1: reply false, with the current term, if the leader's term is older (§5.1).";
    private static final String HIGHER_TERM =
            "All servers 2: adopt any higher term seen in a request or reply, and become a follower (§5.1).";
    private static final String ONE_VOTE = "RequestVote 2: vote for at most one candidate in a term (§5.2).";
    private static final String MAJORITY = "Candidates 2: become leader with the votes of a majority, and only then.";

    // ---- terms ----------------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.2 1A.6 1A.7 1A.8")
    void requestsOfOlderTermsAreRejectedAndHigherTermsAreAdopted(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        expectVoteGranted(n1, 2, 5);
        expectVoteDenied(n1, 3, 4, 5, OLDER_TERM_VOTE_REQUEST);
        expectHeartbeatRejected(n1, 3, 4, 5);
        expectHeartbeatAccepted(n1, 3, 7);
        expectVoteDenied(n1, 2, 6, 7, OLDER_TERM_VOTE_REQUEST);
        expectHeartbeatRejected(n1, 2, 5, 7);
        expectHeartbeatAccepted(n1, 3, 7);

        Incoming<RequestVoteRequest> request = n1.awaitElection();
        n1.receiveVoteReplyOfTerm(50, request, false);
        n1.run(Duration.ofMillis(5));
        expectVoteDenied(n1, 3, 49, 50, HIGHER_TERM);
        expectVoteGranted(n1, 3, 50);
        long term = n1.awaitElection().request().getTerm();
        n1.expect(
                term == 51,
                "Candidates 1: increment the current term.",
                "n1 was in term 50 and started an election in term " + term);
    }

    @Graded(step = "1A", points = 1, rules = "1A.9")
    void aServerVotesForAtMostOneCandidateInATerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        expectVoteGranted(n1, 2, 3);
        expectVoteDenied(n1, 3, 3, 3, ONE_VOTE);
        expectVoteDenied(n1, 4, 3, 3, ONE_VOTE);
        expectVoteGranted(n1, 3, 4);
        expectVoteDenied(n1, 2, 4, 4, ONE_VOTE);
        expectHeartbeatAccepted(n1, 3, 4);
        expectVoteDenied(n1, 2, 4, 4, ONE_VOTE);

        long candidateTerm = n1.awaitElection().request().getTerm();
        expectVoteDenied(n1, 2, candidateTerm, candidateTerm, "Candidates 1: vote for yourself.");
        long leaderTerm = n1.becomeLeader();
        expectVoteDenied(n1, 5, leaderTerm, leaderTerm, "Candidates 1: vote for yourself.");
    }

    // ---- candidates -----------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.10")
    void aCandidateStepsDownForTheLeaderOfItsTermButNotOfAnOlderTerm(RaftTrial trial) {
        RaftNodeUnderTest loser = trial.nodeWithScriptedPeers(5);
        long term = loser.awaitElection().request().getTerm();
        for (int heartbeat = 0; heartbeat < 20; heartbeat++) {
            expectHeartbeatAccepted(loser, 3, term);
            loser.run(HEARTBEAT);
        }
        loser.expect(
                loser.pollVoteRequest(2, term + 1).isEmpty(),
                "Candidates 3: become a follower when a leader of the current term sends AppendEntries.",
                "n1 started another election, although n3, the leader of term " + term
                        + ", sent a heartbeat every 50 ms");

        RaftNodeUnderTest winner = trial.nodeWithScriptedPeers(5);
        expectHeartbeatAccepted(winner, 3, 4);
        Incoming<RequestVoteRequest> requestToN2 = winner.awaitElection();
        Incoming<RequestVoteRequest> requestToN4 = winner.awaitVoteRequest(4);
        long winningTerm = requestToN2.request().getTerm();
        expectHeartbeatRejected(winner, 3, winningTerm - 1, winningTerm);
        winner.receiveVoteReply(requestToN2, true);
        winner.receiveVoteReply(requestToN4, true);
        winner.expect(
                winner.isLeaderWithin(TOLERANCE, winningTerm),
                "Candidates 3: an AppendEntries of an older term must not end the candidacy.",
                "n1 received the votes from n2 and n4 in term " + winningTerm
                        + NO_HEARTBEAT + ". Before the votes, n3 had sent an AppendEntries of term "
                        + (winningTerm - 1));
    }

    @Graded(step = "1A", points = 1, rules = "1A.1 1A.3 1A.13")
    void electionTimeoutsAreRandomAndAFailedElectionIsFollowedByAnother(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        List<Duration> timeouts = new ArrayList<>();
        long term = 0;
        for (int election = 0; election < 12; election++) {
            Duration before = n1.now();
            Incoming<RequestVoteRequest> request = n1.awaitElection();
            timeouts.add(n1.now().minus(before));
            n1.expect(
                    request.request().getTerm() == term + 1
                            && request.request().getCandidate().equals("n1"),
                    "Candidates 1: increment the current term and request votes for yourself.",
                    "After term " + term + ", n1 requested votes for \""
                            + request.request().getCandidate()
                            + "\" in term "
                            + request.request().getTerm());
            term++;
            n1.receiveVoteReply(n1.awaitVoteRequest(3), false);
            expectElectionTimeout(n1, timeouts.get(election), term);
        }
        Duration spread = Collections.max(timeouts).minus(Collections.min(timeouts));
        n1.expect(
                spread.toMillis() >= 10,
                Property.LIVENESS,
                "Draw a new random election timeout for each election, so that split votes are rare (§5.2).",
                "n1 waited between " + Collections.min(timeouts).toMillis() + " and "
                        + Collections.max(timeouts).toMillis() + " ms before each of 12 elections");
        checkLeaderStepsDownForHigherTerm(trial.nodeWithScriptedPeers(3));
    }

    /** The higher term arrives in a reply; there is no other candidate or leader. */
    private static void checkLeaderStepsDownForHigherTerm(RaftNodeUnderTest n1) {
        long term = n1.becomeLeader();
        n1.receiveReply(
                n1.awaitAppendEntries(2, "a heartbeat", any -> true),
                AppendEntriesReply.newBuilder().setTerm(term + 10).build());
        n1.discardRequests();
        n1.run(TIMEOUT_MAX.plus(TOLERANCE));
        n1.expect(
                n1.pollVoteRequest(2, term + 11).isPresent(),
                Property.LIVENESS,
                "All servers 2: a leader that sees a higher term must become a follower. As it no longer hears from a"
                        + " leader, it must then start an election.",
                "n1, the leader of term " + term + ", received a reply of term " + (term + 10)
                        + " from n2, and sent n2 no RequestVote of a higher term in the next "
                        + TIMEOUT_MAX.plus(TOLERANCE).toMillis() + " ms");
    }

    private static void expectElectionTimeout(RaftNodeUnderTest n1, Duration elapsed, long term) {
        n1.expect(
                elapsed.compareTo(TIMEOUT_MIN.minusMillis(5)) >= 0
                        && elapsed.compareTo(TIMEOUT_MAX.plus(TOLERANCE)) <= 0,
                "Candidates 4: start a new election when the election timeout elapses; it is between "
                        + TIMEOUT_MIN.toMillis() + " and " + TIMEOUT_MAX.toMillis() + " ms.",
                "n1 waited " + elapsed.toMillis() + " ms before it started the election of term " + term);
    }

    // ---- election timer -------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.11")
    void onlyGrantingAVoteAndTheCurrentLeaderResetTheElectionTimer(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        for (int term = 1; term <= 15; term++) {
            expectVoteGranted(n1, 2 + term % 2, term);
            n1.run(Duration.ofMillis(150));
        }
        expectNoElection(n1, "it had granted a vote every 150 ms");
        for (int heartbeat = 0; heartbeat < 15; heartbeat++) {
            expectHeartbeatAccepted(n1, 2, 16);
            n1.run(Duration.ofMillis(150));
        }
        expectNoElection(n1, "n2, the leader of its term, had sent a heartbeat every 150 ms");

        expectHeartbeatAccepted(n1, 2, 16);
        expectElectionDespite(
                n1, "heartbeats from n3, the leader of the older term 15", () -> n1.appendEntries(3, 15, 0, 0, 0));
        expectHeartbeatAccepted(n1, 2, 100);
        expectElectionDespite(n1, "vote requests from n3 in the older term 99", () -> n1.requestVote(3, 99, 0, 0));
        expectVoteGranted(n1, 2, 200);
        expectElectionDespite(n1, "vote requests from n3 in term 200, after it had voted for n2", () -> {
            if (n1.pollVoteRequest(3, 201).isEmpty()) {
                n1.requestVote(3, 200, 0, 0);
            }
        });
    }

    private static void expectNoElection(RaftNodeUnderTest n1, String situation) {
        n1.expect(
                n1.pollVoteRequest(2, 0).isEmpty(),
                "Followers 2: start an election only if the election timeout elapses, and you have neither heard from"
                        + " the current leader nor granted a vote in that time.",
                "n1 started an election, although " + situation);
    }

    /** Repeats {@code event} every 20 ms. The event must not reset the election timer, so n1 must start an election. */
    private static void expectElectionDespite(RaftNodeUnderTest n1, String description, Runnable event) {
        Duration begin = n1.now();
        n1.discardRequests();
        boolean electionStarted = false;
        while (!electionStarted && n1.now().minus(begin).compareTo(TIMEOUT_MAX.plus(TOLERANCE)) <= 0) {
            n1.run(Duration.ofMillis(20));
            electionStarted = n1.pollVoteRequest(2, 0).isPresent();
            event.run();
        }
        n1.expect(
                electionStarted,
                Property.LIVENESS,
                "Followers 2: only messages of the current leader and granting a vote may reset the election"
                        + " timer.",
                "n1 received " + description + ", and meanwhile sent n2 no RequestVote for "
                        + n1.now().minus(begin).toMillis() + " ms");
    }

    // ---- majorities -----------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.4 1A.5")
    void aCandidateNeedsTheVotesOfAMajorityInItsOwnTerm(RaftTrial trial) {
        for (int size = 2; size <= 5; size++) {
            checkMajorityNeeded(trial.nodeWithScriptedPeers(size), size);
        }
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        List<Incoming<RequestVoteRequest>> earlierRequests = List.of(n1.awaitElection(), n1.awaitVoteRequest(3));
        long term = n1.awaitElection().request().getTerm();
        n1.receiveVoteReply(n1.awaitVoteRequest(4), true);
        earlierRequests.forEach(request -> n1.receiveVoteReply(request, true));
        n1.expect(
                !n1.isLeaderWithin(TOLERANCE, term),
                Property.ELECTION_SAFETY,
                MAJORITY,
                "n1 became the leader of term " + term
                        + " in a group of 5 with one vote besides its own, from n4; the votes of n2 and n3 were for"
                        + " the previous term");
        n1.receiveVoteReply(n1.awaitVoteRequest(5), true);
        n1.expect(
                n1.isLeaderWithin(TOLERANCE, term),
                MAJORITY,
                "n1 received the votes from n4 and n5 in term " + term + NO_HEARTBEAT);
    }

    /** All but one of the votes that n1 needs arrive, each of them twice. Then the last one arrives. */
    private static void checkMajorityNeeded(RaftNodeUnderTest n1, int groupSize) {
        int peerVotesNeeded = groupSize / 2;
        long term = n1.awaitElection().request().getTerm();
        for (int peer = 3; peer < 2 + peerVotesNeeded; peer++) {
            Incoming<RequestVoteRequest> request = n1.awaitVoteRequest(peer);
            n1.receiveVoteReply(request, true);
            n1.receiveVoteReply(request, true);
        }
        n1.expect(
                !n1.isLeaderWithin(Duration.ofMillis(100), term),
                Property.ELECTION_SAFETY,
                MAJORITY,
                "n1 became the leader of term " + term + " in a group of " + groupSize + " with "
                        + Quantity.of(peerVotesNeeded - 1, "vote") + " besides its own");
        if (groupSize == 2) {
            n1.becomeLeader();
            return;
        }
        n1.receiveVoteReply(n1.awaitVoteRequest(2 + peerVotesNeeded), true);
        n1.expect(
                n1.isLeaderWithin(TOLERANCE, term),
                MAJORITY,
                "n1 received " + Quantity.of(peerVotesNeeded, "vote") + " besides its own in term " + term
                        + " in a group of " + groupSize + NO_HEARTBEAT);
    }

    // ---- leaders --------------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.6 1A.12 1A.13")
    void aLeaderSendsRegularHeartbeatsUntilItSeesAHigherTerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(4);
        long term = n1.becomeLeader();
        for (int peer = 2; peer <= 4; peer++) {
            expectRegularHeartbeats(n1, peer, term);
        }
        n1.receiveReply(
                n1.awaitAppendEntries(4, "a heartbeat", any -> true),
                AppendEntriesReply.newBuilder().setTerm(term + 10).build());
        expectNoHeartbeats(n1, "a reply of term " + (term + 10) + " from n4");

        term = n1.becomeLeader();
        n1.requestVote(3, term + 10, 0, 0);
        expectNoHeartbeats(n1, "a RequestVote of term " + (term + 10) + " from n3");

        term = n1.becomeLeader();
        expectHeartbeatAccepted(n1, 4, term + 10);
        expectNoHeartbeats(n1, "an AppendEntries of term " + (term + 10) + " from n4");

        Incoming<RequestVoteRequest> requestToN2 = n1.awaitElection();
        term = requestToN2.request().getTerm();
        n1.receiveVoteReply(n1.awaitVoteRequest(3), true);
        n1.receiveVoteReply(n1.awaitVoteRequest(4), true);
        n1.expect(
                n1.isLeaderWithin(TOLERANCE, term),
                MAJORITY,
                "n1 received 2 votes besides its own in term " + term + " in a group of 4" + NO_HEARTBEAT);
        n1.receiveVoteReplyOfTerm(term + 10, requestToN2, false);
        expectNoHeartbeats(n1, "a late reply from n2 to its vote request, with term " + (term + 10));
    }

    private static void expectRegularHeartbeats(RaftNodeUnderTest n1, int peer, long term) {
        Duration lastHeartbeat = n1.now();
        for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
            n1.receiveSuccess(n1.awaitAppendEntries(
                    peer,
                    "a heartbeat in term " + term,
                    request -> request.getTerm() == term && request.getLeader().equals("n1")));
            // a leader that no longer reaches a majority may step down, so the other followers must reply too
            for (int other = 2; other <= 4; other++) {
                n1.pollAppendEntries(other, request -> request.getTerm() == term)
                        .ifPresent(n1::receiveSuccess);
            }
            Duration silence = n1.now().minus(lastHeartbeat);
            n1.expect(
                    silence.compareTo(HEARTBEAT.plusMillis(25)) <= 0,
                    "Leaders 1: send heartbeats immediately after the election, and then every " + HEARTBEAT.toMillis()
                            + " ms.",
                    "n1, the leader of term " + term + ", sent no heartbeat to n" + peer + " for " + silence.toMillis()
                            + " ms");
            lastHeartbeat = n1.now();
        }
    }

    /** Expects that n1 sends no more heartbeats, because it has stepped down. */
    private static void expectNoHeartbeats(RaftNodeUnderTest n1, String event) {
        n1.run(Duration.ofMillis(5));
        n1.discardRequests();
        n1.run(Duration.ofMillis(120));
        n1.expect(
                n1.pollAppendEntries(2, any -> true).isEmpty(),
                "All servers 2: a leader that sees a higher term must become a follower (§5.1).",
                "n1 received " + event + ", and went on sending heartbeats. It was last the leader of term "
                        + n1.leaderTerm());
    }

    // ---- single requests ------------------------------------------------------------------------------------------

    /** Expects that n1 grants its vote to {@code n<candidate>} in {@code term}. */
    private static void expectVoteGranted(RaftNodeUnderTest n1, int candidate, long term) {
        RequestVoteReply reply = n1.requestVote(candidate, term, 0, 0);
        n1.expect(
                reply.getVoteGranted() && reply.getTerm() == term,
                "RequestVote 2: in each term, grant the vote to the first candidate whose log is at least as up-to-date"
                        + " as yours.",
                "n1 received a RequestVote from n" + candidate + " in term " + term + ", and replied "
                        + reply.getVoteGranted() + " with term " + reply.getTerm());
    }

    /**
     * Expects that n1, which must be in term {@code currentTerm}, does not vote for {@code n<candidate>} in
     * {@code term}.
     */
    private static void expectVoteDenied(
            RaftNodeUnderTest n1, int candidate, long term, long currentTerm, String rule) {
        RequestVoteReply reply = n1.requestVote(candidate, term, 0, 0);
        Property property = term < currentTerm ? Property.PROTOCOL : Property.VOTE_ONCE;
        n1.expect(
                !reply.getVoteGranted(),
                property,
                rule,
                "n1 had seen term " + currentTerm + ", and granted its vote to n" + candidate + " in term " + term);
        n1.expect(
                reply.getTerm() == currentTerm,
                rule,
                "n1 had seen term " + currentTerm + ", and replied to n" + candidate + " with term " + reply.getTerm());
    }

    /** Expects that n1 accepts a heartbeat from {@code n<leader>}, the leader of {@code term}. */
    private static void expectHeartbeatAccepted(RaftNodeUnderTest n1, int leader, long term) {
        AppendEntriesReply reply = n1.appendEntries(leader, term, 0, 0, 0);
        n1.expect(
                reply.getSuccess() && reply.getTerm() == term,
                "Followers 1: respond to the requests of the leader. This reply must be true with term " + term + ".",
                "n1 received a heartbeat from n" + leader + ", the leader of term " + term + ", and replied "
                        + reply.getSuccess() + " with term " + reply.getTerm());
    }

    /**
     * Expects that n1, whose own term is {@code currentTerm}, rejects a heartbeat from {@code n<leader>}, the leader of
     * {@code term}.
     */
    private static void expectHeartbeatRejected(RaftNodeUnderTest n1, int leader, long term, long currentTerm) {
        AppendEntriesReply reply = n1.appendEntries(leader, term, 0, 0, 0);
        n1.expect(
                !reply.getSuccess() && reply.getTerm() == currentTerm,
                OLDER_TERM_LEADER,
                "n1 had seen term " + currentTerm + ", received a heartbeat from n" + leader + ", the leader of term "
                        + term + ", and replied " + reply.getSuccess() + " with term " + reply.getTerm());
    }
}
