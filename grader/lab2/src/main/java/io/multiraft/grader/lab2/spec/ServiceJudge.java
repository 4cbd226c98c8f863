// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.lab2.spec.ServiceLimits.COMPACTIONS_PER_INTERVAL;
import static io.multiraft.grader.lab2.spec.ServiceLimits.COMPACTIONS_PER_START;
import static io.multiraft.grader.lab2.spec.ServiceLimits.LOG_RATIO;
import static io.multiraft.grader.lab2.spec.ServiceLimits.REPLY_DELAY;
import static io.multiraft.grader.lab2.spec.ServiceLimits.TIMEOUT_DELAY;
import static io.multiraft.grader.lab2.spec.ServiceState.Part.DUPLICATES;
import static io.multiraft.grader.lab2.spec.ServiceState.Part.SESSION_COUNT;
import static io.multiraft.grader.lab2.spec.ServiceState.Part.VALUES;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab2.spec.ServiceRequest.Completion;
import io.multiraft.grader.lab2.spec.ServiceRequest.Method;
import io.multiraft.grader.lab2.spec.ServiceSpecification.Execution;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.service.Outcome;
import io.multiraft.service.ServiceOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Compares the replicated service under test with {@link ServiceSpecification}: the outcomes of all requests, when they
 * complete, the data of each member, and the compaction of the log.
 *
 * <p>The rules leave some things open. A member may answer a duplicate from the session or through the log. A deposed
 * leader may complete its requests immediately, or wait until it knows what was committed in their place.
 */
final class ServiceJudge {

    /** A server may compact its log this much later than it should, for example when a timer fires. */
    static final long COMPACTION_DELAY = 1_000 * MILLI;

    /** No request waits this long, so only the age of a session can matter then. */
    private static final long LONG_WAIT = 60_000 * MILLI;

    /** How many entries a leader may propose in each term for purposes of its own. */
    private static final Limit OWN_ENTRIES_PER_TERM = new Limit("2A.6", 2);

    /** An entry may be this many times as large as its command, plus {@link #ENTRY_OVERHEAD_BYTES}. */
    private static final Limit ENTRY_SIZE_FACTOR = new Limit("2A.6", 2);

    private static final Limit ENTRY_OVERHEAD_BYTES = new Limit("2A.6", 200);

    private final Simulation simulation;
    private final ServiceSpecification specification;
    private final ServiceOptions options;
    private final ServiceTestProfile profile;
    private final List<KvCommand> inspections;
    private final List<ServiceRequest> requests = new ArrayList<>();

    private final Map<GroupMember, ObservedStore> stores = new HashMap<>();

    /** Whether a command has arrived while the same one was pending. */
    private boolean hasEarlyDuplicate;

    private long lastArrivalMicros;

    /**
     * Creates a judge.
     *
     * @param inspections a Get for each key that the test uses
     */
    ServiceJudge(
            Simulation simulation,
            ServiceSpecification specification,
            ServiceOptions options,
            ServiceTestProfile profile,
            List<KvCommand> inspections) {
        this.simulation = simulation;
        this.specification = specification;
        this.options = options;
        this.profile = profile;
        this.inspections = inspections;
    }

    /** The application to pass to the service of {@code member}, which is starting. */
    Application<KvCommand> observe(Application<KvCommand> application, GroupMember member, Consumer<Text> onEvent) {
        stores.put(member, new ObservedStore(application, member, onEvent));
        return stores.get(member);
    }

    /** The rules for a result that the specification demands by {@code rules}, if the right commands were executed. */
    private String[] rulesOfResult(GroupMember member, String... rules) {
        List<KvCommand> expected = member.group().writes(member.appliedIndex());
        List<KvCommand> executed = stores.get(member).writes();
        if (executed.equals(expected)) {
            return member.rulesOfState(rules);
        } else if (profile.hasDuplicates()) {
            return rulesOfDuplicates(member);
        }
        ServiceState state = member.group().state(member.appliedIndex());
        return state.isUsual(VALUES)
                ? member.rulesOfState(executed.size() < expected.size() ? "2A.7" : "2A.8")
                : member.rulesOfState(state.rulesOf(VALUES));
    }

    /** The rules for what only the sessions decide. Two of them are about time, which the specification does not know. */
    private String[] rulesOfDuplicates(GroupMember member) {
        ServiceState expected = member.group().state(member.appliedIndex());
        if (expected.isUsual(DUPLICATES) && simulation.nowMicros() > LONG_WAIT) {
            expected = expected.shapedBy("2B.4", DUPLICATES);
        } else if (expected.isUsual(DUPLICATES)
                && hasEarlyDuplicate
                && stores.get(member).findsSessionsOnArrival()) {
            expected = expected.shapedBy("2B.2", DUPLICATES);
        }
        return member.rulesOfState(expected.rulesOf(DUPLICATES));
    }

    /** Whether the rules of step 2D apply to {@code request}. A service may follow them in the tests of earlier steps. */
    private boolean isReadOfStep2D(ServiceRequest request) {
        return isDirectRead(request)
                && (profile.forbidsReadsInLog() || request.member().proposals().usesReadIndex());
    }

    private static boolean isDirectRead(ServiceRequest request) {
        return request.method() == Method.READ && request.entry().isEmpty();
    }

    /** The rule that demands {@code NotLeader} for {@code request}, now that its member is not the leader. */
    private String ruleOfNotLeader(ServiceRequest request) {
        if (isReadOfStep2D(request)) {
            return "2D.4";
        }
        return request.arrival().atLeader() ? "2A.2" : "2A.3";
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
        awaitSettled(simulation.nowMicros(), hasActed);
    }

    /** A callback can send a request at any moment, even at the end of a wait. That request gets the full time, too. */
    void awaitLatestRequest() {
        awaitSettled(lastArrivalMicros, () -> true);
    }

    private void awaitSettled(long sinceMicros, BooleanSupplier hasActed) {
        long start = sinceMicros;
        while (!simulation.runUntil(start + REPLY_DELAY.value(), () -> hasActed.getAsBoolean() && isSettled())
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
        return simulation.nowMicros() - request.arrival().micros() > requestTimeout() + TIMEOUT_DELAY.value();
    }

    private long requestTimeout() {
        return options.requestTimeout().toNanos() / 1_000;
    }

    /** Whether the service has everything that it needs to complete the request. */
    private static boolean isDecided(ServiceRequest request) {
        GroupMember member = request.member();
        if (request.entry().isPresent()) {
            return member.appliedIndex() >= request.index() && !request.isReplaced(); // 2A.2, 2A.5 and 2A.6, 2C.7
        }
        if (!request.arrival().atLeader() || request.wasRejected()) {
            return true; // 2A.3 and 2A.4
        }
        return request.method() == Method.READ && !member.hasPendingReadIndex(); // 2D.5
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
            Text facts = Text.of("kv-spec.no-timeout", member, request.text(), age / MILLI, requestTimeout() / MILLI);
            return request.hasLostLeadership()
                    ? facts.breaking(ruleOfNotLeader(request), "2A.1")
                    : facts.breaking("2A.1");
        }
        Text reason = Text.of("kv-spec.due-read").breaking(request.hasLostLeadership() ? "2D.4" : "2D.5");
        if (request.entry().isPresent()) {
            reason = Text.of("kv-spec.due-applied", request.index()).breaking(rulesOfCompletion(request));
        } else if (!request.arrival().atLeader()) {
            reason = Text.of("kv-spec.due-not-leader").breaking(ruleOfNotLeader(request));
        } else if (request.wasRejected()) {
            reason = Text.of("kv-spec.due-rejected");
        }
        return Text.of("kv-spec.no-outcome", member, request.text(), reason, REPLY_DELAY.value() / MILLI);
    }

    /** The rules by which a request must complete when its index is applied. */
    private static String[] rulesOfCompletion(ServiceRequest request) {
        if (request.member().hasInstalled(request.index())) {
            return new String[] {"2C.7"};
        }
        // a request that is lost looks like one that is late
        return request.hasLostLeadership() ? new String[] {"2A.2"} : new String[] {"2A.1", "2A.6"};
    }

    private void judge(ServiceRequest request, Completion completion) {
        Outcome outcome = completion.outcome();
        switch (outcome) {
            case Outcome.NotLeader notLeader -> judgeNotLeader(request, notLeader, completion.byLeader());
            case Outcome.TimedOut _ -> {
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
            }
            case Outcome.TooLarge tooLarge -> {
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
            }
            case null, default -> judgeResult(request, completion);
        }
    }

    /** 2A.2 and 2A.3: only a server that is not the leader, or has lost its leadership, returns NotLeader. */
    private void judgeNotLeader(ServiceRequest request, Outcome.NotLeader outcome, boolean isLeader) {
        String member = request.member().address().text();
        String ruleOfLeader = isApplied(request, request.member().appliedIndex()) ? "2A.5" : ruleOfNotLeader(request);
        require(
                !request.arrival().atLeader() || request.hasLostLeadership(),
                LIVENESS,
                () -> Text.of("kv-spec.leader-says-not-leader", request.text(), member)
                        .breaking(ruleOfLeader));
        Optional<String> hint = outcome.leaderHint().map(Object::toString);
        Optional<String> known = request.arrival().leader().map(Object::toString);
        Efficiency.require(
                !hint.equals(Optional.of(member)) || isLeader,
                PROTOCOL,
                RPC_BUDGET,
                () -> Text.of("kv-spec.hint-names-itself", member, request.text())
                        .breaking(ruleOfNotLeader(request)));
        Efficiency.require(
                request.arrival().atLeader() || known.isEmpty() || hint.equals(known),
                RPC_BUDGET,
                () -> hint.map(named -> Text.of("kv-spec.wrong-hint", member, known.get(), request.text(), named))
                        .orElse(Text.of("kv-spec.no-hint", member, known.get(), request.text()))
                        .breaking(ruleOfNotLeader(request)));
    }

    private void judgeResult(ServiceRequest request, Completion completion) {
        Outcome outcome = completion.outcome();
        long applied = completion.appliedIndex();
        if (outcome instanceof Outcome.Replied replied) {
            decode(replied.reply(), ruleOfEncoding(request));
        }
        List<Outcome> permitted = permittedResults(request, applied);
        if (permitted.stream()
                .anyMatch(each -> isSame(request.command().command().getOperation(), each, outcome))) {
            return;
        }
        Address server = request.member().address();
        Text actual = describe(request, outcome);
        Text facts = permitted.isEmpty()
                ? Text.of(
                        "kv-spec.early-outcome",
                        request.text(),
                        actual,
                        demandToWait(request, completion),
                        server,
                        applied)
                : Text.of("kv-spec.wrong-outcome", request.text(), actual, mustBe(request, permitted), server, applied)
                        .breaking(rulesOfOutcome(request, applied));
        if (permitted.isEmpty() && isDirectRead(request)) {
            throw earlyRead(request, outcome, facts.asSentence());
        }
        Text explained =
                Text.sentences(facts.asSentence(), request.member().group().replacementOf(request));
        throw profile.hasDuplicates() && request.method() != Method.READ
                ? new Violation(EXACTLY_ONCE, LINEARIZABILITY, explained)
                : new Violation(LINEARIZABILITY, EXACTLY_ONCE, explained);
    }

    /** The rule by which the reply to {@code request} is one that the store has encoded. */
    private String ruleOfEncoding(ServiceRequest request) {
        if (isReadOfStep2D(request)) {
            return "2D.store-read";
        }
        return isDuplicate(request, request.member().appliedIndex()) ? "2B.1" : "2A.operations";
    }

    /** Whether the outcome must come from the session, with or without an entry of the request's own. */
    private boolean isDuplicate(ServiceRequest request, long applied) {
        long before = isApplied(request, applied) ? request.index() - 1 : applied;
        return specification
                .duplicate(request.member().group().state(before), request.command())
                .isPresent();
    }

    /** Says what a request had to wait for. The event that has completed it instead decides the rule. */
    private Text demandToWait(ServiceRequest request, Completion completion) {
        boolean isTimeout = completion.micros() - request.arrival().micros() >= requestTimeout() - MILLI;
        if (!isDirectRead(request)) {
            Text demand = Text.of("kv-spec.command-not-applied");
            if (request.entry().isEmpty() && profile.hasDuplicates()) {
                return demand.breaking(rulesOfDuplicates(request.member()));
            } else if (request.member().hasInstalled(request.index())
                    && request.entry().isPresent()) {
                return demand.breaking("2C.7");
            } else if (request.hasLostLeadership() && completion.appliedIndex() < request.index()) {
                return demand.breaking("2A.2");
            }
            return demand.breaking(isTimeout ? "2A.1" : "2A.5");
        }
        long index = request.arrival().commitIndex();
        if (!request.arrival().atLeader()) {
            return Text.of("kv-spec.follower-read-too-early", index).breaking(ruleOfNotLeader(request));
        }
        Text demand = Text.of("kv-spec.read-too-early", index);
        if (!isReadOfStep2D(request)) {
            return demand.breaking("2A.5");
        } else if (request.hasLostLeadership()) {
            return demand.breaking("2D.4");
        } else if (isTimeout) {
            return demand.breaking("2D.7");
        }
        return demand.breaking(request.member().highestReadIndex() >= index ? "2D.5" : "2D.3");
    }

    private static Text mustBe(ServiceRequest request, List<Outcome> permitted) {
        List<Text> outcomes = permitted.stream()
                .map(each -> describe(request, each))
                .distinct()
                .toList();
        return Text.of("kv-spec.must-be", Text.join("text.join.or", outcomes));
    }

    private String[] rulesOfOutcome(ServiceRequest request, long applied) {
        GroupMember member = request.member();
        if (isDirectRead(request)) {
            return isReadOfStep2D(request)
                    ? rulesOfResult(member, "2D.5", "2D.store-read")
                    : rulesOfResult(member, "2A.5");
        } else if (!isApplied(request, applied)) {
            return rulesOfDuplicates(member);
        }
        Execution expected = member.group().executions(request.index()).get(request.position());
        return expected.isRecorded() ? rulesOfResult(member, expected.rule(), "2A.5") : rulesOfDuplicates(member);
    }

    /**
     * The violation for a read that has not waited for all committed entries. If its result is right nevertheless, it
     * only violates the protocol.
     */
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
        // 2D.5 and 2D.7: a read returns a state that contains everything that was committed when it arrived
        for (long index = request.arrival().commitIndex(); isDirectRead(request) && index <= applied; index++) {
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
        return decode(reply, "2A.operations");
    }

    /** Fails the run with {@code rule} unless {@code reply} is an encoded {@code KvReply}. */
    static KvReply decode(ByteString reply, String rule) {
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(
                    PROTOCOL,
                    Text.of("kv-spec.reply-not-encoded", FieldText.describe(reply))
                            .breaking(rule));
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
                Text duplicate = member.group().duplicateWrite(get.getKey(), member.appliedIndex());
                Text facts = Text.of(
                                "kv-spec.wrong-state",
                                server,
                                situation,
                                member.appliedIndex(),
                                key,
                                describeValue(correct),
                                describeValue(actual))
                        .breaking(rulesOfResult(member, expected.rulesOf(VALUES)));
                return duplicate.isEmpty()
                        ? facts
                        : Text.sentences(
                                facts.asSentence(),
                                duplicate,
                                hasEarlyDuplicate ? Text.of("kv-spec.early-duplicate") : Text.EMPTY,
                                stores.get(member).unrecorded());
            });
        }
        if (!node.mistakes().isEmpty()) {
            Text context = Text.of("kv-spec.situation", server, situation);
            throw new Violation(property, Text.sentences(node.mistakes().get(0).asSentence(), context));
        }
    }

    /** 2B.8 to 2B.11: each scope contains one session for each client that has executed a command there. */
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
                                actual)
                        .breaking(member.rulesOfState(expected.rulesOf(SESSION_COUNT)))
                        .asSentence();
                throw actual > correct
                        ? new Violation(PROTOCOL, EXACTLY_ONCE, facts)
                        : new Violation(
                                EXACTLY_ONCE,
                                Text.sentences(facts, stores.get(member).unrecorded()));
            }
        }
    }

    private static Text describeValue(KvReply reply) {
        return reply.getError() == ErrorCode.OK
                ? Text.of("kv-spec.value", FieldText.ofData(reply.getValue()))
                : Text.of("kv-spec.no-value", reply.getError());
    }

    /** 2A.6: a request adds at most one entry to the log, which is not much larger than its command. */
    void checkProposals(GroupMember member) {
        ProposalTracker proposals = member.proposals();
        long ownEntries = OWN_ENTRIES_PER_TERM.value() * member.termsLed();
        long maxEntries = proposals.requests() + ownEntries;
        Efficiency.require(
                OWN_ENTRIES_PER_TERM.admits(
                        "lab2.cost.extra-entries", Math.max(0, proposals.entries() - proposals.requests()), ownEntries),
                SIZE_BUDGET,
                () -> Text.of(
                        "kv-spec.too-many-entries",
                        member.address(),
                        proposals.entries(),
                        proposals.requests(),
                        maxEntries));
        long maxBytes =
                ENTRY_SIZE_FACTOR.value() * proposals.commandBytes() + ENTRY_OVERHEAD_BYTES.value() * maxEntries;
        Efficiency.require(
                ENTRY_OVERHEAD_BYTES.admits(
                        "lab2.cost.entry-overhead",
                        proposals.entryBytes() - proposals.commandBytes(),
                        maxBytes - proposals.commandBytes()),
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
        return member.bytesSinceCompaction() > LOG_RATIO.value() * options.compactAfterBytes();
    }

    /** 2C.3 and 2C.4: each server compacts its log, but not more often than necessary. */
    void checkCompaction(GroupMember member) {
        long limit = options.compactAfterBytes();
        long kept = member.bytesSinceCompaction();
        long applied = member.bytesSinceStart();
        Efficiency.require(
                LOG_RATIO.admits("lab2.cost.log", kept, LOG_RATIO.value() * limit),
                SIZE_BUDGET,
                () -> Text.of(
                        "kv-spec.log-not-compacted",
                        member.address(),
                        kept,
                        LOG_RATIO.value() * limit,
                        LOG_RATIO.value()));
        long maxCompactions = COMPACTIONS_PER_START.value() + COMPACTIONS_PER_INTERVAL.value() * applied / limit;
        Efficiency.require(
                COMPACTIONS_PER_INTERVAL.admits("lab2.cost.compactions", member.compactions(), maxCompactions),
                PROTOCOL,
                RPC_BUDGET,
                () -> Text.of("kv-spec.compacted-too-often", member.address(), member.compactions(), applied, limit));
    }
}
