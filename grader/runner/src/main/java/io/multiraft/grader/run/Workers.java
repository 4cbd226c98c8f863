// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import java.util.List;
import java.util.Optional;

/** Processes that run the code under test. */
public interface Workers extends AutoCloseable {

    /** Workers that use at most {@code jobs} processors, and whose JVMs have these additional {@code options}. */
    static Workers of(Optional<Sandbox> isolation, int jobs, List<String> options) {
        return isolation.isPresent() ? new IsolatedWorkers(isolation.get(), options) : new WorkerPool(jobs, options);
    }

    /** The number of requests that keep {@code jobs} processors busy. */
    default int requestsAtATime(int jobs) {
        return jobs;
    }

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

    /** Ends the processes that these workers have started. */
    @Override
    default void close() {}
}
