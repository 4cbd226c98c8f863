// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.shard.ShardLimits.OUTAGE_MINUTES;
import static io.multiraft.grader.tests.lab4.TxnScripts.MAX_VALUE;
import static io.multiraft.grader.tests.lab4.TxnScripts.advance;
import static io.multiraft.grader.tests.lab4.TxnScripts.appendToEach;
import static io.multiraft.grader.tests.lab4.TxnScripts.begin;
import static io.multiraft.grader.tests.lab4.TxnScripts.bytes;
import static io.multiraft.grader.tests.lab4.TxnScripts.minutes;
import static io.multiraft.grader.tests.lab4.TxnScripts.plain;
import static io.multiraft.grader.tests.lab4.TxnScripts.recover;
import static io.multiraft.grader.tests.lab4.TxnScripts.restart;
import static io.multiraft.grader.tests.lab4.TxnScripts.resume;
import static io.multiraft.grader.tests.lab4.TxnScripts.resumeSecond;
import static io.multiraft.grader.tests.lab4.TxnScripts.toggleOutage;
import static io.multiraft.grader.tests.lab4.TxnScripts.txn;
import static io.multiraft.grader.tests.lab4.TxnScripts.unusualKeys;
import static io.multiraft.grader.tests.lab4.TxnScripts.widest;

import io.multiraft.grader.lab4.spec.TxnStep;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.TxnTrial;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;

/** Step 4G: clients crash or are slow, and requests get no reply. */
final class Lab4RecoveryTaskTests {
    private static final Transaction TWO_BUCKETS = txn().append("d0", "A").append("d1", "A");
    private static final Transaction THREE_BUCKETS = TWO_BUCKETS.append("d2", "A");
    private static final Transaction READS_LOWEST =
            txn().get("d0").append("d1", "A").append("d2", "A");
    private static final List<Fate> WITHOUT_REPLY = List.of(Fate.LOST, Fate.UNANSWERED, Fate.LATE);

    @Order(1)
    @Graded(step = "4G", points = 2, rules = "4G.1 4G.2 4G.3 4G.7")
    void aClientCanCrashAfterEachOfItsRequests(TxnTrial trial) {
        trial.atEachRequest(TWO_BUCKETS, Fate.LAST, plain(Operation.GET, "d1"));
        for (Transaction transaction : List.of(
                TWO_BUCKETS, THREE_BUCKETS, READS_LOWEST, txn().get("d1").get("d2"), TWO_BUCKETS.expect("d2", "0"))) {
            for (int first = 0; first < 3; first++) {
                trial.atEachRequest(transaction, Fate.LAST, restart(0), restart(1), recover(first));
            }
        }
        Transaction unusual = appendToEach(TWO_BUCKETS, unusualKeys(1).get(0)).put("k1", bytes(MAX_VALUE));
        trial.atEachRequest(unusual, Fate.LAST, restart(0), restart(1));
        for (int request : List.of(Transaction.MAX_OPERATIONS, Transaction.MAX_OPERATIONS + 1)) {
            trial.run(Transaction.MAX_OPERATIONS, List.of(begin(widest(), Fate.LAST, request)));
        }
    }

    @Order(2)
    @Graded(step = "4G", points = 2, rules = "4G.1 4G.5 4G.6")
    void aClientThatWasPresumedDeadCanGoOn(TxnTrial trial) {
        for (int bucket = 0; bucket < 2; bucket++) {
            trial.atEachRequest(TWO_BUCKETS, Fate.DELAYED, recover(bucket));
            trial.atEachRequest(txn().get("d0").get("d1"), Fate.DELAYED, recover(bucket), begin(TWO_BUCKETS));
            trial.atEachRequest(
                    txn().get("d0").append("d1", "A"),
                    Fate.DELAYED,
                    recover(bucket),
                    begin(txn().put("d0", "B").get("d1")));
            // the end of a recovery meets the client's next attempt
            for (int requests = 1; requests <= 6; requests++) {
                trial.atEachRequest(
                        TWO_BUCKETS, Fate.DELAYED, recover(bucket, Fate.DELAYED, 2), advance(requests), resumeSecond());
            }
            for (int request = 1; request <= 3; request++) {
                trial.atEachRequest(TWO_BUCKETS, Fate.DELAYED, recover(bucket, Fate.DELAYED, request), resume());
                trial.atEachRequest(
                        TWO_BUCKETS,
                        Fate.DELAYED,
                        recover(bucket),
                        begin(txn().append("d0", "B").append("d1", "B"), Fate.DELAYED, request + 1),
                        resume());
            }
        }
        // neither the number of attempts nor the sum of their reads has a limit
        List<TxnStep> steps = new ArrayList<>(
                List.of(begin(txn().put("k0", bytes(MAX_VALUE / 2))), begin(TWO_BUCKETS.get("k0"), Fate.DELAYED, 2)));
        for (int round = 0; round < 50; round++) {
            steps.add(recover(0));
            steps.add(advance(1));
        }
        trial.run(steps);
        steps.add(2, minutes(1)); // but the time has one
        trial.run(steps);
        checkAllAttemptsShareOneDeadline(trial);
    }

    /** Each attempt is aborted long before a deadline of its own would end. */
    private static void checkAllAttemptsShareOneDeadline(TxnTrial trial) {
        List<TxnStep> steps = new ArrayList<>(List.of(begin(TWO_BUCKETS, Fate.DELAYED, 2)));
        for (int round = 0; round < 30; round++) {
            steps.addAll(List.of(new TxnStep.PassSeconds(4), recover(0), advance(1)));
        }
        trial.run(steps);
    }

    @Order(3)
    @Graded(step = "4G", points = 2, rules = "4G.4 4G.5 4G.7")
    void eachRequestOfAClientCanGoUnanswered(TxnTrial trial) {
        for (Transaction transaction : List.of(TWO_BUCKETS, THREE_BUCKETS, TWO_BUCKETS.expect("d2", "0"))) {
            for (Fate fate : WITHOUT_REPLY) {
                trial.atEachRequest(transaction, fate);
                trial.atEachRequest(transaction, fate, recover(0), recover(1));
            }
        }
        // the second client meets a lock in the middle of its buckets, and a late request meets its retry
        trial.searchLateRequests(txn().append("k0", "B").append("d1", "B"), THREE_BUCKETS);
        trial.atEachRequest(TWO_BUCKETS, Fate.DELAYED, new TxnStep.PassDeadline());
        trial.atEachRequest(TWO_BUCKETS, Fate.DELAYED, recover(0), new TxnStep.PassDeadline());
        trial.atEachRequest(TWO_BUCKETS, Fate.UNANSWERED, new TxnStep.PassDeadline());
    }

    @Order(4)
    @Graded(step = "4G", points = 2, rules = "4G.2 4G.4 4G.7")
    void aRecoveryCanFailAndBeRepeated(TxnTrial trial) {
        trial.atEachRequest(TWO_BUCKETS, Fate.LAST, toggleOutage(0), recover(1), recover(1), recover(1), recover(1));
        trial.atEachRequest(THREE_BUCKETS, Fate.LAST, toggleOutage(1), recover(2), recover(0));
        for (int bucket = 0; bucket < 2; bucket++) {
            for (int request = 1; request <= 3; request++) {
                trial.atEachRequest(THREE_BUCKETS, Fate.LAST, recover(bucket, Fate.DELAYED, request), restart(bucket));
                for (Fate fate : WITHOUT_REPLY) {
                    trial.atEachRequest(THREE_BUCKETS, Fate.LAST, recover(bucket, fate, request));
                }
            }
        }
    }

    @Order(5)
    @Graded(step = "4G", points = 2, rules = "4G.1 4G.2 4G.4 4G.5 4G.6 4G.7 4G.8")
    void everyPlacementOfTwoDisturbancesInTwoBucketsIsSafe(TxnTrial trial) {
        trial.search(TWO_BUCKETS, txn().get("d0").get("d1"));
        trial.search(txn().get("d0").get("d1"), TWO_BUCKETS);
    }

    @Order(6)
    @Graded(step = "4G", points = 1, rules = "4G.1 4G.2 4G.4 4G.5 4G.7 4G.8")
    void everyPlacementOfTwoDisturbancesInThreeBucketsIsSafe(TxnTrial trial) {
        trial.search(THREE_BUCKETS, txn().get("d1").get("d2"));
    }

    @Order(7)
    @Graded(step = "4G", points = 1, rules = "4G.2 4G.3 4G.7")
    void aDecisionOutlastsAnOutageOfMinutes(TxnTrial trial) {
        trial.atEachRequest(TWO_BUCKETS, Fate.LAST, toggleOutage(0), minutes((int) OUTAGE_MINUTES.value()));
        trial.atEachRequest(TWO_BUCKETS, Fate.LAST, toggleOutage(1), minutes((int) OUTAGE_MINUTES.value()));
        trial.atEachRequest(THREE_BUCKETS, Fate.DELAYED, toggleOutage(1), resume(), minutes(2));
        trial.atEachRequest(
                THREE_BUCKETS, Fate.LAST, toggleOutage(0), begin(txn().get("d1").get("d2")), minutes(1));
        trial.atEachRequest(TWO_BUCKETS, Fate.LATE, minutes(2));
    }

    @Order(8)
    @Graded(step = "4G", points = 1, rules = "4G.3 4G.5")
    void oneServerCanRecoverSeveralBucketsAndAttempts(TxnTrial trial) {
        TxnStep oneLeader = new TxnStep.OneLeader();
        for (int down = 0; down < 3; down++) {
            trial.atEachRequest(
                    THREE_BUCKETS, Fate.LAST, oneLeader, toggleOutage(down), recover(2), recover(1), recover(0));
            trial.atEachRequest(THREE_BUCKETS, Fate.LATE, oneLeader, recover(down));
        }
        for (int request = 1; request <= 4; request++) {
            TxnStep other = begin(txn().append("k0", "B").append("k1", "B"), Fate.LAST, request);
            trial.atEachRequest(THREE_BUCKETS, Fate.LAST, other);
            trial.atEachRequest(THREE_BUCKETS, Fate.LAST, other, oneLeader);
            trial.atEachRequest(txn().append("d1", "A").append("d2", "A"), Fate.LAST, other, oneLeader);
            trial.atEachRequest(THREE_BUCKETS, Fate.LAST, other, oneLeader, toggleOutage(2), recover(0), recover(0));
        }
    }
}
