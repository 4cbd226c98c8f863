// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Finds the request because of which some buckets have applied an attempt and others have discarded it. This assumes
 * the protocol of the handout, so it accuses nobody: it only explains a history that is wrong anyway.
 */
final class TxnCauses {
    private record Handled(int bucket, TxnRequest request, Status status, long event) {
        boolean is(TxnRequest.Type type, Status reply) {
            return request.getType() == type && status == reply;
        }

        Address server() {
            return ScriptedBuckets.addressOf(bucket);
        }
    }

    private final ListMultimap<Long, Handled> byAttempt = LinkedListMultimap.create();
    private final LongFunction<String> nameOfAttempt;

    TxnCauses(LongFunction<String> nameOfAttempt) {
        this.nameOfAttempt = nameOfAttempt;
    }

    /** Notes that {@code bucket} has handled {@code request} in this {@code event} of the simulation. */
    void observe(int bucket, TxnRequest request, TxnReply reply, long event) {
        if (reply.getStatus() != Status.LOCKED) {
            byAttempt.put(request.getId(), new Handled(bucket, request, reply.getStatus(), event));
        }
    }

    /** Returns {@code found} with a sentence about its cause, if that is known. */
    Violation explain(Violation found) {
        return found.history()
                .flatMap(history -> byAttempt.keySet().stream()
                        .flatMap(id -> causeIn(byAttempt.get(id)).stream())
                        .findFirst()
                        .map(cause -> new Violation(
                                        found.property(),
                                        Text.sentences(found.finding().facts(), cause))
                                .withHistory(history)))
                .orElse(found);
    }

    private Optional<Text> causeIn(List<Handled> attempt) {
        return first(attempt, each -> each.is(TxnRequest.Type.DECIDE, Status.COMMITTED))
                .flatMap(commit -> discardIn(attempt).map(discard -> causeOf(attempt, commit, discard)));
    }

    /** The FINISH that has undone the last PREPARE of a bucket, if there is one. */
    private static Optional<Handled> discardIn(List<Handled> attempt) {
        Set<Integer> prepared = new HashSet<>();
        Map<Integer, Handled> discards = new LinkedHashMap<>();
        for (Handled each : attempt) {
            if (each.is(TxnRequest.Type.PREPARE, Status.OK)) {
                prepared.add(each.bucket());
                discards.remove(each.bucket());
            } else if (each.is(TxnRequest.Type.DECIDE, Status.COMMITTED)) {
                prepared.remove(each.bucket());
            } else if (each.is(TxnRequest.Type.FINISH, Status.OK)
                    && prepared.remove(each.bucket())
                    && !each.request().getCommit()) {
                discards.put(each.bucket(), each);
            }
        }
        return discards.values().stream().findFirst();
    }

    private Text causeOf(List<Handled> attempt, Handled commit, Handled discard) {
        String id = nameOfAttempt.apply(commit.request().getId());
        List<Handled> atPrimary = attempt.stream()
                .filter(each -> each.bucket() == commit.bucket())
                .toList();
        Optional<Handled> abort = first(
                atPrimary, each -> each.is(TxnRequest.Type.DECIDE, Status.ABORTED) && each.event() < discard.event());
        if (abort.isEmpty()) {
            return Text.of("txn.cause.discarded", id, commit.server(), discard.server(), discard.event());
        }
        long aborted = abort.get().event();
        return first(atPrimary, each -> each.is(TxnRequest.Type.PREPARE, Status.OK))
                .filter(prepare -> prepare.event() > aborted)
                .map(prepare ->
                        Text.of("txn.cause.late-prepare", id, commit.server(), discard.server(), prepare.event()))
                .or(() -> first(atPrimary, each -> each.is(TxnRequest.Type.FORGET, Status.OK) && each.event() < aborted)
                        .map(forget ->
                                Text.of("txn.cause.forgotten", id, commit.server(), discard.server(), forget.event())))
                .orElseGet(() -> Text.of(
                        "txn.cause.two-decisions",
                        id,
                        commit.server(),
                        discard.server(),
                        Math.max(aborted, commit.event())));
    }

    private static Optional<Handled> first(List<Handled> requests, Predicate<Handled> condition) {
        return requests.stream().filter(condition).findFirst();
    }
}
