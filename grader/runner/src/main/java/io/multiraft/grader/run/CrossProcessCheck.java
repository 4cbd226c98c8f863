// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.IdentityHashUses;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks that code under test does not depend on identity hash codes. It repeats the first runs of each randomized test
 * in a second Java process, in which objects have different identity hash codes, and compares the trace hashes.
 * If the code has {@link IdentityHashUses}, it repeats all runs of all tests.
 */
final class CrossProcessCheck implements AutoCloseable {
    /** Number of runs of each randomized test that are always repeated. */
    static final long REPEATED_RUNS = 3;

    /** Two orders can be equal by chance, so a test with few runs is repeated until it has had this many. */
    private static final long MIN_SUSPECT_RUNS = 8;

    private static final List<String> RUNS_DIFFER =
            List.of("run.hash-order", "run.not-reproducible", "run.not-repeatable");
    private static final CompletableFuture<Optional<RunRequest.Runs>> NONE =
            CompletableFuture.completedFuture(Optional.empty());

    private static final List<String> OTHER_IDENTITY_HASHES =
            List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=0");

    private final WorkerPool process = new WorkerPool(
            1,
            Stream.concat(OTHER_IDENTITY_HASHES.stream(), WorkerPool.FAST_START_OPTIONS.stream())
                    .toList());
    private final ExecutorService thread = Executors.newSingleThreadExecutor();

    /** For each test, the first runs that have differed. */
    private final Map<TestCase, CompletableFuture<Optional<RunRequest.Runs>>> differing = new ConcurrentHashMap<>();

    /** The search takes time, so the tests of a step share its result. */
    private final Map<Search, Text> differences = new ConcurrentHashMap<>();

    private record Search(CompiledLayers classes, String step, boolean isHidden) {}

    /** Starts to repeat {@code runs} if this is needed. They had {@code outcome} in the first process. Thread-safe. */
    void repeat(TestCase test, RunRequest.Runs runs, boolean areFirst, RunOutcome outcome) {
        boolean isSuspect = !IdentityHashUses.in(runs.classes()).isEmpty();
        if (outcome.facts().has("run.not-reproducible")) {
            differing.put(test, CompletableFuture.completedFuture(Optional.of(runs)));
        } else if (outcome.hasPassed() && (isSuspect || (areFirst && test.hasRandomRuns()))) {
            long times = isSuspect ? Math.max(1, MIN_SUSPECT_RUNS / test.runs()) : 1;
            differing.compute(
                    test,
                    (key, earlier) -> (earlier == null ? NONE : earlier)
                            .thenApplyAsync(
                                    found -> found.or(
                                            () -> Optional.of(runs).filter(each -> differ(each, outcome, times))),
                                    thread));
        }
    }

    private boolean differ(RunRequest runs, RunOutcome first, long times) {
        return LongStream.range(0, times)
                .anyMatch(time -> process.execute(runs).totals().traceHash()
                        != first.totals().traceHash());
    }

    /** Waits for the repeated runs of {@code test}. Returns a failure if they differed, and {@code outcome} otherwise. */
    RunOutcome verify(TestCase test, RunOutcome outcome) {
        return differing.getOrDefault(test, NONE).join().isEmpty()
                ? outcome
                : new RunOutcome.FailedOutsideRun(outcome.totals(), Property.DETERMINISM, Text.of("run.hash-order"));
    }

    /** If {@code outcome} only says that runs differ, adds the suspect places and the first event that differs. */
    RunOutcome explain(PlannedTest planned, RunOutcome outcome, Workers workers) {
        TestCase test = planned.test();
        CompletableFuture<Optional<RunRequest.Runs>> repeated =
                Objects.requireNonNullElse(differing.remove(test), NONE);
        if (RUNS_DIFFER.stream().noneMatch(outcome.facts()::has)) {
            return outcome;
        }
        List<String> places = IdentityHashUses.in(planned.classes());
        Text difference = repeated.join()
                .map(runs -> differences.computeIfAbsent(
                        new Search(planned.classes(), test.step(), test.method().hidden()),
                        key -> FirstDifference.find(runs, workers, process)))
                .orElse(Text.EMPTY);
        return new RunOutcome.FailedOutsideRun(
                outcome.totals(),
                Property.DETERMINISM,
                Text.sentences(
                        outcome.facts().asSentence(),
                        places.isEmpty() ? Text.EMPTY : Text.of("run.identity-hashes", Text.list(places)),
                        difference));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        process.close();
    }
}
