// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import java.util.List;
import java.util.Optional;

/**
 * Picks one of the things that exist when a step is executed: a server, a request, a key. How many there are is not
 * known when the step is drawn, and changes when a failed test is repeated with fewer steps.
 *
 * @param position the position among these things; after the last one, counting continues with the first
 */
public record Pick(int position) {
    /** Always picks the first thing. */
    public static final Pick FIRST = new Pick(0);

    /** Picks a number from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return position % bound;
    }

    /** Picks an element of a list that is not empty. */
    public <T> T from(List<T> options) {
        return options.get(below(options.size()));
    }

    /** Picks an element of a list that is not empty, and removes it. */
    public <T> T removeFrom(List<T> options) {
        return options.remove(below(options.size()));
    }

    /** Picks the thing that comes {@code distance} places later. */
    public Pick plus(int distance) {
        return new Pick(position + distance);
    }

    /** This pick if {@code condition} holds, and otherwise none. */
    public Optional<Pick> onlyIf(boolean condition) {
        return condition ? Optional.of(this) : Optional.empty();
    }
}
