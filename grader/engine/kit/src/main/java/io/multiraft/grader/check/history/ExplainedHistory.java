// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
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
     *     operation is not part of it, or if the search for the possible states was cut short
     * @param stateAfter the state after the operation in this linearization; empty if {@code order} is 0
     * @param problem why the result is impossible; empty for all operations except the offending one
     * @param isRelated whether the explanation compares the offending operation with this one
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
            String problem,
            boolean isRelated) {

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
        // of many possible orders, one would only suggest that the others are wrong
        List<Operation<I, O>> order = violation
                .filter(found -> found.details().isExhaustive())
                .map(Verdict.NotLinearizable::longestLinearization)
                .orElse(List.of());
        for (Operation<I, O> each : order) {
            state = history.model().step(state, each.input(), each.output()).orElse(state);
            places.put(
                    each.callIndex(),
                    new Place(
                            places.size() + 1, history.model().stateText(state).shown()));
        }
        List<ExplainedOperation> operations = new ArrayList<>();
        for (Operation<I, O> each : history.operations()) {
            Place place = places.getOrDefault(each.callIndex(), Place.NONE);
            operations.add(new ExplainedOperation(
                    each.client(),
                    history.model().operationText(each.input(), each.output()).shown(),
                    each.callIndex(),
                    each.returnIndex(),
                    each.callTime(),
                    each.returnTime(),
                    place.order(),
                    place.stateAfter(),
                    violation
                            .filter(found -> found.offendingOperation().callIndex() == each.callIndex())
                            .map(found ->
                                    found.details().problem(found.partition()).shown())
                            .orElse(""),
                    violation.stream()
                            .flatMap(found -> found.details().related().keySet().stream())
                            .anyMatch(other -> other.callIndex() == each.callIndex())));
        }
        operations.sort(Comparator.comparingLong(ExplainedOperation::callIndex));
        TimeFormat times = history.timeFormat();
        if (verdict instanceof Verdict.NotLinearizable<I, O> found) {
            return new ExplainedHistory(
                    Text.format("history.verdict-not-linearizable"),
                    found.facts(times).shown(),
                    operations,
                    times);
        } else if (verdict instanceof Verdict.Undecided<I, O> undecided) {
            return new ExplainedHistory(
                    Text.format("history.verdict-undecided"),
                    undecided.facts(times).shown(),
                    operations,
                    times);
        }
        return new ExplainedHistory(
                Text.format("history.verdict-linearizable"), Text.format("history.order-exists"), operations, times);
    }
}
