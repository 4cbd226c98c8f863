// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.tests.lab4.TxnScripts.HALF_OF_ALL_READS;
import static io.multiraft.grader.tests.lab4.TxnScripts.MAX_VALUE;
import static io.multiraft.grader.tests.lab4.TxnScripts.appendToEach;
import static io.multiraft.grader.tests.lab4.TxnScripts.begin;
import static io.multiraft.grader.tests.lab4.TxnScripts.bytes;
import static io.multiraft.grader.tests.lab4.TxnScripts.exceeds;
import static io.multiraft.grader.tests.lab4.TxnScripts.plain;
import static io.multiraft.grader.tests.lab4.TxnScripts.txn;
import static io.multiraft.grader.tests.lab4.TxnScripts.unusualKeys;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.spec.TxnStep;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.TxnTrial;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;

/** Step 4E: transactions whose keys are all in one bucket. */
final class Lab4OneBucketTaskTests {
    @Order(1)
    @Graded(step = "4E", points = 3, rules = "4E.1 4E.5")
    void eachOperationSeesTheWritesBeforeIt(TxnTrial trial) {
        trial.runInTurn(
                txn().put("d0", "1").put("k0", "2"), txn().get("k0").get("d0").get("k0"));
        trial.runInTurn(txn().get("d0").put("d0", "1").get("d0").put("d0", "2"));
        trial.runInTurn(
                txn().append("d0", "1"),
                txn().append("d0", "2").append("d0", "3").get("d0"));
        trial.runInTurn(txn().put("d0", "1"), txn().delete("d0").get("d0").delete("k0"));
        trial.runInTurn(txn().put("d0", "1"), txn().delete("d0").append("d0", "2"));
        trial.runInTurn(txn().put("", "").append("d0", "").get("").get("d0"));
        trial.run(List.of(plain(Operation.PUT, "d0"), begin(txn().get("d0").append("d0", "2"))));
        unusualKeys(0).forEach(keys -> trial.runInTurn(appendToEach(txn(), keys)));
    }

    @Order(2)
    @Graded(step = "4E", points = 3, rules = "4E.2")
    void aTransactionCommitsOnlyIfItsConditionsHold(TxnTrial trial) {
        trial.runInTurn(
                txn().put("d0", "1"),
                txn().expect("d0", "1").put("d0", "2"),
                txn().expect("d0", "1").put("d0", "3"));
        trial.runInTurn(
                txn().expectMissing("d0").put("d0", ""),
                txn().expectMissing("d0").put("d0", "2"));
        trial.runInTurn(txn().get("k0").expectMissing("k0").expect("d0", ""));
        trial.runInTurn(txn().put("d0", "12"), txn().expect("d0", "1"), txn().expect("d0", "123"));
        trial.runInTurn(txn().put("d0", "1").expect("d0", "1").delete("d0").expectMissing("d0"));
        // these two values are the same after decoding them as UTF-8
        trial.runInTurn(
                txn().with(TxnOperation.Kind.PUT, ByteString.EMPTY, Optional.of(ByteString.fromHex("fe"))),
                txn().with(TxnOperation.Kind.EXPECT, ByteString.EMPTY, Optional.of(ByteString.fromHex("ff"))));
    }

    @Order(3)
    @Graded(step = "4E", points = 3, rules = "4E.3")
    void aFailedTransactionLeavesNothingBehind(TxnTrial trial) {
        trial.runInTurn(txn().put("d0", "1").expect("k0", "0"));
        trial.runInTurn(txn().expect("k0", "0").append("d0", "1"), txn().put("k0", "2"));
        trial.runInTurn(
                txn().put("d0", "1"), txn().delete("d0").append("k0", "2").expectMissing("k0"));
        trial.runSmallInputs();
    }

    @Order(4)
    @Graded(step = "4E", points = 3, rules = "4E.4")
    void aTransactionBeyondTheLimitsIsRefused(TxnTrial trial) {
        trial.run(exceeds(MAX_VALUE, txn().put("d0", "1").put("k0", bytes(MAX_VALUE + 1))));
        trial.run(exceeds(MAX_VALUE, txn().put("d0", "1").append("k0", "2"), txn().put("k0", bytes(MAX_VALUE))));
        trial.run(exceeds(MAX_VALUE, txn().append("d0", bytes(MAX_VALUE)).append("d0", "1")));
        trial.run(exceeds(
                Transaction.MAX_WRITTEN_BYTES,
                txn().append("d0", "").put("k0", bytes(MAX_VALUE)).put("z0", "1"),
                txn().put("d0", bytes(MAX_VALUE))));
        Transaction large = txn().put("d0", bytes(HALF_OF_ALL_READS));
        trial.run(exceeds(
                Transaction.MAX_BYTES,
                txn().append("d0", "1").get("d0").get("d0"),
                large,
                txn().get("d0").get("d0")));
        // only the last value of a key is a new value, and what a condition or an append looks at is not a read
        trial.run(List.of(
                begin(txn().put("d0", bytes(MAX_VALUE))),
                begin(txn().append("d0", "").put("k0", bytes(MAX_VALUE)).delete("z0"))));
        Transaction almostFull = txn().put("d0", bytes(MAX_VALUE - 3));
        trial.runInTurn(
                almostFull,
                txn().append("d0", "1").append("d0", "2").append("d0", "3").get("d0"));
        trial.runInTurn(
                almostFull,
                txn().expect("d0", bytes(MAX_VALUE - 3)).get("d0").delete("d0").append("d0", "1234"));
        trial.runInTurn(
                almostFull,
                txn().append("d0", "123").put("k0", bytes(MAX_VALUE)),
                txn().delete("d0").delete("k0").put("z0", "1"));
    }

    @Order(5)
    @Graded(step = "4E", points = 3, rules = "4E.6")
    void withoutAReplyTheResultIsUnknown(TxnTrial trial) {
        for (Fate fate : List.of(Fate.UNANSWERED, Fate.LOST, Fate.LATE)) {
            trial.atEachRequest(txn().append("d0", "1"), fate);
        }
        trial.atEachRequest(txn().append("d0", "1"), Fate.DELAYED, new TxnStep.PassDeadline());
    }
}
