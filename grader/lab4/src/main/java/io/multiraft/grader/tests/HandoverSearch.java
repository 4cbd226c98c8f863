// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.RandomSteps;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Goes through the moments of a handover with one fault, as storage engines go through their crash points.
 *
 * @param includesDeletion whether the code must also delete the frozen copy, as in step 4D
 */
record HandoverSearch(Implementations code, long seed, HandoverFault fault, boolean includesDeletion) {
    /** Limits the time for code that keeps appending entries. The reference has fewer than half as many moments. */
    private static final int MAX_MOMENTS = 64;

    /** At least one run, in the order of the moments. If the handover fails even without a fault, only that run. */
    List<RandomSteps<?>> runs(Consumer<Simulation> onRun) {
        HandoverRun undisturbed = newRun(OptionalInt.empty());
        if (new RandomSteps<Void>(List.of(), () -> undisturbed).fails(onRun)) {
            return List.of(inputAt(OptionalInt.empty()));
        }
        return IntStream.range(0, Math.min(undisturbed.momentCount(), MAX_MOMENTS))
                .filter(moment -> !isLeftToStep4B(moment, undisturbed))
                .<RandomSteps<?>>mapToObj(moment -> inputAt(OptionalInt.of(moment)))
                .toList();
    }

    /**
     * Whether a search that includes the deletion leaves a lasting fault at {@code moment} to the tests of step 4B. For
     * the deletion, such a fault is the same as one at the first moment or at the last chunk.
     */
    private boolean isLeftToStep4B(int moment, HandoverRun undisturbed) {
        return includesDeletion && moment > 0 && moment < undisturbed.momentOfLastChunk();
    }

    private RandomSteps<Void> inputAt(OptionalInt moment) {
        return new RandomSteps<>(List.of(), () -> newRun(moment));
    }

    private HandoverRun newRun(OptionalInt moment) {
        return new HandoverRun(code, seed, fault, moment, includesDeletion);
    }
}
