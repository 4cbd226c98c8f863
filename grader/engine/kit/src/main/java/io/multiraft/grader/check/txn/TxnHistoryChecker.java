// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.check.txn.Footprint.Read;
import io.multiraft.grader.check.txn.Footprint.Write;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records the transactions and plain commands of all clients, and checks that they are strictly serializable: that each
 * takes effect at one instant between its call and its return. One without a known result may take effect at any time
 * after its call, or never. No key exists at first. The order of the calls to this class counts; times are for display.
 */
public final class TxnHistoryChecker {
    private static final long MAX_SEARCH_STEPS = 1_000_000;

    private final List<RecordedTxn> history = new ArrayList<>();
    private long nextEventIndex;
    private boolean isUndecided;

    /** Records a call, and returns its number n, from 0. Messages call it T(n + 1). */
    public int recordCall(int client, Transaction transaction, long micros) {
        return add(client, transaction, false, micros);
    }

    /** Records the call of a plain command, which is numbered like a transaction. */
    public int recordCall(int client, KvCommand command, long micros) {
        TxnOperation.Kind kind =
                TxnOperation.Kind.valueOf(command.getOperation().name());
        return add(
                client, Transaction.EMPTY.with(kind, command.getKey(), Optional.of(command.getValue())), true, micros);
    }

    private int add(int client, Transaction transaction, boolean isPlain, long micros) {
        history.add(new RecordedTxn(history.size(), client, transaction, isPlain, nextEventIndex++, micros));
        return history.size() - 1;
    }

    /** Records the result of a transaction. Whether it was right to abort or refuse it is not checked. */
    public void recordReturn(int number, TxnResult result, long micros) {
        RecordedTxn txn = history.get(number);
        if (!txn.isPending()) {
            throw new IllegalStateException(txn.name() + " has returned already");
        }
        txn.hasReturned = true;
        if (!(result instanceof TxnResult.Unknown)) {
            txn.result = result;
            txn.footprint = Footprint.of(txn.transaction, result);
            txn.returnIndex = nextEventIndex++;
            txn.returnTime = micros;
        }
    }

    /** Records the result of a plain command. */
    public void recordReturn(int number, KvResult result, long micros) {
        RecordedTxn txn = history.get(number);
        TxnOperation operation = txn.transaction.operations().get(0);
        boolean isDone = result instanceof KvResult.Done;
        if (result instanceof KvResult.TooLarge tooLarge) {
            recordReturn(number, new TxnResult.TooLarge(tooLarge.limitBytes()), micros);
        } else if (result instanceof KvResult.Found found) {
            recordReturn(number, new TxnResult.Committed(List.of(Optional.of(found.value()))), micros);
        } else if (isDone || result instanceof KvResult.NoSuchKey) {
            boolean isDelete = operation.getKind() == TxnOperation.Kind.DELETE;
            recordReturn(
                    number,
                    new TxnResult.Committed(isDone || isDelete ? List.of() : List.of(Optional.empty())),
                    micros);
            if (isDelete) { // unlike in a transaction, it tells whether the key existed
                Read existence = new Read(operation.getKey(), Write.NONE, Optional.empty(), isDone, false);
                txn.footprint = new Footprint(List.of(existence), txn.footprint.writes());
            }
        }
    }

    /**
     * Checks the history so far.
     *
     * @throws Violation if it is certainly not strictly serializable
     */
    public void check() {
        check(MAX_SEARCH_STEPS, TimeFormat.MICROSECONDS);
    }

    /** Like {@link #check()}, with another limit for each search and another unit of time. */
    void check(long maxSteps, TimeFormat times) {
        ReadAnalysis analysis = new ReadAnalysis(history);
        OrderSearch search = new OrderSearch(history, maxSteps);
        Optional<Anomaly> anomaly =
                analysis.findAnomaly().or(() -> analysis.hasSerialOrder() ? Optional.empty() : search.findAnomaly());
        isUndecided = search.isUndecided();
        if (anomaly.isPresent()) {
            throw new Violation(Property.LINEARIZABILITY, anomaly.get().facts())
                    .withHistory(explain(anomaly.get(), times));
        }
    }

    /** Whether the last check reached its limit with neither a serial order nor a violation. */
    public boolean isUndecided() {
        return isUndecided;
    }

    /** The number of calls so far. */
    public int size() {
        return history.size();
    }

    private ExplainedHistory explain(Anomaly anomaly, TimeFormat times) {
        List<ExplainedHistory.ExplainedOperation> operations = history.stream()
                .map(txn -> new ExplainedHistory.ExplainedOperation(
                        txn.client,
                        txn.describe().shown(),
                        txn.callIndex,
                        txn.returnIndex,
                        txn.callTime,
                        txn.returnTime,
                        0,
                        "",
                        anomaly.problemOf(txn).shown(),
                        /* isRelated= */ false))
                .toList();
        return new ExplainedHistory(
                Text.format("txn-history.verdict"),
                Text.sentences(anomaly.facts(), times == TimeFormat.LINE_NUMBERS ? anomaly.lines() : Text.EMPTY)
                        .shown(),
                operations,
                times);
    }
}
