// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

/** Processes that run the code under test. */
public interface Workers extends AutoCloseable {

    /** Prepares for requests like those of {@code test}, if this is possible before the code is compiled. Does not wait. */
    default void warmUp(TestMethod test) {}

    /** Executes a request and waits for its outcome. Several threads may call this at the same time. */
    RunOutcome execute(RunRequest request);

    /**
     * Performs the final checks of a test whose runs have all passed. Returns {@code outcome}, or a failure if a check
     * has failed.
     */
    default RunOutcome confirm(TestCase test, RunOutcome outcome) {
        return outcome;
    }

    @Override
    void close();
}
