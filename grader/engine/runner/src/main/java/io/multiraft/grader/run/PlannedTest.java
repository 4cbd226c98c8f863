// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import java.util.List;
import java.util.Optional;

/**
 * A test and the implementation that it is run on.
 *
 * @param choice implementation of each layer
 * @param classes compiled classes of these layers; empty if the test is not run
 * @param outcomeWithoutRun the outcome of a test that cannot be run; empty if it can be run
 */
record PlannedTest(
        TestCase test, ImplementationChoice choice, CompiledLayers classes, Optional<RunOutcome> outcomeWithoutRun) {
    /** The layers for which the reference stands in. */
    List<Layer> referenceLayers() {
        return test.layers().stream()
                .filter(layer -> choice.of(layer).equals("reference"))
                .toList();
    }
}
