// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.sim.CallbackFailure;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.service.Outcome;
import java.util.Optional;

/** A request to a replicated service, and what has become of it. */
public final class ServiceRequest {

    /** The methods of {@link io.multiraft.service.ReplicatedService} that take requests. */
    enum Method {
        SUBMIT,
        PROPOSE,
        READ
    }

    /**
     * The situation in which a member received the request.
     *
     * @param commitIndex the number of entries that the group had committed
     * @param leader the leader that the member knew
     */
    record Arrival(long micros, long commitIndex, boolean atLeader, Optional<Address> leader, long leadershipsLost) {}

    /** The outcome, and the member's situation then. It may have been the leader of a later term than at arrival. */
    record Completion(Outcome outcome, long micros, long appliedIndex, boolean byLeader) {}

    private final Method method;
    private final LoggedCommand command;
    private final Text text;

    /** How many more requests the caller sends, each in the callback of the previous one. */
    private final int followUps;

    private GroupMember member;
    private Arrival arrival;

    private Optional<GroupEntry> entry = Optional.empty();
    private long index;
    private int position;
    private Runnable onAccepted = () -> {};
    private boolean wasRejected;
    private boolean isReplaced;

    private Optional<Completion> completion = Optional.empty();

    ServiceRequest(Method method, LoggedCommand command, Text text, int followUps) {
        this.method = method;
        this.command = command;
        this.text = text;
        this.followUps = followUps;
    }

    /** Records that the caller passes the request to the service of {@code receiver} now. */
    void recordSent(GroupMember receiver, long nowMicros) {
        member = receiver;
        long committed = member.group().committedIndex();
        Optional<Address> leader = member.status().leader();
        arrival = new Arrival(nowMicros, committed, member.isLeader(), leader, member.leadershipsLost());
    }

    /** Records that Raft has accepted an entry at {@code newIndex}, with the command at {@code newPosition}. */
    void accepted(GroupEntry newEntry, long newIndex, int newPosition) {
        position = newPosition;
        entry = Optional.of(newEntry);
        index = newIndex;
        onAccepted.run();
    }

    /** Runs {@code action} when the request gets its {@link #index}, which may be in a later event. */
    void onAccepted(Runnable action) {
        onAccepted = action;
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
    void complete(Outcome outcome, long nowMicros) {
        if (completion.isPresent()) {
            Outcome first = completion.get().outcome();
            throw CallbackFailure.of(Text.of("kv-spec.second-outcome", text, describe(first), describe(outcome)));
        }
        completion = Optional.of(new Completion(outcome, nowMicros, member.appliedIndex(), member.isLeader()));
    }

    /** Does not throw if the outcome is invalid, because describing it must not change the run. */
    Text describe(Outcome outcome) {
        try {
            return ServiceJudge.describe(command.command().getOperation(), outcome);
        } catch (RuntimeException e) {
            return Text.verbatim(outcome == null ? "null" : "?");
        }
    }

    public Method method() {
        return method;
    }

    public LoggedCommand command() {
        return command;
    }

    Text text() {
        return text;
    }

    int followUps() {
        return followUps;
    }

    GroupMember member() {
        return member;
    }

    Arrival arrival() {
        return arrival;
    }

    /** Whether the member has lost its leadership since it received the request. */
    boolean hasLostLeadership() {
        return member.leadershipsLost() > arrival.leadershipsLost();
    }

    /** The log entry that the member has proposed for this request. */
    Optional<GroupEntry> entry() {
        return entry;
    }

    /** The index of {@link #entry}. */
    long index() {
        return index;
    }

    /** The position of the command among those of {@link #entry}. */
    int position() {
        return position;
    }

    /** Whether the service has neither completed the request nor passed its command to Raft. */
    boolean isUnproposed() {
        return completion.isEmpty() && entry.isEmpty() && !wasRejected;
    }

    boolean wasRejected() {
        return wasRejected;
    }

    boolean isReplaced() {
        return isReplaced;
    }

    Optional<Completion> completion() {
        return completion;
    }
}
