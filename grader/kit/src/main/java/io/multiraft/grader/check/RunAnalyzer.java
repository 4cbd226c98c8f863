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
    }

    void onEvent(HandledEvent event);

    /** Explains the finding that has ended the run; empty if the analyzer has nothing to add. */
    Optional<Diagnosis> explain(Finding finding);
}
