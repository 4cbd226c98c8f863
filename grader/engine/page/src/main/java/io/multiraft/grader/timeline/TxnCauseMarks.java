// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.txn.ExecutedRequest;
import io.multiraft.grader.check.txn.TxnCause;
import io.multiraft.grader.check.txn.TxnCauses;
import io.multiraft.grader.check.txn.TxnCauses.StateChange;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Marks the events of the {@link TxnCauses} that concern a finding. */
final class TxnCauseMarks {
    private static final int MAX_CAUSES = 4;
    private static final int MAX_EARLIER_REQUESTS = 4;

    private record CommandId(long client, long sequence) {}

    private final RunNames names;
    private final List<Event> events;
    private final List<ExecutedRequest> requests = new ArrayList<>();
    private final Set<CommandId> answered = new HashSet<>();

    /** For example {@code FINISH T1 abort}. */
    private final Map<ExecutedRequest, String> namesOfRequests = new HashMap<>();

    TxnCauseMarks(RunNames names, List<Event> events) {
        this.names = names;
        this.events = events;
    }

    /** Notes that a server has replied in {@code event}. */
    void observe(int event, ShardRequest request, KvReply reply) {
        if (reply.getError() != ErrorCode.OK && reply.getError() != ErrorCode.NO_SUCH_KEY) {
            return;
        }
        if (request.getSequence() != 0 && !answered.add(new CommandId(request.getClientId(), request.getSequence()))) {
            return;
        }
        ExecutedRequest executed = decode(event, request.getCommand(), reply);
        requests.add(executed);
        namesOfRequests.put(executed, names.command(request.getCommand()));
    }

    private static ExecutedRequest decode(int event, KvCommand command, KvReply reply) {
        // all requests of transactions for one bucket are routed by the same key
        String bucket = command.getKey().toString(StandardCharsets.ISO_8859_1);
        Optional<TxnRequest> wrapped = TxnRequestText.requestIn(command);
        if (wrapped.isPresent()) {
            Optional<TxnReply> inner = CommandText.parse(TxnReply.parser(), reply.getValue());
            Status status = inner.isPresent() ? inner.get().getStatus() : Status.OK;
            return new ExecutedRequest(event, bucket, wrapped.get(), status);
        }
        TxnRequest.Builder plain = TxnRequest.newBuilder();
        plain.addOperationsBuilder().setKindValue(command.getOperationValue()).setKey(command.getKey());
        return new ExecutedRequest(event, bucket, plain.build(), Status.OK);
    }

    /** Marks the events that may have caused {@code finding}. Returns them, after the last requests before them. */
    List<Integer> mark(Finding finding) {
        Set<String> named = TxnText.transactionsIn(finding);
        List<TxnCause> causes = choose(TxnCauses.find(requests, this::changeBy), named);
        List<Integer> marked = new ArrayList<>();
        if (!causes.isEmpty() && !named.isEmpty()) {
            marked.addAll(eventsBefore(causes.get(0).request(), named));
        }
        for (TxnCause cause : causes) {
            int event = (int) cause.request().event();
            events.get(event).mark(MarkKind.CAUSE, describe(cause).shown());
            marked.add(event);
        }
        return marked;
    }

    private StateChange changeBy(ExecutedRequest request) {
        Event event = events.get((int) request.event());
        if (event.applied.size() > 1) {
            return StateChange.UNKNOWN; // the changes may belong to another entry
        }
        return new StateChange(event.hasMark(MarkKind.VALUE), event.hasMark(MarkKind.DISCARD));
    }

    /** The first different causes, at most one for each request. Without any, the first outcome. */
    private List<TxnCause> choose(List<TxnCause> all, Set<String> named) {
        Map<Text, TxnCause> chosen = new LinkedHashMap<>();
        Set<ExecutedRequest> explained = new HashSet<>();
        List<TxnCause> outcomes = new ArrayList<>();
        for (TxnCause cause : all) {
            if (!matters(cause, named)) {
                continue;
            }
            if (cause.kind() == TxnCause.Kind.OUTCOME) {
                outcomes.add(cause);
            } else if (chosen.size() < MAX_CAUSES && explained.add(cause.request())) {
                chosen.putIfAbsent(describe(cause), cause);
            }
        }
        if (chosen.isEmpty() && named.size() > 1 && !outcomes.isEmpty()) {
            return List.of(outcomes.get(0));
        }
        return List.copyOf(chosen.values());
    }

    private boolean matters(TxnCause cause, Set<String> named) {
        if (cause.kind() == TxnCause.Kind.DISCARDED_PART && cause.operations().isEmpty()) {
            return false;
        }
        boolean hasNoAttempt = cause.request().is(TxnRequest.Type.RUN) && cause.kind() != TxnCause.Kind.PASSED_LOCK;
        return named.isEmpty() || hasNoAttempt || names.isAttemptOf(cause.attempt(), named);
    }

    /** The events of the last requests of the {@code named} transactions before {@code cause}, newest first. */
    private List<Integer> eventsBefore(ExecutedRequest cause, Set<String> named) {
        List<Integer> earlier = new ArrayList<>();
        for (ExecutedRequest request : requests.reversed()) {
            if (request.event() < cause.event()
                    && request.status() != Status.LOCKED
                    && names.isAttemptOf(request.attempt(), named)) {
                earlier.add((int) request.event());
            }
        }
        return earlier.subList(0, Math.min(earlier.size(), MAX_EARLIER_REQUESTS));
    }

    private Text describe(TxnCause cause) {
        String request = namesOfRequests.get(cause.request());
        String attempt = names.attempt(cause.attempt());
        Text writes = TxnText.of(cause.operations());
        return switch (cause.kind()) {
            case DISCARDED_PART -> Text.of("page.cause.discards", request, writes, attempt);
            case EXPOSED_WRITE -> Text.of("page.cause.exposes", request, writes, attempt);
            case WRITE_WITHOUT_COMMIT -> Text.of("page.cause.writes-without-commit", request);
            case EARLY_FORGET -> Text.of("page.cause.forgets", request);
            case DENIED_COMMIT -> Text.of("page.cause.denies-commit", request, attempt);
            case UNPREPARED_COMMIT -> Text.of("page.cause.unprepared", request);
            case LATE_PREPARE, SUCCESS_AFTER_ABORT -> Text.of("page.cause.after-abort", request, attempt);
            case PASSED_LOCK -> {
                Text key = TxnText.key(cause.operations().get(0).getKey());
                yield Text.of("page.cause.passes-lock", request, key, attempt);
            }
            case OUTCOME ->
                Text.of(cause.request().commits() ? "page.cause.commits" : "page.cause.aborts", request, writes);
        };
    }
}
