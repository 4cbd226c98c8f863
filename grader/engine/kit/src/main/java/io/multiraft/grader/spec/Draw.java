// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The random numbers for one step of a {@link ModelBasedTest}. The generator of a test turns them into a record, and
 * nothing else sees them. Each step takes three numbers, so a seed keeps its steps if one kind of step changes.
 *
 * @param selector selects what the step concerns, for example a server, a client or a request
 * @param choice chooses what happens in detail
 * @param amount chooses how much
 */
public record Draw(int selector, int choice, int amount) {
    private static final int BOUND = 1_000;

    public static int number(SimRandom random) {
        return random.nextInt(BOUND);
    }

    public static Draw next(SimRandom random) {
        return new Draw(number(random), number(random), number(random));
    }

    /** The random stream from which the steps of the run with {@code seed} are drawn. */
    public static SimRandom streamOf(long seed) {
        return SimRandom.of(seed, 0x53544550);
    }

    /** Draws up to {@code maxSteps} steps. A kind that is listed several times is more frequent. */
    public static <K, S> List<S> steps(List<K> kinds, int maxSteps, long seed, BiFunction<K, Draw, S> toStep) {
        SimRandom random = streamOf(seed);
        List<S> steps = new ArrayList<>();
        for (int left = 1 + random.nextInt(maxSteps); left > 0; left--) {
            steps.add(toStep.apply(kinds.get(random.nextInt(kinds.size())), next(random)));
        }
        return steps;
    }
}
