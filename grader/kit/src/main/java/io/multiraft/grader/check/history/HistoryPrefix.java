// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.Comparator;
import java.util.List;

/**
 * The first operations of a history, up to a point in time. Operations that had not returned by then are pending.
 *
 * @param operations the operations, in the order of their calls
 * @param endTime the time at which the prefix ends, for display; {@link #NO_END} for the whole history
 */
record HistoryPrefix<I, O>(List<Operation<I, O>> operations, long endTime) {
    private static final long NO_END = Long.MAX_VALUE;

    /** The whole history. */
    static <I, O> HistoryPrefix<I, O> of(List<Operation<I, O>> history) {
        return new HistoryPrefix<>(
                history.stream()
                        .sorted(Comparator.comparingLong(Operation::callIndex))
                        .toList(),
                NO_END);
    }

    /**
     * The first half of the operations. If possible, it ends at a moment at which no operation is running, except those
     * that never return. This may make it shorter, but not shorter than a quarter of all operations.
     */
    HistoryPrefix<I, O> firstHalf() {
        int half = operations.size() / 2;
        for (int cut = half; cut > half / 2; cut--) {
            if (isQuiescentAt(cut)) {
                return firstOperations(cut);
            }
        }
        return firstOperations(half);
    }

    /**
     * Whether the first {@code cut} operations have all returned before the next call, except those that never return.
     */
    private boolean isQuiescentAt(int cut) {
        long nextCallIndex = operations.get(cut).callIndex();
        return operations.subList(0, cut).stream()
                .allMatch(each -> each.isPending() || each.returnIndex() < nextCallIndex);
    }

    private HistoryPrefix<I, O> firstOperations(int count) {
        if (count == 0) {
            return new HistoryPrefix<>(List.of(), endTime);
        }
        Operation<I, O> next = operations.get(count);
        return new HistoryPrefix<>(
                operations.subList(0, count).stream()
                        .map(each -> each.truncatedAt(next.callIndex()))
                        .toList(),
                next.callTime());
    }

    Verdict.CheckedPrefix toCheckedPrefix(int totalOperations) {
        return new Verdict.CheckedPrefix(operations.size(), totalOperations, endTime);
    }
}
