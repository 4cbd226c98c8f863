// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.run.RunInput;
import io.multiraft.grader.run.TestMethod;
import io.multiraft.grader.runfile.Harm;
import io.multiraft.grader.runfile.RunFile;

/**
 * The state before the first action of a run, and the code that runs.
 *
 * @param setup names the system; its actions are part of the start
 * @param fork the run of a test that is taken over; null for a new system
 * @param goal the harm that ends the run of a puzzle; null if the first violation ends the run
 * @param skipsMisfits whether an action that is not possible is skipped; otherwise it ends the run
 */
public record Start(CompiledLayers classes, RunFile setup, Fork fork, Harm goal, boolean skipsMisfits) {
    /** The run of {@code test} with this {@code input}, up to and including {@code event}. */
    public record Fork(TestMethod test, RunInput input, long event) {}

    /** The same run of the test, to its end. */
    Start afterAllEvents() {
        return new Start(classes, setup, new Fork(fork.test, fork.input, Long.MAX_VALUE), goal, skipsMisfits);
    }

    /** The start that the header of {@code run} describes. */
    public static Start of(CompiledLayers classes, RunFile run) {
        return new Start(classes, run.first(0), null, null, false);
    }
}
