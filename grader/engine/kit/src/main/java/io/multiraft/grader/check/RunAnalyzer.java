// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import java.util.Optional;

/**
 * Follows a recorded simulation, to explain its failure afterwards. Unlike an oracle, it never fails a run, and runs
 * without a recording do not have one.
 */
public interface RunAnalyzer {
    /** A recorder that can show a {@link Diagnosis}. */
    interface Recorder {
        /** Passes the events of the simulation that has just started to {@code analyzer}. */
        void analyzeWith(RunAnalyzer analyzer);

        /** Lets {@code analyzer} explain a failure after the latest direct call, and returns the number of that call. */
        long analyzeCallWith(CallAnalyzer<?> analyzer);
    }

    void onEvent(HandledEvent event);

    /** Explains the finding that has ended the run; empty if the analyzer has nothing to add. */
    Optional<Diagnosis> explain(Finding finding);
}
