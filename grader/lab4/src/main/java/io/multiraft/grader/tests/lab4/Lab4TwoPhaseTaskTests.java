// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.tests.lab4.TxnScripts.HALF_OF_ALL_READS;
import static io.multiraft.grader.tests.lab4.TxnScripts.MAX_VALUE;
import static io.multiraft.grader.tests.lab4.TxnScripts.appendToEach;
import static io.multiraft.grader.tests.lab4.TxnScripts.begin;
import static io.multiraft.grader.tests.lab4.TxnScripts.bytes;
import static io.multiraft.grader.tests.lab4.TxnScripts.exceeds;
import static io.multiraft.grader.tests.lab4.TxnScripts.plain;
import static io.multiraft.grader.tests.lab4.TxnScripts.restart;
import static io.multiraft.grader.tests.lab4.TxnScripts.resume;
import static io.multiraft.grader.tests.lab4.TxnScripts.txn;
import static io.multiraft.grader.tests.lab4.TxnScripts.unusualKeys;
import static io.multiraft.grader.tests.lab4.TxnScripts.widest;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.spec.TxnStep;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.TxnTrial;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import java.util.List;
import org.junit.jupiter.api.Order;

/** Step 4F: transactions over several buckets. Requests are delayed, but none is lost. */
final class Lab4TwoPhaseTaskTests {
    private static final Transaction WRITES_BOTH = txn().append("d0", "A").append("d1", "A");

    /** These two cause a write skew, unless reads of missing keys are protected. */
    private static final Transaction READS_FIRST = txn().get("d0").put("d1", "A");

    private static final Transaction READS_SECOND = txn().get("d1").put("d0", "B");

    @Order(1)
    @Graded(step = "4F", points = 2, rules = "4F.1")
    void aTransactionCommitsInAllItsBuckets(TxnTrial trial) {
        trial.runInTurn(
                txn().put("d0", "1").put("d1", "2").put("d2", "3"),
                txn().get("d2").get("d0").get("d1").get("d0"));
        trial.runInTurn(txn().get("d1")
                .append("d1", "1")
                .append("d1", "2")
                .append("d0", "3")
                .append("d0", "4"));
        trial.runInTurn(
                WRITES_BOTH, txn().delete("d0").put("d1", ""), txn().put("", "").delete("d1"));
        trial.runInTurn(WRITES_BOTH, txn().expect("d0", "A").expect("d1", "A").put("d2", "1"));
    }

    @Order(2)
    @Graded(step = "4F", points = 2, rules = "4F.1 4F.6 4F.8")
    void oneBucketThatRefusesAbortsTheTransaction(TxnTrial trial) {
        for (String key : List.of("k0", "k1", "d2")) {
            trial.runInTurn(txn().put("d0", "1").put("d1", "2").expect(key, "0"));
        }
    }

    @Order(3)
    @Graded(step = "4F", points = 1, rules = "4F.1")
    void theLimitsHoldOverSeveralBuckets(TxnTrial trial) {
        Transaction large = txn().put("d1", bytes(MAX_VALUE));
        trial.run(exceeds(MAX_VALUE, WRITES_BOTH, large));
        Transaction half = txn().put("d0", bytes(HALF_OF_ALL_READS));
        Transaction reads = txn().get("d0").get("d1");
        trial.run(exceeds(
                Transaction.MAX_BYTES,
                WRITES_BOTH.get("d0").get("d1"),
                half,
                txn().put("d1", bytes(HALF_OF_ALL_READS)),
                reads));
        // together, the new values do not fit into one record
        trial.runInTurn(
                large,
                txn().put("k1", bytes(MAX_VALUE - 1)),
                txn().put("d0", "1").append("d1", "").append("k1", "1"));
        trial.runInTurn(
                txn().put("d1", bytes(MAX_VALUE - 3)),
                WRITES_BOTH.append("d1", "2").append("d1", "3").get("d1"));
        // the limit of new values holds for each bucket, not for their sum
        Transaction twoLarge = txn().append("d1", "").put("k1", bytes(MAX_VALUE));
        trial.run(exceeds(
                Transaction.MAX_WRITTEN_BYTES,
                appendToEach(twoLarge.put("d0", "1"), unusualKeys(1).get(1)),
                large));
    }

    @Order(4)
    @Graded(step = "4F", points = 2, rules = "4F.2 4F.3")
    void overlappingTransactionsAreSerializable(TxnTrial trial) {
        trial.atEachRequest(WRITES_BOTH, Fate.DELAYED, begin(txn().get("d0").get("d1")));
        trial.atEachRequest(
                WRITES_BOTH, Fate.DELAYED, begin(txn().append("d0", "B").append("d1", "B")));
        trial.atEachRequest(txn().get("d0").get("d1"), Fate.DELAYED, begin(WRITES_BOTH));
        trial.atEachRequest(READS_FIRST, Fate.DELAYED, begin(READS_SECOND));
        trial.atEachRequest(txn().expectMissing("d0").put("d1", "A"), Fate.DELAYED, begin(READS_SECOND));
        trial.atEachRequest(
                txn().get("d1").put("d2", "A"),
                Fate.DELAYED,
                begin(txn().put("d0", "B").put("d1", "B").get("d2")));
        trial.atEachRequest(
                WRITES_BOTH,
                Fate.DELAYED,
                begin(txn().put("k0", "B").put("k1", "B").append("d1", "B")));
    }

    @Order(5)
    @Graded(step = "4F", points = 2, rules = "4F.3")
    void plainCommandsAndSmallTransactionsRespectLocks(TxnTrial trial) {
        TxnStep getFirst = plain(Operation.GET, "d0");
        TxnStep getSecond = plain(Operation.GET, "d1");
        trial.atEachRequest(WRITES_BOTH, Fate.DELAYED, getFirst, getSecond, getFirst);
        trial.atEachRequest(WRITES_BOTH, Fate.DELAYED, getFirst, begin(txn().get("d1")));
        trial.atEachRequest(WRITES_BOTH, Fate.DELAYED, getFirst, begin(txn().expect("d1", "A")));
        trial.atEachRequest(WRITES_BOTH, Fate.DELAYED, begin(txn().get("k0").append("d0", "B")));
        trial.atEachRequest(READS_FIRST, Fate.DELAYED, begin(txn().put("d0", "B")), getSecond);
        // a transaction that reads a key may pass a reader's lock only if it does not write the key, too
        for (Transaction readsAndWrites : List.of(
                txn().expectMissing("d0").put("d0", "B"),
                txn().get("d0").append("d0", "B"),
                txn().put("d0", "B").get("d0"),
                txn().get("d0").put("d0", "B").get("d0"))) {
            trial.atEachRequest(READS_FIRST, Fate.DELAYED, begin(readsAndWrites), getSecond);
        }
        for (int request = 2; request <= 5; request++) {
            for (Operation write : List.of(Operation.PUT, Operation.APPEND, Operation.DELETE)) {
                trial.run(List.of(
                        plain(Operation.PUT, "d0"),
                        begin(READS_FIRST, Fate.DELAYED, request),
                        plain(write, "d0"),
                        getSecond));
                trial.run(List.of(
                        plain(Operation.PUT, "d0"), begin(WRITES_BOTH, Fate.DELAYED, request), plain(write, "d0")));
            }
            trial.run(List.of(
                    begin(WRITES_BOTH),
                    begin(txn().delete("d0").delete("d1"), Fate.DELAYED, request),
                    getFirst,
                    getSecond));
        }
    }

    @Order(6)
    @Graded(step = "4F", points = 1, rules = "4F.4")
    void transactionsNeverWaitForEachOtherInACycle(TxnTrial trial) {
        for (int request = 1; request <= 3; request++) {
            trial.atEachRequest(
                    WRITES_BOTH, Fate.DELAYED, begin(txn().append("d1", "B").append("d0", "B"), Fate.DELAYED, request));
            trial.atEachRequest(
                    WRITES_BOTH,
                    Fate.DELAYED,
                    begin(txn().append("d1", "B").append("d2", "B"), Fate.DELAYED, request),
                    begin(txn().append("d2", "C").append("d0", "C"), Fate.DELAYED, request));
            // with different primaries, two attempts can get the locks of the other buckets in opposite orders
            trial.atEachRequest(
                    txn().append("k0", "A").append("d1", "A").append("d2", "A"),
                    Fate.DELAYED,
                    begin(txn().append("d1", "B").append("d2", "B"), Fate.DELAYED, request));
        }
    }

    @Order(7)
    @Graded(step = "4F", points = 1, rules = "4F.5 4F.6")
    void aTransactionWaitsWithPausesUntilItsDeadline(TxnTrial trial) {
        TxnStep holder = begin(txn().append("d1", "A").append("d2", "A"), Fate.DELAYED, 3);
        trial.run(List.of(holder, begin(txn().append("d0", "B").append("d1", "B")), new TxnStep.PassDeadline()));
        trial.run(List.of(holder, begin(txn().append("d1", "B")), new TxnStep.PassDeadline()));
        // a bucket after the locked one is free, and what has been read before a pause counts only once
        Transaction around = txn().get("k0").append("d1", "B").get("d2").append("d2", "B");
        TxnStep inTheMiddle = begin(WRITES_BOTH, Fate.DELAYED, 3);
        trial.run(List.of(inTheMiddle, begin(around), new TxnStep.PassDeadline()));
        trial.run(List.of(begin(txn().put("k0", bytes(MAX_VALUE))), inTheMiddle, begin(around)));
    }

    @Order(8)
    @Graded(step = "4F", points = 1, rules = "4F.7")
    void aPreparedTransactionSurvivesAChangeOfServers(TxnTrial trial) {
        trial.atEachRequest(WRITES_BOTH, Fate.DELAYED, restart(0), restart(1));
        trial.atEachRequest(READS_FIRST, Fate.DELAYED, restart(0), restart(1), begin(READS_SECOND));
        for (int request = 3; request <= 4; request++) {
            trial.run(List.of(
                    begin(txn().put("d0", bytes(MAX_VALUE - 1))),
                    begin(txn().put("d1", bytes(MAX_VALUE - 1))),
                    begin(WRITES_BOTH.put("k1", bytes(MAX_VALUE)), Fate.DELAYED, request),
                    restart(0),
                    restart(1)));
            trial.run(List.of(
                    begin(WRITES_BOTH),
                    begin(txn().delete("d0").delete("d1").put("k1", ""), Fate.DELAYED, request),
                    restart(0),
                    restart(1)));
        }
    }

    @Order(9)
    @Graded(step = "4F", points = 1, rules = "4F.2 4F.3")
    void aReaderDoesNotTakeTheLockOfAnother(TxnTrial trial) {
        Transaction readsBoth = txn().get("d0").get("d1");
        for (Transaction other : List.of(
                readsBoth,
                txn().expectMissing("d0").get("d2"),
                txn().get("d0").expect("d2", "0"),
                txn().get("d0"),
                readsBoth.append("d0", "B").append("d1", "B"))) {
            trial.atEachRequest(readsBoth, Fate.DELAYED, begin(other), begin(WRITES_BOTH));
            // this time, the earlier of the two ends first
            trial.atEachRequest(other, Fate.DELAYED, begin(readsBoth, Fate.DELAYED, 2), resume(), begin(WRITES_BOTH));
        }
        trial.atEachRequest(
                txn().get("d1").put("d2", "A"),
                Fate.DELAYED,
                begin(readsBoth),
                begin(txn().put("d1", "B").get("d2")));
    }

    @Order(10)
    @Graded(step = "4F", points = 1, rules = "4F.1 4F.6")
    void aTransactionCanHaveAnyKeysAndManyOfThem(TxnTrial trial) {
        for (int bucket = 0; bucket < 2; bucket++) {
            for (List<ByteString> keys : unusualKeys(bucket)) {
                Transaction unusual = appendToEach(txn().put("d" + (1 - bucket), "A"), keys);
                trial.run(List.of(
                        begin(unusual, Fate.DELAYED, 3),
                        restart(bucket),
                        begin(appendToEach(txn().put("d2", "B").get("d2"), keys))));
                trial.runInTurn(unusual.expect("d2", "0"));
            }
        }
        trial.runInTurn(widest());
        trial.run(Transaction.MAX_OPERATIONS, List.of(begin(widest())));
        trial.runSmallInputs();
    }

    @Order(11)
    @Graded(step = "4F", points = 1, rules = "4F.1 4F.2 4F.4 4F.6 4F.7 4F.9")
    void everyPlacementOfTwoDelaysOrRestartsIsSafe(TxnTrial trial) {
        trial.search(WRITES_BOTH.append("d2", "A"), txn().get("d1").get("d2"));
        trial.search(WRITES_BOTH.expect("d2", "0"), txn().get("d0").get("d1"));
        trial.search(
                txn().put("d0", "A").expect("d1", "0").put("d2", "A"),
                txn().get("d0").get("d2"));
        trial.search(
                txn().get("d0").get("d1").get("d2"), txn().append("d1", "B").append("d2", "B"));
    }
}
