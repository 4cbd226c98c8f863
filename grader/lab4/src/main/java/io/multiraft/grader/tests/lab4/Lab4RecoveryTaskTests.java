// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.tests.lab4.TxnScripts.advance;
import static io.multiraft.grader.tests.lab4.TxnScripts.begin;
import static io.multiraft.grader.tests.lab4.TxnScripts.plain;
import static io.multiraft.grader.tests.lab4.TxnScripts.recover;
import static io.multiraft.grader.tests.lab4.TxnScripts.restart;
import static io.multiraft.grader.tests.lab4.TxnScripts.resume;
import static io.multiraft.grader.tests.lab4.TxnScripts.resumeSecond;
import static io.multiraft.grader.tests.lab4.TxnScripts.toggleOutage;
import static io.multiraft.grader.tests.lab4.TxnScripts.txn;

import io.multiraft.grader.spec.TxnStep.Fate;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.TxnTrial;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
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
    @Graded(step = "4G", points = 4, rules = "4G.1 4G.2 4G.3 4G.7")
    void aClientCanCrashAfterEachOfItsRequests(TxnTrial trial) {
        trial.atEachRequest(TWO_BUCKETS, Fate.LAST, plain(Operation.GET, "d1"));
        for (Transaction transaction : List.of(
                TWO_BUCKETS, THREE_BUCKETS, READS_LOWEST, txn().get("d1").get("d2"), TWO_BUCKETS.expect("d2", "0"))) {
            for (int first = 0; first < 3; first++) {
                trial.atEachRequest(transaction, Fate.LAST, restart(0), restart(1), recover(first));
            }
        }
    }

    @Order(2)
    @Graded(step = "4G", points = 3, rules = "4G.1 4G.5 4G.6")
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
    }

    @Order(3)
    @Graded(step = "4G", points = 3, rules = "4G.4 4G.5 4G.7")
    void eachRequestOfAClientCanGoUnanswered(TxnTrial trial) {
        for (Transaction transaction : List.of(TWO_BUCKETS, THREE_BUCKETS, TWO_BUCKETS.expect("d2", "0"))) {
            for (Fate fate : WITHOUT_REPLY) {
                trial.atEachRequest(transaction, fate);
                trial.atEachRequest(transaction, fate, recover(0), recover(1));
            }
        }
    }

    @Order(4)
    @Graded(step = "4G", points = 3, rules = "4G.2 4G.4 4G.7")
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
}
