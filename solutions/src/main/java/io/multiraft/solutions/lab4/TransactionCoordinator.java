// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Drives transactions (book, chapter 7: coordinator). It stores nothing. The decision lies in the transaction's lowest
 * bucket, the <em>primary</em>, so a server can complete the transaction of a client that has crashed.
 *
 * <p>The sections of this class follow an attempt through two-phase commit: prepare, decide, finish and forget.
 */
final class TransactionCoordinator implements TxnCoordinator {
    private final NodeContext context;
    private final Buckets buckets;
    private final KvClientOptions options;

    /**
     * A transaction in progress.
     *
     * @param parts its operations by bucket, in ascending order of the buckets
     */
    record Call(Map<Integer, List<TxnOperation>> parts, long deadlineMicros, Consumer<TxnResult> onResult) {}

    /** One run of two-phase commit. It is not a record, because its promises change. */
    static final class Attempt {
        private final Call call;
        private final long id;
        private final List<Integer> order;
        private final SortedMap<Integer, TxnReply> promises;

        Attempt(Call call, long id, List<Integer> order, SortedMap<Integer, TxnReply> promises) {
            this.call = call;
            this.id = id;
            this.order = order;
            this.promises = promises;
        }

        Call call() {
            return call;
        }

        long id() {
            return id;
        }

        /** The buckets, the primary first. */
        List<Integer> order() {
            return order;
        }

        /** By bucket: the reply {@code OK} of each bucket that is prepared. The coordinator changes this map. */
        SortedMap<Integer, TxnReply> promises() {
            return promises;
        }

        int primary() {
            return order.get(0);
        }

        List<Integer> unprepared() {
            return order.stream()
                    .filter(bucket -> !promises.containsKey(bucket))
                    .toList();
        }

        List<TxnOperation> reads() {
            return promises.values().stream()
                    .flatMap(promise -> promise.getReadsList().stream())
                    .toList();
        }
    }

    TransactionCoordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
        this.context = context;
        this.buckets = buckets;
        this.options = options;
    }

    @Override
    public void execute(Transaction transaction, Consumer<TxnResult> onResult) {
        Map<Integer, List<TxnOperation>> parts = new TreeMap<>();
        for (TxnOperation operation : transaction.operations()) {
            parts.computeIfAbsent(buckets.bucketOf(operation.getKey()), bucket -> new ArrayList<>())
                    .add(operation);
        }
        Call call = new Call(parts, context.nowMicros() + options.deadline().toNanos() / 1_000, onResult);
        if (parts.size() == 1) {
            run(call, parts.keySet().iterator().next());
        } else {
            begin(call);
        }
    }

    // ==== One bucket: a single request ===============================================================================

    /** Executes a transaction whose keys are all in {@code bucket}. */
    void run(Call call, int bucket) {
        // region 4E: send the transaction to its bucket, and report the result
        buckets.send(bucket, TxnMessages.run(call.parts().get(bucket)), reply -> {
            if (reply.getStatus() == Status.LOCKED && hasTime(call)) { // 4F
                pauseBefore(() -> run(call, bucket));
                return;
            }
            TxnResult result = switch (reply.getStatus()) {
                case OK -> committed(reply.getReadsList());
                case NO_REPLY -> new TxnResult.Unknown(reply.getReason());
                default -> notCommitted(reply);
            };
            call.onResult().accept(result);
        });
        // endregion
    }

    // ==== Prepare: each bucket locks its keys and votes ==============================================================

    /** Begins an attempt to commit a transaction over several buckets. */
    void begin(Call call) {
        // region 4F: prepare each bucket, decide at the primary, and finish
        Attempt attempt =
                new Attempt(call, buckets.newId(), List.copyOf(call.parts().keySet()), new TreeMap<>());
        // prepare the primary first: if the primary has no record, recovery treats the attempt as aborted
        prepare(attempt, List.of(attempt.primary()));
        // endregion
    }

    // region 4F
    private void prepare(Attempt attempt, List<Integer> voters) {
        Map<Integer, List<TxnOperation>> parts = attempt.call().parts();
        sendToAll(
                voters,
                bucket -> TxnMessages.prepare(attempt.id(), attempt.order(), parts.get(bucket)),
                votes -> countVotes(attempt, votes));
    }

    private void countVotes(Attempt attempt, Map<Integer, TxnReply> votes) {
        List<TxnReply> refusals = new ArrayList<>();
        List<Integer> locked = new ArrayList<>();
        votes.forEach((bucket, vote) -> {
            if (vote.getStatus() == Status.OK) {
                attempt.promises().put(bucket, vote);
            } else if (vote.getStatus() == Status.LOCKED && hasTime(attempt.call())) {
                locked.add(bucket);
            } else {
                refusals.add(vote);
            }
        });
        if (!refusals.isEmpty()) {
            abort(attempt, notCommitted(refusals.get(0)));
        } else if (TxnMessages.bytesOf(attempt.reads()) > Transaction.MAX_BYTES) {
            abort(attempt, new TxnResult.TooLarge(Transaction.MAX_BYTES));
        } else if (!locked.isEmpty()) {
            waitForLock(attempt, locked.get(0));
        } else if (!attempt.unprepared().isEmpty()) {
            prepare(attempt, attempt.unprepared());
        } else {
            decide(attempt);
        }
    }

    /** An attempt that waits for a bucket keeps locks only in lower buckets, so attempts never wait in a cycle. */
    private void waitForLock(Attempt attempt, int bucket) {
        Map<Integer, TxnReply> higher = attempt.promises().tailMap(bucket);
        finish(attempt.id(), higher.keySet(), Status.ABORTED, replies -> {
            higher.clear();
            // an unanswered FINISH may still arrive, so this attempt must not prepare its bucket again
            if (!areAllOk(replies)) { // 4G
                abort(attempt, new TxnResult.Aborted("a bucket did not reply"));
                return;
            }
            pauseBefore(() -> prepare(attempt, List.of(bucket)));
        });
    }

    /**
     * Ends an attempt before its DECIDE. Only this client can ask for a commit, so the attempt can never commit, and
     * the primary need not decide. A bucket whose vote is missing may have locked its keys, and is left to recovery.
     */
    private void abort(Attempt attempt, TxnResult result) {
        finish(attempt.id(), attempt.promises().keySet(), Status.ABORTED, replies -> report(attempt, result));
    }

    // ==== Decide: the primary commits, unless recovery has aborted the attempt =======================================

    private void decide(Attempt attempt) {
        buckets.send(attempt.primary(), TxnMessages.decide(attempt.id(), /* commit= */ true), decision -> {
            if (decision.getStatus() == Status.NO_REPLY) {
                // the primary may have committed or not, so the other buckets must keep their locks
                report(attempt, new TxnResult.Unknown(decision.getReason()));
            } else {
                finishAndForget(
                        attempt.id(), attempt.order(), decision.getStatus(), () -> reportOrRetry(attempt, decision));
            }
        });
    }

    // ==== Finish and forget: the other buckets follow the decision, and then the primary deletes it ==================

    private void finishAndForget(long id, List<Integer> order, Status decision, Runnable onDone) {
        finish(id, order.subList(1, order.size()), decision, replies -> {
            // a bucket that has not finished will ask the primary, and would abort if the record were missing
            if (decision == Status.COMMITTED && areAllOk(replies)) { // 4G
                forget(id, order.get(0), onDone);
                return;
            }
            onDone.run();
        });
    }

    private void finish(
            long id, Collection<Integer> prepared, Status decision, Consumer<Map<Integer, TxnReply>> onReplies) {
        sendToAll(prepared, bucket -> TxnMessages.finish(id, decision == Status.COMMITTED), onReplies);
    }
    // endregion

    // region 4G
    private void forget(long id, int primary, Runnable onDone) {
        buckets.send(primary, TxnMessages.forget(id), reply -> onDone.run());
    }

    private static boolean areAllOk(Map<Integer, TxnReply> replies) {
        return replies.values().stream().allMatch(reply -> reply.getStatus() == Status.OK);
    }
    // endregion

    // ==== Recover: a leader completes the attempt of a silent client =================================================

    @Override
    public void recover(int bucket, TxnRecord record) {
        // region 4G: ask the primary to abort, and act on its reply
        int primary = record.getBuckets(0);
        // the client may be alive and ask for a commit; the first DECIDE in the primary's log wins
        buckets.send(primary, TxnMessages.decide(record.getId(), /* commit= */ false), decision -> {
            if (decision.getStatus() == Status.NO_REPLY) {
                return; // the record stays, so this method is called again
            }
            if (bucket == primary) {
                finishAndForget(record.getId(), record.getBucketsList(), decision.getStatus(), () -> {});
            } else {
                finish(record.getId(), List.of(bucket), decision.getStatus(), replies -> {});
            }
        });
        // endregion
    }

    // ==== Results, pauses and requests ===============================================================================

    // region 4E
    private static TxnResult committed(List<TxnOperation> reads) {
        return new TxnResult.Committed(reads.stream()
                .sorted(Comparator.comparingInt(TxnOperation::getPosition))
                .map(TxnMessages::valueOf)
                .toList());
    }

    private static TxnResult notCommitted(TxnReply reply) {
        return switch (reply.getStatus()) {
            case CONDITION_FAILED -> new TxnResult.ConditionFailed(reply.getPosition());
            case TOO_LARGE -> new TxnResult.TooLarge(reply.getLimitBytes());
            case LOCKED -> new TxnResult.Aborted("a key was locked until the deadline");
            case NO_REPLY -> new TxnResult.Aborted(reply.getReason());
            default -> new TxnResult.Aborted("the transaction held its locks for too long");
        };
    }
    // endregion

    // region 4F
    private void reportOrRetry(Attempt attempt, TxnReply decision) {
        // retry with a new id: the values that were read are no longer locked, and old requests may still arrive
        if (decision.getStatus() != Status.COMMITTED && hasTime(attempt.call())) { // 4G
            begin(attempt.call());
            return;
        }
        report(attempt, decision.getStatus() == Status.COMMITTED ? committed(attempt.reads()) : notCommitted(decision));
    }

    private static void report(Attempt attempt, TxnResult result) {
        attempt.call().onResult().accept(result);
    }

    private boolean hasTime(Call call) {
        return context.nowMicros() < call.deadlineMicros();
    }

    /** The pause is random, because with equal pauses the same client could lose every race for a lock. */
    private void pauseBefore(Runnable retry) {
        context.setTimer(
                "retry",
                options.backoff().multipliedBy(context.random().nextInt(1, 11)).dividedBy(10),
                retry);
    }
    // endregion

    /** Sends a request to each receiver at once. Passes on the replies, sorted by bucket, when all of them are there. */
    void sendToAll(
            Collection<Integer> receivers,
            IntFunction<TxnRequest> requestTo,
            Consumer<Map<Integer, TxnReply>> onReplies) {
        Map<Integer, TxnReply> replies = new TreeMap<>();
        int expected = receivers.size();
        for (int bucket : receivers) {
            buckets.send(bucket, requestTo.apply(bucket), reply -> {
                replies.put(bucket, reply);
                if (replies.size() == expected) {
                    onReplies.accept(replies);
                }
            });
        }
        if (expected == 0) {
            onReplies.accept(replies);
        }
    }
}
