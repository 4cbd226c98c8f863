// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;

/**
 * The result of a linearizability check.
 *
 * @param <I> input of an operation
 * @param <O> output of an operation
 */
public sealed interface Verdict<I, O> {

    /** How often the checker has tried to linearize an operation. */
    long steps();

    /** The history is linearizable. */
    record Linearizable<I, O>(long steps) implements Verdict<I, O> {}

    /**
     * The history is not linearizable. The prefix of {@code operations} that ends just before the return of
     * {@code offendingOperation} is linearizable, unless the step limit was too low to find an earlier violation.
     *
     * @param partition the part of the state whose operations are not linearizable, for example a key; see
     *     {@link Model#partition}
     * @param operations all operations on that part of the state, in the order of their calls
     * @param longestLinearization a linearization of the longest prefix for which one was found; usually it explains
     *     all results before the offending return
     * @param offendingOperation the first operation whose result was found to be impossible in every linearization
     * @param details the facts from which the explanation is composed
     */
    record NotLinearizable<I, O>(
            long steps,
            Object partition,
            List<Operation<I, O>> operations,
            List<Operation<I, O>> longestLinearization,
            Operation<I, O> offendingOperation,
            ViolationDetails details)
            implements Verdict<I, O> {

        /** The same violation with another number of steps. */
        NotLinearizable<I, O> withSteps(long totalSteps) {
            return new NotLinearizable<>(
                    totalSteps, partition, operations, longestLinearization, offendingOperation, details);
        }

        /** Explains the violation in words; for a history whose times are in microseconds. */
        public String explanation() {
            return explanation(TimeFormat.MICROSECONDS);
        }

        /** The words of {@link #facts}. */
        public String explanation(TimeFormat timeFormat) {
            return facts(timeFormat).toString();
        }

        /** Which client got which result when, and which result was possible. */
        public Text facts(TimeFormat timeFormat) {
            return details.describe(this, timeFormat);
        }
    }

    /**
     * The check has reached its step limit before it could decide. This is not a pass.
     *
     * @param partitions the parts of the state, for example keys, for which there is no verdict
     * @param prefix the prefix of the operations on these parts that is known to be linearizable; empty if no such
     *     prefix is known
     */
    record Undecided<I, O>(long steps, List<Object> partitions, Optional<CheckedPrefix> prefix)
            implements Verdict<I, O> {

        /** Describes the undecided partitions and the prefix that is linearizable. */
        public Text facts(TimeFormat timeFormat) {
            Text undecided = Text.of("history.undecided", steps, Text.list(partitions));
            return prefix.map(checked -> Text.of(
                            "history.undecided-after-prefix",
                            undecided,
                            checked.operations,
                            checked.totalOperations,
                            timeFormat.format(checked.endTime)))
                    .orElse(undecided);
        }

        /** The words of {@link #facts}. */
        public String explanation(TimeFormat timeFormat) {
            return facts(timeFormat).toString();
        }
    }

    /**
     * A linearizable prefix of a history that could not be decided as a whole.
     *
     * @param operations number of operations in the prefix
     * @param totalOperations number of operations in all undecided partitions
     * @param endTime time at which the prefix ends, for display
     */
    record CheckedPrefix(int operations, int totalOperations, long endTime) {}
}
