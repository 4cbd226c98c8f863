// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.lab2.spec.ServiceRequest.Completion;
import io.multiraft.grader.lab2.spec.ServiceRequest.Method;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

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

    /** A server may compact its log this much later than it should, for example when a timer fires. */
    static final long COMPACTION_DELAY = 1_000 * MILLI;

    /** How many entries a leader may propose in each term for purposes of its own. */
    private static final long OWN_ENTRIES_PER_TERM = 2;

    /** An entry may be twice as large as its command, plus this many bytes. */
    private static final long ENTRY_OVERHEAD_BYTES = 200;

    private final Simulation simulation;
    private final ServiceSpecification specification;
    private final ServiceOptions options;
    private final boolean hasDuplicates;
    private final List<KvCommand> inspections;
    private final List<ServiceRequest> requests = new ArrayList<>();

    /** The last write whose result the store has returned as not recorded. */
    private Optional<Operation> unrecorded = Optional.empty();

    /** Whether a command has arrived while the same one was pending. */
    private boolean hasEarlyDuplicate;

    private long lastArrivalMicros;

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

    /** Wraps the store under test, so that a missing session is not blamed on the service if the store has caused it. */
    Application<KvCommand> observe(Application<KvCommand> store) {
        return new StoreWrapper(store) {
            @Override
            public ExecutionResult execute(KvCommand command, State state) {
                ExecutionResult result = super.execute(command, state);
                if (result != null && !result.isRecorded() && command.getOperation() != Operation.GET) {
                    unrecorded = Optional.of(command.getOperation());
                }
                return result;
            }
        };
    }

    private Text describeUnrecorded() {
        return unrecorded
                .map(operation -> Text.of("kv-spec.store-does-not-record", operation))
                .orElse(Text.EMPTY);
    }

    // ==== Requests ===================================================================================================

    /** Watches a request until it has an outcome. */
    void watch(ServiceRequest request) {
        hasEarlyDuplicate |= request.command().sequence() != 0
                && requests.stream().anyMatch(pending -> pending.command().equals(request.command()));
        requests.add(request);
        lastArrivalMicros = simulation.nowMicros();
    }

    /** Waits until the service has done what is due. A request that a callback sends meanwhile gets the full time. */
    void awaitSettled(BooleanSupplier hasActed) {
        long start = simulation.nowMicros();
        while (!simulation.runUntil(start + REPLY_DELAY, () -> hasActed.getAsBoolean() && isSettled())
                && lastArrivalMicros > start) {
            start = lastArrivalMicros;
        }
    }

    /** Requests to a member that crashes get no outcome. */
    void forgetRequestsTo(GroupMember crashed) {
        requests.removeIf(request -> request.member() == crashed);
    }

    /** Whether all requests whose outcome is known have completed, and the other commands have been proposed. */
    private boolean isSettled() {
        return requests.stream()
                .noneMatch(each -> isDue(each) || (each.isUnproposed() && each.method() != Method.READ));
    }

    /** Whether the service must complete the request now. */
    private boolean isDue(ServiceRequest request) {
        return request.completion().isEmpty() && (isDecided(request) || hasTimedOut(request));
    }

    private boolean hasTimedOut(ServiceRequest request) {
        return simulation.nowMicros() - request.arrival().micros() > requestTimeout() + TIMEOUT_TOLERANCE;
    }

    private long requestTimeout() {
        return options.requestTimeout().toNanos() / 1_000;
    }

    /** Whether the service has everything that it needs to complete the request. */
    private static boolean isDecided(ServiceRequest request) {
        GroupMember member = request.member();
        if (request.entry().isPresent()) {
            return member.appliedIndex() >= request.index() && !request.isReplaced(); // 2A 2, 5 and 6, 2C 7
        }
        if (!request.arrival().atLeader() || request.wasRejected()) {
            return true; // 2A 3 and 4
        }
        return request.method() == Method.READ && !member.hasPendingReadIndex(); // 2D 5
    }

    /** Judges all new outcomes, and describes them. */
    List<Text> judgeOutcomes() {
        List<Text> outcomes = new ArrayList<>();
        for (ServiceRequest request : requests) {
            require(!isDue(request), LIVENESS, () -> describeOverdue(request));
            request.completion().ifPresent(completion -> {
                judge(request, completion);
                outcomes.add(Text.of("kv-spec.outcome", request.text(), describe(request, completion.outcome())));
            });
        }
        requests.removeIf(request -> request.completion().isPresent());
        return outcomes;
    }

    private Text describeOverdue(ServiceRequest request) {
        String member = request.member().address().text();
        if (!isDecided(request)) {
            long age = simulation.nowMicros() - request.arrival().micros();
            return Text.of("kv-spec.no-timeout", member, request.text(), age / MILLI, requestTimeout() / MILLI);
        }
        Text reason = Text.of("kv-spec.due-read");
        if (request.entry().isPresent()) {
            reason = Text.of("kv-spec.due-applied", request.index()).breaking(rulesOfCompletion(request));
        } else if (!request.arrival().atLeader()) {
            reason = Text.of("kv-spec.due-not-leader");
        } else if (request.wasRejected()) {
            reason = Text.of("kv-spec.due-rejected");
        }
        return Text.of("kv-spec.no-outcome", member, request.text(), reason, REPLY_DELAY / MILLI);
    }

    /** The rules by which a request must complete when its index is applied. */
    private static String[] rulesOfCompletion(ServiceRequest request) {
        if (request.member().hasInstalled(request.index())) {
            return new String[] {"2C.7"};
        }
        return new String[] {"2A.1", isApplied(request, request.index()) ? "2A.6" : "2A.2"};
    }

    private void judge(ServiceRequest request, Completion completion) {
        Outcome outcome = completion.outcome();
        if (outcome instanceof Outcome.NotLeader notLeader) {
            judgeNotLeader(request, notLeader, completion.byLeader());
        } else if (outcome instanceof Outcome.TimedOut) {
            long waited = completion.micros() - request.arrival().micros();
            require(
                    waited >= requestTimeout() - MILLI
                            || request.hasLostLeadership(), // like NotLeader, it promises nothing
                    LIVENESS,
                    () -> Text.of(
                            "kv-spec.early-timeout",
                            request.text(),
                            waited / MILLI,
                            requestTimeout() / MILLI,
                            request.member().address()));
        } else if (outcome instanceof Outcome.TooLarge tooLarge) {
            int limit = options.raft().maxCommandBytes();
            int size = request.command().command().getSerializedSize();
            require(
                    size > limit && tooLarge.limitBytes() == limit,
                    PROTOCOL,
                    SIZE_BUDGET,
                    () -> Text.of(
                            "kv-spec.wrong-too-large",
                            request.text(),
                            describe(request, outcome),
                            size,
                            limit,
                            request.member().address()));
        } else {
            judgeResult(request, outcome, completion.appliedIndex());
        }
    }

    /** 2A 2 and 3: only a server that is not the leader, or has lost its leadership, returns NotLeader. */
    private static void judgeNotLeader(ServiceRequest request, Outcome.NotLeader outcome, boolean isLeader) {
        String member = request.member().address().text();
        require(
                !request.arrival().atLeader() || request.hasLostLeadership(),
                LIVENESS,
                () -> Text.of("kv-spec.leader-says-not-leader", request.text(), member));
        Optional<String> hint = outcome.leaderHint().map(Object::toString);
        Optional<String> known = request.arrival().leader().map(Object::toString);
        Efficiency.require(
                !hint.equals(Optional.of(member)) || isLeader,
                PROTOCOL,
                RPC_BUDGET,
                () -> Text.of("kv-spec.hint-names-itself", member, request.text())
                        .breaking(request.arrival().atLeader() ? "2A.2" : "2A.3", "2D.4"));
        Efficiency.require(
                request.arrival().atLeader() || known.isEmpty() || hint.equals(known),
                RPC_BUDGET,
                () -> hint.isPresent()
                        ? Text.of("kv-spec.wrong-hint", member, known.get(), request.text(), hint.get())
                        : Text.of("kv-spec.no-hint", member, known.get(), request.text()));
    }

    private void judgeResult(ServiceRequest request, Outcome outcome, long applied) {
        List<Outcome> permitted = permittedResults(request, applied);
        if (permitted.stream()
                .anyMatch(each -> isSame(request.command().command().getOperation(), each, outcome))) {
            return;
        }
        Address server = request.member().address();
        Text actual = describe(request, outcome);
        boolean isDirectRead =
                request.method() == Method.READ && request.entry().isEmpty();
        if (permitted.isEmpty() && isDirectRead) {
            long index = request.arrival().commitIndex();
            Text demand = request.arrival().atLeader()
                    ? Text.of("kv-spec.read-too-early", index)
                    : Text.of("kv-spec.follower-read-too-early", index);
            Text facts = Text.of("kv-spec.early-outcome", request.text(), actual, demand, server, applied);
            throw earlyRead(request, outcome, facts.asSentence());
        }
        Text facts = permitted.isEmpty()
                ? Text.of(
                        "kv-spec.early-outcome",
                        request.text(),
                        actual,
                        Text.of("kv-spec.command-not-applied"),
                        server,
                        applied)
                : Text.of(
                                "kv-spec.wrong-outcome",
                                request.text(),
                                actual,
                                mustBe(request, permitted),
                                server,
                                applied,
                                lastScopeChange(request.member()))
                        .breaking(rulesOfOutcome(request, applied));
        Text explained =
                Text.sentences(facts.asSentence(), logOf(request.member()).replacementOf(request));
        throw hasDuplicates && request.method() != Method.READ
                ? new Violation(EXACTLY_ONCE, LINEARIZABILITY, explained)
                : new Violation(LINEARIZABILITY, EXACTLY_ONCE, explained);
    }

    private static Text mustBe(ServiceRequest request, List<Outcome> permitted) {
        List<Text> outcomes = permitted.stream()
                .map(each -> describe(request, each))
                .distinct()
                .toList();
        return Text.of("kv-spec.must-be", Text.join("text.join.or", outcomes));
    }

    /** Without an entry of its own, a request is a read, or a duplicate that is answered from the session. */
    private String[] rulesOfOutcome(ServiceRequest request, long applied) {
        LogFacts log = logOf(request.member());
        if (isApplied(request, applied)) {
            return log.rulesOfOutcome(request);
        }
        return request.method() == Method.READ
                ? log.rules(request.member(), "2D.5", "2D.store-read")
                : log.rules(request.member(), "2B.1");
    }

    private LogFacts logOf(GroupMember member) {
        return new LogFacts(member.group(), specification);
    }

    /** A read that has not waited for all committed entries may still have the right result. */
    private Violation earlyRead(ServiceRequest request, Outcome outcome, Text facts) {
        ServiceState committed =
                request.member().group().state(request.arrival().commitIndex());
        Outcome correct = specification.read(committed, request.command().command());
        return isSame(Operation.GET, correct, outcome)
                ? new Violation(PROTOCOL, LINEARIZABILITY, facts)
                : new Violation(
                        LINEARIZABILITY,
                        EXACTLY_ONCE,
                        Text.sentences(facts, Text.of("kv-spec.read-is-stale", describe(request, correct))));
    }

    /** For the choice of a hint: the last change of a scope that the member has applied. */
    private static String lastScopeChange(GroupMember member) {
        return member.group().committed().stream()
                .limit(member.appliedIndex())
                .flatMap(entry -> entry.commands().stream().map(LoggedCommand::command))
                .filter(ScopedStore::changesScope)
                .map(command -> ScopedStore.change(command).name())
                .reduce("NONE", (earlier, later) -> later);
    }

    /** Whether the request's own entry is among the first {@code applied} ones. */
    private static boolean isApplied(ServiceRequest request, long applied) {
        return request.entry().isPresent()
                && request.index() <= applied
                && request.member().group().entry(request.index())
                        == request.entry().get();
    }

    /** All results that are correct, depending on what the member had applied when the request completed. */
    private List<Outcome> permittedResults(ServiceRequest request, long applied) {
        GroupMember member = request.member();
        ScriptedRaftGroup group = member.group();
        LoggedCommand command = request.command();
        List<Outcome> permitted = new ArrayList<>();
        if (isApplied(request, applied)) {
            return List.of(
                    group.executions(request.index()).get(request.position()).outcome());
        }
        specification.duplicate(group.state(applied), command).ifPresent(permitted::add);
        for (long index = 1; index <= applied; index++) {
            int position = group.entry(index).commands().indexOf(command);
            if (position >= 0) {
                permitted.add(group.executions(index).get(position).outcome());
            }
        }
        // 2D 5 and 7: a read returns a state that contains everything that was committed when it arrived
        boolean isRead = request.method() == Method.READ && request.entry().isEmpty();
        for (long index = request.arrival().commitIndex(); isRead && index <= applied; index++) {
            permitted.add(specification.read(group.state(index), command.command()));
        }
        return permitted;
    }

    /** Whether two outcomes are equal in everything that the handout specifies. */
    static boolean isSame(Operation operation, Outcome expected, Outcome actual) {
        if (expected instanceof Outcome.Replied expectedReply && actual instanceof Outcome.Replied actualReply) {
            return reply(operation, expectedReply).equals(reply(operation, actualReply));
        }
        return expected.equals(actual);
    }

    private static KvReply reply(Operation operation, Outcome.Replied replied) {
        return ServiceSpecification.relevantFields(operation, decode(replied.reply()));
    }

    static KvReply decode(ByteString reply) {
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(PROTOCOL, Text.of("kv-spec.reply-not-encoded", FieldText.describe(reply)));
        }
    }

    private static Text describe(ServiceRequest request, Outcome outcome) {
        return describe(request.command().command().getOperation(), outcome);
    }

    static Text describe(Operation operation, Outcome outcome) {
        if (outcome instanceof Outcome.NotLeader notLeader) {
            return notLeader
                    .leaderHint()
                    .map(hint -> Text.of("kv-spec.error-with-hint", "NotLeader", hint))
                    .orElse(Text.of("kv-spec.not-leader-without-hint"));
        }
        if (outcome instanceof Outcome.TooLarge tooLarge) {
            return Text.of("kv-spec.too-large", tooLarge.limitBytes());
        }
        if (!(outcome instanceof Outcome.Replied replied)) {
            return Text.verbatim(outcome.getClass().getSimpleName());
        }
        KvReply reply = reply(operation, replied);
        if (operation == Operation.GET && reply.getError() == ErrorCode.OK) {
            return describeValue(reply);
        }
        return reply.getLimitBytes() == 0
                ? Text.verbatim(reply.getError())
                : Text.of("kv-spec.error-with-limit", reply.getError(), reply.getLimitBytes());
    }

    // ==== Members ====================================================================================================

    /** Compares the data of a member with the specification, in a {@code situation} such as "has restarted". */
    void inspect(ServiceNode node, GroupMember member, Text situation, Property property) {
        Address server = member.address();
        ServiceState expected = member.group().state(member.appliedIndex());
        for (KvCommand get : inspections) {
            KvReply actual = ServiceSpecification.relevantFields(Operation.GET, decode(node.inspect(get)));
            KvReply correct = decode(((Outcome.Replied) specification.read(expected, get)).reply());
            require(actual.equals(correct), property, property == EXACTLY_ONCE ? LINEARIZABILITY : EXACTLY_ONCE, () -> {
                String key = FieldText.ofData(get.getKey());
                Text duplicate = logOf(member).duplicateWrite(get.getKey(), member.appliedIndex());
                String[] rules = duplicate.isEmpty()
                        ? logOf(member).rules(member, "2A.7", hasDuplicates ? "2B.1" : "2A.8")
                        : logOf(member).rules(member, hasEarlyDuplicate ? "2B.2" : "2B.1", "2B.1");
                Text facts = Text.of(
                                "kv-spec.wrong-state",
                                server,
                                situation,
                                member.appliedIndex(),
                                key,
                                describeValue(correct),
                                describeValue(actual),
                                lastScopeChange(member))
                        .breaking(rules);
                return duplicate.isEmpty()
                        ? facts
                        : Text.sentences(
                                facts.asSentence(),
                                duplicate,
                                hasEarlyDuplicate ? Text.of("kv-spec.early-duplicate") : Text.EMPTY,
                                describeUnrecorded());
            });
        }
        if (!node.mistakes().isEmpty()) {
            Text context = Text.of("kv-spec.situation", server, situation);
            throw new Violation(property, Text.sentences(node.mistakes().get(0).asSentence(), context));
        }
    }

    /** 2B 8 to 11: each scope contains one session for each client that has executed a command there. */
    void countSessions(ServiceNode node, GroupMember member) {
        ServiceState expected = member.group().state(member.appliedIndex());
        for (long scope : specification.scopes()) {
            long correct = expected.sessions().keySet().stream()
                    .filter(key -> key.scope() == scope)
                    .count();
            long actual = node.countSessions(scope);
            if (actual != correct) {
                Text facts = Text.of(
                                "kv-spec.wrong-session-count",
                                member.address(),
                                member.appliedIndex(),
                                scope,
                                correct,
                                actual,
                                lastScopeChange(member))
                        .breaking(logOf(member).rules(member, "2B.8", actual > correct ? "2B.7" : "2B.1"))
                        .asSentence();
                throw actual > correct
                        ? new Violation(PROTOCOL, EXACTLY_ONCE, facts)
                        : new Violation(EXACTLY_ONCE, Text.sentences(facts, describeUnrecorded()));
            }
        }
    }

    private static Text describeValue(KvReply reply) {
        return reply.getError() == ErrorCode.OK
                ? Text.of("kv-spec.value", FieldText.ofData(reply.getValue()))
                : Text.of("kv-spec.no-value", reply.getError());
    }

    /** 2A 6: a request adds at most one entry to the log, which is not much larger than its command. */
    void checkProposals(GroupMember member) {
        ProposalTracker proposals = member.proposals();
        long maxEntries = proposals.requests() + OWN_ENTRIES_PER_TERM * member.termsLed();
        Efficiency.require(
                proposals.entries() <= maxEntries,
                SIZE_BUDGET,
                () -> Text.of(
                        "kv-spec.too-many-entries",
                        member.address(),
                        proposals.entries(),
                        proposals.requests(),
                        maxEntries));
        long maxBytes = 2 * proposals.commandBytes() + ENTRY_OVERHEAD_BYTES * maxEntries;
        Efficiency.require(
                proposals.entryBytes() <= maxBytes,
                SIZE_BUDGET,
                () -> Text.of(
                        "kv-spec.entries-too-large",
                        member.address(),
                        proposals.entryBytes(),
                        proposals.commandBytes(),
                        maxBytes));
    }

    /** Whether the member must compact its log. */
    boolean isLogTooLong(GroupMember member) {
        return member.bytesSinceCompaction() > MAX_LOG_RATIO * options.compactAfterBytes();
    }

    /** 2C 3 and 4: each server compacts its log, but not more often than necessary. */
    void checkCompaction(GroupMember member) {
        long limit = options.compactAfterBytes();
        long kept = member.bytesSinceCompaction();
        long applied = member.bytesSinceStart();
        Efficiency.require(
                !isLogTooLong(member),
                SIZE_BUDGET,
                () -> Text.of(
                        "kv-spec.log-not-compacted", member.address(), kept, MAX_LOG_RATIO * limit, MAX_LOG_RATIO));
        Efficiency.require(
                member.compactions() <= 2 + 4 * applied / limit,
                PROTOCOL,
                RPC_BUDGET,
                () -> Text.of("kv-spec.compacted-too-often", member.address(), member.compactions(), applied, limit));
    }
}
