// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the states in which the operation with the impossible result, the <i>offending operation</i>, could have been
 * executed. It searches the linearizations of the history up to the return of this operation, which is allowed to have
 * any result. From each linearization, it collects the state just before this operation.
 */
record PossibleStatesSearch<S, I, O>(
        Model<S, I, O> model,
        List<Operation<I, O>> operations,
        List<Operation<I, O>> longestLinearization,
        Operation<I, O> offendingOperation) {
    private static final long MAX_STEPS = 20_000;
    static final int MAX_STATES = 6;

    /** The state of the model, and the state just before the offending operation (empty until it is linearized). */
    private record TrackedState<S>(S state, Optional<S> stateBeforeOffending) {}

    private record MarkedInput<I>(I input, boolean isOffending) {}

    /** Like {@code model}, but remembers the state before the offending operation and accepts any output of it. */
    private record TrackingModel<S, I, O>(Model<S, I, O> model) implements Model<TrackedState<S>, MarkedInput<I>, O> {
        @Override
        public TrackedState<S> initial() {
            return new TrackedState<>(model.initial(), Optional.empty());
        }

        @Override
        public Optional<TrackedState<S>> step(TrackedState<S> state, MarkedInput<I> marked, Optional<O> output) {
            return model.step(state.state(), marked.input(), marked.isOffending() ? Optional.empty() : output)
                    .map(next -> new TrackedState<>(
                            next, marked.isOffending() ? Optional.of(state.state()) : state.stateBeforeOffending()));
        }

        @Override
        public Object partition(MarkedInput<I> marked) {
            return model.partition(marked.input());
        }

        @Override
        public boolean isReadOnly(MarkedInput<I> marked, Optional<O> output) {
            return !marked.isOffending() && model.isReadOnly(marked.input(), output);
        }

        @Override
        public String describe(MarkedInput<I> marked, Optional<O> output) {
            return model.describe(marked.input(), output);
        }

        @Override
        public String describe(TrackedState<S> state) {
            return model.describe(state.state());
        }
    }

    ViolationDetails findDetails() {
        Set<S> states = new LinkedHashSet<>();
        // if there is no such state, an earlier result is impossible, too
        boolean isExhaustive = collectStates(states) && !states.isEmpty();
        Text lastOperation = longestLinearization.isEmpty() ? Text.EMPTY : describe(longestLinearization.getLast());
        Optional<Model.Proof<I, O>> proof = model.refute(offendingOperation, operations);
        // the linearization that was found is only one of several, so it proves nothing by itself
        List<Operation<I, O>> related =
                proof.map(Model.Proof::operations).orElseGet(() -> isExhaustive ? relatedOperations() : List.of());
        return new ViolationDetails(
                describe(offendingOperation),
                lastOperation,
                states.stream().map(model::stateText).toList(),
                isExhaustive,
                isExhaustive
                        ? differenceFrom(states.iterator().next())
                        : proof.map(Model.Proof::problem).orElse(Text.EMPTY),
                related.stream().collect(Collectors.toMap(each -> each, this::describe)));
    }

    private Text differenceFrom(S state) {
        return offendingOperation
                .output()
                .map(output -> model.differenceText(state, offendingOperation.input(), output))
                .orElse(Text.EMPTY);
    }

    /**
     * For a result that was possible earlier: the write that made it possible, the write that made it impossible, and the
     * first operation from there on that returned before the offending call. For any other result: the last write.
     */
    private List<Operation<I, O>> relatedOperations() {
        List<Operation<I, O>> order = longestLinearization.stream()
                .filter(each -> !each.equals(offendingOperation))
                .toList();
        int overwrite = order.size();
        S state = model.initial();
        for (int i = 0; i < order.size(); i++) {
            if (model.step(state, offendingOperation.input(), offendingOperation.output())
                    .isPresent()) {
                overwrite = i;
            }
            state = model.step(state, order.get(i).input(), order.get(i).output())
                    .orElse(state);
        }
        List<Operation<I, O>> later = order.subList(overwrite, order.size());
        return Stream.of(
                        order.stream()
                                .limit(overwrite)
                                .filter(each -> !model.isReadOnly(each.input(), each.output()))
                                .reduce((earlier, last) -> last),
                        later.stream().findFirst(),
                        later.stream()
                                .filter(each -> each.returnIndex() < offendingOperation.callIndex())
                                .findFirst())
                .flatMap(Optional::stream)
                .distinct()
                .toList();
    }

    /** Adds the possible states to {@code states}; returns whether the search has found all of them. */
    private boolean collectStates(Set<S> states) {
        PartitionSearch<TrackedState<S>, MarkedInput<I>, O> search =
                new PartitionSearch<>(new TrackingModel<>(model), historyUpToOffendingReturn(), Pruning.FULL);
        while (search.steps() < MAX_STEPS && states.size() < MAX_STATES) {
            switch (search.advance(MAX_STEPS - search.steps())) {
                case SEARCHING -> {
                    return false;
                }
                case VIOLATED -> {
                    return true;
                }
                case LINEARIZABLE -> {
                    states.add(search.state().stateBeforeOffending().orElseThrow());
                    if (!search.continueAfterSolution()) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private List<Operation<MarkedInput<I>, O>> historyUpToOffendingReturn() {
        return FirstViolation.prefixBefore(operations, offendingOperation.returnIndex() + 1).stream()
                .map(each -> new Operation<>(
                        each.client(),
                        new MarkedInput<>(each.input(), each.callIndex() == offendingOperation.callIndex()),
                        each.output(),
                        each.callIndex(),
                        each.returnIndex(),
                        each.callTime(),
                        each.returnTime()))
                .toList();
    }

    private Text describe(Operation<I, O> operation) {
        return model.operationText(operation.input(), operation.output());
    }
}
