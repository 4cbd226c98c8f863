// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A random sequence of steps for a {@link ModelBasedTest}. If the test fails, a shorter sequence is reported that fails
 * in the same way.
 *
 * @param <S> the type of a step
 */
public final class RandomSteps<S> {
    /** Limits the time for shrinking to about a second. */
    private static final long MAX_SHRINKING_EVENTS = 200_000;

    /** What a step costs if there is no simulation that counts events. */
    private static final long EVENTS_PER_STEP = 10;

    private final List<S> steps;
    private final Supplier<ModelBasedTest<S>> newTest;
    private long events;

    /** Wraps {@code steps}; {@code newTest} creates a fresh test for each execution. */
    public RandomSteps(List<S> steps, Supplier<ModelBasedTest<S>> newTest) {
        this.steps = steps;
        this.newTest = newTest;
    }

    /**
     * Executes the steps. If they fail, removes as many steps as possible, executes the remaining ones again, and
     * throws their failure. A {@link TodoException} is rethrown at once, without shrinking.
     *
     * @param onStart is called with the test before the first execution and before the last one
     * @param onlyReported whether to call {@code onStart} only for the last execution, which the report describes
     */
    public void execute(Consumer<ModelBasedTest<S>> onStart, boolean onlyReported) {
        List<S> shortest = steps;
        Optional<RuntimeException> failure = execute(steps, onlyReported ? ignored -> {} : onStart);
        if (failure.isPresent()) {
            shortest = shrink(steps, failure.get());
        }
        if (failure.isPresent() || onlyReported) {
            execute(shortest, onStart).ifPresent(reported -> {
                throw reported;
            });
        }
        if (failure.isPresent()) {
            throw new Violation(
                    Property.DETERMINISM,
                    Text.of("spec.fails-sometimes", failure.get().getMessage()));
        }
    }

    private Optional<RuntimeException> execute(List<S> candidate, Consumer<ModelBasedTest<S>> onStart) {
        ModelBasedTest<S> test = newTest.get();
        onStart.accept(test);
        try {
            test.execute(candidate);
            return Optional.empty();
        } catch (RuntimeException e) {
            if (e instanceof TodoException || e.getCause() instanceof TodoException) {
                throw e;
            }
            return Optional.of(e);
        } finally {
            events += test.simulation().map(Simulation::eventCount).orElse(candidate.size() * EVENTS_PER_STEP);
        }
    }

    private static boolean isSame(RuntimeException failure, RuntimeException other) {
        return failure instanceof Violation violation
                ? other instanceof Violation found && found.property() == violation.property()
                : failure.getClass() == other.getClass();
    }

    /** Removes steps, first many at a time, as long as the remaining ones still fail in the same way. */
    private List<S> shrink(List<S> failing, RuntimeException failure) {
        List<S> smallest = failing;
        events = 0;
        int size = Math.max(1, failing.size() / 2);
        while (size > 0) {
            List<S> before = smallest;
            int from = 0;
            while (from < smallest.size() && events < MAX_SHRINKING_EVENTS) {
                List<S> candidate = new ArrayList<>(smallest);
                candidate.subList(from, Math.min(from + size, smallest.size())).clear();
                if (execute(candidate, ignored -> {})
                        .filter(other -> isSame(failure, other))
                        .isPresent()) {
                    smallest = candidate;
                } else {
                    from += size;
                }
            }
            boolean repeat = size == 1 && smallest.size() < before.size() && events < MAX_SHRINKING_EVENTS;
            size = repeat ? 1 : size / 2;
        }
        return smallest;
    }
}
