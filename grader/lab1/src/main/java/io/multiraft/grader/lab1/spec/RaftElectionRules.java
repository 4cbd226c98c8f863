// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.TOLERANCE;
import static io.multiraft.grader.lab1.spec.JudgedServer.checkReplyTerm;
import static io.multiraft.grader.lab1.spec.JudgedServer.describeLeader;
import static io.multiraft.grader.lab1.spec.JudgedServer.name;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import com.google.common.base.Suppliers;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.spec.InspectedServer.RoleCall;
import io.multiraft.grader.lab1.spec.JudgedServer.ReplyCheck;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The rules for terms, roles, votes and the election timer (step 1A). */
final class RaftElectionRules {
    /** Timers may seem to fire this much too early, because the judge sees a reset only when the disk has synced. */
    private static final long SYNC_TIME = 2 * MILLI;

    private final JudgedServer n1;
    private final RaftLeaderRules leaderRules;
    private final RaftCommitRules commitRules;
    private final int groupSize;
    private final long electionTimeoutMin;
    private final long electionTimeoutMax;
    private final Set<Long> termsAsCandidate = new HashSet<>();
    private final Set<String> votes = new HashSet<>();
    private final Set<String> refusals = new HashSet<>();

    /** The leaders that the server has known, by term. It may count one as its vote, and remember it after a restart. */
    private final Map<Long, String> knownLeaders = new HashMap<>();

    /** A server that counts ticks instead of setting a timer may be early or late by one tick. */
    private final long tick;

    /** When the server last had to reset its election timer. */
    private long mustResetAt;

    /** When the server was last allowed to reset its election timer. */
    private long mayResetAt;

    /** Judges a vote request that the server may ignore, as soon as its status shows what it has done. */
    private Supplier<ReplyCheck> undecidedRequest;

    private long electionStartedAt;
    private long termAtBoot;

    /** When the server had received the votes of a majority. */
    private long electedAt = Long.MAX_VALUE;

    RaftElectionRules(JudgedServer n1, RaftLeaderRules leaderRules, RaftCommitRules commitRules) {
        this.n1 = n1;
        this.leaderRules = leaderRules;
        this.commitRules = commitRules;
        this.groupSize = n1.peers().size() + 1;
        this.tick = Math.max(TOLERANCE, n1.heartbeatInterval());
        this.electionTimeoutMin = n1.options().electionTimeoutMin().toNanos() / 1_000;
        this.electionTimeoutMax = n1.options().electionTimeoutMax().toNanos() / 1_000;
    }

    void onBoot() {
        resetElectionTimer();
        termAtBoot = n1.term();
    }

    void onCrash() {
        n1.become(n1.state().as(Role.FOLLOWER, Optional.empty()));
        votes.clear();
        electedAt = Long.MAX_VALUE;
    }

    void resetElectionTimer() {
        mustResetAt = n1.nowMicros();
        allowTimerReset();
    }

    private void allowTimerReset() {
        mayResetAt = n1.nowMicros();
    }

    /** Whether the election timer may have fired. The only server of a group need not wait for anybody. */
    private boolean mayHaveTimedOut() {
        return groupSize == 1 || n1.nowMicros() >= mustResetAt + electionTimeoutMin - tick - SYNC_TIME;
    }

    void adoptTerm(long term) {
        if (term > n1.term()) {
            if (n1.role() == Role.LEADER) {
                resetElectionTimer();
            }
            allowTimerReset();
            commitRules.stepDown();
            n1.become(RaftSpecification.adoptTerm(n1.state(), term));
        }
    }

    /** Checks the term, the role and the leader, and what the server has told its service about them. */
    void checkStatus(RaftStatus status) {
        if (undecidedRequest != null) {
            decideRequest();
        }
        followRoleChanges(status);
        checkTermAndRole(status);
        checkRoleListener(status);
        checkLeader(status);
        n1.state().leader().ifPresent(leader -> knownLeaders.put(n1.term(), leader));
    }

    /** Tracks the role changes whose timing is up to the server: starting an election, winning it, stepping down. */
    private void followRoleChanges(RaftStatus status) {
        if (n1.role() != Role.LEADER && status.term() == n1.term() + 1 && status.role() != Role.FOLLOWER) {
            long waited = (n1.nowMicros() - mustResetAt) / MILLI;
            Supplier<Text> tooEarly =
                    () -> Text.of("raft-spec.election-too-early", status.term(), waited, electionTimeoutMin / MILLI);
            require(mayHaveTimedOut(), tooEarly);
            n1.become(RaftSpecification.startElection(n1.state(), status.term(), "n1"));
            termsAsCandidate.add(status.term());
            votes.clear();
            refusals.clear();
            countVote("n1");
            electionStartedAt = n1.nowMicros();
            resetElectionTimer();
        }
        if (n1.role() == Role.CANDIDATE && status.role() == Role.LEADER && status.term() == n1.term()) {
            Supplier<Text> leaderWithoutMajority = () ->
                    Text.of("raft-spec.leader-without-majority", n1.term(), votes.size(), groupSize, n1.majority());
            require(votes.size() >= n1.majority(), Property.ELECTION_SAFETY, leaderWithoutMajority);
            n1.become(n1.state().as(Role.LEADER, Optional.of("n1")));
            leaderRules.onElected();
        }
        if (n1.role() == Role.CANDIDATE && status.role() == Role.FOLLOWER && status.term() == n1.term()) {
            followResignation();
        }
        if (n1.role() == Role.LEADER
                && status.role() == Role.FOLLOWER
                && status.term() == n1.term()
                && leaderRules.hasLostMajorityAt(n1.nowMicros())) {
            commitRules.stepDown();
            n1.become(n1.state().as(Role.FOLLOWER, status.leader().map(Object::toString)));
            resetElectionTimer();
        }
    }

    /** 1A 4: a candidate may give up an election that it cannot win, or that has taken too long. */
    private void followResignation() {
        boolean hasLost = groupSize - refusals.size() < n1.majority();
        if (hasLost) {
            allowTimerReset();
        }
        if (hasLost || (mayHaveTimedOut() && votes.size() < n1.majority())) {
            n1.become(n1.state().as(Role.FOLLOWER, Optional.empty()));
        }
    }

    private void countVote(String voter) {
        votes.add(voter);
        if (votes.size() == n1.majority()) {
            electedAt = n1.nowMicros();
        }
    }

    private void checkTermAndRole(RaftStatus status) {
        require(
                n1.role() != Role.LEADER || status.role() == Role.FOLLOWER || status.term() <= n1.term(),
                () -> Text.of("raft-spec.leader-starts-election", n1.term(), status.term()));
        require(
                status.term() == n1.term(),
                n1.isRestarting() ? Property.DURABILITY : Property.PROTOCOL,
                () -> n1.isRestarting()
                        ? Text.of("raft-spec.term-lost", n1.term(), status.term())
                        : Text.of("raft-spec.wrong-term", n1.term(), status.term()));
        Supplier<Text> wrongRole =
                () -> Text.of("raft-spec.wrong-role", name(n1.role()), n1.term(), name(status.role()), n1.role());
        require(status.role() == n1.role(), wrongRole);
        require(
                n1.role() != Role.CANDIDATE || votes.size() < n1.majority() || n1.nowMicros() < electedAt + TOLERANCE,
                () -> Text.of("raft-spec.majority-ignored", votes.size(), groupSize, n1.term()));
    }

    private void checkRoleListener(RaftStatus status) {
        List<RoleCall> calls = n1.server().roleCalls();
        if (calls.isEmpty()) {
            require(
                    status.role() == Role.FOLLOWER && status.term() == termAtBoot,
                    () -> Text.of("raft-spec.listener-never-called", name(status.role()), status.term()));
            return;
        }
        RoleCall last = calls.get(calls.size() - 1);
        Supplier<Text> listenerOutdated = () -> Text.of(
                "raft-spec.listener-outdated", name(status.role()), status.term(), name(last.role()), last.term());
        require(last.term() == status.term() && last.role() == status.role(), listenerOutdated);
        RaftStatus during = last.status();
        Supplier<Text> listenerTooEarly =
                () -> Text.of("raft-spec.listener-too-early", last.term(), last.role(), during.term(), during.role());
        require(during.term() == last.term() && during.role() == last.role(), listenerTooEarly);
    }

    private void checkLeader(RaftStatus status) {
        Optional<String> leader = status.leader().map(Object::toString);
        if (n1.role() == Role.FOLLOWER
                && leader.filter(name -> !name.equals("n1") && name.equals(knownLeaders.get(n1.term())))
                        .isPresent()) {
            n1.become(n1.state().as(Role.FOLLOWER, leader));
        }
        Optional<String> known = n1.state().leader();
        Supplier<Text> facts = () ->
                Text.of("raft-spec.wrong-leader-in-status", n1.term(), describeLeader(known), describeLeader(leader));
        require(leader.equals(known), facts);
    }

    void checkTimers() {
        long now = n1.nowMicros();
        if (n1.role() == Role.CANDIDATE && now > electionStartedAt + TOLERANCE) {
            for (String peer : n1.peers()) {
                boolean wasAsked = leaderRules.lastRequestAt(peer) >= electionStartedAt;
                require(wasAsked, () -> Text.of("raft-spec.voter-not-asked", n1.term(), peer));
            }
        }
        if (n1.role() != Role.LEADER) {
            long waited = (now - mayResetAt) / MILLI;
            Supplier<Text> facts = () -> Text.of("raft-spec.election-overdue", waited, electionTimeoutMax / MILLI);
            require(now <= mayResetAt + electionTimeoutMax + tick, Property.LIVENESS, facts);
        }
    }

    // ==== Votes ======================================================================================================

    ReplyCheck receiveVoteRequest(Message message, RequestVoteRequest request) {
        if (request.getTerm() <= n1.term() || !RaftSpecification.mayIgnoreCandidates(n1.state())) {
            return expectVote(message, request);
        }
        Supplier<ReplyCheck> expected = Suppliers.memoize(
                () -> hasAdopted(request.getTerm()) ? expectVote(message, request) : expectIgnored(message, request));
        undecidedRequest = expected;
        return new ReplyCheck(false, reply -> expected.get().check().accept(reply));
    }

    @SuppressWarnings("ReturnValueIgnored") // the reply is checked later
    private void decideRequest() {
        undecidedRequest.get();
        undecidedRequest = null;
    }

    /** A candidate of {@code term} has reached it by its own timer. */
    private boolean hasAdopted(long term) {
        RaftStatus status = n1.server().status().orElseThrow();
        return status.term() > term || (status.term() == term && status.role() != Role.CANDIDATE);
    }

    private ReplyCheck expectIgnored(Message message, RequestVoteRequest request) {
        long term = n1.term();
        return new ReplyCheck(false, reply -> {
            RequestVoteReply actual = reply.parse(RequestVoteReply.parser());
            require(
                    !actual.getVoteGranted(),
                    Property.MONOTONICITY,
                    () -> Text.of("raft-spec.wrong-term", request.getTerm(), term));
            checkReplyTerm(message, actual.getTerm(), term);
        });
    }

    private ReplyCheck expectVote(Message message, RequestVoteRequest request) {
        adoptTerm(request.getTerm());
        ServerState before = n1.state();
        boolean granted = RaftSpecification.grantsVote(before, request);
        boolean repeated =
                request.getTerm() == n1.term() && before.votedFor().equals(Optional.of(request.getCandidate()));
        boolean isOptional = repeated || (granted && knownLeaders.containsKey(n1.term()));
        if (isOptional) {
            allowTimerReset();
        } else if (granted) {
            n1.become(before.withVote(request.getCandidate()));
            resetElectionTimer();
        }
        return new ReplyCheck(false, reply -> {
            RequestVoteReply actual = reply.parse(RequestVoteReply.parser());
            checkReplyTerm(message, actual.getTerm(), before.term());
            require(
                    isOptional || actual.getVoteGranted() == granted,
                    propertyOfWrongVote(before, request),
                    () -> explainVote(before, request, granted));
            if (actual.getVoteGranted() && n1.term() == request.getTerm()) {
                n1.become(n1.state().withVote(request.getCandidate()));
            }
        });
    }

    private static Property propertyOfWrongVote(ServerState before, RequestVoteRequest request) {
        if (request.getTerm() != before.term()) {
            return Property.PROTOCOL;
        } else if (before.votedFor().isPresent()) {
            return Property.VOTE_ONCE;
        }
        return RaftSpecification.isUpToDate(request, before.log()) ? Property.PROTOCOL : Property.LEADER_COMPLETENESS;
    }

    private static Text explainVote(ServerState before, RequestVoteRequest request, boolean granted) {
        String candidate = request.getCandidate();
        Text end = before.log().describeEnd();
        if (granted) {
            return Text.of("raft-spec.vote-denied", candidate, before.term(), end);
        }
        Text reason = request.getTerm() < before.term()
                ? Text.of("raft-spec.vote-in-older-term", before.term())
                : before.votedFor()
                        .map(other -> Text.of("raft-spec.second-vote", other))
                        .orElse(Text.of("raft-spec.vote-for-stale-log", end));
        return Text.of("raft-spec.vote-granted", candidate, request.getTerm(), reason);
    }

    void receiveVote(String voter, long term, RequestVoteReply reply) {
        adoptTerm(reply.getTerm());
        if (reply.getVoteGranted() && term == n1.term() && n1.role() == Role.CANDIDATE) {
            countVote(voter);
        } else if (!reply.getVoteGranted() && reply.getTerm() == n1.term()) {
            refusals.add(voter);
        }
    }

    void checkSentVoteRequest(RequestVoteRequest request) {
        Supplier<Text> asksWithoutCandidacy = () -> Text.of("raft-spec.asks-without-candidacy", request.getTerm());
        require(termsAsCandidate.contains(request.getTerm()), asksWithoutCandidacy);
        if (request.getTerm() == n1.term()) {
            String candidate = request.getCandidate();
            require(candidate.equals("n1"), () -> Text.of("raft-spec.wrong-candidate", candidate));
            long index = request.getLastLogIndex();
            long term = request.getLastLogTerm();
            Supplier<Text> facts =
                    () -> Text.of("raft-spec.wrong-last-entry", n1.log().describeEnd(), index, term);
            require(index == n1.log().lastIndex() && term == n1.log().lastTerm(), facts);
        }
    }
}
