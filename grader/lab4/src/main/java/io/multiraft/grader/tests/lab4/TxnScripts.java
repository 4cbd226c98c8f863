// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.TxnStep;
import io.multiraft.grader.spec.TxnStep.Fate;
import io.multiraft.grader.spec.TxnStep.Mishap;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import java.util.List;

/** The words in which the tests of transactions are written. The digit in a key is its bucket. */
final class TxnScripts {
    static final int MAX_VALUE = KvLimits.DEFAULT.maxValueBytes();
    static final int HALF_OF_ALL_READS = Transaction.MAX_BYTES / 2;

    private TxnScripts() {}

    static Transaction txn() {
        return Transaction.EMPTY;
    }

    static String bytes(int count) {
        return "v".repeat(count);
    }

    static TxnStep begin(Transaction transaction) {
        return new TxnStep.Begin(transaction, Mishap.NONE);
    }

    static TxnStep begin(Transaction transaction, Fate fate, int request) {
        return new TxnStep.Begin(transaction, new Mishap(fate, request));
    }

    static TxnStep plain(Operation operation, String key) {
        return new TxnStep.Command(operation, key);
    }

    /** The first sender that a mishap holds up goes on. */
    static TxnStep resume() {
        return new TxnStep.Resume(Pick.FIRST, 0);
    }

    /** The same, but only for so many {@code requests}. */
    static TxnStep advance(int requests) {
        return new TxnStep.Resume(Pick.FIRST, requests);
    }

    static TxnStep resumeSecond() {
        return new TxnStep.Resume(new Pick(1), 0);
    }

    static TxnStep restart(int bucket) {
        return new TxnStep.Restart(new Pick(bucket));
    }

    static TxnStep toggleOutage(int bucket) {
        return new TxnStep.Outage(new Pick(bucket));
    }

    static TxnStep recover(int bucket) {
        return new TxnStep.Recover(new Pick(bucket), Mishap.NONE);
    }

    static TxnStep recover(int bucket, Fate fate, int request) {
        return new TxnStep.Recover(new Pick(bucket), new Mishap(fate, request));
    }

    static List<TxnStep> exceeds(int limitBytes, Transaction transaction, Transaction... after) {
        return List.of(new TxnStep.Exceed(List.of(after), transaction, limitBytes));
    }
}
