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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Drives transactions (book, chapter 7: coordinator). It stores nothing. The decision lies in the transaction's lowest
 * bucket, the <em>primary</em>, so anybody can complete what a dead client has begun.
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

    /**
     * One run of two-phase commit.
     *
     * @param order the buckets, the primary first
     * @param reads of the buckets that have been prepared
     */
    record Attempt(Call call, long id, List<Integer> order, List<TxnOperation> reads) {}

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

    /** Executes a transaction whose keys are all in {@code bucket}. */
    void run(Call call, int bucket) {
        // region 4E | throw new TodoException("4E", "send the transaction to its bucket, and report the result");
        buckets.send(bucket, TxnMessages.run(call.parts().get(bucket)), reply -> {
            if (reply.getStatus() == Status.LOCKED && hasTime(call)) { // 4F
                pauseBefore(() -> run(call, bucket));
                return;
            }
            TxnResult result = switch (reply.getStatus()) {
                case OK -> committed(reply.getReadsList());
                case NO_REPLY -> new TxnResult.Unknown(reply.getReason());
                default -> withoutEffect(reply);
            };
            call.onResult().accept(result);
        });
        // endregion
    }

    // region 4E
    private static TxnResult committed(List<TxnOperation> reads) {
        return new TxnResult.Committed(reads.stream()
                .sorted(Comparator.comparingInt(TxnOperation::getPosition))
                .map(TxnMessages::valueOf)
                .toList());
    }

    private static TxnResult withoutEffect(TxnReply reply) {
        return switch (reply.getStatus()) {
            case CONDITION_FAILED -> new TxnResult.ConditionFailed(reply.getPosition());
            case TOO_LARGE -> new TxnResult.TooLarge(reply.getLimitBytes());
            case LOCKED -> new TxnResult.Aborted("a key was locked until the deadline");
            case NO_REPLY -> new TxnResult.Aborted(reply.getReason());
            default -> new TxnResult.Aborted("the transaction held its locks for too long");
        };
    }
    // endregion

    /** Begins an attempt to commit a transaction over several buckets. */
    void begin(Call call) {
        // region 4F | throw new TodoException("4F", "prepare each bucket, decide at the primary, and finish");
        // all transactions lock in the same order, so none can wait for another that waits for it
        List<Integer> order = List.copyOf(call.parts().keySet());
        prepare(new Attempt(call, buckets.newId(), order, new ArrayList<>()), 0);
        // endregion
    }

    // region 4F
    private void prepare(Attempt attempt, int index) {
        int bucket = attempt.order().get(index);
        List<TxnOperation> part = attempt.call().parts().get(bucket);
        buckets.send(bucket, TxnMessages.prepare(attempt.id(), attempt.order(), part), vote -> {
            attempt.reads().addAll(vote.getReadsList());
            if (vote.getStatus() == Status.LOCKED && hasTime(attempt.call())) {
                pauseBefore(() -> prepare(attempt, index));
            } else if (vote.getStatus() != Status.OK) {
                // a bucket that has not replied may have locked its keys, and is left to recovery
                abort(attempt, index, vote);
            } else if (TxnMessages.bytesOf(attempt.reads()) > Transaction.MAX_BYTES) {
                abort(attempt, index + 1, TxnMessages.tooLarge(Transaction.MAX_BYTES));
            } else if (index + 1 < attempt.order().size()) {
                prepare(attempt, index + 1);
            } else {
                commit(attempt);
            }
        });
    }

    /** Only this client can ask for a commit, and it has not. So the abort is certain, whoever learns of it. */
    private void abort(Attempt attempt, int prepared, TxnReply cause) {
        Consumer<TxnResult> onResult = attempt.call().onResult();
        finish(attempt.order().subList(0, prepared), attempt.id(), false, all -> onResult.accept(withoutEffect(cause)));
    }

    private void commit(Attempt attempt) {
        Call call = attempt.call();
        buckets.send(attempt.order().get(0), TxnMessages.decide(attempt.id(), true), decision -> {
            if (decision.getStatus() == Status.NO_REPLY) {
                // the primary may have committed or not, so the other buckets must keep their locks
                call.onResult().accept(new TxnResult.Unknown(decision.getReason()));
                return;
            }
            boolean isCommitted = decision.getStatus() == Status.COMMITTED;
            spread(attempt.order(), attempt.id(), isCommitted, () -> {
                // the reads have lost their locks, and requests about the old id may still be on their way
                if (!isCommitted && hasTime(call)) { // 4G
                    begin(call);
                    return;
                }
                call.onResult().accept(isCommitted ? committed(attempt.reads()) : withoutEffect(decision));
            });
        });
    }

    /** Tells the other buckets what the primary has decided. */
    private void spread(List<Integer> order, long id, boolean commit, Runnable then) {
        finish(order.subList(1, order.size()), id, commit, allHaveFinished -> {
            // a bucket that has not finished will ask the primary, and would take a missing record for an abort
            if (commit && allHaveFinished) { // 4G
                buckets.send(order.get(0), TxnMessages.forget(id), reply -> then.run());
                return;
            }
            then.run();
        });
    }

    /** Finishes one bucket after the other, and reports whether all of them have replied. */
    private void finish(List<Integer> remaining, long id, boolean commit, Consumer<Boolean> then) {
        if (remaining.isEmpty()) {
            then.accept(true);
            return;
        }
        buckets.send(remaining.get(0), TxnMessages.finish(id, commit), reply -> {
            boolean hasFinished = reply.getStatus() == Status.OK;
            finish(remaining.subList(1, remaining.size()), id, commit, others -> then.accept(hasFinished && others));
        });
    }

    private boolean hasTime(Call call) {
        return context.nowMicros() < call.deadlineMicros();
    }

    /** The pause is random, so that no client always comes just after another. */
    private void pauseBefore(Runnable retry) {
        context.setTimer(
                "retry",
                options.backoff().multipliedBy(context.random().nextInt(1, 11)).dividedBy(10),
                retry);
    }
    // endregion

    @Override
    public void recover(int bucket, TxnRecord record) {
        // region 4G | throw new TodoException("4G", "ask the primary to abort, and act on its reply");
        int primary = record.getBuckets(0);
        // the client may be alive and ask for a commit; the primary's log decides who comes first
        buckets.send(primary, TxnMessages.decide(record.getId(), false), decision -> {
            if (decision.getStatus() == Status.NO_REPLY) {
                return; // the record stays, so this method is called again
            }
            boolean commit = decision.getStatus() == Status.COMMITTED;
            if (bucket == primary) {
                spread(record.getBucketsList(), record.getId(), commit, () -> {});
            } else {
                finish(List.of(bucket), record.getId(), commit, hasFinished -> {});
            }
        });
        // endregion
    }
}
