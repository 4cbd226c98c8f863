// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.TestExecution;
import io.multiraft.txn.Transaction;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tries every placement of up to two disturbances in a small case. Each run begins from the start, and reports what else
 * could have happened in each of its turns. So the search copies no state, and fits any protocol.
 *
 * @param first the transaction that begins at once
 * @param second the transaction that begins when the first one has ended or is stuck, or earlier as a disturbance
 */
public record TxnSearch(Implementations code, TxnProfile profile, long seed, Transaction first, Transaction second) {
    /** The most disturbances in a run. */
    public static final int MAX_DISTURBANCES = 2;

    /** Later requests are simply delivered. Three buckets need seven turns if nothing disturbs them. */
    public static final int MAX_TURNS = 40;

    /** What can happen in a turn, instead of the delivery of the next request. */
    enum Action {
        BEGIN_SECOND,
        /** A request that was held back arrives now, and not as late as possible. */
        RELEASE,
        RECOVER,
        RESTART_SENDER,
        RESTART_RECEIVER,
        /** The sender waits for the reply, and its requests to other buckets overtake this one. */
        HOLD,
        LOSE_REQUEST,
        LOSE_REPLY,
        /** The sender gets {@code NO_REPLY}, and all its later requests overtake this one. */
        HOLD_BEYOND_TIMEOUT
    }

    /** The {@code target} is the bucket to recover, or the position of the request to release. */
    record Disturbance(int turn, Action action, int target) {}

    /** Returns a failing input with the fewest disturbances, if there is one. {@code onRun} gets each finished run. */
    public Optional<RandomSteps<?>> findFailure(Consumer<Simulation> onRun) {
        return findFailure(Collections.nCopies(MAX_DISTURBANCES, EnumSet.allOf(Action.class)), onRun);
    }

    /**
     * Like {@link #findFailure}, for one late request that arrives in any turn. Either the transactions overlap in any
     * way, or a recovery begins in any turn after the arrival.
     */
    public Optional<RandomSteps<?>> findHarmfulLateRequest(Consumer<Simulation> onRun) {
        Set<Action> hold = Set.of(Action.HOLD_BEYOND_TIMEOUT);
        Set<Action> release = Set.of(Action.RELEASE);
        return findFailure(List.of(Set.of(Action.BEGIN_SECOND), hold, release), onRun)
                .or(() -> findFailure(List.of(hold, release, Set.of(Action.RECOVER)), onRun));
    }

    /** {@code actions} says what the first disturbance of a run can be, what the second one, and so on. */
    private Optional<RandomSteps<?>> findFailure(List<Set<Action>> actions, Consumer<Simulation> onRun) {
        Deque<List<Disturbance>> plans = new ArrayDeque<>(List.of(List.of()));
        while (!plans.isEmpty()) {
            List<Disturbance> plan = plans.remove();
            TxnSearchRun run = new TxnSearchRun(this);
            boolean hasPassed = TestExecution.of(inputFor(plan).input(), run).hasPassed();
            onRun.accept(run.simulation);
            if (!hasPassed) {
                return Optional.of(inputFor(plan));
            }
            if (plan.size() < actions.size()) {
                Set<Action> allowed = actions.get(plan.size());
                for (Disturbance next : run.laterDisturbances()) {
                    if (allowed.contains(next.action())) {
                        plans.add(Cases.concat(plan, List.of(next)));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private RandomSteps<Disturbance> inputFor(List<Disturbance> plan) {
        return new RandomSteps<>(plan, () -> new TxnSearchRun(this));
    }
}
