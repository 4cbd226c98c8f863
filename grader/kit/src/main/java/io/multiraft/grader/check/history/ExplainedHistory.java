// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A history, the verdict on it, and the reason for this verdict, as text for an HTML page.
 *
 * @param verdict the verdict in a few words
 * @param explanation the explanation of the verdict
 * @param operations the operations, in the order of their calls
 * @param timeFormat how to display the times of the operations
 */
public record ExplainedHistory(
        String verdict, String explanation, List<ExplainedOperation> operations, TimeFormat timeFormat) {

    /**
     * An operation.
     *
     * @param text the operation and its result
     * @param callIndex index of the call among all calls and returns
     * @param returnIndex index of the return, or {@link Operation#PENDING}
     * @param order position in the longest linearization that was found before the violation, from 1; 0 if the
     *     operation is not part of it
     * @param stateAfter the state after the operation in this linearization; empty if {@code order} is 0
     * @param problem why the result is impossible; empty for all operations except the offending one
     */
    public record ExplainedOperation(
            int client,
            String text,
            long callIndex,
            long returnIndex,
            long callTime,
            long returnTime,
            int order,
            String stateAfter,
            String problem) {

        /** Whether no order explains the result. */
        public boolean hasImpossibleResult() {
            return !problem.isEmpty();
        }
    }

    private record Place(int order, String stateAfter) {
        static final Place NONE = new Place(0, "");
    }

    /** Explains {@code verdict}, which the checker has given on {@code history}. */
    public static <S, I, O> ExplainedHistory of(RecordedHistory<S, I, O> history, Verdict<I, O> verdict) {
        Map<Long, Place> places = new HashMap<>();
        Optional<Verdict.NotLinearizable<I, O>> violation =
                verdict instanceof Verdict.NotLinearizable<I, O> found ? Optional.of(found) : Optional.empty();
        S state = history.model().initial();
        for (Operation<I, O> each :
                violation.map(Verdict.NotLinearizable::longestLinearization).orElse(List.of())) {
            state = history.model().step(state, each.input(), each.output()).orElse(state);
            places.put(
                    each.callIndex(),
                    new Place(places.size() + 1, history.model().describe(state)));
        }
        List<ExplainedOperation> operations = new ArrayList<>();
        for (Operation<I, O> each : history.operations()) {
            Place place = places.getOrDefault(each.callIndex(), Place.NONE);
            operations.add(new ExplainedOperation(
                    each.client(),
                    history.model().describe(each.input(), each.output()),
                    each.callIndex(),
                    each.returnIndex(),
                    each.callTime(),
                    each.returnTime(),
                    place.order(),
                    place.stateAfter(),
                    violation
                            .filter(found -> found.offendingOperation().callIndex() == each.callIndex())
                            .map(ExplainedHistory::problem)
                            .orElse("")));
        }
        operations.sort(Comparator.comparingLong(ExplainedOperation::callIndex));
        return new ExplainedHistory(
                name(verdict), explanation(verdict, history.timeFormat()), operations, history.timeFormat());
    }

    private static String problem(Verdict.NotLinearizable<?, ?> violation) {
        String difference = violation.details().difference();
        return violation.details().describePossibleStates(violation.partition())
                + (difference.isEmpty() ? "" : "; " + difference);
    }

    private static String name(Verdict<?, ?> verdict) {
        return verdict instanceof Verdict.NotLinearizable
                ? "Not linearizable"
                : verdict instanceof Verdict.Undecided ? "Undecided" : "Linearizable";
    }

    private static String explanation(Verdict<?, ?> verdict, TimeFormat timeFormat) {
        if (verdict instanceof Verdict.NotLinearizable<?, ?> violation) {
            return violation.explanation(timeFormat);
        } else if (verdict instanceof Verdict.Undecided<?, ?> undecided) {
            return undecided.explanation(timeFormat);
        }
        return "There is an order of the operations that explains all results.";
    }
}
