// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.lab1.FollowerChecks.ruleOfReply;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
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
    /** For servers that check their election timeout only at intervals. */
    private static final Duration TOLERANCE = HEARTBEAT;

    private static final Duration LATEST_ELECTION = TIMEOUT_MAX.plus(TOLERANCE).plusMillis(5);

    private static final Text OLDER_TERM_VOTE_REQUEST = Text.of("raft-tests.must-reject-older-candidate");
    private static final Text OLDER_TERM_LEADER = Text.of("raft-tests.must-reject-older-leader");
    private static final Text HIGHER_TERM = Text.of("raft-tests.must-adopt-term-of-reply");
    private static final Text ONE_VOTE = Text.of("raft-tests.must-vote-once");
    private static final Text MAJORITY = Text.of("raft-tests.must-count-majority");

    // ---- first steps, which need only a few methods ---------------------------------------------------------------

    @Graded(step = "1A", points = 0, rules = "1A.2 1A.3")
    void aServerThatHearsNothingStartsOneElectionAfterTheOther(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        for (long term = 1; term <= 5; term++) {
            Duration before = n1.now();
            expectElectionAfter(n1, term - 1);
            expectElectionTimeout(n1, n1.now().minus(before), term);
        }
    }

    @Graded(step = "1A", points = 0, rules = "1A.6")
    void aCandidateAdoptsTheHigherTermOfAReply(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.receiveDenialInTerm(50, n1.awaitElection());
        long term = n1.awaitElection().request().getTerm();
        n1.require(term == 51, HIGHER_TERM, Text.of("raft-tests.wrong-election-term", term));
    }

    @Graded(step = "1A", points = 0, rules = "1A.8 1A.9")
    void aServerGrantsItsVoteToTheFirstCandidateOfATerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        expectVoteGranted(n1, peer(N2).inTerm(5));
        expectVoteDenied(n1, peer(N3).inTerm(5), ONE_VOTE);
        expectVoteDenied(n1, peer(N3).inTerm(4), /* currentTerm= */ 5, OLDER_TERM_VOTE_REQUEST);
    }

    private static void expectElectionAfter(RaftNodeUnderTest n1, long term) {
        RequestVoteRequest request = n1.awaitElection().request();
        Text facts = Text.of("raft-tests.wrong-vote-request", term, request.getCandidate(), request.getTerm());
        boolean isCorrect =
                request.getTerm() == term + 1 && request.getCandidate().equals("n1");
        boolean isRetry = term > 0 && request.getTerm() != term + 1;
        n1.require(isCorrect, Text.of("raft-tests.must-request-votes").breaking(isRetry ? "1A.3" : "1A.2"), facts);
    }

    // ---- terms ----------------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.2 1A.6 1A.7 1A.8")
    void requestsOfOlderTermsAreRejectedAndHigherTermsAreAdopted(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        expectVoteGranted(n1, peer(N2).inTerm(5));
        expectVoteDenied(n1, peer(N3).inTerm(4), /* currentTerm= */ 5, OLDER_TERM_VOTE_REQUEST);
        expectHeartbeatRejected(n1, peer(N3).inTerm(4), /* currentTerm= */ 5);
        expectHeartbeatAccepted(n1, peer(N3).inTerm(7));
        expectVoteDenied(n1, peer(N2).inTerm(6), /* currentTerm= */ 7, OLDER_TERM_VOTE_REQUEST);
        expectHeartbeatRejected(n1, peer(N2).inTerm(5), /* currentTerm= */ 7);
        expectHeartbeatAccepted(n1, peer(N3).inTerm(7));

        Incoming<RequestVoteRequest> request = n1.awaitElection();
        n1.receiveDenialInTerm(50, request);
        n1.run(Duration.ofMillis(5));
        expectVoteDenied(n1, peer(N3).inTerm(49), /* currentTerm= */ 50, HIGHER_TERM);
        expectVoteGranted(n1, peer(N3).inTerm(50));
        long term = n1.awaitElection().request().getTerm();
        n1.require(
                term == 51, Text.of("raft-tests.must-increment-term"), Text.of("raft-tests.wrong-election-term", term));
    }

    @Graded(step = "1A", points = 1, rules = "1A.9")
    void aServerVotesForAtMostOneCandidateInATerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        checkOneVoteAsFollowerAndCandidate(n1);
        long leaderTerm = n1.becomeLeader();
        expectVoteDenied(n1, peer(N5).inTerm(leaderTerm), Text.of("raft-tests.must-vote-for-itself"));
    }

    static void checkOneVoteAsFollowerAndCandidate(RaftNodeUnderTest n1) {
        expectVoteGranted(n1, peer(N2).inTerm(3));
        expectVoteDenied(n1, peer(N3).inTerm(3), ONE_VOTE);
        n1.receive(peer(N2).inTerm(3).voteRequest()); // a duplicate must not free the vote
        expectVoteDenied(n1, peer(N4).inTerm(3), ONE_VOTE);
        expectVoteGranted(n1, peer(N3).inTerm(4));
        // the request of the earlier term arrives again, and must leave the new vote alone
        expectVoteDenied(n1, peer(N2).inTerm(3), /* currentTerm= */ 4, OLDER_TERM_VOTE_REQUEST);
        expectVoteDenied(n1, peer(N2).inTerm(4), ONE_VOTE);
        expectHeartbeatAccepted(n1, peer(N3).inTerm(4));
        expectVoteDenied(n1, peer(N2).inTerm(4), ONE_VOTE);

        long candidateTerm = n1.awaitElection().request().getTerm();
        expectVoteDenied(n1, peer(N2).inTerm(candidateTerm), Text.of("raft-tests.must-vote-for-itself"));
        expectHeartbeatAccepted(n1, peer(N3).inTerm(candidateTerm));
        expectVoteDenied(n1, peer(N2).inTerm(candidateTerm), ONE_VOTE);
    }

    // ---- candidates -----------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.10")
    void aCandidateStepsDownForTheLeaderOfItsTermButNotOfAnOlderTerm(RaftTrial trial) {
        RaftNodeUnderTest loser = trial.nodeWithScriptedPeers(5);
        long term = loser.awaitElection().request().getTerm();
        for (int heartbeat = 0; heartbeat < 20; heartbeat++) {
            expectHeartbeatAccepted(loser, peer(N3).inTerm(term));
            loser.run(HEARTBEAT);
        }
        loser.require(
                loser.pollVoteRequest(N2, term + 1).isEmpty(),
                Text.of("raft-tests.must-follow-leader"),
                Text.of("raft-tests.election-despite-heartbeats", term));

        RaftNodeUnderTest winner = trial.nodeWithScriptedPeers(5);
        expectHeartbeatAccepted(winner, peer(N3).inTerm(4));
        Incoming<RequestVoteRequest> requestToN2 = winner.awaitElection();
        Incoming<RequestVoteRequest> requestToN4 = winner.awaitVoteRequest(N4);
        long winningTerm = requestToN2.request().getTerm();
        expectHeartbeatRejected(winner, peer(N3).inTerm(winningTerm - 1), /* currentTerm= */ winningTerm);
        winner.receiveVote(requestToN2);
        winner.receiveVote(requestToN4);
        Text noLeaderAfterOlderRequest =
                Text.of("raft-tests.no-leader-after-older-request", winningTerm, TOLERANCE.toMillis(), winningTerm - 1);
        winner.require(
                winner.isLeaderWithin(TOLERANCE, winningTerm),
                Property.PROTOCOL,
                Text.of("raft-tests.must-stay-candidate"),
                noLeaderAfterOlderRequest,
                status -> status.getRole() == ServerRole.FOLLOWER ? "1A.10" : ruleOfVictory(status));
    }

    @Graded(step = "1A", points = 1, rules = "1A.1 1A.3 1A.13")
    void electionTimeoutsAreRandomAndAFailedElectionIsFollowedByAnother(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        List<Duration> timeouts = new ArrayList<>();
        long term = 0;
        for (int election = 0; election < 25; election++) {
            Duration before = n1.now();
            expectElectionAfter(n1, term);
            timeouts.add(n1.now().minus(before));
            term++;
            n1.receiveDenial(n1.awaitVoteRequest(N3));
            expectElectionTimeout(n1, timeouts.get(election), term);
        }
        expectDifferentTimeouts(n1, timeouts);
        checkElectionsBeginInTime(trial);
        checkLeaderStepsDownForHigherTerm(trial.nodeWithScriptedPeers(3));
    }

    /** The first timeout does not count: on a server that counts ticks, it also depends on when they begin. */
    static void expectDifferentTimeouts(RaftNodeUnderTest n1, List<Duration> timeouts) {
        Duration shortest = Collections.min(timeouts.subList(1, timeouts.size()));
        Duration longest = Collections.max(timeouts.subList(1, timeouts.size()));
        Text facts = Text.of("raft-tests.similar-timeouts", shortest.toMillis(), longest.toMillis());
        n1.require(
                longest.minus(shortest).toMillis() >= 10,
                Property.LIVENESS,
                Text.of("raft-tests.must-draw-timeouts"),
                facts);
    }

    /** Comes before each script that infers from a late election that another rule is broken. */
    static void checkElectionsBeginInTime(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        for (long term = 10; term <= 100; term += 10) {
            n1.receive(peer(N2).inTerm(term).heartbeat());
            Duration before = n1.now();
            n1.awaitElection();
            Duration waited = n1.now().minus(before);
            Text facts = Text.of("raft-tests.election-late-after-heartbeat", waited.toMillis(), TIMEOUT_MAX.toMillis());
            n1.require(waited.compareTo(LATEST_ELECTION) <= 0, Property.LIVENESS, Text.EMPTY, facts);
        }
    }

    /** The higher term arrives in a reply; there is no other candidate or leader. */
    private static void checkLeaderStepsDownForHigherTerm(RaftNodeUnderTest n1) {
        long term = n1.becomeLeader();
        n1.receiveReply(
                n1.awaitAppendEntries(N2, Text.of("raft-tests.due-heartbeat"), any -> true),
                Replies.appendEntries(term + 10, false));
        n1.discardRequests();
        n1.run(LATEST_ELECTION);
        Text facts = Text.of("raft-tests.no-election-after-higher-term", term, term + 10, LATEST_ELECTION.toMillis());
        n1.require(
                n1.pollVoteRequest(N2, term + 11).isPresent(),
                Property.LIVENESS,
                Text.of("raft-tests.must-step-down-and-elect"),
                facts,
                status -> ruleOfSteppingDown(status, term + 10));
    }

    private static void expectElectionTimeout(RaftNodeUnderTest n1, Duration elapsed, long term) {
        n1.require(
                elapsed.compareTo(TIMEOUT_MIN.minus(TOLERANCE).minusMillis(5)) >= 0
                        && elapsed.compareTo(LATEST_ELECTION) <= 0,
                Text.of("raft-tests.must-keep-timeout", TIMEOUT_MIN.toMillis(), TIMEOUT_MAX.toMillis()),
                Text.of("raft-tests.wrong-timeout", elapsed.toMillis(), term));
    }

    // ---- election timer -------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.11")
    void onlyGrantingAVoteAndTheCurrentLeaderResetTheElectionTimer(RaftTrial trial) {
        checkElectionsBeginInTime(trial);
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        for (int term = 1; term <= 15; term++) {
            expectVoteGranted(n1, peer(2 + term % 2).inTerm(term));
            n1.run(Duration.ofMillis(140));
        }
        expectNoElection(n1, Text.of("raft-tests.granted-votes-regularly"));
        for (int heartbeat = 0; heartbeat < 15; heartbeat++) {
            expectHeartbeatAccepted(n1, peer(N2).inTerm(16));
            n1.run(Duration.ofMillis(140));
        }
        expectNoElection(n1, Text.of("raft-tests.leader-sent-heartbeats"));

        expectHeartbeatAccepted(n1, peer(N2).inTerm(16));
        expectElectionDespite(
                n1,
                Text.of("raft-tests.older-heartbeats"),
                () -> n1.receive(peer(N3).inTerm(15).heartbeat()));
        expectHeartbeatAccepted(n1, peer(N2).inTerm(100));
        expectElectionDespite(
                n1,
                Text.of("raft-tests.older-vote-requests"),
                () -> n1.receive(peer(N3).inTerm(99).voteRequest()));
        expectVoteGranted(n1, peer(N2).inTerm(200));
        expectElectionDespite(n1, Text.of("raft-tests.denied-vote-requests"), () -> {
            if (n1.pollVoteRequest(N3, /* term= */ 201).isEmpty()) {
                n1.receive(peer(N3).inTerm(200).voteRequest());
            }
        });
    }

    private static void expectNoElection(RaftNodeUnderTest n1, Text situation) {
        Text facts = Text.of("raft-tests.needless-election", situation);
        n1.require(n1.pollVoteRequest(N2, /* term= */ 0).isEmpty(), Text.of("raft-tests.must-reset-timer"), facts);
    }

    /** Repeats {@code event} every 20 ms. The event must not reset the election timer, so n1 must start an election. */
    private static void expectElectionDespite(RaftNodeUnderTest n1, Text description, Runnable event) {
        Duration begin = n1.now();
        n1.discardRequests();
        boolean electionStarted = false;
        while (!electionStarted && n1.now().minus(begin).compareTo(LATEST_ELECTION) <= 0) {
            n1.run(Duration.ofMillis(20));
            electionStarted = n1.pollVoteRequest(N2, /* term= */ 0).isPresent();
            event.run();
        }
        Text facts = Text.of(
                "raft-tests.election-postponed",
                description,
                n1.now().minus(begin).toMillis());
        n1.require(electionStarted, Property.LIVENESS, Text.of("raft-tests.must-not-reset-timer"), facts);
    }

    // ---- majorities -----------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.4 1A.5")
    void aCandidateNeedsTheVotesOfAMajorityInItsOwnTerm(RaftTrial trial) {
        for (int size = 2; size <= 5; size++) {
            checkMajorityNeeded(trial.nodeWithScriptedPeers(size), size);
        }
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        List<Incoming<RequestVoteRequest>> earlierRequests = List.of(n1.awaitElection(), n1.awaitVoteRequest(N3));
        long term = n1.awaitElection().request().getTerm();
        n1.receiveVote(n1.awaitVoteRequest(N4));
        earlierRequests.forEach(request -> n1.receiveVote(request));
        Text electedWithOlderVotes = Text.of("raft-tests.elected-with-older-votes", term);
        n1.require(!n1.isLeaderWithin(TOLERANCE, term), Property.ELECTION_SAFETY, MAJORITY, electedWithOlderVotes);
        n1.receiveVote(n1.awaitVoteRequest(N5));
        expectElected(n1, term, /* votes= */ 2, /* groupSize= */ 5);
        checkVotesOfTwoTermsAreNotAdded(trial.nodeWithScriptedPeers(5));
    }

    /** Each of two elections brings one vote in time, from different peers, and a denial. */
    private static void checkVotesOfTwoTermsAreNotAdded(RaftNodeUnderTest n1) {
        n1.receiveVote(n1.awaitElection());
        n1.receiveDenial(n1.awaitVoteRequest(N4));
        long term = n1.awaitElection().request().getTerm();
        n1.receiveVote(n1.awaitVoteRequest(N3));
        n1.receiveDenial(n1.awaitVoteRequest(N5));
        Text facts = Text.of("raft-tests.elected-by-minority", term, 5, 1);
        n1.require(!n1.isLeaderWithin(TOLERANCE, term), Property.ELECTION_SAFETY, MAJORITY, facts);
    }

    /** All but one of the votes that n1 needs arrive, each of them twice. Then the last one arrives. */
    private static void checkMajorityNeeded(RaftNodeUnderTest n1, int groupSize) {
        int peerVotesNeeded = groupSize / 2;
        long term = n1.awaitElection().request().getTerm();
        for (int peer = 3; peer < 2 + peerVotesNeeded; peer++) {
            Incoming<RequestVoteRequest> request = n1.awaitVoteRequest(peer);
            n1.receiveVote(request);
            n1.receiveVote(request);
        }
        n1.require(
                !n1.isLeaderWithin(Duration.ofMillis(100), term),
                Property.ELECTION_SAFETY,
                MAJORITY,
                Text.of("raft-tests.elected-by-minority", term, groupSize, peerVotesNeeded - 1));
        if (groupSize == 2) {
            n1.becomeLeader();
            return;
        }
        n1.receiveVote(n1.awaitVoteRequest(N2 + peerVotesNeeded));
        expectElected(n1, term, peerVotesNeeded, groupSize);
    }

    /** Expects that n1, which has received enough votes of its peers, sends its first heartbeats. */
    private static void expectElected(RaftNodeUnderTest n1, long term, int votes, int groupSize) {
        Text facts = Text.of("raft-tests.no-leader-after-majority", votes, term, groupSize, TOLERANCE.toMillis());
        n1.require(
                n1.isLeaderWithin(TOLERANCE, term),
                Property.PROTOCOL,
                MAJORITY,
                facts,
                Lab1PaperElectionTests::ruleOfVictory);
    }

    /** The rule that a candidate with enough votes has broken if it sends no heartbeat. */
    private static String ruleOfVictory(StatusReply status) {
        return status.getRole() == ServerRole.LEADER ? "1A.12" : "1A.4";
    }

    /** The rule that a leader has broken if it has seen {@code higherTerm}, and does not act as a follower. */
    private static String ruleOfSteppingDown(StatusReply status, long higherTerm) {
        return status.getRole() == ServerRole.LEADER || status.getTerm() < higherTerm ? "1A.6" : "1A.13";
    }

    // ---- leaders --------------------------------------------------------------------------------------------------

    @Graded(step = "1A", points = 1, rules = "1A.6 1A.12 1A.13")
    void aLeaderSendsRegularHeartbeatsUntilItSeesAHigherTerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(4);
        long term = n1.becomeLeader();
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 4);
        for (int peer = 2; peer <= 4; peer++) {
            expectRegularHeartbeats(n1, peer, term, followers);
        }
        n1.receiveReply(
                n1.awaitAppendEntries(N4, Text.of("raft-tests.due-heartbeat"), any -> true),
                Replies.appendEntries(term + 10, false));
        expectNoHeartbeats(n1, term + 10, Text.of("raft-tests.higher-reply", term + 10));

        term = n1.becomeLeader();
        if (n1.receive(peer(N3).inTerm(term + 10).voteRequest()).getTerm() == term) {
            expectHeartbeatAccepted(
                    n1, peer(N3).inTerm(term + 10)); // the leader has ignored the candidate, which has won anyway
        }
        expectNoHeartbeats(n1, term + 10, Text.of("raft-tests.higher-vote-request", term + 10));

        term = n1.becomeLeader();
        expectHeartbeatAccepted(n1, peer(N4).inTerm(term + 10));
        expectNoHeartbeats(n1, term + 10, Text.of("raft-tests.higher-append-entries", term + 10));

        Incoming<RequestVoteRequest> requestToN2 = n1.awaitElection();
        term = requestToN2.request().getTerm();
        n1.receiveVote(n1.awaitVoteRequest(N3));
        n1.receiveVote(n1.awaitVoteRequest(N4));
        expectElected(n1, term, /* votes= */ 2, /* groupSize= */ 4);
        n1.receiveDenialInTerm(term + 10, requestToN2);
        expectNoHeartbeats(n1, term + 10, Text.of("raft-tests.higher-late-reply", term + 10));
    }

    private static void expectRegularHeartbeats(
            RaftNodeUnderTest n1, int peer, long term, ScriptedFollower[] followers) {
        Duration lastHeartbeat = n1.now();
        for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
            followers[peer - 2].answer(n1.awaitAppendEntries(
                    peer,
                    Text.of("raft-tests.heartbeat-in-term", term),
                    request -> request.getTerm() == term && request.getLeader().equals("n1")));
            // a leader that no longer reaches a majority may step down, so the other followers must reply too
            Stream.of(followers).forEach(ScriptedFollower::respondToAll);
            Duration silence = n1.now().minus(lastHeartbeat);
            n1.require(
                    silence.compareTo(HEARTBEAT.plus(timeOf(RaftLimits.HEARTBEAT_DELAY))) <= 0,
                    Text.of("raft-tests.must-send-heartbeats", HEARTBEAT.toMillis()),
                    Text.of("raft-tests.heartbeat-late", term, "n" + peer, silence.toMillis()));
            lastHeartbeat = n1.now();
        }
    }

    /** Expects that n1 sends no more heartbeats, because it has stepped down. */
    private static void expectNoHeartbeats(RaftNodeUnderTest n1, long higherTerm, Text event) {
        n1.run(Duration.ofMillis(5));
        n1.discardRequests();
        n1.run(Duration.ofMillis(120));
        Text facts = Text.of("raft-tests.heartbeats-after-higher-term", event, n1.leaderTerm());
        n1.require(
                n1.pollAppendEntries(N2, any -> true).isEmpty(),
                Property.PROTOCOL,
                Text.of("raft-tests.must-step-down"),
                facts,
                status -> ruleOfSteppingDown(status, higherTerm));
    }

    // ---- single requests ------------------------------------------------------------------------------------------

    /** Expects that n1 grants its vote to {@code candidate}. */
    private static void expectVoteGranted(RaftNodeUnderTest n1, Peer.InTerm candidate) {
        expectGranted(n1, n1.receiveUntilHeard(candidate.voteRequest()), candidate, "1A.9");
    }

    /** Expects that {@code reply} grants the first vote of a term, as {@code rule} demands. */
    static void expectGranted(RaftNodeUnderTest n1, RequestVoteReply reply, Peer.InTerm candidate, String rule) {
        long term = candidate.term();
        Text facts = Text.of(
                "raft-tests.reply-to-candidate",
                "n" + candidate.sender(),
                term,
                reply.getVoteGranted(),
                reply.getTerm());
        n1.require(
                reply.getVoteGranted() && reply.getTerm() == term,
                Property.PROTOCOL,
                Text.of("raft-tests.must-grant-first-vote"),
                facts,
                status -> status.getRole() == ServerRole.CANDIDATE && status.getTerm() == term
                        ? "1A.11" // it has started the election of this term itself
                        : ruleOfReply(reply.getTerm(), term, rule).apply(status));
    }

    /**
     * Expects that n1, which must be in term {@code currentTerm}, does not vote for {@code candidate}.
     */
    private static void expectVoteDenied(RaftNodeUnderTest n1, Peer.InTerm candidate, long currentTerm, Text rule) {
        long term = candidate.term();
        RequestVoteReply reply = n1.receive(candidate.voteRequest());
        Property property = term < currentTerm ? Property.PROTOCOL : Property.VOTE_ONCE;
        Text voteGranted = Text.of("raft-tests.vote-granted", currentTerm, "n" + candidate.sender(), term);
        n1.require(
                !reply.getVoteGranted(),
                property,
                rule,
                voteGranted,
                ruleOfOlderRequest(reply.getVoteGranted(), term, currentTerm));
        Text wrongReplyTerm =
                Text.of("raft-tests.wrong-reply-term", currentTerm, "n" + candidate.sender(), reply.getTerm());
        n1.require(
                reply.getTerm() == currentTerm,
                Property.PROTOCOL,
                rule,
                wrongReplyTerm,
                ruleOfOlderRequest(reply.getVoteGranted(), term, currentTerm));
    }

    /** Expects that n1 is in the term of {@code candidate}, and does not vote for it. */
    private static void expectVoteDenied(RaftNodeUnderTest n1, Peer.InTerm candidate, Text rule) {
        expectVoteDenied(n1, candidate, candidate.term(), rule);
    }

    /** Expects that n1 accepts a heartbeat from {@code leader}. */
    private static void expectHeartbeatAccepted(RaftNodeUnderTest n1, Peer.InTerm leader) {
        long term = leader.term();
        AppendEntriesReply reply = n1.receive(leader.heartbeat());
        n1.require(
                reply.getSuccess() && reply.getTerm() == term,
                Property.PROTOCOL,
                Text.of("raft-tests.must-accept-heartbeat", term),
                Text.of("raft-tests.reply-to-leader", "n" + leader.sender(), term, reply.getSuccess(), reply.getTerm()),
                ruleOfReply(reply.getTerm(), term, "1A.10"));
    }

    /**
     * Expects that n1, whose own term is {@code currentTerm}, rejects a heartbeat from {@code leader}.
     */
    private static void expectHeartbeatRejected(RaftNodeUnderTest n1, Peer.InTerm leader, long currentTerm) {
        long term = leader.term();
        AppendEntriesReply reply = n1.receive(leader.heartbeat());
        long replyTerm = reply.getTerm();
        Text facts = Text.of(
                "raft-tests.reply-to-older-leader",
                currentTerm,
                "n" + leader.sender(),
                term,
                reply.getSuccess(),
                replyTerm);
        n1.require(
                !reply.getSuccess() && replyTerm == currentTerm,
                Property.PROTOCOL,
                OLDER_TERM_LEADER,
                facts,
                ruleOfOlderRequest(reply.getSuccess(), term, currentTerm));
    }

    /** Chooses the rule for a wrong reply to a request of {@code term}. n1 must not accept an older term, or adopt it. */
    private static Function<StatusReply, String> ruleOfOlderRequest(boolean isAccepted, long term, long currentTerm) {
        return status -> term < currentTerm && (isAccepted || status.getTerm() == term) ? "1A.8" : "1A.7";
    }
}
