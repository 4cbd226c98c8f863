// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Why a history is not linearizable, as text that the model has provided.
 *
 * @param offending the first operation whose result is not possible in any linearization
 * @param last the last operation of the longest linearization; empty if this linearization is empty
 * @param states states in which the offending operation could have been executed
 * @param isExhaustive whether {@code states} contains all such states
 * @param mismatch how the result of the offending operation differs from the only possible state, or from the first
 *     one. If the states are not all known, what the result is proven to lack. May be empty
 * @param related the few operations that the offending one contradicts, with their words
 */
public record ViolationDetails(
        Text offending,
        Text last,
        List<Text> states,
        boolean isExhaustive,
        Text mismatch,
        Map<Operation<?, ?>, Text> related) {
    private static final int MAX_SHOWN_STATES = 3;

    public ViolationDetails {
        states = List.copyOf(states);
        related = Map.copyOf(related);
    }

    Text describe(Verdict.NotLinearizable<?, ?> violation, TimeFormat timeFormat) {
        Operation<?, ?> operation = violation.offendingOperation();
        List<Text> others = related.keySet().stream()
                .sorted(Comparator.comparingLong(Operation::callIndex))
                .map(other -> describe(other, timeFormat))
                .toList();
        return Text.sentences(
                Text.of(
                        "history.impossible-result",
                        operation.client(),
                        offending,
                        timeFormat.format(operation.callTime()),
                        timeFormat.format(operation.returnTime()),
                        problem(violation.partition())),
                others.isEmpty() ? Text.EMPTY : Text.of("history.compare", Text.join("text.join.semicolon", others)));
    }

    private Text describe(Operation<?, ?> other, TimeFormat times) {
        return other.isPending()
                ? Text.of(
                        "history.pending-operation", related.get(other), other.client(), times.format(other.callTime()))
                : Text.of(
                        "history.returned-operation",
                        related.get(other),
                        other.client(),
                        times.format(other.returnTime()));
    }

    /** Why the result of the offending operation is impossible. */
    Text problem(Object partition) {
        Object key = "".equals(partition) ? Text.of("history.empty-key") : partition;
        if (isExhaustive) {
            return Text.join("text.join.semicolon", List.of(possibleStatesOf(key), mismatch));
        }
        return mismatch.isEmpty() ? Text.of("history.search-cut-short", key) : Text.of("history.of-key", key, mismatch);
    }

    private Text possibleStatesOf(Object key) {
        int omitted = states.size() - MAX_SHOWN_STATES;
        Text shown = Text.join(
                "text.join.or", states.stream().limit(MAX_SHOWN_STATES).toList());
        Text values = omitted > 0 ? Text.of("history.or-others", shown, omitted) : shown;
        return Text.of("history.only-values", key, values);
    }
}
