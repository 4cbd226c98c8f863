// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.ScriptedServer.NEVER;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SLACK;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** The rules of step 1E: when the server n1 must and must not campaign, support others, and step down. */
final class PreVoteRules implements Observer {
    /** A pre-vote for {@code term} that n1 has received, in reply to the request that it sent at {@code askedAt}. */
    private record Grant(Address voter, long term, long askedAt) {}

    private static final Limit ELECTION_DELAY = new Limit("1E.2", 25, Limit.Unit.MILLIS);

    /** In maximum election timeouts: how long a leader may stay without replies from a majority. */
    private static final Limit QUORUM_TIMEOUTS = new Limit("1E.6", 3);

    private final ScriptedServer n1;
    private final List<Grant> grants = new ArrayList<>();
    private final Map<Address, Long> lastAskedAt = new HashMap<>();

    /** The latest request from a leader: its term, when it was sent, and when n1 had replied. */
    private long leaderTerm;

    private long leaderSentAt = NEVER;
    private long leaderAnsweredAt = NEVER;

    /** The highest term in which n1 has voted, or has known a leader. */
    private long usedTerm;

    private long votedAt = NEVER;
    private long campaignedAt = NEVER;
    private boolean hasGrantedPreVote;

    /** When n1 last answered a PreVote, and when it last received a reply to one of its own. */
    private long answeredAt = NEVER;

    private long replyReceivedAt = NEVER;

    /** The term of the latest PreVote that n1 has sent. */
    private long askedTerm;

    /** The term for which n1 has the pre-votes of a majority, and when it must have started that election. */
    private long supportedTerm;

    private OptionalLong electionDueAt = OptionalLong.empty();
    private long electionTerm;

    /** The highest term that n1 may have without another election. */
    private long knownTerm;

    PreVoteRules(ScriptedServer n1) {
        this.n1 = n1;
    }

    /** Whether n1 has the pre-votes that it needs to start the election of {@code term}. */
    boolean isSupported(long term) {
        return term == supportedTerm || n1.isSoleVoter();
    }

    /** The rules that the election of {@code term} breaks without enough pre-votes: n1 has miscounted them, or has not asked. */
    String[] rulesOfEarlyElection(long term) {
        boolean hasAsked = n1.now() - replyReceivedAt <= SLACK || askedTerm == term;
        return n1.rulesAboutMajority(hasAsked ? "1E.2" : "1E.1");
    }

    /** The term of n1's latest election in which it has asked for votes. */
    long electionTerm() {
        return electionTerm;
    }

    /** Whether n1 has the pre-votes for an election that it has not started yet. */
    boolean isElectionDue() {
        return electionDueAt.isPresent() && !n1.isLeader();
    }

    /** When n1 last sent PreVote or RequestVote. */
    long campaignedAt() {
        return campaignedAt;
    }

    /** Records that n1 has replied to a request that the leader of {@code term} sent at {@code sentAt}. */
    void recordLeader(long term, long sentAt) {
        leaderTerm = term;
        leaderSentAt = sentAt;
        leaderAnsweredAt = n1.now();
        usedTerm = term;
    }

    // ---- n1 as a voter ----------------------------------------------------------------------------------------------

    /** Checks the reply to a request that was sent at {@code sentAt}, when n1 had the status {@code before}. */
    void checkReply(
            Script.Ballot ballot, RequestVoteRequest request, RequestVoteReply reply, RaftStatus before, long sentAt) {
        String candidate = request.getCandidate();
        long term = request.getTerm();
        boolean isGranted = reply.getVoteGranted();
        boolean isUpToDate = request.getLastLogIndex() >= before.lastIndex();
        long quietSince = Math.max(Math.max(leaderAnsweredAt, n1.bootedAt), Math.max(n1.roleChangedAt, votedAt));
        boolean hasNoLeader = before.role() != Role.LEADER && sentAt - quietSince > n1.maxTimeout;

        if (ballot == Script.Ballot.PRE_VOTE) {
            checkPreVoteReply(request, reply, before, isUpToDate);
            hasGrantedPreVote |= isGranted;
            answeredAt = n1.now();
        } else if (isGranted) {
            require(
                    isUpToDate,
                    () -> ballot == Script.Ballot.VOTE
                            ? Text.of(
                                    "raft-optional.vote-for-shorter-log",
                                    candidate,
                                    request.getLastLogIndex(),
                                    before.lastIndex())
                            : Text.of(
                                    "raft-optional.transfer-to-shorter-log",
                                    candidate,
                                    request.getLastLogIndex(),
                                    before.lastIndex()));
            usedTerm = term;
            votedAt = n1.now();
        }
        boolean isFree = term > before.term()
                || (ballot == Script.Ballot.VOTE && term == before.term() && term > Math.max(usedTerm, n1.ledTerm));
        boolean mustGrant = isUpToDate && isFree && (hasNoLeader || ballot == Script.Ballot.VOTE_FOR_TRANSFER);
        require(isGranted || !mustGrant || n1.isSoleVoter(), () -> {
            if (n1.involvesNonVoter(new Address(candidate))) {
                return Text.of(
                        "raft-optional.non-voter-rejected",
                        candidate,
                        term,
                        Text.list(n1.members().voters()));
            }
            return switch (ballot) {
                case PRE_VOTE -> Text.of("raft-optional.pre-vote-rejected", candidate, term);
                case VOTE ->
                    hasGrantedPreVote
                            ? Text.of("raft-optional.vote-rejected-after-pre-vote", candidate, term)
                            : Text.of("raft-optional.vote-rejected", candidate, term);
                case VOTE_FOR_TRANSFER -> Text.of("raft-optional.target-rejected", candidate, term);
            };
        });
    }

    private void checkPreVoteReply(
            RequestVoteRequest request, RequestVoteReply reply, RaftStatus before, boolean isUpToDate) {
        String candidate = request.getCandidate();
        long term = request.getTerm();
        long termNow = n1.status().term();
        if (n1.isSoleVoter() && n1.roleChangedAt >= n1.now() - SLACK) {
            return;
        }
        require(
                termNow == before.term(),
                () -> Text.of("raft-optional.pre-vote-changes-term", candidate, term, before.term(), termNow));
        if (!reply.getVoteGranted()) {
            require(
                    reply.getTerm() == termNow,
                    () -> Text.of("raft-optional.pre-vote-reply-term", candidate, reply.getTerm(), termNow));
            return;
        }
        require(term >= termNow, () -> Text.of("raft-optional.stale-pre-vote-granted", candidate, term, termNow));
        require(
                isUpToDate,
                () -> Text.of(
                        "raft-optional.pre-vote-for-shorter-log",
                        candidate,
                        request.getLastLogIndex(),
                        before.lastIndex()));
        require(
                before.role() != Role.LEADER || !n1.isLeader(),
                () -> Text.of("raft-optional.leader-grants-pre-vote", candidate, termNow));
        long silence = n1.now() - leaderSentAt;
        boolean hasLiveLeader = leaderTerm == termNow && leaderSentAt > n1.bootedAt && silence < n1.minTimeout - SLACK;
        require(
                !hasLiveLeader,
                () -> Text.of(
                        "raft-optional.pre-vote-despite-leader", candidate, silence / 1_000, n1.minTimeout / 1_000));
    }

    // ---- n1 as a candidate ------------------------------------------------------------------------------------------

    @Override
    public void onBoot(SimNode node) {
        grants.clear();
        supportedTerm = 0;
        electionDueAt = OptionalLong.empty();
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply()) {
            return;
        }
        if (message.methodName().equals("PreVote")) {
            RequestVoteRequest request = message.parse(RequestVoteRequest.parser());
            campaignedAt = n1.now();
            askedTerm = request.getTerm();
            lastAskedAt.put(message.to(), message.sentMicros());
            long term = n1.status().term();
            long lastIndex = n1.log.lastIndex();
            boolean isRight = request.getTerm() == term + 1
                    && request.getLastLogIndex() == lastIndex
                    && request.getLastLogTerm() == n1.log.term(lastIndex)
                    && request.getCandidate().equals(SELF.text());
            // a request that waited for the disk may be older than the status
            boolean isOutdated = n1.now() - Math.max(n1.roleChangedAt, leaderAnsweredAt) < SLACK
                    && n1.roleChangedAt < message.sentMicros() - 1;
            require(
                    isRight || isOutdated || n1.isSoleVoter(),
                    () -> Text.of(
                            "raft-optional.wrong-pre-vote",
                            FieldText.of(request),
                            term + 1,
                            lastIndex,
                            n1.log.term(lastIndex)));
        } else if (message.methodName().equals("RequestVote")) {
            campaignedAt = n1.now();
            electionTerm = message.parse(RequestVoteRequest.parser()).getTerm();
            usedTerm = Math.max(usedTerm, electionTerm);
            electionDueAt = OptionalLong.empty();
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (!message.isReply() || !message.methodName().equals("PreVote")) {
            return;
        }
        replyReceivedAt = n1.now();
        long term = message.request().parse(RequestVoteRequest.parser()).getTerm();
        if (!message.parse(RequestVoteReply.parser()).getVoteGranted()) {
            return;
        }
        grants.add(new Grant(message.from(), term, message.request().sentMicros()));
        long leaderSeenAt = n1.isLeader() ? n1.now() : Math.max(Math.max(leaderSentAt, n1.electedAt), n1.bootedAt);
        if (isMajority(
                term, grant -> grant.askedAt() > leaderSeenAt && n1.now() - grant.askedAt() <= n1.maxTimeout + SLACK)) {
            supportedTerm = term;
        }
        if (term == n1.status().term() + 1 && isMajority(term, grant -> isCurrent(grant.voter(), grant.askedAt()))) {
            electionDueAt = OptionalLong.of(n1.now() + ELECTION_DELAY.value());
        }
    }

    private boolean isMajority(long term, Predicate<Grant> counts) {
        return n1.members()
                .isMajority(ScriptedServer.selfAnd(voter -> grants.stream()
                        .anyMatch(grant -> grant.voter().equals(voter) && grant.term() == term && counts.test(grant))));
    }

    /** Whether nothing has happened since n1 sent this PreVote that could have ended its round. */
    boolean isCurrent(Address voter, long askedAt) {
        long disturbedAt = Math.max(Math.max(leaderAnsweredAt, n1.bootedAt), Math.max(n1.roleChangedAt, votedAt));
        return lastAskedAt.getOrDefault(voter, NEVER) == askedAt
                && askedAt >= disturbedAt
                && !n1.isLeader()
                && n1.now() - askedAt < n1.minTimeout - 2 * SLACK;
    }

    /** Checks that n1 has not raised its term by itself. {@code isRequested} knows the terms that TimeoutNow allows. */
    void checkTerm(LongPredicate isRequested) {
        long term = n1.status().term();
        boolean hasReason = isSupported(term) || isRequested.test(term) || term == n1.ledTerm || term == electionTerm;
        require(
                term <= knownTerm || hasReason,
                () -> Text.of("raft-optional.term-raised", term, knownTerm)
                        .breaking(n1.ledTerm > 0 && term == n1.ledTerm + 1 ? "1E.6" : "1E.1"));
        knownTerm = Math.max(knownTerm, term);
    }

    /** Records a term that a peer has sent, other than in a PreVote. */
    void recordTerm(long term) {
        knownTerm = Math.max(knownTerm, term);
    }

    // ---- time -------------------------------------------------------------------------------------------------------

    /** Checks what is due by now; {@code mustCampaign} says whether n1 must try to become the leader. */
    void checkDeadlines(boolean mustCampaign) {
        require(
                electionDueAt.isEmpty() || n1.now() <= electionDueAt.getAsLong() || n1.isLeader(),
                Property.LIVENESS,
                () -> Text.of("raft-optional.no-election", supportedTerm));
        long since = LongStream.of(n1.bootedAt, n1.roleChangedAt, leaderAnsweredAt, votedAt, campaignedAt)
                .max()
                .orElseThrow();
        long millis = (n1.now() - since) / 1_000;
        require(
                n1.isLeader() || !mustCampaign || n1.now() - since <= n1.maxTimeout + SLACK,
                Property.LIVENESS,
                () -> n1.members().index() == 0
                        ? Text.of("raft-optional.no-pre-vote", millis, n1.maxTimeout / 1_000)
                                .breaking(answeredAt > since ? new String[] {"1E.3", "1E.1"} : new String[] {"1E.1"})
                        : Text.of(
                                "raft-optional.needed-server-waits",
                                millis,
                                Text.list(n1.members().voters())));
        long limit = QUORUM_TIMEOUTS.value() * n1.maxTimeout;
        require(
                !n1.isLeader() || n1.now() - n1.membersChangedAt <= limit || hasHeardFromMajority(n1.members(), limit),
                Property.LIVENESS,
                () -> Text.of(
                                "raft-optional.leader-without-quorum",
                                n1.ledTerm,
                                limit / 1_000,
                                Text.list(n1.members().voters()))
                        .breaking(n1.rulesAboutMajority("1E.6")));
    }

    /** Whether check-quorum can explain that n1 has just stepped down. */
    boolean mayStepDown() {
        long period = n1.minTimeout - SLACK;
        return !hasHeardFromMajority(n1.members(), period)
                || (n1.now() - n1.membersChangedAt <= n1.maxTimeout
                        && !hasHeardFromMajority(n1.previousMembers(), period));
    }

    private boolean hasHeardFromMajority(Members members, long period) {
        return members.isMajority(ScriptedServer.selfAnd(
                follower -> n1.now() - n1.repliedAt.getOrDefault(follower, n1.electedAt) <= period));
    }
}
