// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.campaign.FutureResults;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.RunRequest;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.run.WorkerPool;
import io.multiraft.grader.run.Workers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs graded tests on patched copies of the reference. All copies run in the same worker process, unless it crashes,
 * so they share the JIT-compiled simulator and oracles. Each copy has its own class loader.
 */
public final class PatchRunner implements AutoCloseable {
    /** The grader checks its own invariants here. The patched code runs without assertions, as in a grading. */
    private static final List<String> WORKER_OPTIONS = List.of("-ea:io.multiraft.grader...");

    /** Ends the evaluation of an entry, so that it neither counts as a failed test nor is hidden by a later one. */
    private static final class NoVerdict extends IllegalStateException {
        NoVerdict(TestCase test, RunOutcome outcome) {
            super(test.name() + " has no verdict: " + outcome.message());
        }
    }

    private final long seed;
    private final long runsPerPatch;
    private final ExecutorService threads;
    private final PatchedReference reference;
    private final CompiledLayers original;
    private final TestCatalogue catalogue = new TestCatalogue();
    private final TemporaryFolder folder = new TemporaryFolder("lab-mutants");
    private final PartialCompiler partialCompiler = new PartialCompiler();
    private final int jobs;
    private final ReadWriteLock workersInUse = new ReentrantReadWriteLock();
    private volatile WorkerPool workers;

    /**
     * Creates a runner for the repository {@code home}.
     *
     * @param seed base from which the seed of each run is derived
     * @param runsPerPatch for each patch, the total number of runs of all randomized and model-based tests, or 0 for
     *     the default of each test
     * @param jobs number of patches that are evaluated at the same time
     * @throws io.multiraft.grader.load.ImplementationException if there is no reference or it does not compile
     */
    public PatchRunner(Path home, long seed, long runsPerPatch, int jobs) {
        this.seed = seed;
        this.runsPerPatch = runsPerPatch;
        LayerCompiler compiler = new LayerCompiler(home);
        ImplementationChoice all = ImplementationChoice.all("reference");
        this.original = compiler.compile(
                all, Stream.of(Layer.values()).filter(compiler::hasReference).toList());
        this.reference = new PatchedReference(home);
        this.jobs = jobs;
        this.workers = new WorkerPool(jobs, WORKER_OPTIONS);
        this.threads = Executors.newFixedThreadPool(jobs);
    }

    /**
     * Evaluates {@code entries}, several at a time, and passes the results to {@code onResult} in the order of the
     * entries.
     *
     * @throws IllegalStateException after the last entry, if the grader has failed for some of them
     */
    public <E, R> List<R> evaluateAll(List<E> entries, BiFunction<PatchRunner, E, R> evaluation, Consumer<R> onResult) {
        List<Future<R>> futures = new ArrayList<>();
        for (E entry : entries) {
            futures.add(threads.submit(() -> evaluation.apply(this, entry)));
        }
        List<R> results = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            try {
                results.add(FutureResults.await(futures.get(i)));
                onResult.accept(results.getLast());
            } catch (NoVerdict e) {
                errors.add(entries.get(i) + ": " + e.getMessage());
            }
        }
        if (!errors.isEmpty()) {
            throw new IllegalStateException(String.join("\n", errors));
        }
        return results;
    }

    /** The {@linkplain TestCatalogue#ofLab tests for a patch}, with the number of runs that each gets. */
    List<TestCase> tests(PatchRepository.Entry entry, PatchFile patch) {
        return tests(entry.lab(), patch.step());
    }

    /** The same for a change in {@code step} of {@code lab}. */
    public List<TestCase> tests(String lab, String step) {
        return TestCase.withRandomRuns(catalogue.ofLab(lab, step), runsPerPatch);
    }

    /** The tests of {@code lab} that give no points, but must not accuse a correct solution either. */
    List<TestCase> testsOnlyInChecks(String lab) {
        List<TestCase> checks = catalogue.allWithChecks().stream()
                .filter(test -> test.isOnlyInCheck() && test.lab().equals(lab))
                .toList();
        return TestCase.withRandomRuns(checks, runsPerPatch);
    }

    /** The reference without a patch. */
    public CompiledLayers original() {
        return original;
    }

    /** Compiles the reference with the patch applied. */
    public CompiledLayers compile(PatchRepository.Entry entry, PatchFile patch) throws BadPatchException {
        if (catalogue.ofLab(entry.lab(), "").isEmpty()) {
            throw new BadPatchException("is in the folder " + entry.lab() + ", which is not the name of a lab");
        }
        List<CompiledPackage> packages = reference.compile(
                patch, entry.lab(), folder.path().resolve(entry.lab()).resolve(entry.id()));
        CompiledLayers patched = original;
        for (CompiledPackage each : packages) {
            patched = patched.with(each);
        }
        return patched;
    }

    /**
     * Executes runs {@code firstRun} to {@code endRunExclusive} of {@code test} on these classes.
     *
     * @throws IllegalStateException after an error in the grader, which {@link #evaluateAll} reports
     */
    public RunOutcome run(TestCase test, long firstRun, long endRunExclusive, CompiledLayers classes) {
        replaceCrashedWorkers();
        workersInUse.readLock().lock();
        try {
            RunOutcome outcome = workers.execute(new RunRequest.Runs(
                    test.method(), classes, RunSeeds.from(seed).of(test.method(), firstRun, endRunExclusive)));
            if (outcome instanceof RunOutcome.GraderError || outcome instanceof RunOutcome.NotRun) {
                throw new NoVerdict(test, outcome);
            }
            return outcome;
        } finally {
            workersInUse.readLock().unlock();
        }
    }

    /** A pool gives up after a few crashes, but the crash of one patch says nothing about the next. */
    private void replaceCrashedWorkers() {
        if (!workers.hasCrashed()) {
            return;
        }
        workersInUse.writeLock().lock();
        try {
            if (workers.hasCrashed()) {
                workers.close();
                workers = new WorkerPool(jobs, WORKER_OPTIONS);
            }
        } finally {
            workersInUse.writeLock().unlock();
        }
    }

    PartialCompiler partialCompiler() {
        return partialCompiler;
    }

    /** The processes in which the patched copies run. */
    Workers workers() {
        return workers;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        workers.close();
        partialCompiler.close();
        folder.close();
    }
}
