// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ServiceRequest.Method;
import io.multiraft.grader.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Outcome;
import io.multiraft.service.ServiceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Compares the replicated service under test with {@link ServiceSpecification}: the outcomes of all requests, when they
 * complete, the data of each member, and the compaction of the log.
 *
 * <p>Comments such as "2A 3" refer to the rules in the handouts, here to rule 3 of step 2A. These rules leave some
 * things open. A member may answer a duplicate from the session or through the log. A deposed leader may complete its
 * requests immediately, or wait until it knows what was committed in their place.
 */
final class ServiceJudge {
    /** One millisecond. All times are in microseconds. */
    private static final long MILLI = 1_000;

    /** A request must complete within this time after its outcome is known. */
    static final long REPLY_DELAY = 20 * MILLI;

    /** A request may time out this much later than its timeout says. */
    static final long TIMEOUT_TOLERANCE = 1_000 * MILLI;

    /** The applied commands in the log may take up to this many times {@code compactAfterBytes}. */
    static final long MAX_LOG_RATIO = 8;

    private final Simulation simulation;
    private final ServiceSpecification specification;
    private final ServiceOptions options;
    private final boolean hasDuplicates;
    private final List<KvCommand> inspections;
    private final List<ServiceRequest> requests = new ArrayList<>();

    /**
     * Creates a judge.
     *
     * @param hasDuplicates whether commands can arrive several times
     * @param inspections a Get for each key that the test uses
     */
    ServiceJudge(
            Simulation simulation,
            ServiceSpecification specification,
            ServiceOptions options,
            boolean hasDuplicates,
            List<KvCommand> inspections) {
        this.simulation = simulation;
        this.specification = specification;
        this.options = options;
        this.hasDuplicates = hasDuplicates;
        this.inspections = inspections;
    }

    // ==== Requests ===================================================================================================

    /** Watches a request until it has an outcome. */
    void watch(ServiceRequest request) {
        requests.add(request);
    }

    /** Requests to a member that crashes get no outcome. */
    void forgetRequestsTo(GroupMember crashed) {
        requests.removeIf(request -> request.member() == crashed);
    }

    /** Whether all requests whose outcome is known have completed. */
    boolean isSettled() {
        return requests.stream().noneMatch(this::isDue);
    }

    /** Whether the service must complete the request now. */
    private boolean isDue(ServiceRequest request) {
        return request.outcome().isEmpty() && (isDecided(request) || hasTimedOut(request));
    }

    private boolean hasTimedOut(ServiceRequest request) {
        return simulation.nowMicros() - request.sentMicros() > requestTimeout() + TIMEOUT_TOLERANCE;
    }

    private long requestTimeout() {
        return options.requestTimeout().toNanos() / 1_000;
    }

    /** Whether the service has everything that it needs to complete the request. */
    private static boolean isDecided(ServiceRequest request) {
        GroupMember member = request.member();
        if (!request.wasSentToLeader() || request.wasRejected()) {
            return true; // 2A 3 and 4
        }
        if (request.entry().isPresent()) {
            return member.appliedIndex() >= request.index() && !request.isReplaced(); // 2A 2, 5 and 6, 2C 7
        }
        return request.method() == Method.READ && !member.hasPendingReadIndex(); // 2D 5
    }

    /** Judges all new outcomes, and returns them in words. */
    List<String> judgeOutcomes() {
        List<String> outcomes = new ArrayList<>();
        for (ServiceRequest request : requests) {
            Violation.unless(!isDue(request), Property.LIVENESS, () -> describeOverdue(request));
            if (request.outcome().isPresent() && !request.isJudged()) {
                request.setJudged();
                Outcome outcome = request.outcome().get();
                judge(request, outcome);
                outcomes.add("The outcome of " + request.text() + " is " + describe(request, outcome) + ".");
            }
        }
        requests.removeIf(ServiceRequest::isJudged);
        return outcomes;
    }

    private String describeOverdue(ServiceRequest request) {
        String member = request.member().address().text();
        if (!isDecided(request)) {
            return member + " must complete " + request.text() + " with TimedOut, because "
                    + (simulation.nowMicros() - request.sentMicros()) / MILLI
                    + " ms have passed since it arrived, and requestTimeout is "
                    + requestTimeout() / MILLI + " ms";
        }
        String reason;
        if (!request.wasSentToLeader()) {
            reason = "it is not the leader";
        } else if (request.wasRejected()) {
            reason = "Raft has rejected the command";
        } else if (request.entry().isPresent()) {
            reason = "index " + request.index() + ", at which Raft had accepted its command, is applied";
        } else {
            reason = "no call of Raft.readIndex is pending, and no read index remains to be applied";
        }
        return member + " must complete " + request.text() + ", because " + reason + ". But " + REPLY_DELAY / MILLI
                + " ms later there is still no outcome";
    }

    private void judge(ServiceRequest request, Outcome outcome) {
        if (outcome instanceof Outcome.NotLeader notLeader) {
            judgeNotLeader(request, notLeader);
        } else if (outcome instanceof Outcome.TimedOut) {
            long waited = request.completedMicros() - request.sentMicros();
            Violation.unless(
                    waited >= requestTimeout() - MILLI,
                    Property.LIVENESS,
                    () -> "The outcome of " + request.text() + " is TimedOut after only " + waited / MILLI
                            + " ms. requestTimeout is " + requestTimeout() / MILLI + " ms");
        } else if (outcome instanceof Outcome.TooLarge tooLarge) {
            int limit = options.raft().maxCommandBytes();
            int size = request.command().command().getSerializedSize();
            Violation.unless(
                    size > limit && tooLarge.limitBytes() == limit,
                    Property.SIZE_BUDGET,
                    () -> "The outcome of " + request.text() + " is " + describe(request, outcome)
                            + ", but the command has " + size + " bytes, and maxCommandBytes is " + limit);
        } else {
            judgeResult(request, outcome);
        }
    }

    /** 2A 2 and 3: only a server that is not the leader, or has lost its leadership, returns NotLeader. */
    private static void judgeNotLeader(ServiceRequest request, Outcome.NotLeader outcome) {
        String member = request.member().address().text();
        Violation.unless(
                !request.wasSentToLeader() || request.hasLostLeadership(),
                Property.LIVENESS,
                () -> "The outcome of " + request.text() + " is NotLeader, but " + member
                        + " has been the leader since it received this request");
        Optional<String> hint = outcome.leaderHint().map(Object::toString);
        Optional<String> known = request.leaderHint().map(Object::toString);
        Violation.unless(
                !hint.equals(Optional.of(member)) || request.wasCompletedByLeader(),
                Property.RPC_BUDGET,
                () -> member + " completes " + request.text()
                        + " with NotLeader and names itself as the leader, although it is not the leader");
        Violation.unless(
                request.wasSentToLeader() || known.isEmpty() || hint.equals(known),
                Property.RPC_BUDGET,
                () -> member + " knows that " + known.orElseThrow() + " is the leader, but completes " + request.text()
                        + " with NotLeader and "
                        + hint.map(name -> "names " + name).orElse("names no leader"));
    }

    private void judgeResult(ServiceRequest request, Outcome outcome) {
        List<Outcome> permitted = permittedResults(request);
        if (permitted.stream().anyMatch(each -> isSame(request, each, outcome))) {
            return;
        }
        String facts = "The outcome of " + request.text() + " is " + describe(request, outcome) + ", but "
                + (permitted.isEmpty()
                        ? (request.method() == Method.READ && request.entry().isEmpty()
                                ? "the read must wait until index " + request.commitIndexWhenSent() + " is applied"
                                : "no applied entry contained this command")
                        : permitted.stream()
                                .map(each -> describe(request, each))
                                .distinct()
                                .collect(Collectors.joining(" or ", "it must be ", "")))
                + ". " + request.member().address() + " had applied " + entriesUpTo(request.appliedAtCompletion());
        throw hasDuplicates
                ? new Violation(Property.EXACTLY_ONCE, Property.LINEARIZABILITY, facts)
                : new Violation(Property.LINEARIZABILITY, Property.EXACTLY_ONCE, facts);
    }

    private static String entriesUpTo(long index) {
        return index == 0 ? "no entry" : "the entries up to index " + index;
    }

    /** All results that are correct, depending on what the member had applied when the request completed. */
    private List<Outcome> permittedResults(ServiceRequest request) {
        GroupMember member = request.member();
        ScriptedRaftGroup group = member.group();
        LoggedCommand command = request.command();
        long applied = request.appliedAtCompletion();
        List<Outcome> permitted = new ArrayList<>();
        boolean isApplied = request.entry().isPresent()
                && request.index() <= applied
                && group.entry(request.index()) == request.entry().get();
        if (isApplied) {
            return List.of(group.execution(request.index()).outcome());
        }
        specification.duplicate(group.state(applied), command).ifPresent(permitted::add);
        for (long index = 1; index <= applied; index++) {
            if (group.entry(index).command().equals(Optional.of(command))) {
                permitted.add(group.execution(index).outcome());
            }
        }
        // 2D 5 and 7: a read returns a state that contains everything that was committed when it arrived
        boolean isRead = request.method() == Method.READ && request.entry().isEmpty();
        for (long index = request.commitIndexWhenSent(); isRead && index <= applied; index++) {
            permitted.add(specification.read(group.state(index), command.command()));
        }
        return permitted;
    }

    private static boolean isSame(ServiceRequest request, Outcome expected, Outcome actual) {
        if (expected instanceof Outcome.Replied expectedReply && actual instanceof Outcome.Replied actualReply) {
            return reply(request, expectedReply).equals(reply(request, actualReply));
        }
        return expected.equals(actual);
    }

    private static KvReply reply(ServiceRequest request, Outcome.Replied replied) {
        Operation operation = request.command().command().getOperation();
        return ServiceSpecification.relevantFields(operation, decode(replied.reply()));
    }

    private static KvReply decode(ByteString reply) {
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(Property.PROTOCOL, "The store's reply is not an encoded KvReply: " + reply);
        }
    }

    private static String describe(ServiceRequest request, Outcome outcome) {
        if (outcome instanceof Outcome.NotLeader notLeader) {
            return "NotLeader"
                    + notLeader
                            .leaderHint()
                            .map(hint -> " with " + hint + " as the leader")
                            .orElse(" without the leader's address");
        }
        if (outcome instanceof Outcome.TooLarge tooLarge) {
            return "TooLarge with the limit " + tooLarge.limitBytes();
        }
        if (!(outcome instanceof Outcome.Replied replied)) {
            return outcome.getClass().getSimpleName();
        }
        KvReply reply = reply(request, replied);
        boolean hasValue =
                request.command().command().getOperation() == Operation.GET && reply.getError() == ErrorCode.OK;
        if (hasValue) {
            return "the value " + FieldText.of(reply.getValue());
        }
        return reply.getError() + (reply.getLimitBytes() == 0 ? "" : " with the limit " + reply.getLimitBytes());
    }

    // ==== Members ====================================================================================================

    /** Compares the data of a member with the specification, in a {@code situation} such as "has restarted". */
    void inspect(ServiceNode node, GroupMember member, String situation, Property property) {
        ServiceState expected = member.group().state(member.appliedIndex());
        for (KvCommand get : inspections) {
            KvReply actual = ServiceSpecification.relevantFields(Operation.GET, decode(node.inspect(get)));
            KvReply correct = ServiceSpecification.relevantFields(
                    Operation.GET, decode(((Outcome.Replied) specification.read(expected, get)).reply()));
            Violation.unless(
                    actual.equals(correct),
                    property,
                    property == Property.EXACTLY_ONCE ? Property.LINEARIZABILITY : Property.EXACTLY_ONCE,
                    () -> member.address() + " " + situation + ", and has applied " + entriesUpTo(member.appliedIndex())
                            + ". Then the key " + FieldText.of(get.getKey()) + " must have "
                            + describeValue(correct) + ", but a Get finds " + describeValue(actual));
        }
        Violation.unless(
                node.mistakes().isEmpty(),
                property,
                () -> member.address() + " " + situation + ". It "
                        + node.mistakes().get(0));
        if (hasDuplicates) {
            inspectSessions(node, member, expected);
        }
    }

    /** 2B 8 to 11: each scope contains one session for each client that has executed a command there. */
    private void inspectSessions(ServiceNode node, GroupMember member, ServiceState expected) {
        for (long scope : specification.scopes()) {
            long correct = expected.sessions().keySet().stream()
                    .filter(key -> key.scope() == scope)
                    .count();
            long actual = node.countSessions(scope);
            Violation.unless(
                    actual == correct,
                    Property.EXACTLY_ONCE,
                    () -> member.address() + " has applied " + entriesUpTo(member.appliedIndex()) + ". Then scope "
                            + scope + " must have " + Quantity.of(correct, "client session") + ", but a scan returns "
                            + actual);
        }
    }

    private static String describeValue(KvReply reply) {
        return reply.getError() == ErrorCode.OK
                ? "the value " + FieldText.of(reply.getValue())
                : "no value (" + reply.getError() + ")";
    }

    /** 2C 3 and 4: each server compacts its log, but not more often than necessary. */
    void checkCompaction(GroupMember member) {
        long limit = options.compactAfterBytes();
        Violation.unless(
                member.bytesSinceCompaction() <= MAX_LOG_RATIO * limit,
                Property.SIZE_BUDGET,
                () -> member.address() + " has applied " + member.bytesSinceCompaction()
                        + " bytes of commands that are still in its log. The limit is " + MAX_LOG_RATIO * limit
                        + " bytes, " + MAX_LOG_RATIO + " times compactAfterBytes");
        Violation.unless(
                member.compactions() <= 2 + 4 * member.bytesSinceStart() / limit,
                Property.RPC_BUDGET,
                () -> member.address() + " has compacted its log " + member.compactions()
                        + " times since its start, but has applied only " + member.bytesSinceStart()
                        + " bytes of entries. compactAfterBytes is " + limit);
    }
}
