// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The first operation of a partition whose result makes the history non-linearizable. A {@link PartitionSearch} shows
 * only that there is a violation, but not where. Therefore a binary search over the returns looks for the shortest
 * prefix that is not linearizable. If the step limit is too low to decide some prefix, the result can be a later
 * operation.
 *
 * @param longestLinearization a linearization of the longest prefix for which one was found; usually the whole history
 *     before the offending return
 * @param offendingOperation the operation whose return ends the shortest prefix that was found to be non-linearizable
 */
record FirstViolation<I, O>(List<Operation<I, O>> longestLinearization, Operation<I, O> offendingOperation) {

    /**
     * Finds the first violation of a partition that is known to be non-linearizable.
     *
     * @param model the model, specialised for the whole partition
     * @param operations all operations of the partition
     * @param maxSteps limit for each of about a dozen searches; a prefix that needs more steps is treated as if it were
     *     linearizable
     */
    static <S, I, O> FirstViolation<I, O> find(Model<S, I, O> model, List<Operation<I, O>> operations, long maxSteps) {
        List<Operation<I, O>> returns = operations.stream()
                .filter(each -> !each.isPending())
                .sorted(Comparator.comparingLong(Operation::returnIndex))
                .toList();
        List<Operation<I, O>> longestLinearization = List.of();
        // invariant: the prefix with `high` returns is not linearizable; the prefix with `low` returns is linearizable
        // or was not decided
        int low = 0;
        int high = returns.size();
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            PartitionSearch<S, I, O> search = new PartitionSearch<>(
                    model, prefixBefore(operations, returns.get(middle - 1).returnIndex() + 1), Pruning.FULL);
            switch (search.advance(maxSteps)) {
                case VIOLATED -> high = middle;
                case SEARCHING -> low = middle;
                case LINEARIZABLE -> {
                    low = middle;
                    longestLinearization = originalOperations(search.linearization(), operations);
                }
            }
        }
        return new FirstViolation<>(longestLinearization, returns.get(high - 1));
    }

    /** The history before {@code eventIndex}: operations that have not returned by then are pending. */
    static <I, O> List<Operation<I, O>> prefixBefore(List<Operation<I, O>> operations, long eventIndex) {
        return operations.stream()
                .filter(each -> each.callIndex() < eventIndex)
                .map(each -> each.truncatedAt(eventIndex))
                .toList();
    }

    /** The linearization with the operations of the whole history in place of the truncated ones. */
    private static <I, O> List<Operation<I, O>> originalOperations(
            List<Operation<I, O>> linearization, List<Operation<I, O>> operations) {
        Map<Long, Operation<I, O>> byCall = new HashMap<>();
        operations.forEach(each -> byCall.put(each.callIndex(), each));
        return linearization.stream().map(each -> byCall.get(each.callIndex())).toList();
    }
}
