// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A linearizability checker without optimisations: it tries all orders of all operations, even if they concern
 * different keys.
 */
final class BruteForce<S, I, O> {
    private final Model<S, I, O> model;
    /** If present, the search collects the states in which this operation can be executed, ignoring its output. */
    private final Optional<Operation<I, O>> offendingOperation;

    private final Set<S> possibleStates = new HashSet<>();

    private BruteForce(Model<S, I, O> model, Optional<Operation<I, O>> offendingOperation) {
        this.model = model;
        this.offendingOperation = offendingOperation;
    }

    static <S, I, O> boolean isLinearizable(Model<S, I, O> model, List<Operation<I, O>> history) {
        return new BruteForce<>(model, Optional.empty()).search(history, Map.of(), Optional.empty());
    }

    /** The first operation whose return makes the history non-linearizable. */
    static <S, I, O> Operation<I, O> findOffendingOperation(Model<S, I, O> model, List<Operation<I, O>> history) {
        return history.stream()
                .filter(each -> !each.isPending())
                .sorted(Comparator.comparingLong(Operation::returnIndex))
                .filter(each -> !isLinearizable(model, prefixBefore(history, each.returnIndex() + 1)))
                .findFirst()
                .orElseThrow();
    }

    /** The states in which {@code offending} could have been executed, if the history ends with its return. */
    static <S, I, O> Set<S> possibleStates(
            Model<S, I, O> model, List<Operation<I, O>> history, Operation<I, O> offending) {
        BruteForce<S, I, O> search = new BruteForce<>(model, Optional.of(offending));
        search.search(prefixBefore(history, offending.returnIndex() + 1), Map.of(), Optional.empty());
        return search.possibleStates;
    }

    private static <I, O> List<Operation<I, O>> prefixBefore(List<Operation<I, O>> history, long eventIndex) {
        return history.stream()
                .filter(each -> each.callIndex() < eventIndex)
                .map(each -> each.truncatedAt(eventIndex))
                .toList();
    }

    private boolean search(List<Operation<I, O>> remaining, Map<Object, S> states, Optional<S> stateBeforeOffending) {
        long firstReturnIndex = Operation.PENDING;
        for (Operation<I, O> each : remaining) {
            firstReturnIndex = Math.min(firstReturnIndex, each.returnIndex());
        }
        if (firstReturnIndex == Operation.PENDING) {
            stateBeforeOffending.ifPresent(possibleStates::add);
            if (offendingOperation.isEmpty()) {
                return true;
            }
        }
        for (int position = 0; position < remaining.size(); position++) {
            if (remaining.get(position).callIndex() < firstReturnIndex
                    && linearize(position, remaining, states, stateBeforeOffending)) {
                return true;
            }
        }
        return false;
    }

    private boolean linearize(
            int position, List<Operation<I, O>> remaining, Map<Object, S> states, Optional<S> stateBeforeOffending) {
        Operation<I, O> operation = remaining.get(position);
        Object partition = model.partition(operation.input());
        S state = states.getOrDefault(partition, model.initial());
        boolean isOffending =
                offendingOperation.isPresent() && offendingOperation.get().equals(operation);
        Optional<S> after = model.step(state, operation.input(), isOffending ? Optional.empty() : operation.output());
        if (after.isEmpty()) {
            return false;
        }
        List<Operation<I, O>> nextRemaining = new ArrayList<>(remaining);
        nextRemaining.remove(position);
        Map<Object, S> nextStates = new LinkedHashMap<>(states);
        nextStates.put(partition, after.get());
        return search(nextRemaining, nextStates, isOffending ? Optional.of(state) : stateBeforeOffending);
    }
}
