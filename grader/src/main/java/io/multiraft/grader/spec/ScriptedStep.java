// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * A step of a {@link ModelBasedTest}. Its numbers choose among what is possible when the step is executed. If nothing
 * is possible, the step does nothing, so any steps can be removed from a test.
 *
 * @param <K> the kinds of steps
 * @param selector selects what the step concerns, for example a server, a client or a request
 * @param choice chooses what happens in detail
 * @param amount chooses how much
 */
public record ScriptedStep<K>(K kind, int selector, int choice, int amount) {
    private static final int CHOICES = 1_000;

    /** Draws up to {@code maxSteps} steps. A kind that is listed several times is more frequent. */
    public static <K> List<ScriptedStep<K>> draw(List<K> kinds, int maxSteps, SimRandom random) {
        List<ScriptedStep<K>> steps = new ArrayList<>();
        for (int left = 1 + random.nextInt(maxSteps); left > 0; left--) {
            steps.add(new ScriptedStep<>(
                    kinds.get(random.nextInt(kinds.size())),
                    random.nextInt(CHOICES),
                    random.nextInt(CHOICES),
                    random.nextInt(CHOICES)));
        }
        return steps;
    }
}
