// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.Purpose;
import java.util.List;

/** The processes of a grading: the workers that run its tests, and the second process that repeats some of the runs. */
record Processes(Workers workers, CrossProcessCheck crossCheck) implements AutoCloseable {
    /**
     * With fewer runs than this, the optimising JIT compiler costs more time than it saves. A hunt does without that
     * compiler too, however many runs it has.
     */
    private static final long SHORT_GRADING_RUNS = 500;

    /** Starts the workers, so that they get ready while the code is compiled. */
    static Processes start(GradingRequest request) {
        Workers workers = newWorkers(request);
        request.selection().tests().stream().findFirst().ifPresent(first -> workers.warmUp(first.method()));
        return new Processes(workers, new CrossProcessCheck());
    }

    static Workers newWorkers(GradingRequest request) {
        long runs =
                request.selection().tests().stream().mapToLong(TestCase::runs).sum();
        return Workers.of(
                request.isolation(),
                request.jobs(),
                runs < SHORT_GRADING_RUNS || request.purpose() == Purpose.HUNT
                        ? WorkerPool.FAST_START_OPTIONS
                        : List.of());
    }

    @Override
    public void close() {
        try (workers) {
            crossCheck.close();
        }
    }
}
