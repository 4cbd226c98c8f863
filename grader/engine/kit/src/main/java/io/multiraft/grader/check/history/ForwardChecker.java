// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Detects dead ends of the search early, by forward checking: it looks at the outputs that the search has yet to
 * explain. An output that has become impossible can only be made possible again by a remaining operation that was
 * called before the output was returned. If no such operation can do that, the current order is a dead end.
 */
final class ForwardChecker<S, I, O> {
    private final Model<S, I, O> model;
    private final List<Operation<I, O>> operations;
    private final VisitedStates visited;
    /** Operations whose output can become impossible, in the order of their returns. */
    private final int[] checkedOperations;
    /** For each operation its index in {@link #checkedOperations}; -1 if it is not checked. */
    private final int[] rankOf;
    /**
     * For each checked operation a bit set of the operations that can make its output possible again; computed on
     * first use.
     */
    private final long[][] enablingOperations;

    private int firstRemainingRank;

    ForwardChecker(Model<S, I, O> model, List<Operation<I, O>> operations, VisitedStates visited) {
        this.model = model;
        this.operations = operations;
        this.visited = visited;
        this.checkedOperations = IntStream.range(0, operations.size())
                .filter(each -> needsCheck(operations.get(each)))
                .boxed()
                .sorted(Comparator.comparingLong(each -> operations.get(each).returnIndex()))
                .mapToInt(each -> each)
                .toArray();
        this.rankOf = IntStream.range(0, operations.size()).map(each -> -1).toArray();
        for (int i = 0; i < checkedOperations.length; i++) {
            rankOf[checkedOperations[i]] = i;
        }
        this.enablingOperations = new long[checkedOperations.length][];
    }

    private boolean needsCheck(Operation<I, O> operation) {
        return !operation.isPending()
                && operation.output().isPresent()
                && model.canBecomeImpossible(
                        operation.input(), operation.output().get());
    }

    /** Must be called when the search has removed the operation from the current order. */
    void onBacktrack(int operation) {
        if (rankOf[operation] >= 0) {
            firstRemainingRank = Math.min(firstRemainingRank, rankOf[operation]);
        }
    }

    /** Whether it is certain that no order of the remaining operations explains all outputs from {@code state} on. */
    boolean isDeadEnd(S state) {
        while (firstRemainingRank < checkedOperations.length
                && visited.isLinearized(checkedOperations[firstRemainingRank])) {
            firstRemainingRank++;
        }
        if (firstRemainingRank == checkedOperations.length) {
            return false;
        }
        long firstReturnIndex =
                operations.get(checkedOperations[firstRemainingRank]).returnIndex();
        for (int i = firstRemainingRank; i < checkedOperations.length && isCalledBefore(i, firstReturnIndex); i++) {
            if (!visited.isLinearized(checkedOperations[i]) && isImpossible(i, state)) {
                return true;
            }
        }
        return false;
    }

    private boolean isCalledBefore(int rank, long eventIndex) {
        return operations.get(checkedOperations[rank]).callIndex() < eventIndex;
    }

    private boolean isImpossible(int rank, S state) {
        Operation<I, O> operation = operations.get(checkedOperations[rank]);
        return !model.isStillPossible(
                        state, operation.input(), operation.output().orElseThrow())
                && !visited.hasUnlinearized(enablingOperations(rank));
    }

    private long[] enablingOperations(int rank) {
        if (enablingOperations[rank] == null) {
            enablingOperations[rank] = findEnablingOperations(operations.get(checkedOperations[rank]));
        }
        return enablingOperations[rank];
    }

    private long[] findEnablingOperations(Operation<I, O> operation) {
        long[] found = new long[(operations.size() + 63) / 64];
        for (int i = 0; i < operations.size(); i++) {
            Operation<I, O> other = operations.get(i);
            if (other.callIndex() < operation.returnIndex()
                    && model.canMakePossibleAgain(
                            other.input(), operation.input(), operation.output().orElseThrow())) {
                found[i >> 6] |= 1L << i;
            }
        }
        return found;
    }
}
