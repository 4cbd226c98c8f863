// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Checks that code under test does not depend on identity hash codes. It repeats the first runs of each randomized test
 * in a second Java process, in which objects have different identity hash codes, and compares the trace hashes.
 */
final class CrossProcessCheck implements AutoCloseable {
    /** Maximum number of runs of each test that are repeated. */
    static final long REPEATED_RUNS = 3;

    private static final List<String> OTHER_IDENTITY_HASHES =
            List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=0");

    private final WorkerPool process = new WorkerPool(
            1,
            Stream.concat(OTHER_IDENTITY_HASHES.stream(), WorkerPool.FAST_START_OPTIONS.stream())
                    .toList());
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Map<TestCase, CompletableFuture<Boolean>> sameTraceHash = new ConcurrentHashMap<>();

    /** Starts to repeat {@code request}, whose outcome in the first process was {@code firstOutcome}. Thread-safe. */
    void repeat(TestCase test, RunRequest request, RunOutcome firstOutcome) {
        sameTraceHash.put(
                test,
                CompletableFuture.supplyAsync(
                        () -> process.execute(request).totals().traceHash()
                                == firstOutcome.totals().traceHash(),
                        thread));
    }

    /**
     * Waits for the repeated runs of {@code test}. Returns a failure if they differed, and {@code outcome} otherwise.
     */
    RunOutcome verify(TestCase test, RunOutcome outcome) {
        CompletableFuture<Boolean> same = sameTraceHash.get(test);
        return same == null || same.join()
                ? outcome
                : new RunOutcome.FailedOutsideRun(outcome.totals(), Property.DETERMINISM, Text.of("run.hash-order"));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        process.close();
    }
}
