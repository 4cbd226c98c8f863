// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.Operation;
import io.multiraft.grader.check.txn.Footprint.Read;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A transaction of a history, or a plain command as a transaction with one operation. Compared by identity. */
final class RecordedTxn {
    private static final int MAX_SHOWN_OPERATIONS = 4;

    final int number;
    final int client;
    final Transaction transaction;
    final boolean isPlain;
    final long callIndex;
    final long callTime;
    long returnIndex = Operation.PENDING;
    long returnTime = Operation.PENDING;
    TxnResult result = new TxnResult.Unknown("");
    boolean hasReturned;
    Footprint footprint;

    RecordedTxn(int number, int client, Transaction transaction, boolean isPlain, long callIndex, long callTime) {
        this.number = number;
        this.client = client;
        this.transaction = transaction;
        this.isPlain = isPlain;
        this.callIndex = callIndex;
        this.callTime = callTime;
        this.footprint = Footprint.of(transaction, result);
    }

    boolean isPending() {
        return returnIndex == Operation.PENDING;
    }

    boolean returnsBefore(RecordedTxn other) {
        return returnIndex < other.callIndex;
    }

    /** Whether the result has a value for each Get, or names a condition. */
    boolean hasWellFormedResult() {
        Stream<TxnOperation> operations = transaction.operations().stream();
        if (result instanceof TxnResult.Committed committed) {
            return committed.values().size()
                    == operations
                            .filter(each -> each.getKind() == TxnOperation.Kind.GET)
                            .count();
        }
        return !(result instanceof TxnResult.ConditionFailed failed)
                || operations.anyMatch(
                        each -> each.getPosition() == failed.position() && each.getKind() == TxnOperation.Kind.EXPECT);
    }

    String name() {
        return TxnText.name(number + 1L);
    }

    /** All operations, and the result. */
    Text describe() {
        return describe(TxnText.of(transaction), TxnText.of(result));
    }

    /** Without the values read. Of a long transaction, only the operations on {@code keys}. */
    Text describe(Set<ByteString> keys) {
        List<TxnOperation> all = transaction.operations();
        List<Text> shown = new ArrayList<>();
        all.stream()
                .filter(each -> all.size() < MAX_SHOWN_OPERATIONS || keys.isEmpty() || keys.contains(each.getKey()))
                .limit(MAX_SHOWN_OPERATIONS)
                .forEach(each -> shown.add(TxnText.operation(each)));
        if (shown.size() < all.size()) {
            shown.add(Text.verbatim("…"));
        }
        return describe(Text.list(shown), describeOutcome());
    }

    private Text describeOutcome() {
        if (result instanceof TxnResult.Committed) {
            return Text.of(isPlain ? "result.done" : "txn-history.committed");
        }
        return hasReturned || isPlain ? TxnText.of(result) : Text.of("txn-history.pending");
    }

    private Text describe(Text operations, Text outcome) {
        return Text.of(isPlain ? "txn-history.plain" : "txn-history.transaction", name(), operations, outcome);
    }

    Text describe(Read read) {
        Text key = TxnText.key(read.key());
        Text value = TxnText.value(read.value());
        return read.isNegated()
                ? Text.of("txn-history.found-other", name(), key, value)
                : Text.of(read.isCondition() ? "txn-history.found" : "txn-history.read", name(), key, value);
    }
}
