// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Output;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Eight concurrent appends have more orders than the search for the possible values tries. */
class MissedWriteTest {
    private static final Optional<Output> DONE = Optional.of(new KvModel.Done());

    private final History<Input, Output> history = new History<>();
    private long now;

    private List<Integer> callAppends() {
        return IntStream.rangeClosed(1, 8)
                .mapToObj(client -> history.recordCall(client, Input.append("k", client + ";"), now++))
                .toList();
    }

    private void completeAppends() {
        callAppends().forEach(call -> history.recordReturn(call, DONE, now++));
    }

    private void read(String value) {
        history.recordReturn(
                history.recordCall(9, Input.get("k"), now++), Optional.of(new KvModel.Found(value)), now++);
    }

    private String explanation() {
        var verdict = LinearizabilityChecker.check(new KvModel(), history.operations(), 1_000_000);
        return ((Verdict.NotLinearizable<Input, Output>) verdict).explanation();
    }

    @Test
    void anAcknowledgedAppendThatTheResultLacksIsNamed() {
        completeAppends();
        read("8;7;6;5;4;2;1;");

        assertThat(explanation())
                .endsWith("the value of k lacks \"3;\", whose write was acknowledged before this call. "
                        + "Compare it with append(k, \"3;\") of client 3, which returned at 0.00001 s.");
    }

    @Test
    void soIsAPendingOneThatAnEarlierGetHasSeen() {
        callAppends();
        read("2;3;");
        read("2;");

        assertThat(explanation())
                .contains("lacks \"3;\", which another get had returned", "append(k, \"3;\")", "get(k) -> \"2;3;\"")
                .doesNotContain("append(k, \"2;\")");
    }

    @Test
    void aSearchThatWasCutShortBlamesNoOtherOperationAndSuggestsNoValue() {
        completeAppends();
        read("8;7;6;5;4;3;2;1;?");

        assertThat(explanation()).contains("cut short").doesNotContain("append", "instead of", "1;2;");
    }

    @Test
    void aWriteThatAConcurrentPutMayHaveReplacedIsNotMissed() {
        history.recordCall(10, Input.put("k", "new"), now++);
        completeAppends();
        read("new?");

        assertThat(explanation()).doesNotContain("lacks");
    }
}
