// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.List;

/**
 * A history, the model that it must follow, and the format in which its times are displayed.
 *
 * @param model the sequential specification
 * @param operations the operations of the history
 * @param timeFormat how to display the times of the operations
 */
public record RecordedHistory<S, I, O>(Model<S, I, O> model, List<Operation<I, O>> operations, TimeFormat timeFormat) {

    public RecordedHistory {
        operations = List.copyOf(operations);
    }

    /** Checks whether the history is linearizable; gives up after {@code maxSteps}. */
    public Verdict<I, O> check(long maxSteps, Pruning pruning) {
        return LinearizabilityChecker.check(model, operations, maxSteps, pruning);
    }

    /**
     * Checks whether the history is linearizable. If this is undecided after {@code maxSteps}, looks for a prefix that
     * can be decided.
     *
     * @see LinearizabilityChecker#checkPrefixIfUndecided
     */
    public Verdict<I, O> checkPrefixIfUndecided(long maxSteps) {
        return LinearizabilityChecker.checkPrefixIfUndecided(model, operations, maxSteps);
    }
}
