// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Drives transactions (book, chapter 7: coordinator). It stores nothing. The decision lies in the transaction's lowest
 * bucket, the <em>primary</em>, so anybody can complete what a dead client has begun.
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

    /**
     * One run of two-phase commit.
     *
     * @param order the buckets, the primary first
     * @param promises by bucket: the reply {@code OK} of each bucket that is prepared
     */
    record Attempt(Call call, long id, List<Integer> order, SortedMap<Integer, TxnReply> promises) {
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
        throw new TodoException("4E", "send the transaction to its bucket, and report the result");
    }

    // ==== Prepare: each bucket locks its keys and votes ==============================================================

    /** Begins an attempt to commit a transaction over several buckets. */
    void begin(Call call) {
        throw new TodoException("4F", "prepare each bucket, decide at the primary, and finish");
    }

    // ==== Recover: a leader completes the attempt of a silent client =================================================

    @Override
    public void recover(int bucket, TxnRecord record) {
        throw new TodoException("4G", "ask the primary to abort, and act on its reply");
    }

    // ==== Results, pauses and requests ===============================================================================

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
