// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.CallbackFailure;
import io.multiraft.grader.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.node.Address;
import io.multiraft.service.Outcome;
import java.util.Optional;

/** A request to a replicated service, and what has become of it. */
final class ServiceRequest {

    /** The methods of {@link io.multiraft.service.ReplicatedService} that take requests. */
    enum Method {
        SUBMIT,
        PROPOSE,
        READ
    }

    private final Method method;
    private final LoggedCommand command;
    private final String text;

    /** How many more requests the caller sends, each in the callback of the previous one. */
    private final int followUps;

    private GroupMember member;
    private long sentMicros;
    private long commitIndexWhenSent;
    private boolean wasSentToLeader;
    private Optional<Address> leaderHint = Optional.empty();
    private long leadershipsLostBefore;

    private Optional<GroupEntry> entry = Optional.empty();
    private long index;
    private boolean wasRejected;
    private boolean isReplaced;

    private Optional<Outcome> outcome = Optional.empty();
    private long completedMicros;
    private long appliedAtCompletion;
    private boolean wasCompletedByLeader;
    private boolean isJudged;

    ServiceRequest(Method method, LoggedCommand command, String text, int followUps) {
        this.method = method;
        this.command = command;
        this.text = text;
        this.followUps = followUps;
    }

    /** Records that the caller passes the request to the service of {@code receiver} now. */
    void recordSent(GroupMember receiver, long nowMicros) {
        member = receiver;
        sentMicros = nowMicros;
        commitIndexWhenSent = receiver.group().committedIndex();
        wasSentToLeader = receiver.isLeader();
        leaderHint = receiver.status().leader();
        leadershipsLostBefore = receiver.leadershipsLost();
    }

    /** Records that Raft has accepted the request's command at {@code newIndex}. */
    void accepted(GroupEntry newEntry, long newIndex) {
        entry = Optional.of(newEntry);
        index = newIndex;
    }

    /** Records that the member, as the leader of a later term, has accepted another request at the same index. */
    void replaced() {
        isReplaced = true;
    }

    /** Records that Raft has rejected the request's command. */
    void rejected() {
        wasRejected = true;
    }

    /**
     * Records the outcome.
     *
     * @throws IllegalStateException if there is one already
     */
    void complete(Outcome newOutcome, long nowMicros) {
        if (outcome.isPresent()) {
            throw CallbackFailure.of("a request can have only one outcome. The request \"" + text
                    + "\" had the outcome " + outcome.get() + ", and now " + newOutcome);
        }
        outcome = Optional.of(newOutcome);
        completedMicros = nowMicros;
        appliedAtCompletion = member.appliedIndex();
        wasCompletedByLeader = member.isLeader();
    }

    Method method() {
        return method;
    }

    LoggedCommand command() {
        return command;
    }

    String text() {
        return text;
    }

    int followUps() {
        return followUps;
    }

    GroupMember member() {
        return member;
    }

    long sentMicros() {
        return sentMicros;
    }

    /** Number of entries that were committed when the request was sent. */
    long commitIndexWhenSent() {
        return commitIndexWhenSent;
    }

    boolean wasSentToLeader() {
        return wasSentToLeader;
    }

    /** The leader that the member knew when it received the request. */
    Optional<Address> leaderHint() {
        return leaderHint;
    }

    /** Whether the member has lost its leadership since it received the request. */
    boolean hasLostLeadership() {
        return member.leadershipsLost() > leadershipsLostBefore;
    }

    /** The log entry that the member has proposed for this request. */
    Optional<GroupEntry> entry() {
        return entry;
    }

    /** The index of {@link #entry}. */
    long index() {
        return index;
    }

    boolean wasRejected() {
        return wasRejected;
    }

    boolean isReplaced() {
        return isReplaced;
    }

    Optional<Outcome> outcome() {
        return outcome;
    }

    long completedMicros() {
        return completedMicros;
    }

    /** How many entries the member had applied when the request completed. */
    long appliedAtCompletion() {
        return appliedAtCompletion;
    }

    /** Whether the member was the leader when the request completed, possibly of a later term than at its arrival. */
    boolean wasCompletedByLeader() {
        return wasCompletedByLeader;
    }

    boolean isJudged() {
        return isJudged;
    }

    void setJudged() {
        isJudged = true;
    }
}
