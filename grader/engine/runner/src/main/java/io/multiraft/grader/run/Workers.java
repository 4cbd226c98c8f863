// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.Purpose;
import java.util.List;
import java.util.Optional;

/** Processes that run the code under test. */
public interface Workers extends AutoCloseable {
    /**
     * With fewer runs than this, the optimising JIT compiler costs more time than it saves. A hunt does without that
     * compiler too, however many runs it has.
     */
    long SHORT_GRADING_RUNS = 500;

    /** Starts the workers for {@code request}, so that they get ready while the code is compiled. */
    static Workers start(GradingRequest request) {
        Workers workers = of(request);
        request.selection().tests().stream().findFirst().ifPresent(first -> workers.warmUp(first.method()));
        return workers;
    }

    /** Workers for {@code request}. */
    static Workers of(GradingRequest request) {
        long runs =
                request.selection().tests().stream().mapToLong(TestCase::runs).sum();
        boolean isShort = runs < SHORT_GRADING_RUNS || request.purpose() == Purpose.HUNT;
        return of(request.isolation(), request.jobs(), isShort ? WorkerPool.FAST_START_OPTIONS : List.of());
    }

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
