// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.List;

/**
 * Why a history is not linearizable, as text that the model has provided.
 *
 * @param offendingOperation the first operation whose result is not possible in any linearization
 * @param lastOperation the last operation of the longest linearization; empty if this linearization is empty
 * @param possibleStates states in which the offending operation could have been executed
 * @param isExhaustive whether {@code possibleStates} contains all such states
 * @param difference how the result of the offending operation differs from the first possible state; may be empty
 */
public record ViolationDetails(
        String offendingOperation,
        String lastOperation,
        List<String> possibleStates,
        boolean isExhaustive,
        String difference) {

    private static final int MAX_SHOWN_STATES = 3;

    public ViolationDetails {
        possibleStates = List.copyOf(possibleStates);
    }

    String describe(Verdict.NotLinearizable<?, ?> violation, TimeFormat timeFormat) {
        Operation<?, ?> operation = violation.offendingOperation();
        return "client " + operation.client() + ": " + offendingOperation + ", called at "
                + timeFormat.format(operation.callTime())
                + ", returned at " + timeFormat.format(operation.returnTime())
                + ". No order of the operations explains this result: " + describePossibleStates(violation.partition())
                + (difference.isEmpty() ? "" : "; " + difference)
                + ". The longest order that was found for the earlier operations has "
                + countOperations(violation.longestLinearization().size())
                + " of " + violation.operations().size()
                + (lastOperation.isEmpty()
                        ? ""
                        : " and ends with " + lastOperation + " by client "
                                + violation
                                        .longestLinearization()
                                        .get(violation.longestLinearization().size() - 1)
                                        .client())
                + ".";
    }

    /** The possible states in words, for example {@code x can only have been "1" or "2" at that point}. */
    public String describePossibleStates(Object partition) {
        int omitted = possibleStates.size() - MAX_SHOWN_STATES;
        String states =
                String.join(" or ", possibleStates.subList(0, Math.min(MAX_SHOWN_STATES, possibleStates.size())))
                        + (omitted > 0 ? " or " + omitted + (omitted == 1 ? " other" : " others") : "");
        Object subject = "".equals(partition) ? "the empty key" : partition;
        return isExhaustive
                ? subject + " can only have been " + states + " at that point"
                : subject + " could have been " + states
                        + " at that point, but no value was found that explains the result (the search was cut short)";
    }

    private static String countOperations(int operations) {
        return operations == 1 ? "1 operation" : operations + " operations";
    }
}
