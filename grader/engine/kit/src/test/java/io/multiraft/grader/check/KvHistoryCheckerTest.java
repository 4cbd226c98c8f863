// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import static io.multiraft.grader.check.KvHistoryChecker.TOKEN_KEY_PREFIX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.text.Argument;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KvHistoryCheckerTest {
    private static final String FIRST = KvHistoryChecker.tokenWithSemicolon(1, 1);
    private static final String SECOND = KvHistoryChecker.tokenWithSemicolon(1, 2);

    private final KvHistoryChecker checker = new KvHistoryChecker();
    private long now;

    private void recordOperation(int client, Operation operation, String key, String value, KvResult result) {
        int number = checker.recordCall(client, KvCommands.command(operation, key, value), now += 1_000);
        checker.recordReturn(number, result, now += 1_000);
    }

    private static KvResult found(String value) {
        return new KvResult.Found(ByteString.copyFromUtf8(value));
    }

    @Test
    void aStaleReadIsAViolationWithAnExplainedHistory() {
        recordOperation(1, Operation.PUT, "x", "1", new KvResult.Done());
        recordOperation(2, Operation.GET, "x", "", new KvResult.NoSuchKey());

        assertThatThrownBy(checker::checkLinearizable).isInstanceOfSatisfying(Violation.class, violation -> {
            assertThat(violation.property()).isEqualTo(Property.LINEARIZABILITY);
            assertThat(violation.finding().kind()).isEqualTo("history.impossible-result");
            assertThat(violation.finding().valuesOf(Argument.Type.CLIENT)).containsExactly(2L);
            assertThat(violation.finding().valuesOf(Argument.Type.KEY)).containsExactly("x");
            assertThat(violation.history())
                    .hasValueSatisfying(history -> assertThat(history.operations())
                            .filteredOn(ExplainedHistory.ExplainedOperation::hasImpossibleResult)
                            .extracting(ExplainedHistory.ExplainedOperation::text)
                            .containsExactly("get(x) -> no such key"));
        });
    }

    @Test
    void tooLargeIsAViolationIfTheCommandExceedsNoLimit() {
        for (Operation operation : List.of(Operation.GET, Operation.PUT, Operation.APPEND, Operation.DELETE)) {
            assertThatThrownBy(() -> recordOperation(1, operation, "x", "", new KvResult.TooLarge(0)))
                    .isInstanceOf(Violation.class)
                    .hasMessageContaining("exceeds no limit");
        }
    }

    @Test
    void tooLargeIsAllowedIfTheKeyOrTheResultingValueMayExceedItsLimit() {
        KvResult tooLarge = new KvResult.TooLarge(0);
        String longestValue = "v".repeat(KvLimits.DEFAULT.maxValueBytes());
        recordOperation(1, Operation.GET, "k".repeat(KvLimits.DEFAULT.maxKeyBytes() + 1), "", tooLarge);
        recordOperation(1, Operation.PUT, "x", longestValue + "v", tooLarge);
        recordOperation(1, Operation.PUT, "y", longestValue, new KvResult.GaveUp("no reply"));
        recordOperation(1, Operation.APPEND, "y", "v", tooLarge);

        checker.checkLinearizable();
    }

    @Test
    void aPutWithoutAResultMayTakeEffectLate() {
        recordOperation(1, Operation.PUT, "x", "1", new KvResult.GaveUp("no reply"));
        recordOperation(2, Operation.GET, "x", "", new KvResult.NoSuchKey());
        recordOperation(2, Operation.GET, "x", "", found("1"));

        checker.checkLinearizable();
    }

    @Test
    void aTokenThatOccursTwiceIsDetectedImmediately() {
        recordOperation(1, Operation.APPEND, TOKEN_KEY_PREFIX, FIRST, new KvResult.Done());

        assertThatThrownBy(() -> recordRead(FIRST + FIRST))
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.property()).isEqualTo(Property.EXACTLY_ONCE));
    }

    @Test
    void anAppendThatIsRepeatedAfterALaterOneIsReportedAsADuplicate() {
        assertThatThrownBy(() -> recordRead(FIRST + SECOND + FIRST))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("appends the token 1.1 to key a, but the value contains it twice");
    }

    @Test
    void twoAppendsOfOneClientInTheWrongOrderAreReported() {
        assertThatThrownBy(() -> recordRead(SECOND + FIRST))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("Client 1 appended token 1.1 to key a before token 1.2, but in the value");
    }

    private void recordRead(String value) {
        recordOperation(2, Operation.GET, TOKEN_KEY_PREFIX, "", found(value));
    }

    @Test
    void aMissingAcknowledgedAppendIsAViolation() {
        recordOperation(1, Operation.APPEND, TOKEN_KEY_PREFIX, FIRST, new KvResult.Done());

        assertThatThrownBy(() -> checker.checkNoAppendIsLost(TOKEN_KEY_PREFIX, Optional.empty()))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("acknowledged");
    }
}
