// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.campaign.Situation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Everything about one execution of a {@link ModelBasedTest} that can be shrunk.
 *
 * @param skippedParts see {@link ModelBasedTest#optionally}
 */
public record TestInput<S>(Situation situation, List<S> steps, Set<String> skippedParts) {
    TestInput<S> in(Situation other) {
        return new TestInput<>(other, steps, skippedParts);
    }

    TestInput<S> withSteps(List<S> others) {
        return new TestInput<>(situation, others, skippedParts);
    }

    /** A copy without up to {@code count} steps. */
    TestInput<S> without(int from, int count) {
        List<S> remaining = new ArrayList<>(steps);
        remaining.subList(from, Math.min(from + count, steps.size())).clear();
        return withSteps(remaining);
    }

    TestInput<S> with(int position, Simplification change) {
        List<S> changed = new ArrayList<>(steps);
        changed.set(position, change.applyTo(steps.get(position)));
        return withSteps(changed);
    }

    TestInput<S> withAllParts() {
        return new TestInput<>(situation, steps, Set.of());
    }

    TestInput<S> skipping(String part) {
        Set<String> parts = new HashSet<>(skippedParts);
        parts.add(part);
        return new TestInput<>(situation, steps, parts);
    }
}
