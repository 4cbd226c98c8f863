// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A search for a linearization of one partition. It can be paused and continued. As in the algorithm by Wing and Gong,
 * a linked list contains the calls and returns in the order of the history. To linearize an operation, the search
 * removes ("lifts") its call and return from the list and starts again at the head. If the search reaches a return, it
 * has to backtrack: the next operation must be one that was called before this return, and all of those have been
 * tried.
 *
 * <p>A second list contains the calls of pending operations, which need not take effect. When the search has reached a
 * return in the first list, it tries these calls before it backtracks. Operations that remain in the second list at the
 * end have never taken effect. With {@link Pruning#NONE}, pending operations without a known output are in the first
 * list, because they can always take effect at the end.
 */
final class PartitionSearch<S, I, O> {
    enum Status {
        SEARCHING,
        LINEARIZABLE,
        VIOLATED
    }

    /** A call or a return, as an element of a doubly linked list. */
    private static final class Event {
        private final int operation;
        private Event matchingReturn; // null for returns and for the calls in the second list
        private boolean isReturn;
        private Event previous;
        private Event next;

        Event(int operation) {
            this.operation = operation;
        }
    }

    /**
     * A linked list with an element for each pending operation in the current order. The element holds the state that
     * the order would reach if this operation were omitted. An operation has no element if a later one depends on it.
     */
    private record StateIfOmitted<S>(S state, StateIfOmitted<S> rest) {}

    /**
     * An operation of the current linearization, with what is needed to undo it.
     *
     * @param isForced whether the search need not try any other operation at this position
     * @param firstReturn value of {@link PartitionSearch#firstReturn} when the operation was linearized
     */
    private record LinearizedOperation<S>(
            Event call, S stateBefore, StateIfOmitted<S> statesIfOmittedBefore, boolean isForced, Event firstReturn) {}

    private final Model<S, I, O> model;
    private final Pruning pruning;
    private final List<Operation<I, O>> operations;
    /** For each pending operation the last earlier pending one with the same effect; -1 if there is none. */
    private final int[] earlierEquivalent;
    /** Sentinels at the heads of the first list ({@code head}) and the second list ({@code optionalHead}). */
    private final Event head = new Event(-1);

    private final Event optionalHead = new Event(-1);
    private final VisitedStates visited;
    private final ForwardChecker<S, I, O> forwardCheck;
    private final List<LinearizedOperation<S>> linearized = new ArrayList<>();

    private S state;
    private StateIfOmitted<S> statesIfOmitted;
    private Event current;
    /**
     * While {@code current} is in the second list: the return at which the search stopped in the first list. Otherwise
     * null.
     */
    private Event firstReturn;

    private long steps;

    /**
     * Prepares the search.
     *
     * @param operations all operations of the partition, in the order of their calls
     */
    PartitionSearch(Model<S, I, O> model, List<Operation<I, O>> operations, Pruning pruning) {
        this.model = model;
        this.pruning = pruning;
        this.operations = operations;
        this.state = model.initial();
        this.visited = new VisitedStates(operations.size());
        this.forwardCheck = new ForwardChecker<>(model, operations, visited);
        this.earlierEquivalent = findEarlierEquivalents();
        buildLists();
        current = head.next;
    }

    private int[] findEarlierEquivalents() {
        int[] earlier = new int[operations.size()];
        Map<Object, Integer> last = new HashMap<>();
        for (int i = 0; i < earlier.length; i++) {
            Operation<I, O> each = operations.get(i);
            Integer equivalent = each.isPending() ? last.put(model.effect(each.input(), each.output()), i) : null;
            earlier[i] = equivalent == null ? -1 : equivalent;
        }
        return earlier;
    }

    private void buildLists() {
        record IndexedEvent(long eventIndex, Event event) {}
        List<IndexedEvent> all = new ArrayList<>();
        Event lastOptional = optionalHead;
        for (int i = 0; i < operations.size(); i++) {
            Event call = new Event(i);
            if (isOptional(operations.get(i))) {
                lastOptional = append(lastOptional, call);
                continue;
            }
            call.matchingReturn = new Event(i);
            call.matchingReturn.isReturn = true;
            all.add(new IndexedEvent(operations.get(i).callIndex(), call));
            all.add(new IndexedEvent(operations.get(i).returnIndex(), call.matchingReturn));
        }
        // pending operations have the same return index; the sort is stable, so they return in the order of their calls
        all.sort(Comparator.comparingLong(IndexedEvent::eventIndex));
        Event last = head;
        for (IndexedEvent each : all) {
            last = append(last, each.event());
        }
    }

    private boolean isOptional(Operation<I, O> operation) {
        return operation.isPending()
                && (pruning == Pruning.FULL || operation.output().isPresent());
    }

    private static Event append(Event last, Event next) {
        last.next = next;
        next.previous = last;
        return next;
    }

    /** How often the search has tried to linearize an operation. */
    long steps() {
        return steps;
    }

    /** Continues the search for at most {@code maxSteps}. */
    Status advance(long maxSteps) {
        long end = steps + maxSteps;
        while (head.next != null) {
            if (isCurrentCandidate()) {
                if (steps == end) {
                    return Status.SEARCHING;
                }
                steps++;
                tryToLinearizeCurrent();
            } else if (current != null && current.isReturn) {
                firstReturn = current;
                current = optionalHead.next;
            } else if (!backtrack()) {
                return Status.VIOLATED;
            }
        }
        return Status.LINEARIZABLE;
    }

    /**
     * After the search has found a linearization: prepares it to find the next one, with {@link #advance}.
     *
     * @return false if there are no more
     */
    boolean continueAfterSolution() {
        return backtrack();
    }

    /** The operations that are linearized so far, in their order. */
    List<Operation<I, O>> linearization() {
        return linearized.stream()
                .map(each -> operations.get(each.call().operation))
                .toList();
    }

    /** The state of the model after {@link #linearization}. */
    S state() {
        return state;
    }

    private boolean isCurrentCandidate() {
        if (firstReturn == null) {
            return !current.isReturn;
        }
        return current != null
                && operations.get(current.operation).callIndex()
                        < operations.get(firstReturn.operation).returnIndex();
    }

    private void tryToLinearizeCurrent() {
        Operation<I, O> operation = operations.get(current.operation);
        Optional<S> next = model.step(state, operation.input(), operation.output());
        if (next.isEmpty() || (pruning == Pruning.FULL && skipsEarlierEquivalent(current.operation))) {
            current = current.next;
            return;
        }
        StateIfOmitted<S> nextStatesIfOmitted = null;
        if (pruning == Pruning.FULL) {
            Optional<StateIfOmitted<S>> advanced = advanceStatesIfOmitted(operation, next.get());
            if (advanced.isEmpty()) {
                current = current.next;
                return;
            }
            nextStatesIfOmitted = advanced.get().rest();
        }
        linearizeUnlessDeadEnd(operation, next.get(), nextStatesIfOmitted);
    }

    private boolean skipsEarlierEquivalent(int operation) {
        return earlierEquivalent[operation] >= 0 && !visited.isLinearized(earlierEquivalent[operation]);
    }

    private void linearizeUnlessDeadEnd(Operation<I, O> operation, S next, StateIfOmitted<S> nextStatesIfOmitted) {
        visited.toggle(current.operation);
        if ((pruning == Pruning.FULL && forwardCheck.isDeadEnd(next)) || !visited.addIfNew(next)) {
            unmark(current);
            current = current.next;
            return;
        }
        boolean isForced = pruning == Pruning.FULL && model.isReadOnly(operation.input(), operation.output());
        linearized.add(new LinearizedOperation<>(current, state, statesIfOmitted, isForced, firstReturn));
        state = next;
        statesIfOmitted = nextStatesIfOmitted;
        lift(current);
        restart();
    }

    private void unmark(Event call) {
        visited.toggle(call.operation);
        forwardCheck.onBacktrack(call.operation);
    }

    private void restart() {
        current = head.next;
        firstReturn = null;
    }

    /**
     * Applies {@code operation} to each of the {@link #statesIfOmitted}. If that is impossible in one of these states,
     * {@code operation} depends on the omitted operation, and the state is dropped from the list.
     *
     * @return a list whose first element is {@code next} itself, followed by the new {@code statesIfOmitted}; empty if
     *     one of these states subsumes {@code next}. In that case the omitted operation was unnecessary, and this order
     *     need not be continued
     */
    private Optional<StateIfOmitted<S>> advanceStatesIfOmitted(Operation<I, O> operation, S next) {
        StateIfOmitted<S> nextStatesIfOmitted = null;
        if (operation.isPending()) {
            if (model.subsumes(state, next)) {
                return Optional.empty();
            }
            nextStatesIfOmitted = new StateIfOmitted<>(state, null);
        }
        for (StateIfOmitted<S> each = statesIfOmitted; each != null; each = each.rest()) {
            Optional<S> other = model.step(each.state(), operation.input(), operation.output());
            if (other.isPresent()) {
                if (model.subsumes(other.get(), next)) {
                    return Optional.empty();
                }
                nextStatesIfOmitted = new StateIfOmitted<>(other.get(), nextStatesIfOmitted);
            }
        }
        return Optional.of(new StateIfOmitted<>(next, nextStatesIfOmitted));
    }

    /**
     * Removes the last operation that was not forced, and all after it, from the linearization, so that the search
     * tries another one at its position. Returns false if there is no such operation.
     */
    private boolean backtrack() {
        LinearizedOperation<S> last;
        do {
            if (linearized.isEmpty()) {
                return false;
            }
            last = linearized.removeLast();
            state = last.stateBefore();
            statesIfOmitted = last.statesIfOmittedBefore();
            unmark(last.call());
            unlift(last.call());
        } while (last.isForced());
        current = last.call().next;
        firstReturn = last.firstReturn();
        return true;
    }

    private static void lift(Event call) {
        unlink(call);
        if (call.matchingReturn != null) {
            unlink(call.matchingReturn);
        }
    }

    private static void unlink(Event event) {
        event.previous.next = event.next;
        if (event.next != null) {
            event.next.previous = event.previous;
        }
    }

    private static void unlift(Event call) {
        if (call.matchingReturn != null) {
            relink(call.matchingReturn);
        }
        relink(call);
    }

    private static void relink(Event event) {
        event.previous.next = event;
        if (event.next != null) {
            event.next.previous = event;
        }
    }
}
