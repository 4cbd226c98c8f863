// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.JudgedServer.MILLI;
import static io.multiraft.grader.spec.JudgedServer.TOLERANCE;
import static io.multiraft.grader.spec.JudgedServer.checkReplyTerm;
import static io.multiraft.grader.spec.JudgedServer.describeLeader;
import static io.multiraft.grader.spec.JudgedServer.name;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.InspectedServer.RoleCall;
import io.multiraft.grader.spec.JudgedServer.ReplyCheck;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules for terms, roles, votes and the election timer (step 1A). */
final class RaftElectionRules {
    /** Timers may seem to fire this much too early, because the judge sees a reset only when the disk has synced. */
    private static final long SYNC_TIME = 2 * MILLI;

    private final JudgedServer n1;
    private final RaftLeaderRules leaderRules;
    private final RaftCommitRules commitRules;
    private final long electionTimeoutMin;
    private final long electionTimeoutMax;
    private final Set<Long> termsAsCandidate = new HashSet<>();
    private final Set<String> votes = new HashSet<>();
    private long earliestElection;
    private long latestElection;
    private long electionStartedAt;
    private long termAtBoot;

    /** When the server had received the votes of a majority. */
    private long electedAt = Long.MAX_VALUE;

    RaftElectionRules(JudgedServer n1, RaftLeaderRules leaderRules, RaftCommitRules commitRules) {
        this.n1 = n1;
        this.leaderRules = leaderRules;
        this.commitRules = commitRules;
        this.electionTimeoutMin = n1.options().electionTimeoutMin().toNanos() / 1_000;
        this.electionTimeoutMax = n1.options().electionTimeoutMax().toNanos() / 1_000;
    }

    void onBoot() {
        resetElectionTimer();
        termAtBoot = n1.state().term();
    }

    void onCrash() {
        n1.become(n1.state().as(Role.FOLLOWER, Optional.empty()));
        votes.clear();
        electedAt = Long.MAX_VALUE;
    }

    void resetElectionTimer() {
        earliestElection = n1.nowMicros() + electionTimeoutMin - SYNC_TIME;
        latestElection = n1.nowMicros() + electionTimeoutMax + TOLERANCE;
    }

    void adoptTerm(long term) {
        if (term > n1.state().term()) {
            if (n1.state().role() == Role.LEADER) {
                resetElectionTimer();
            }
            commitRules.stepDown();
            n1.become(RaftSpecification.adoptTerm(n1.state(), term));
        }
    }

    /** Checks the term, the role and the leader, and what the server has told its service about them. */
    void checkStatus(RaftStatus status) {
        followRoleChanges(status);
        checkTermAndRole(status);
        checkRoleListener(status);
        checkLeader(status);
    }

    /** Tracks the role changes whose timing is up to the server: starting an election, winning it, stepping down. */
    private void followRoleChanges(RaftStatus status) {
        if (n1.state().role() != Role.LEADER
                && status.term() == n1.state().term() + 1
                && status.role() != Role.FOLLOWER) {
            Violation.unless(
                    n1.nowMicros() >= earliestElection,
                    Property.PROTOCOL,
                    () -> "n1 starts an election in term " + status.term() + " only "
                            + (n1.nowMicros() - earliestElection + electionTimeoutMin - SYNC_TIME) / MILLI
                            + " ms after it had to reset its election timer. The minimum timeout is "
                            + electionTimeoutMin / MILLI + " ms");
            n1.become(RaftSpecification.startElection(n1.state(), status.term(), "n1"));
            termsAsCandidate.add(status.term());
            votes.clear();
            countVote("n1");
            electionStartedAt = n1.nowMicros();
            resetElectionTimer();
        }
        if (n1.state().role() == Role.CANDIDATE
                && status.role() == Role.LEADER
                && status.term() == n1.state().term()) {
            Violation.unless(
                    votes.size() >= n1.majority(),
                    Property.ELECTION_SAFETY,
                    () -> "n1 becomes the leader of term " + n1.state().term() + " with " + votes.size() + " of "
                            + (n1.peers().size() + 1) + " votes. It needs " + n1.majority());
            n1.become(n1.state().as(Role.LEADER, Optional.of("n1")));
            leaderRules.onElected();
        }
        if (n1.state().role() == Role.LEADER
                && status.role() == Role.FOLLOWER
                && status.term() == n1.state().term()
                && leaderRules.hasLostMajorityAt(n1.nowMicros())) {
            commitRules.stepDown();
            n1.become(n1.state().as(Role.FOLLOWER, status.leader().map(Object::toString)));
            resetElectionTimer();
        }
    }

    private void countVote(String voter) {
        votes.add(voter);
        if (votes.size() == n1.majority()) {
            electedAt = n1.nowMicros();
        }
    }

    private void checkTermAndRole(RaftStatus status) {
        Violation.unless(
                n1.state().role() != Role.LEADER
                        || status.role() == Role.FOLLOWER
                        || status.term() <= n1.state().term(),
                Property.PROTOCOL,
                () -> "n1, the leader of term " + n1.state().term() + ", starts an election in term " + status.term()
                        + ". Only followers and candidates start elections");
        Violation.unless(
                status.term() == n1.state().term(),
                n1.isRestarting() ? Property.DURABILITY : Property.PROTOCOL,
                () -> "n1 must be in term " + n1.state().term() + ", but is in term " + status.term());
        Violation.unless(
                status.role() == n1.state().role(),
                Property.PROTOCOL,
                () -> "n1 must be " + name(n1.state().role()) + " in term "
                        + n1.state().term() + ", but is " + name(status.role()));
        Violation.unless(
                n1.state().role() != Role.CANDIDATE
                        || votes.size() < n1.majority()
                        || n1.nowMicros() < electedAt + TOLERANCE,
                Property.PROTOCOL,
                () -> "n1 has " + votes.size() + " of " + (n1.peers().size() + 1) + " votes for term "
                        + n1.state().term() + ", but does not become the leader");
    }

    private void checkRoleListener(RaftStatus status) {
        List<RoleCall> calls = n1.server().roleCalls();
        if (calls.isEmpty()) {
            Violation.unless(
                    status.role() == Role.FOLLOWER && status.term() == termAtBoot,
                    Property.PROTOCOL,
                    () -> "n1 is " + name(status.role()) + " in term " + status.term()
                            + ", but has not called RoleListener.onRoleChange since its start");
            return;
        }
        RoleCall last = calls.get(calls.size() - 1);
        Violation.unless(
                last.term() == status.term() && last.role() == status.role(),
                Property.PROTOCOL,
                () -> "n1 is " + name(status.role()) + " in term " + status.term()
                        + ", but in its last call of RoleListener.onRoleChange it was " + name(last.role())
                        + " in term " + last.term());
        Violation.unless(
                last.status().term() == last.term() && last.status().role() == last.role(),
                Property.PROTOCOL,
                () -> "n1 calls RoleListener.onRoleChange with term " + last.term() + " and role " + last.role()
                        + ", but during this call Raft.status returns term "
                        + last.status().term() + " and role " + last.status().role());
    }

    private void checkLeader(RaftStatus status) {
        Optional<String> leader = status.leader().map(Object::toString);
        Violation.unless(
                leader.equals(n1.state().leader()),
                Property.PROTOCOL,
                () -> "n1 is in term " + n1.state().term() + ", and "
                        + describeLeader(n1.state().leader()) + ". But Raft.status says that "
                        + describeLeader(leader));
    }

    void checkTimers() {
        long now = n1.nowMicros();
        if (n1.state().role() == Role.CANDIDATE && now > electionStartedAt + TOLERANCE) {
            n1.peers()
                    .forEach(peer -> Violation.unless(
                            leaderRules.lastRequestAt(peer) >= electionStartedAt,
                            Property.PROTOCOL,
                            () -> "n1, a candidate of term " + n1.state().term()
                                    + ", must send RequestVote to all other servers, but has sent none to " + peer));
        }
        if (n1.state().role() != Role.LEADER) {
            Violation.unless(
                    now <= latestElection,
                    Property.LIVENESS,
                    () -> "n1 must start an election, because the last event that may reset its election timer was "
                            + (now - latestElection + electionTimeoutMax + TOLERANCE) / MILLI
                            + " ms ago, and the maximum timeout is " + electionTimeoutMax / MILLI + " ms");
        }
    }

    // ==== Votes ======================================================================================================

    ReplyCheck receiveVoteRequest(Message message, RequestVoteRequest request) {
        adoptTerm(request.getTerm());
        ServerState before = n1.state();
        boolean granted = RaftSpecification.grantsVote(n1.state(), request);
        boolean repeated = request.getTerm() == n1.state().term()
                && n1.state().votedFor().equals(Optional.of(request.getCandidate()));
        if (repeated) { // the server may grant the vote again and reset its timer
            latestElection = n1.nowMicros() + electionTimeoutMax + TOLERANCE;
        } else if (granted) {
            n1.become(n1.state().withVote(request.getCandidate()));
            resetElectionTimer();
        }
        return new ReplyCheck(false, reply -> {
            RequestVoteReply actual = reply.parse(RequestVoteReply.parser());
            checkReplyTerm(message, actual.getTerm(), before.term());
            Violation.unless(
                    repeated || actual.getVoteGranted() == granted,
                    propertyOfWrongVote(before, request),
                    () -> explainVote(before, request, granted));
        });
    }

    private static Property propertyOfWrongVote(ServerState before, RequestVoteRequest request) {
        boolean hasVotedInTerm =
                request.getTerm() == before.term() && before.votedFor().isPresent();
        return hasVotedInTerm
                ? Property.VOTE_ONCE
                : request.getTerm() == before.term()
                                && !RaftSpecification.isUpToDate(
                                        request.getLastLogIndex(), request.getLastLogTerm(), before.log())
                        ? Property.LEADER_COMPLETENESS
                        : Property.PROTOCOL;
    }

    private static String explainVote(ServerState before, RequestVoteRequest request, boolean granted) {
        String candidate = request.getCandidate();
        if (granted) {
            return "n1 must vote for " + candidate + ", but rejects the request. It has not voted in term "
                    + before.term() + ", and its log " + before.log().describeEnd();
        }
        String reason = request.getTerm() < before.term()
                ? "it is in term " + before.term()
                : before.votedFor().isPresent()
                        ? "it has already voted for " + before.votedFor().get()
                        : "its own log " + before.log().describeEnd() + " and is more up-to-date";
        return "n1 must not vote for " + candidate + " in term " + request.getTerm() + ", because " + reason
                + ". But it grants the vote";
    }

    void receiveVote(String voter, long term, RequestVoteReply reply) {
        adoptTerm(reply.getTerm());
        if (reply.getVoteGranted() && term == n1.state().term() && n1.state().role() == Role.CANDIDATE) {
            countVote(voter);
        }
    }

    void checkSentVoteRequest(RequestVoteRequest request) {
        Violation.unless(
                termsAsCandidate.contains(request.getTerm()),
                Property.PROTOCOL,
                () -> "n1 asks for votes in term " + request.getTerm() + ", but is not a candidate of this term");
        if (request.getTerm() == n1.state().term()) {
            Violation.unless(
                    request.getLastLogIndex() == n1.state().log().lastIndex()
                            && request.getLastLogTerm() == n1.state().log().lastTerm()
                            && request.getCandidate().equals("n1"),
                    Property.PROTOCOL,
                    () -> request.getCandidate().equals("n1")
                            ? "n1's log " + n1.state().log().describeEnd() + ", but its RequestVote says "
                                    + request.getLastLogIndex() + "@" + request.getLastLogTerm()
                            : "n1 must name itself as the candidate, but its RequestVote says \""
                                    + request.getCandidate() + "\"");
        }
    }
}
