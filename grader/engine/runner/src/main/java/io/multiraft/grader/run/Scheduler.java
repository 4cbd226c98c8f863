// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.primitives.Longs;
import io.multiraft.grader.campaign.FutureResults;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * The second stage of a {@link Grading}: divides the runs of each planned test into slices, lets workers run the slices,
 * and collects their outcomes.
 */
final class Scheduler {
    /** Bounds for the number of runs in one request to a worker. The last slice of a test can be smaller. */
    private static final long MIN_RUNS_PER_SLICE = 20;

    private static final long MAX_RUNS_PER_SLICE = 50;

    /** The first slice of a test with random runs is short, because the others wait for it. */
    private static final long FIRST_RANDOM_RUNS = 3;

    private record Slice(Tally tally, RunSeeds seeds, long firstRun, long endRunExclusive) {

        /** Wrong code mostly fails in the first slice of a test, and then the other slices are not needed. */
        boolean awaitsFirstSlice() {
            return firstRun > 0 && tally.outcomeOf(0).isEmpty();
        }
    }

    private final GradingRequest request;
    private final GradingProgress progress;
    private RepeatedCrashes repeatedCrashes = new RepeatedCrashes();
    private volatile boolean cancelled;
    private long runsDone;
    private long runsPlanned;
    private long events;

    Scheduler(GradingRequest request, GradingProgress progress) {
        this.request = request;
        this.progress = progress;
    }

    /**
     * Returns a tally for each test, in their order.
     *
     * @throws CancellationException if {@link #cancel} was called, or if the sandbox was stopped
     */
    List<Tally> run(List<PlannedTest> tests, RunSeeds seeds, Workers workers) {
        return new Batch(tests, seeds, workers).finish();
    }

    /** Tests that run in their order, and can pause after a failure. Its methods throw like {@link Scheduler#run}. */
    final class Batch {
        private final List<Tally> tallies;
        private final Deque<Slice> slices;
        private final Workers workers;

        Batch(List<PlannedTest> tests, RunSeeds seeds, Workers workers) {
            this.tallies = tests.stream().map(Tally::new).toList();
            this.slices = slicesOf(tallies, seeds);
            this.workers = workers;
        }

        /** Runs the {@code wanted} tests, but none that follows one of them which fails in the meantime. */
        void runUntilFailure(Predicate<TestCase> wanted) {
            List<Tally> open = unfinished().stream()
                    .filter(tally -> wanted.test(tally.test()))
                    .toList();
            runAll(
                    slices,
                    workers,
                    tally -> open.contains(tally)
                            && open.subList(0, open.indexOf(tally)).stream().noneMatch(Tally::hasFailed));
        }

        /** The tests whose result is not known yet. */
        List<Tally> unfinished() {
            return slices.stream()
                    .filter(slice -> slice.tally().isNeeded(slice.firstRun()))
                    .map(Slice::tally)
                    .distinct()
                    .toList();
        }

        /** The other tests. One that has passed is not confirmed yet. */
        List<Tally> finished() {
            List<Tally> open = unfinished();
            return tallies.stream().filter(tally -> !open.contains(tally)).toList();
        }

        /** Runs the rest, and returns a tally for each test. */
        List<Tally> finish() {
            runAll(slices, workers, any -> true);
            tallies.forEach(tally -> confirm(tally, workers));
            throwIfCancelled();
            return tallies;
        }
    }

    private void throwIfCancelled() {
        if (cancelled || request.isolation().filter(Sandbox::isStopped).isPresent()) {
            throw new CancellationException();
        }
    }

    /** Runs tests a second time. Workers that remember a crash or a verdict of the first time are not used again. */
    List<Tally> runAgain(List<PlannedTest> tests, RunSeeds seeds, Workers workers) {
        repeatedCrashes = new RepeatedCrashes();
        if (workers instanceof WorkerPool pool && !pool.hasCrashed()) {
            return run(tests, seeds, workers);
        }
        try (Workers fresh = Workers.of(request)) {
            return run(tests, seeds, fresh);
        }
    }

    /** Starts no further slice. Any thread may call this. */
    void cancel() {
        cancelled = true;
    }

    /** Returns all slices in the order of the tests. */
    private Deque<Slice> slicesOf(List<Tally> tallies, RunSeeds runSeeds) {
        Deque<Slice> slices = new ArrayDeque<>();
        for (Tally tally : tallies) {
            TestCase test = tally.test();
            if (tally.planned().outcomeWithoutRun().isPresent()) {
                tally.add(0, tally.planned().outcomeWithoutRun().get());
                continue;
            }
            long runs = test.runs();
            long firstSliceEnd = test.hasRandomRuns() ? Math.min(runs, FIRST_RANDOM_RUNS) : 0;
            if (firstSliceEnd > 0) {
                slices.add(new Slice(tally, runSeeds, 0, firstSliceEnd));
            }
            // a test with few runs has long ones
            long runsPerSlice = Longs.constrainToRange(runs / 4, MIN_RUNS_PER_SLICE, MAX_RUNS_PER_SLICE);
            for (long from = firstSliceEnd; from < runs; from += runsPerSlice) {
                slices.add(new Slice(tally, runSeeds, from, Math.min(runs, from + runsPerSlice)));
            }
            runsPlanned += runs;
        }
        return slices;
    }

    private void runAll(Deque<Slice> slices, Workers workers, Predicate<Tally> wanted) {
        int threads = workers.requestsAtATime(request.jobs());
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                running.add(pool.submit(() -> runSlices(slices, workers, wanted)));
            }
            running.forEach(FutureResults::await);
        } finally {
            pool.shutdownNow();
        }
        throwIfCancelled();
    }

    /** Confirms a test that has passed. Isolated workers may notice only now that a server cheats. */
    private static void confirm(Tally tally, Workers workers) {
        if (tally.failedSlice().isEmpty()) {
            tally.add(0, workers.confirm(tally.test(), tally.outcomeOf(0).orElseThrow()));
        }
    }

    private void runSlices(Deque<Slice> slices, Workers workers, Predicate<Tally> wanted) {
        for (Slice slice = nextSlice(slices, wanted); slice != null; slice = nextSlice(slices, wanted)) {
            PlannedTest planned = slice.tally().planned();
            RunRequest.Runs runs = new RunRequest.Runs(
                    planned.test().method(),
                    planned.classes(),
                    slice.seeds().of(planned.test().method(), slice.firstRun(), slice.endRunExclusive()));
            RunOutcome outcome =
                    repeatedCrashes.outcomeIfSkipped(planned.test()).orElseGet(() -> workers.execute(runs));
            completeSlice(slice, outcome);
        }
    }

    private synchronized Slice nextSlice(Deque<Slice> slices, Predicate<Tally> wanted) {
        while (!cancelled) {
            List<Slice> candidates =
                    slices.stream().filter(each -> wanted.test(each.tally())).toList();
            if (candidates.isEmpty()) {
                break;
            }
            Slice slice = candidates.stream()
                    .filter(each -> !each.awaitsFirstSlice())
                    .findFirst()
                    .orElseGet(candidates::getFirst);
            slices.remove(slice);
            if (slice.tally().isNeeded(slice.firstRun())) {
                return slice;
            }
            runsPlanned -= slice.endRunExclusive() - slice.firstRun();
        }
        return null;
    }

    private synchronized void completeSlice(Slice slice, RunOutcome outcome) {
        slice.tally().add(slice.firstRun(), outcome);
        repeatedCrashes.add(slice.tally().test(), outcome);
        runsDone += slice.endRunExclusive() - slice.firstRun();
        events += outcome.totals().events();
        if (outcome instanceof RunOutcome.Failure failure) {
            progress.failed(slice.tally().test(), failure.finding());
        }
        progress.advanced(runsDone, runsPlanned, events);
    }
}
