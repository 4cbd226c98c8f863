// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import com.google.common.collect.Lists;
import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * Why a history is not linearizable, as text that the model has provided.
 *
 * @param offending the first operation whose result is not possible in any linearization
 * @param last the last operation of the longest linearization; empty if this linearization is empty
 * @param states states in which the offending operation could have been executed
 * @param isExhaustive whether {@code states} contains all such states
 * @param mismatch how the result of the offending operation differs from the first possible state; may be empty
 */
public record ViolationDetails(Text offending, Text last, List<Text> states, boolean isExhaustive, Text mismatch) {
    private static final int MAX_SHOWN_STATES = 3;

    public ViolationDetails {
        states = List.copyOf(states);
    }

    /** Details with words that are not in the catalogue. */
    public ViolationDetails(String offending, String last, List<String> states, boolean isExhaustive, String mismatch) {
        this(
                Text.verbatim(offending),
                verbatimOrEmpty(last),
                Lists.transform(states, Text::verbatim),
                isExhaustive,
                verbatimOrEmpty(mismatch));
    }

    static Text verbatimOrEmpty(String words) {
        return words.isEmpty() ? Text.EMPTY : Text.verbatim(words);
    }

    Text describe(Verdict.NotLinearizable<?, ?> violation, TimeFormat timeFormat) {
        Operation<?, ?> operation = violation.offendingOperation();
        List<? extends Operation<?, ?>> longest = violation.longestLinearization();
        int total = violation.operations().size();
        return Text.sentences(
                Text.of(
                        "history.impossible-result",
                        operation.client(),
                        offending,
                        timeFormat.format(operation.callTime()),
                        timeFormat.format(operation.returnTime()),
                        problem(violation.partition())),
                last.isEmpty()
                        ? Text.of("history.longest-order", longest.size(), total)
                        : Text.of(
                                "history.longest-order-ends",
                                longest.size(),
                                total,
                                last,
                                longest.get(longest.size() - 1).client()));
    }

    /** Why the result of the offending operation is impossible. */
    Text problem(Object partition) {
        return Text.join("text.join.semicolon", List.of(possibleStatesOf(partition), mismatch));
    }

    private Text possibleStatesOf(Object partition) {
        int omitted = states.size() - MAX_SHOWN_STATES;
        Text shown = Text.join(
                "text.join.or", states.stream().limit(MAX_SHOWN_STATES).toList());
        Text values = omitted > 0 ? Text.of("history.or-others", shown, omitted) : shown;
        Object key = "".equals(partition) ? Text.of("history.empty-key") : partition;
        return isExhaustive ? Text.of("history.only-values", key, values) : Text.of("history.some-values", key, values);
    }

    /** The possible states in words, for example {@code x can only have been "1" or "2" at that point}. */
    public String describePossibleStates(Object partition) {
        return possibleStatesOf(partition).toString();
    }

    /** The words of {@link #offending}. */
    public String offendingOperation() {
        return offending.toString();
    }

    /** The words of {@link #last}. */
    public String lastOperation() {
        return last.toString();
    }

    /** The words of {@link #states}. */
    public List<String> possibleStates() {
        return Lists.transform(states, Text::toString);
    }

    /** The words of {@link #mismatch}. */
    public String difference() {
        return mismatch.toString();
    }
}
