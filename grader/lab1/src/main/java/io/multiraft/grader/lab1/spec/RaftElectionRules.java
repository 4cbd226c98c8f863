// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.TOLERANCE;
import static io.multiraft.grader.lab1.spec.JudgedServer.describeLeader;
import static io.multiraft.grader.lab1.spec.JudgedServer.name;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import com.google.common.base.Suppliers;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.spec.InspectedServer.RoleCall;
import io.multiraft.grader.lab1.spec.JudgedServer.ReplyCheck;
import io.multiraft.grader.lab1.spec.RaftSpecification.Transition;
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
import java.util.stream.Stream;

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
    /** The votes of peers that the server has received, including duplicates and those of older terms. */
    private int receivedVotes;

    private final Set<String> refusals = new HashSet<>();

    /** The leaders that the server has known, by term. It may count one as its vote, and remember it after a restart. */
    private final Map<Long, String> knownLeaders = new HashMap<>();

    /** A server that counts ticks instead of setting a timer may be early or late by one tick. */
    private final long tick;

    /** When the server last had to reset its election timer. */
    private long mustResetAt;

    /** The rule that has demanded that reset. */
    private String ruleOfReset;

    /** When the server has last got a message. */
    private long receivedAt = -1;

    /** When the server was last allowed to reset its election timer. */
    private long mayResetAt;

    /** Judges a vote request that the server may ignore, as soon as its status shows what it has done. */
    private Supplier<ReplyCheck> undecidedRequest;

    private long electionStartedAt;
    private long termAtBoot;
    private boolean hadVotedAtBoot;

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
        resetElectionTimer("1A.1");
        termAtBoot = n1.term();
        hadVotedAtBoot = n1.state().votedFor().isPresent();
    }

    void onCrash() {
        n1.become(n1.state().as(Role.FOLLOWER, Optional.empty()));
        votes.clear();
        electedAt = Long.MAX_VALUE;
    }

    void onMessage() {
        receivedAt = n1.nowMicros();
    }

    void resetElectionTimer(String rule) {
        mustResetAt = n1.nowMicros();
        ruleOfReset = rule;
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
            n1.handlesMessageOf("1A.6");
            if (n1.role() == Role.LEADER) {
                resetElectionTimer("1A.13");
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
                    () -> Text.of("raft-spec.election-too-early", status.term(), waited, electionTimeoutMin / MILLI)
                            .breaking(Stream.of(ruleOfReset, "1A.1").distinct().toArray(String[]::new));
            require(mayHaveTimedOut(), tooEarly);
            n1.become(RaftSpecification.startElection(n1.state(), status.term(), "n1"));
            termsAsCandidate.add(status.term());
            votes.clear();
            refusals.clear();
            countVote("n1");
            electionStartedAt = n1.nowMicros();
            resetElectionTimer("1A.1");
        }
        if (n1.role() == Role.CANDIDATE && status.role() == Role.LEADER && status.term() == n1.term()) {
            Supplier<Text> leaderWithoutMajority = () -> Text.of(
                            "raft-spec.leader-without-majority", n1.term(), votes.size(), groupSize, n1.majority())
                    .breaking(
                            1 + receivedVotes >= n1.majority() ? new String[] {"1A.5", "1A.4"} : new String[] {"1A.4"});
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
            resetElectionTimer("1A.13");
        }
    }

    /** 1A.4: a candidate may give up an election that it cannot win, or that has taken too long. */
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
                        ? n1.withLostWrites(Text.of("raft-spec.term-lost", n1.term(), status.term()))
                        : Text.of("raft-spec.wrong-term", n1.term(), status.term())
                                .breaking(status.term() > n1.term() ? "1A.2" : n1.ruleOfTerm()));
        require(status.role() == n1.role(), () -> describeWrongRole(status.role()));
        require(
                n1.role() != Role.CANDIDATE || votes.size() < n1.majority() || n1.nowMicros() < electedAt + TOLERANCE,
                () -> Text.of("raft-spec.majority-ignored", votes.size(), groupSize, n1.term()));
    }

    private Text describeWrongRole(Role actual) {
        Text facts = Text.of("raft-spec.wrong-role", name(n1.role()), n1.term(), name(actual), n1.role());
        if (n1.isRestarting()) {
            return facts.breaking("1C.2");
        } else if (n1.role() == Role.LEADER) {
            return Text.sentences(facts.breaking("1A.13").asSentence(), leaderRules.describeMajority());
        }
        return facts.breaking(n1.ruleOfMessage().orElse(actual == Role.CANDIDATE ? "1A.2" : "1A.4"));
    }

    private void checkRoleListener(RaftStatus status) {
        List<RoleCall> calls = n1.server().roleCalls();
        if (calls.isEmpty()) {
            require(
                    status.role() == Role.FOLLOWER && status.term() == termAtBoot,
                    () -> Text.of("raft-spec.listener-never-called", name(status.role()), status.term()));
            return;
        }
        RoleCall last = calls.getLast();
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
            Supplier<Text> facts = () -> Text.of("raft-spec.election-overdue", waited, electionTimeoutMax / MILLI)
                    .breaking(rulesOfLateElection());
            require(now <= mayResetAt + electionTimeoutMax + tick, Property.LIVENESS, facts);
        }
    }

    /** An election that is late cannot be told from one that never starts, so there are two rules. */
    private String[] rulesOfLateElection() {
        if (n1.role() == Role.FOLLOWER && ruleOfReset.equals("1A.13")) {
            return new String[] {"1A.13", "1A.1"};
        } else if (receivedAt > mayResetAt) {
            return new String[] {"1A.11", "1A.1"};
        }
        return new String[] {"1A.1", n1.role() == Role.CANDIDATE ? "1A.3" : "1A.2"};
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
                    () -> Text.of("raft-spec.wrong-term", request.getTerm(), term)
                            .breaking("1A.6"));
            n1.checkReplyTerm(message, actual.getTerm(), term);
        });
    }

    private ReplyCheck expectVote(Message message, RequestVoteRequest request) {
        adoptTerm(request.getTerm());
        ServerState before = n1.state();
        Transition<RequestVoteReply> expected = RaftSpecification.requestVote(before, request);
        if (request.getTerm() < before.term()) {
            n1.handlesMessageOf(expected.rule());
        }
        boolean granted = expected.reply().getVoteGranted();
        boolean repeated =
                request.getTerm() == n1.term() && before.votedFor().equals(Optional.of(request.getCandidate()));
        boolean isOptional = repeated || (granted && knownLeaders.containsKey(n1.term()));
        if (isOptional) {
            allowTimerReset();
        } else if (granted) {
            n1.become(expected.next());
            resetElectionTimer("1A.11");
        }
        return new ReplyCheck(false, reply -> {
            RequestVoteReply actual = reply.parse(RequestVoteReply.parser());
            n1.checkReplyTerm(message, actual.getTerm(), before.term());
            require(
                    isOptional || actual.getVoteGranted() == granted,
                    propertyOfWrongVote(before, request),
                    () -> explainVote(before, request, expected));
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

    private Text explainVote(ServerState before, RequestVoteRequest request, Transition<RequestVoteReply> expected) {
        Text end = before.log().describeEnd();
        boolean hasRestartedInTerm = termAtBoot == before.term();
        if (expected.reply().getVoteGranted()) {
            String rule = expected.rule();
            return Text.of("raft-spec.vote-denied", request.getCandidate(), before.term(), end)
                    .breaking(hasRestartedInTerm ? new String[] {"1C.2", rule} : rulesOfVote(rule));
        } else if (request.getTerm() < before.term()) {
            return voteGranted(request, Text.of("raft-spec.vote-in-older-term", before.term()));
        } else if (before.votedFor().isEmpty()) {
            return voteGranted(
                    request, Text.of("raft-spec.vote-for-stale-log", end).breaking(rulesOfVote("1B.1")));
        }
        Text reason = Text.of("raft-spec.second-vote", before.votedFor().get());
        return hasRestartedInTerm && hadVotedAtBoot
                ? n1.withLostWrites(voteGranted(request, reason.breaking("1C.1", "1C.2")))
                : voteGranted(request, reason.breaking("1A.9"));
    }

    private String[] rulesOfVote(String rule) {
        return rule.equals("1B.1") ? n1.logHistory().rules(rule) : new String[] {rule};
    }

    private static Text voteGranted(RequestVoteRequest request, Text reason) {
        return Text.of("raft-spec.vote-granted", request.getCandidate(), request.getTerm(), reason);
    }

    void receiveVote(String voter, long term, RequestVoteReply reply) {
        adoptTerm(reply.getTerm());
        receivedVotes += reply.getVoteGranted() ? 1 : 0;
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
                    () -> Text.of("raft-spec.wrong-last-entry", n1.log().describeEnd(), index, term)
                            .breaking(
                                    n1.logHistory().hasRemovedEntries()
                                            ? n1.logHistory().rules("1B.3", "1B.1")
                                            : n1.logHistory().rules("1B.1"));
            require(index == n1.log().lastIndex() && term == n1.log().lastTerm(), facts);
        }
    }
}
