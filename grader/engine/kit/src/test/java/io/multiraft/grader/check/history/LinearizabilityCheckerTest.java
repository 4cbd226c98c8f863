// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import static io.multiraft.grader.check.history.KvModel.Input.append;
import static io.multiraft.grader.check.history.KvModel.Input.get;
import static io.multiraft.grader.check.history.KvModel.Input.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Output;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Example;

class LinearizabilityCheckerTest {
    private static final KvModel MODEL = new KvModel();

    private static Verdict<Input, Output> check(History<Input, Output> history) {
        return LinearizabilityChecker.check(MODEL, history.operations(), 1_000_000);
    }

    private static Optional<Output> found(String value) {
        return Optional.of(new KvModel.Found(value));
    }

    private static final Optional<Output> NOTHING = Optional.of(new KvModel.NoSuchKey());

    private static final Optional<Output> DONE = Optional.of(new KvModel.Done());

    @Example
    void aReadMayObserveAConcurrentWrite() {
        History<Input, Output> history = new History<>();
        int write = history.recordCall(1, put("x", "1"), 0);
        int read = history.recordCall(2, get("x"), 1);
        history.recordReturn(read, found("1"), 2);
        history.recordReturn(write, DONE, 3);
        assertThat(check(history)).isInstanceOf(Verdict.Linearizable.class);
    }

    @Example
    void aReadThatMissesAnEarlierWriteIsReported() {
        History<Input, Output> history = new History<>();
        history.recordReturn(history.recordCall(1, put("x", "1"), 0), DONE, 1);
        history.recordReturn(history.recordCall(2, get("x"), 2), NOTHING, 3);
        Verdict<Input, Output> verdict = check(history);
        assertThat(verdict).isInstanceOf(Verdict.NotLinearizable.class);
        Verdict.NotLinearizable<Input, Output> violation = (Verdict.NotLinearizable<Input, Output>) verdict;
        assertThat(violation.offendingOperation().client()).isEqualTo(2);
        assertThat(violation.longestLinearization()).hasSize(1);
        assertThat(violation.explanation())
                .isEqualTo(
                        "client 2: get(x) -> no such key, called at 0.000002 s, returned at 0.000003 s. No order of the "
                                + "operations explains this result: x can only have been \"1\" at that point. "
                                + "Compare it with put(x, \"1\") of client 1, which returned at 0.000001 s.");
    }

    @Example
    void aPendingOperationMayTakeEffectLateOrNever() {
        History<Input, Output> history = new History<>();
        history.recordCall(1, put("x", "1"), 0);
        history.recordReturn(history.recordCall(2, get("x"), 2), NOTHING, 3);
        history.recordReturn(history.recordCall(2, get("x"), 4), found("1"), 5);
        assertThat(check(history)).isInstanceOf(Verdict.Linearizable.class);
        history.recordReturn(history.recordCall(2, get("x"), 6), NOTHING, 7);
        assertThat(check(history)).isInstanceOf(Verdict.NotLinearizable.class);
    }

    /**
     * Many pending appends and a read with an impossible result: without pruning, the checker has to try all orders.
     */
    private static History<Input, Output> hardHistory() {
        History<Input, Output> history = new History<>();
        for (int client = 0; client < 14; client++) {
            history.recordCall(client, append("hard", "v" + client), 0);
        }
        history.recordReturn(history.recordCall(20, get("hard"), 1), found("nobody wrote this"), 2);
        return history;
    }

    @Example
    void aHardPartitionDoesNotHideAViolationInAnother() {
        History<Input, Output> history = hardHistory();
        history.recordReturn(history.recordCall(21, put("easy", "1"), 3), DONE, 4);
        history.recordReturn(history.recordCall(21, get("easy"), 5), NOTHING, 6);
        Verdict<Input, Output> verdict =
                LinearizabilityChecker.check(MODEL, history.operations(), 20_000, Pruning.NONE);
        assertThat(verdict).isInstanceOf(Verdict.NotLinearizable.class);
        assertThat(((Verdict.NotLinearizable<Input, Output>) verdict).partition())
                .isEqualTo("easy");
    }

    @Example
    void aCheckThatReachesItsStepLimitIsUndecided() {
        assertThat(LinearizabilityChecker.check(MODEL, hardHistory().operations(), 10_000, Pruning.NONE))
                .isEqualTo(new Verdict.Undecided<>(10_000, List.of("hard"), Optional.empty()));
    }

    @Example
    void unobservedAppendsNeedFewSteps() {
        assertThat(check(hardHistory())).isInstanceOf(Verdict.NotLinearizable.class);
        assertThat(check(hardHistory()).steps()).isLessThan(20);
    }

    @Example
    void anUndecidedVerdictContainsALinearizablePrefix() {
        History<Input, Output> history = new History<>();
        String value = "";
        for (int i = 0; i < 100; i++) {
            history.recordReturn(history.recordCall(1, append("x", "a"), 10L * i), DONE, 10L * i + 1);
            value += "a";
            history.recordReturn(history.recordCall(2, get("x"), 10L * i + 2), found(value), 10L * i + 3);
        }
        Verdict<Input, Output> verdict = LinearizabilityChecker.checkPrefixIfUndecided(MODEL, history.operations(), 80);
        assertThat(verdict)
                .isEqualTo(new Verdict.Undecided<>(
                        80 + 80 + 50, List.of("x"), Optional.of(new Verdict.CheckedPrefix(50, 200, 250))));
        assertThat(((Verdict.Undecided<Input, Output>) verdict).explanation(TimeFormat.MICROSECONDS))
                .isEqualTo("undecided after 210 steps (undecided partitions: x); the first 50 of 200 operations, until "
                        + "0.00025 s, are linearizable; the others were not decided");
    }

    @Example
    void theExplanationShowsWhereALongValueDiffers() {
        History<Input, Output> history = new History<>();
        String prefix = "0123456789".repeat(20);
        history.recordReturn(history.recordCall(1, put("x", prefix), 0), DONE, 1);
        history.recordReturn(history.recordCall(1, append("x", "<lost>"), 2), DONE, 3);
        history.recordReturn(history.recordCall(1, append("x", "<kept>"), 4), DONE, 5);
        history.recordReturn(history.recordCall(2, get("x"), 6), found(prefix + "<kept>"), 7);
        assertThat(((Verdict.NotLinearizable<Input, Output>) check(history)).explanation())
                .contains("after 201 correct characters the result has \"kept>\" instead of \"lost><kept>\"");
    }

    /** The histories are similar to those of the graded tests. A search step takes a fraction of a microsecond. */
    @Example
    void longHistoriesNeedFewSteps() {
        for (boolean losesAppend : new boolean[] {false, true}) {
            for (int seed = 0; seed < 2; seed++) {
                assertStepsBelow(20_000, new HistoryGenerator(3_000, 10, 3, 0, 40, 10, 5, losesAppend, seed));
                assertStepsBelow(80_000, new HistoryGenerator(3_000, 10, 3, 60, 40, 10, 5, losesAppend, seed));
                assertStepsBelow(20_000, new HistoryGenerator(1_000, 8, 1, 30, 40, 0, 0, losesAppend, seed));
                assertStepsBelow(80_000, new HistoryGenerator(1_000, 8, 1, 30, 40, 60, 0, losesAppend, seed));
                assertStepsBelow(80_000, new HistoryGenerator(3_000, 10, 1, 30, 1, 0, 0, losesAppend, seed));
            }
        }
    }

    private static void assertStepsBelow(int maxSteps, HistoryGenerator generator) {
        Verdict<Input, Output> verdict = LinearizabilityChecker.check(MODEL, generator.generate(), maxSteps);
        assertThat(verdict).as("%s", generator).isNotInstanceOf(Verdict.Undecided.class);
        if (!generator.losesAppend()) {
            assertThat(verdict).as("%s", generator).isInstanceOf(Verdict.Linearizable.class);
        } else if (generator.puts() == 0) {
            assertThat(verdict).as("%s", generator).isInstanceOf(Verdict.NotLinearizable.class);
        }
    }
}
