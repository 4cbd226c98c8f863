// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import java.util.List;

/**
 * The decisions that have led from {@link RandomSteps} to the input that a report describes. With them, this input can
 * be given to other code, which does not fail and so could not shrink it.
 *
 * @param position how many inputs the run has executed before this one
 * @param example the position of the example that was reported; null if the input was shrunk
 * @param accepted the numbers of the candidates that the shrinker has accepted, counted from 1
 * @param parts the optional parts that it has tried to skip, in each round
 */
public record ShrinkPath(int position, Integer example, List<Integer> accepted, List<List<String>> parts) {
    /** The same decisions for the input at this position of a run. */
    public ShrinkPath at(int newPosition) {
        return new ShrinkPath(newPosition, example, accepted, parts);
    }
}
