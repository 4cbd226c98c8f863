// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Lists;
import com.google.common.collect.Table;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A wrong result of a transaction usually comes long after its cause. This class finds the requests that have discarded
 * or exposed a write, and those that have led to that. It only explains a failure, and never decides one.
 */
final class TransactionCauses {
    private static final int MAX_CAUSES = 4;

    /**
     * A request that a bucket has executed. A plain command counts as a {@code RUN}.
     *
     * @param bucket the key by which the request was routed
     * @param name for example {@code FINISH T1 abort}
     */
    private record Executed(int event, ByteString bucket, String name, TxnRequest request, TxnReply.Status status) {
        boolean is(TxnRequest.Type type) {
            return request.getType() == type;
        }

        boolean commits() {
            return status == TxnReply.Status.COMMITTED || (is(TxnRequest.Type.FINISH) && request.getCommit());
        }

        boolean aborts() {
            return status == TxnReply.Status.ABORTED || (is(TxnRequest.Type.FINISH) && !request.getCommit());
        }
    }

    private final RunNames names;
    private final List<Event> events;
    private final List<Executed> executed = new ArrayList<>();
    private final Set<List<Long>> answered = new HashSet<>();

    // what has happened up to the request that is being examined, by the id of the attempt
    private final Table<Long, ByteString, List<TxnOperation>> prepared = HashBasedTable.create();
    private final Map<Long, Integer> bucketCounts = new HashMap<>();
    private final Set<Long> committed = new HashSet<>();
    private final Set<Long> aborted = new HashSet<>();

    TransactionCauses(RunNames names, List<Event> events) {
        this.names = names;
        this.events = events;
    }

    /** Notes that a server has replied in {@code event}. */
    void observe(int event, ShardRequest request, KvReply reply) {
        KvCommand command = request.getCommand();
        if ((reply.getError() != ErrorCode.OK && reply.getError() != ErrorCode.NO_SUCH_KEY)
                || (request.getSequence() != 0
                        && !answered.add(List.of(request.getClientId(), request.getSequence())))) {
            return;
        }
        Optional<TxnRequest> wrapped = TxnRequestText.requestIn(command);
        TxnOperation.Builder plain = TxnOperation.newBuilder()
                .setKindValue(command.getOperationValue())
                .setKey(command.getKey());
        TxnReply.Status status = wrapped.flatMap(any -> CommandText.parse(TxnReply.parser(), reply.getValue()))
                .map(TxnReply::getStatus)
                .orElse(TxnReply.Status.OK);
        executed.add(new Executed(
                event,
                command.getKey(),
                names.command(command),
                wrapped.orElse(TxnRequest.newBuilder().addOperations(plain).build()),
                status));
    }

    /** Marks the events that may have caused {@code finding}, and returns them with the last requests of its
     * transactions before them. Call this once. */
    List<Integer> mark(Finding finding) {
        Set<String> named = finding.valuesOf(Argument.Type.TEXT)
                .map(Object::toString)
                .filter(word -> word.matches("T\\d+"))
                .collect(Collectors.toSet());
        LongPredicate matters =
                id -> named.isEmpty() || named.contains(names.attempt(id).replaceFirst("\\.\\d+$", ""));
        Set<Long> everCommitted = executed.stream()
                .filter(Executed::commits)
                .map(each -> each.request.getId())
                .collect(Collectors.toSet());
        Map<Text, Integer> causes = new LinkedHashMap<>();
        Map<Text, Integer> firstOutcome = new HashMap<>();
        for (Executed each : executed) {
            long id = each.request.getId();
            if (isRelease(each)) {
                prepared.remove(id, each.bucket);
                continue;
            }
            if (causes.size() < MAX_CAUSES) {
                causeIn(each, matters, everCommitted.contains(id))
                        .ifPresent(cause -> causes.putIfAbsent(cause, each.event));
            }
            if (firstOutcome.isEmpty() && named.size() > 1 && matters.test(id)) {
                outcomeOf(each).ifPresent(outcome -> firstOutcome.put(outcome, each.event));
            }
            apply(each);
        }
        // if no request was out of order, a client may have reported something else than the buckets have done
        causes.putAll(causes.isEmpty() ? firstOutcome : Map.of());
        causes.forEach((cause, event) -> events.get(event).mark(MarkKind.CAUSE, cause.shown()));
        Stream<Integer> earlier = causes.values().stream()
                .limit(1)
                .flatMap(first -> Lists.reverse(executed).stream()
                        .filter(each -> each.event < first
                                && each.status != TxnReply.Status.LOCKED
                                && !named.isEmpty()
                                && matters.test(each.request.getId()))
                        .limit(MAX_CAUSES)
                        .map(Executed::event));
        return Stream.concat(earlier, causes.values().stream()).toList();
    }

    /** An undecided attempt may release a bucket while it waits for another one, and prepare it again later. */
    private boolean isRelease(Executed finish) {
        long id = finish.request.getId();
        if (!finish.is(TxnRequest.Type.FINISH) || finish.commits() || committed.contains(id) || aborted.contains(id)) {
            return false;
        }
        return executed.stream()
                .filter(later ->
                        later.event > finish.event && later.request.getId() == id && later.bucket.equals(finish.bucket))
                .anyMatch(later -> later.is(TxnRequest.Type.PREPARE) && later.status == TxnReply.Status.OK);
    }

    private Optional<Text> causeIn(Executed each, LongPredicate matters, boolean everCommits) {
        if (each.is(TxnRequest.Type.RUN) || matters.test(each.request.getId())) {
            Optional<Text> cause =
                    lostOrExposedWrite(each, everCommits).or(() -> endangeredDecision(each, everCommits));
            if (cause.isPresent()) {
                return cause;
            }
        }
        return passedLock(each, matters);
    }

    private Optional<Text> outcomeOf(Executed each) {
        return Optional.of(preparedWrites(each))
                .filter(writes -> !writes.isEmpty() && (each.commits() || each.aborts()))
                .map(writes -> Text.of(
                        each.commits() ? "page.cause.commits" : "page.cause.aborts", each.name, TxnText.of(writes)));
    }

    private List<TxnOperation> preparedWrites(Executed each) {
        return prepared.row(each.request.getId()).getOrDefault(each.bucket, List.of()).stream()
                .filter(TransactionCauses::writes)
                .toList();
    }

    private void apply(Executed each) {
        long id = each.request.getId();
        if (each.commits() || each.aborts()) {
            (each.commits() ? committed : aborted).add(id);
            prepared.remove(id, each.bucket);
        } else if (each.is(TxnRequest.Type.PREPARE) && each.status == TxnReply.Status.OK) {
            bucketCounts.put(id, each.request.getBucketsCount());
            prepared.put(id, each.bucket, each.request.getOperationsList());
        }
    }

    private static boolean writes(TxnOperation operation) {
        return operation.getKind() != TxnOperation.Kind.GET && operation.getKind() != TxnOperation.Kind.EXPECT;
    }

    private Optional<Text> lostOrExposedWrite(Executed each, boolean everCommits) {
        long id = each.request.getId();
        Event event = events.get(each.event);
        // the changes of an event with several entries may belong to another request
        Predicate<MarkKind> has = kind -> event.applied.size() <= 1 && event.hasMark(kind);
        List<TxnOperation> writes = preparedWrites(each);
        if (!writes.isEmpty() && everCommits && (each.aborts() || (each.commits() && has.test(MarkKind.DISCARD)))) {
            return Optional.of(Text.of("page.cause.discards", each.name, TxnText.of(writes), names.attempt(id)));
        } else if (!writes.isEmpty() && each.is(TxnRequest.Type.FINISH) && each.commits() && !committed.contains(id)) {
            return Optional.of(Text.of("page.cause.exposes", each.name, TxnText.of(writes), names.attempt(id)));
        }
        boolean mayWrite = each.commits()
                || each.is(TxnRequest.Type.OTHER)
                || (each.is(TxnRequest.Type.RUN) && each.status == TxnReply.Status.OK);
        return !mayWrite && has.test(MarkKind.VALUE)
                ? Optional.of(Text.of("page.cause.writes-without-commit", each.name))
                : Optional.empty();
    }

    private Optional<Text> endangeredDecision(Executed each, boolean everCommits) {
        long id = each.request.getId();
        boolean isStillNeeded = committed.contains(id) && prepared.containsRow(id);
        if (isStillNeeded && each.is(TxnRequest.Type.FORGET)) {
            return Optional.of(Text.of("page.cause.forgets", each.name));
        } else if (isStillNeeded && each.status == TxnReply.Status.ABORTED) {
            return Optional.of(Text.of("page.cause.denies-commit", each.name, names.attempt(id)));
        } else if (each.commits()
                && !committed.contains(id)
                && !aborted.contains(id)
                && prepared.row(id).size() < bucketCounts.getOrDefault(id, 0)) {
            return Optional.of(Text.of("page.cause.unprepared", each.name));
        }
        boolean revives = each.status == TxnReply.Status.COMMITTED
                || (each.is(TxnRequest.Type.PREPARE) && each.status == TxnReply.Status.OK);
        return revives && everCommits && aborted.contains(id)
                ? Optional.of(Text.of("page.cause.after-abort", each.name, names.attempt(id)))
                : Optional.empty();
    }

    /** Only a read that takes no lock itself may pass the lock of another read. */
    private Optional<Text> passedLock(Executed each, LongPredicate matters) {
        return prepared.cellSet().stream()
                .filter(holder -> each.status != TxnReply.Status.LOCKED
                        && holder.getRowKey() != each.request.getId()
                        && matters.test(holder.getRowKey()))
                .flatMap(holder -> holder.getValue().stream()
                        .filter(locked -> each.request.getOperationsList().stream()
                                .anyMatch(own -> own.getKey().equals(locked.getKey())
                                        && (writes(own) || writes(locked) || each.is(TxnRequest.Type.PREPARE))))
                        .map(locked -> Text.of(
                                "page.cause.passes-lock",
                                each.name,
                                TxnText.key(locked.getKey()),
                                names.attempt(holder.getRowKey()))))
                .findFirst();
    }
}
