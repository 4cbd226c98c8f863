// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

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
    private final List<Operation<I, O>> history;
    /** If present, the search collects the states in which this operation can be executed, ignoring its output. */
    private final Optional<Operation<I, O>> offendingOperation;

    private final Set<S> possibleStates = new HashSet<>();

    private BruteForce(
            Model<S, I, O> model, List<Operation<I, O>> history, Optional<Operation<I, O>> offendingOperation) {
        this.model = model;
        this.history = history;
        this.offendingOperation = offendingOperation;
    }

    static <S, I, O> boolean isLinearizable(Model<S, I, O> model, List<Operation<I, O>> history) {
        return new BruteForce<>(model, history, Optional.empty()).search(new HashSet<>(), Map.of(), Optional.empty());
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
        BruteForce<S, I, O> search =
                new BruteForce<>(model, prefixBefore(history, offending.returnIndex() + 1), Optional.of(offending));
        search.search(new HashSet<>(), Map.of(), Optional.empty());
        return search.possibleStates;
    }

    private static <I, O> List<Operation<I, O>> prefixBefore(List<Operation<I, O>> history, long eventIndex) {
        return history.stream()
                .filter(each -> each.callIndex() < eventIndex)
                .map(each -> each.truncatedAt(eventIndex))
                .toList();
    }

    private boolean search(Set<Operation<I, O>> linearized, Map<Object, S> states, Optional<S> stateBeforeOffending) {
        long firstReturnIndex = history.stream()
                .filter(each -> !linearized.contains(each))
                .mapToLong(Operation::returnIndex)
                .min()
                .orElse(Operation.PENDING);
        if (firstReturnIndex == Operation.PENDING) {
            stateBeforeOffending.ifPresent(possibleStates::add);
            if (offendingOperation.isEmpty()) {
                return true;
            }
        }
        for (Operation<I, O> each : history) {
            if (!linearized.contains(each)
                    && each.callIndex() < firstReturnIndex
                    && linearize(each, linearized, states, stateBeforeOffending)) {
                return true;
            }
        }
        return false;
    }

    private boolean linearize(
            Operation<I, O> operation,
            Set<Operation<I, O>> linearized,
            Map<Object, S> states,
            Optional<S> stateBeforeOffending) {
        Object partition = model.partition(operation.input());
        S state = states.getOrDefault(partition, model.initial());
        boolean isOffending =
                offendingOperation.isPresent() && offendingOperation.get().equals(operation);
        Optional<S> after = model.step(state, operation.input(), isOffending ? Optional.empty() : operation.output());
        if (after.isEmpty()) {
            return false;
        }
        Set<Operation<I, O>> nextLinearized = new HashSet<>(linearized);
        nextLinearized.add(operation);
        Map<Object, S> nextStates = new LinkedHashMap<>(states);
        nextStates.put(partition, after.get());
        return search(nextLinearized, nextStates, isOffending ? Optional.of(state) : stateBeforeOffending);
    }
}
