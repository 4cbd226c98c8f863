// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import static io.multiraft.txn.Transaction.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TxnHistoryCheckerTest {
    private static final Transaction WRITE_A = EMPTY.append("a", "1;");
    private static final Transaction WRITE_BOTH = WRITE_A.append("b", "1;");
    private static final Transaction READ_A = EMPTY.get("a");
    private static final Transaction READ_BOTH = READ_A.get("b");
    private static final String MISSING = "-";

    private final TxnHistoryChecker history = new TxnHistoryChecker();

    private int call(Transaction transaction) {
        return history.recordCall(1, transaction, 0);
    }

    private void commit(int number, String... values) {
        history.recordReturn(
                number,
                new TxnResult.Committed(Stream.of(values)
                        .map(value -> Optional.of(value)
                                .filter(each -> !each.equals(MISSING))
                                .map(Keys::ofText))
                        .toList()),
                0);
    }

    private void run(Transaction transaction, String... values) {
        commit(call(transaction), values);
    }

    private void plain(Operation operation, String key, KvResult result) {
        history.recordReturn(history.recordCall(1, KvCommands.command(operation, key, ""), 0), result, 0);
    }

    private Violation assertAnomaly(String name) {
        Violation violation = catchThrowableOfType(Violation.class, history::check);
        assertThat(violation.finding().facts().parts().map(Text::key)).first().isEqualTo("txn-history." + name);
        return violation;
    }

    @Test
    void aFracturedReadShowsOnlyItsTwoTransactions() {
        run(EMPTY.put("c", "0"));
        call(WRITE_BOTH);
        run(READ_BOTH, "1;", MISSING);
        Violation violation = assertAnomaly("fractured-read");
        assertThat(violation)
                .hasMessageContainingAll(
                        "T3 read a as \"1;\"",
                        "T3 read b as missing",
                        "T2: append a \"1;\", append b \"1;\" (its client has not finished)")
                .hasMessageNotContaining("T1");
        assertThat(violation.history().orElseThrow().operations())
                .extracting(ExplainedHistory.ExplainedOperation::hasImpossibleResult)
                .containsExactly(false, true, true);
    }

    @Test
    void anAbortedWriteIsInvisible() {
        history.recordReturn(call(WRITE_A), new TxnResult.Aborted(""), 0);
        run(READ_A, "1;");
        assertAnomaly("aborted-read");
    }

    @Test
    void onlyTheLastWriteIsVisible() {
        call(WRITE_A.put("a", "2;"));
        run(READ_A, "1;");
        assertAnomaly("intermediate-read");
    }

    @Test
    void allAppendsToAKeyAreVisible() {
        call(WRITE_A.append("a", "2;"));
        run(READ_A, "2;");
        assertAnomaly("torn-write");
    }

    @Test
    void writesHaveOneOrderOnAllKeys() {
        call(EMPTY.put("a", "1").put("b", "1"));
        call(EMPTY.put("a", "2").put("b", "2"));
        run(READ_BOTH, "1", "2");
        assertAnomaly("dirty-write");
    }

    @Test
    void twoTransactionsDoNotSeeEachOther() {
        int first = call(WRITE_A.get("b"));
        run(READ_A.put("b", "2"), "1;");
        commit(first, "2");
        assertAnomaly("circular-flow");
    }

    @Test
    void onlyOneCompareAndSetWins() {
        run(EMPTY.put("a", "0"));
        int first = call(EMPTY.expect("a", "0").put("a", "1"));
        run(EMPTY.expect("a", "0").put("a", "2"));
        commit(first);
        assertAnomaly("lost-update");
    }

    @Test
    void twoTransactionsDoNotMissEachOther() {
        int first = call(WRITE_A.expectMissing("b"));
        run(READ_A.put("b", "2"), MISSING);
        commit(first);
        assertAnomaly("write-skew");
    }

    @Test
    void readersAgreeOnTheOrderOfWriters() {
        call(WRITE_A);
        call(EMPTY.put("b", "2"));
        int first = call(READ_BOTH);
        run(READ_BOTH, "1;", MISSING);
        commit(first, MISSING, "2");
        assertAnomaly("long-fork");
    }

    @Test
    void anUnknownWriteMayAppearLateButThenStays() {
        history.recordReturn(call(WRITE_A), new TxnResult.Unknown(""), 0);
        run(READ_A, MISSING);
        run(READ_A, "1;");
        history.check();
        run(READ_A, MISSING);
        assertAnomaly("stale-read");
    }

    @Test
    void plainReadsSeeAllOrNothing() {
        call(WRITE_BOTH);
        plain(Operation.GET, "a", new KvResult.Found(Keys.ofText("1;")));
        plain(Operation.GET, "b", new KvResult.NoSuchKey());
        assertThat(assertAnomaly("partly-visible")).hasMessageContaining("T3: plain get b");
    }

    @Test
    void aPlainDeleteTellsWhetherTheKeyExisted() {
        run(EMPTY.put("a", ""));
        plain(Operation.DELETE, "a", new KvResult.Done());
        plain(Operation.DELETE, "a", new KvResult.NoSuchKey());
        history.check();
        plain(Operation.DELETE, "a", new KvResult.Done());
        assertAnomaly("no-order");
    }

    @Test
    void aWriteTakesEffectOnce() {
        run(WRITE_A);
        run(READ_A, "1;1;");
        assertAnomaly("duplicate-write");
    }

    @Test
    void aTransactionSeesItsOwnWrite() {
        run(WRITE_A.get("a"), MISSING);
        assertAnomaly("own-write");
    }

    @Test
    void aTransactionDoesNotSeeItsLaterWrite() {
        run(READ_A.put("a", "1"), "1");
        assertAnomaly("future-read");
    }

    @Test
    void everyValueHasAWriter() {
        run(READ_A, "9");
        assertAnomaly("unwritten-value");
    }

    @Test
    void eachGetHasOneValue() {
        run(READ_BOTH, MISSING);
        assertAnomaly("malformed-result");
    }

    @Test
    void aTrueConditionDoesNotFailButAnExhaustedSearchAccusesNobody() {
        run(WRITE_A);
        history.recordReturn(call(EMPTY.expect("a", "1;")), new TxnResult.ConditionFailed(0), 0);
        history.check(1, TimeFormat.MICROSECONDS);
        assertThat(history.isUndecided()).isTrue();
        assertAnomaly("wrong-condition");
    }

    @Test
    void longAndBinaryValuesAreAbbreviated() {
        assertThat(TxnText.of(EMPTY.put("", "\0\1").append("键", "x".repeat(99) + "y")))
                .hasToString("put \"\" 0x0001, append 键 \"x…y\"");
    }
}
