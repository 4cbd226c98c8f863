// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Suppliers;
import com.google.common.primitives.Longs;
import io.multiraft.grader.campaign.FutureResults;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.TimelinePage;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Grades an implementation: compiles it, divides the runs of each test into slices, lets worker processes run the
 * slices and combines their outcomes into a report.
 */
public final class Grading {

    /** JVM option for {@link #replay} that lets a debugger pause the code for any length of time. */
    public static final String NO_TIMEOUTS = Timeouts.NONE.jvmOption();

    /** Bounds for the number of runs in one request to a worker. The last slice of a test can be smaller. */
    private static final long MIN_RUNS_PER_SLICE = 20;

    private static final long MAX_RUNS_PER_SLICE = 50;

    /** With fewer runs than this, the optimising JIT compiler costs more time than it saves. */
    private static final long SHORT_GRADING_RUNS = 500;

    /** Receives the progress of a grading. Several threads call it, but never at the same time. */
    @FunctionalInterface
    public interface Progress {
        /**
         * {@code completed} of {@code total} runs have ended or are not needed. {@code events} is the number of
         * simulated events so far.
         */
        void advanced(long completed, long total, long events);

        /**
         * {@code test} has failed. The final report may describe a different
         * failure of this test, if a run with a lower number also fails.
         */
        default void failed(TestCase test, Finding finding) {}

        /** The student's code of this earlier lab is graded first, which can take a minute. */
        default void gradingEarlierLab(String lab) {}
    }

    private record Slice(Tally tally, RunSeeds seeds, long firstRun, long endRunExclusive) {

        /** Wrong code mostly fails in the first slice of a test, and then the other slices are not needed. */
        boolean awaitsFirstSlice() {
            return firstRun > 0 && !tally.outcomes.containsKey(0L);
        }
    }

    /** Total number of random runs that decide whether a student's earlier lab is correct enough to build on. */
    private static final long EARLIER_LAB_RUNS = 300;

    private final Path home;
    private final ImplementationChoice requested;
    private final LayerCompiler compiler;
    private final Supplier<TestCatalogue> catalogue;
    private final TestPlanner planner;
    private final RunSeeds seeds;
    private final Optional<Sandbox> isolation;
    private final int jobs;
    private final Progress progress;
    private final Map<TestCase, ImplementationChoice> changedRequests = new HashMap<>();
    private RepeatedCrashes repeatedCrashes = new RepeatedCrashes();

    private boolean usesFallback;
    private boolean findsMistake;
    private Set<String> stepsWithChecks = Set.of();
    private List<LabTask> namedTasks = List.of();
    private volatile boolean cancelled;
    private long runsDone;
    private long runsPlanned;
    private long events;

    /**
     * Creates a grading; {@link #grade} starts it.
     *
     * @param home root of the repository
     * @param requested implementation to grade
     * @param seed base from which the seed of each run is derived
     * @param jobs maximum number of runs at a time
     */
    public Grading(Path home, ImplementationChoice requested, long seed, int jobs, Progress progress) {
        this(home, requested, RunSeeds.from(seed), Optional.empty(), jobs, progress);
    }

    /**
     * Creates a grading.
     *
     * @param isolation the sandbox that starts the processes for the code under test. If it is present, the code is
     *     judged in this process. If it is empty, the process that runs the code also judges it
     */
    public Grading(
            Path home,
            ImplementationChoice requested,
            RunSeeds seeds,
            Optional<Sandbox> isolation,
            int jobs,
            Progress progress) {
        this.home = home;
        this.requested = requested;
        this.isolation = isolation;
        this.compiler = isolation
                .map(sandbox -> new LayerCompiler(home, new SubmissionCompiler(sandbox)))
                .orElseGet(() -> new LayerCompiler(home));
        this.catalogue = Suppliers.memoize(() -> new TestCatalogue(home));
        this.planner = new TestPlanner(
                Course.of(home),
                requested,
                compiler,
                new EarlierLabResults(
                        catalogue, compiler, earlierLabSeeds(seeds), isolation.isPresent(), this::gradeQuickly),
                HuntLayers.of(home));
        this.seeds = seeds;
        this.jobs = jobs;
        this.progress = progress;
        this.usesFallback = !LabHome.isHunt(home); // a planted bug must not disappear with other lower layers
    }

    /**
     * The seeds with which earlier labs are graded. Seeds that students know are replaced by fixed ones, so that all
     * such gradings share one cached result. Secret seeds are kept.
     */
    static RunSeeds earlierLabSeeds(RunSeeds seeds) {
        return seeds.isSecret() ? seeds : RunSeeds.from(1);
    }

    private GradeReport gradeQuickly(String lab, ImplementationChoice choice) {
        progress.gradingEarlierLab(lab);
        return new Grading(home, choice, earlierLabSeeds(seeds), isolation, jobs, (completed, total, events) -> {})
                .grade(catalogue.get().ofLab(lab, ""), EARLIER_LAB_RUNS, true);
    }

    /**
     * Runs the tests. After failures, a {@link ReferenceFallback} may run some of them again.
     *
     * @param randomRuns total number of runs of all randomized and model-based tests, or 0 for the default of each test
     * @param brief whether to report failures as they occurred, without shrinking the schedule, writing a trace or
     *     finding the faulty layer
     * @throws CancellationException if {@link #cancel} was called
     * @throws io.multiraft.grader.load.ImplementationException if the implementation is missing or does not compile
     */
    public GradeReport grade(List<TestCase> tests, long randomRuns, boolean brief) {
        List<TestCase> scaled = TestCase.withRandomRuns(tests, randomRuns);
        List<String> options = scaled.stream().mapToLong(TestCase::runs).sum() < SHORT_GRADING_RUNS
                ? WorkerPool.FAST_START_OPTIONS
                : List.of();
        try (Workers workers = newWorkers(options);
                CrossProcessCheck crossCheck = new CrossProcessCheck()) {
            scaled.stream().findFirst().ifPresent(first -> workers.warmUp(first.method()));
            Map<TestCase, Tally> tallies = run(plan(scaled), seeds, workers, crossCheck);
            completeChecks(tallies, workers, crossCheck);
            List<Text> notes = new ArrayList<>();
            if (usesFallback) {
                ReferenceFallback fallback = new ReferenceFallback(
                        planner, seeds, (again, runSeeds) -> runAgain(again, runSeeds, workers, crossCheck, options));
                List<ReferenceFallback.Result> results = fallback.applyTo(tallies.values());
                // a brief report is that of a submission, which its student has in another folder
                notes.addAll(fallback.notes(results, brief ? ImplementationChoice.all("mine") : requested));
                results.forEach(result -> replace(tallies, result.counting()));
            }
            return report(tallies, notes, brief, workers);
        }
    }

    /** Adds the results of checks to each step that does not pass. */
    private void completeChecks(Map<TestCase, Tally> tallies, Workers workers, CrossProcessCheck crossCheck) {
        for (List<Tally> ofStep :
                GradeReportBuilder.groups(tallies.values(), TestCase::step).toList()) {
            if (stepsWithChecks.contains(ofStep.get(0).test().step())
                    && !ofStep.stream().allMatch(tally -> tally.lastOutcome().hasPassed())) {
                TaskChecks.complete(
                                ofStep,
                                catalogue.get(),
                                test -> run(plan(List.of(test)), seeds, workers, crossCheck)
                                        .get(test))
                        .forEach(tally -> tallies.put(tally.test(), tally));
            }
        }
        classify(tallies);
    }

    private void classify(Map<TestCase, Tally> tallies) {
        GradeReportBuilder.groups(tallies.values(), TestCase::step)
                .forEach(ofStep -> TaskChecks.classify(ofStep, namedTasks, compiler));
    }

    private Workers newWorkers(List<String> options) {
        return isolation.isPresent() ? new IsolatedWorkers(isolation.get(), options) : new WorkerPool(jobs, options);
    }

    /** Runs tests a second time. Workers that remember a crash or a verdict of the first time are not used again. */
    private List<Tally> runAgain(
            List<PlannedTest> tests,
            RunSeeds runSeeds,
            Workers workers,
            CrossProcessCheck crossCheck,
            List<String> options) {
        repeatedCrashes = new RepeatedCrashes();
        if (workers instanceof WorkerPool pool && !pool.hasCrashed()) {
            return List.copyOf(run(tests, runSeeds, workers, crossCheck).values());
        }
        try (Workers fresh = newWorkers(options)) {
            return List.copyOf(run(tests, runSeeds, fresh, crossCheck).values());
        }
    }

    private void replace(Map<TestCase, Tally> tallies, Tally counting) {
        Tally own = tallies.put(counting.test(), counting);
        List<Layer> replaced = new ArrayList<>(planner.replaceableLayers(own.planned()));
        replaced.removeAll(planner.replaceableLayers(counting.planned()));
        changedRequests.put(own.test(), requested.withReferenceFor(replaced));
    }

    /** What a later command must request to repeat a run of the test with this name. */
    public ImplementationChoice requestFor(String test) {
        for (Map.Entry<TestCase, ImplementationChoice> changed : changedRequests.entrySet()) {
            if (changed.getKey().name().equals(test)) {
                return changed.getValue();
            }
        }
        return requested;
    }

    /**
     * Does the same as {@link #grade(List, long, boolean)}, with the default number of runs and the given {@code
     * workers}. Each test runs only once, so a failure is reported at once.
     *
     * @throws io.multiraft.grader.load.ImplementationException if the implementation is missing or does not compile
     * @throws CancellationException if {@link #cancel} was called
     */
    public GradeReport grade(List<TestCase> tests, boolean brief, Workers workers) {
        try (CrossProcessCheck crossCheck = new CrossProcessCheck()) {
            return grade(tests, brief, workers, crossCheck);
        }
    }

    /** The same with a second process that can outlast this grading. */
    GradeReport grade(List<TestCase> tests, boolean brief, Workers workers, CrossProcessCheck crossCheck) {
        Map<TestCase, Tally> tallies = run(plan(tests), seeds, workers, crossCheck);
        classify(tallies);
        return report(tallies, List.of(), brief, workers);
    }

    private List<PlannedTest> plan(List<TestCase> tests) {
        return tests.stream().map(planner::plan).toList();
    }

    private Map<TestCase, Tally> run(
            List<PlannedTest> tests, RunSeeds runSeeds, Workers workers, CrossProcessCheck crossCheck) {
        Map<TestCase, Tally> tallies = new LinkedHashMap<>();
        runAll(createSlices(tests, runSeeds, tallies), workers, crossCheck);
        if (cancelled) {
            throw new CancellationException();
        }
        confirm(tallies.values(), crossCheck, workers);
        if (isolation.filter(Sandbox::isStopped).isPresent()) {
            throw new CancellationException();
        }
        return tallies;
    }

    private GradeReport report(Map<TestCase, Tally> tallies, List<Text> firstNotes, boolean brief, Workers workers) {
        List<Text> notes = new ArrayList<>(firstNotes);
        notes.addAll(planner.notes());
        FailureReporter reporter =
                new FailureReporter(home, requested, new FaultyLayerFinder(compiler, workers, seeds), workers);
        reporter.replayWith(changedRequests);
        GradeReport briefReport = new GradeReportBuilder(seeds.base(), reporter::describeBriefly, compiler)
                .build(tallies.values(), notes);
        if (brief) {
            return findsMistake ? withFirstMistake(briefReport, tallies.values(), notes, reporter) : briefReport;
        }
        tallies.keySet().forEach(reporter::deleteFiles);
        var analyses = FailureAnalyses.of(tallies.values(), briefReport, reporter, isolation.isPresent() ? 1 : jobs);
        return new GradeReportBuilder(seeds.base(), analyses, compiler).build(tallies.values(), notes);
    }

    private GradeReport withFirstMistake(
            GradeReport brief, Collection<Tally> tallies, List<Text> notes, FailureReporter reporter) {
        Optional<String> primary = PrimaryFailure.of(brief).map(GradeReport.Test::name);
        if (primary.isEmpty()) {
            return brief;
        }
        for (Tally tally : tallies) {
            if (tally.test().name().equals(primary.get())) {
                tally.replaceLast(reporter.findMistake(tally.planned(), tally.lastOutcome()));
            }
        }
        return new GradeReportBuilder(seeds.base(), reporter::describeBriefly, compiler).build(tallies, notes);
    }

    /** Lets even a brief report name the first wrong action of the failure that should be fixed first. */
    public void findFirstMistake() {
        findsMistake = true;
    }

    /**
     * The classes on which {@code test} runs.
     *
     * @throws IllegalArgumentException if it cannot be run
     */
    public CompiledLayers classesFor(TestCase test) {
        PlannedTest planned = planner.plan(test);
        if (planned.outcomeWithoutRun().isPresent()) {
            throw new IllegalArgumentException(
                    planned.outcomeWithoutRun().get().facts().shown());
        }
        return planned.classes();
    }

    /** Lets a lab that is missing or does not compile cost only its own points, and tells {@code onProblem} about it. */
    public void skipBrokenLabs(Consumer<ImplementationException> onProblem) {
        planner.skipBrokenLabs(onProblem);
    }

    /** If one of these {@code steps} does not pass, lets the checks of its tasks find the first task that is not done. */
    public void findTasksIn(Set<String> steps) {
        stepsWithChecks = steps;
    }

    /** The student has asked for the checks of these {@code tasks}, and so gets their failures even if stubs remain. */
    public void describeFailuresOf(List<LabTask> tasks) {
        namedTasks = tasks;
    }

    /** Nothing but checks is graded. A check does not wait for the earlier lab that its step extends. */
    public void gradeOnlyChecks() {
        planner.planChecks();
    }

    /** Lets each failure count, as in the folder of a bug hunt: no test is repeated on other lower layers. */
    public void disableFallback() {
        usesFallback = false;
    }

    /** The layers of {@code test} for which the reference stands in. */
    public List<Layer> referenceLayersOf(TestCase test) {
        ImplementationChoice choice = planner.plan(test).choice();
        return test.layers().stream()
                .filter(layer -> choice.of(layer).equals("reference"))
                .toList();
    }

    /** Ends the grading as soon as possible. Any thread may call this. */
    public void cancel() {
        cancelled = true;
    }

    /** Returns all slices in the order of the tests, and adds a tally for each test to {@code tallies}. */
    private Deque<Slice> createSlices(List<PlannedTest> tests, RunSeeds runSeeds, Map<TestCase, Tally> tallies) {
        Deque<Slice> slices = new ArrayDeque<>();
        for (PlannedTest planned : tests) {
            TestCase test = planned.test();
            Tally tally = new Tally(planned);
            tallies.put(test, tally);
            if (tally.planned().outcomeWithoutRun().isPresent()) {
                tally.add(0, tally.planned().outcomeWithoutRun().get());
                continue;
            }
            long runs = test.runs();
            // the first slice of a test with random runs is the one that a second process repeats
            long firstSliceEnd = test.hasRandomRuns() ? Math.min(runs, CrossProcessCheck.REPEATED_RUNS) : 0;
            if (firstSliceEnd > 0) {
                slices.add(new Slice(tally, runSeeds, 0, firstSliceEnd));
            }
            // a test with few runs has long ones, and isolated grading limits the input of a slice
            long runsPerSlice = Longs.constrainToRange(runs / 4, MIN_RUNS_PER_SLICE, MAX_RUNS_PER_SLICE);
            for (long from = firstSliceEnd; from < runs; from += runsPerSlice) {
                slices.add(new Slice(tally, runSeeds, from, Math.min(runs, from + runsPerSlice)));
            }
            runsPlanned += runs;
        }
        return slices;
    }

    private void runAll(Deque<Slice> slices, Workers workers, CrossProcessCheck crossCheck) {
        // with isolation, two processes work on each run at the same time: one runs it, the other judges it
        int threads = isolation.isPresent() ? (jobs + 1) / 2 : jobs;
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                running.add(pool.submit(() -> runSlices(slices, workers, crossCheck)));
            }
            running.forEach(FutureResults::await);
        } finally {
            pool.shutdownNow();
        }
    }

    /**
     * Confirms all tests that have passed: without isolation by their runs in a second process; with isolation by the
     * workers, which may notice only now that a server cheats.
     */
    private static void confirm(Collection<Tally> tallies, CrossProcessCheck crossCheck, Workers workers) {
        for (Tally tally : tallies) {
            if (tally.firstFailedSlice == Long.MAX_VALUE) {
                RunOutcome checked = crossCheck.verify(tally.test(), tally.outcomes.get(0L));
                tally.add(0, workers.confirm(tally.test(), checked));
            }
            long slice = tally.firstFailedSlice == Long.MAX_VALUE ? 0 : tally.firstFailedSlice;
            tally.add(slice, crossCheck.explain(tally.planned(), tally.outcomes.get(slice), workers));
        }
    }

    private void runSlices(Deque<Slice> slices, Workers workers, CrossProcessCheck crossCheck) {
        for (Slice slice = nextSlice(slices); slice != null; slice = nextSlice(slices)) {
            PlannedTest planned = slice.tally().planned();
            RunRequest.Runs request = new RunRequest.Runs(
                    planned.test().method(),
                    planned.classes(),
                    slice.seeds().of(planned.test().method(), slice.firstRun(), slice.endRunExclusive()));
            RunOutcome outcome =
                    repeatedCrashes.outcomeIfSkipped(planned.test()).orElseGet(() -> workers.execute(request));
            if (isolation.isEmpty()) {
                crossCheck.repeat(planned.test(), request, slice.firstRun() == 0, outcome);
            }
            completeSlice(slice, outcome);
        }
    }

    private synchronized Slice nextSlice(Deque<Slice> slices) {
        while (!slices.isEmpty() && !cancelled) {
            Slice slice = slices.stream()
                    .filter(each -> !each.awaitsFirstSlice())
                    .findFirst()
                    .orElseGet(slices::element);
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

    /**
     * Repeats one run and writes its trace.
     *
     * @param jvmOptions options of the process that runs the code under test
     */
    public RunOutcome replay(TestCase test, RunInput input, Path traceFile, List<String> jvmOptions, CodeRequest code) {
        traceFile.toAbsolutePath().getParent().toFile().mkdirs();
        PlannedTest planned = planner.plan(test);
        if (planned.outcomeWithoutRun().isPresent()) {
            FileAccess.write(traceFile, ""); // there is no run, so the trace is empty
            return planned.outcomeWithoutRun().get();
        }
        try (WorkerPool worker = new WorkerPool(1, jvmOptions)) {
            return RecordedRuns.replay(
                    worker,
                    new RunRequest.TracedRun(
                            test.method(),
                            planned.classes(),
                            input,
                            traceFile.toAbsolutePath().toString(),
                            code.source() == ShownSource.NONE ? Long.MAX_VALUE : 0,
                            code));
        }
    }

    /**
     * Writes an HTML page that shows a run.
     *
     * @param outcome the result of {@link #replay}
     * @param traceFile the file that was passed to {@link #replay}
     * @return false if there is nothing to show, because the run could not be started or has ended the process, or
     *     if the run is too long for a page
     */
    public boolean writePage(Path page, TestCase test, RunOutcome outcome, Path traceFile, String replayCommand) {
        Path timeline = FailureReporter.timelineFileFor(traceFile);
        if (!timeline.toFile().isFile()) {
            return false;
        }
        List<Text> story = outcome.lastRun().map(FailureReporter::storyOf).orElse(List.of());
        TimelinePage.writeFromData(page, FailureReporter.heading(test, outcome, story, replayCommand), timeline);
        return true;
    }

    /** Collects the outcomes of the slices of one test, which may arrive in any order. */
    static final class Tally {
        private final PlannedTest planned;
        private final NavigableMap<Long, RunOutcome> outcomes = new TreeMap<>();
        private long firstFailedSlice = Long.MAX_VALUE; // the number of its first run; MAX_VALUE if none has failed

        Tally(PlannedTest planned) {
            this.planned = planned;
        }

        PlannedTest planned() {
            return planned;
        }

        TestCase test() {
            return planned.test();
        }

        /**
         * Whether the slice beginning at {@code firstRun} still has to be run. Slices after a failure are skipped;
         * earlier ones are run, so that the reported failure does not depend on timing.
         */
        boolean isNeeded(long firstRun) {
            return firstRun < firstFailedSlice;
        }

        void add(long firstRun, RunOutcome outcome) {
            outcomes.put(firstRun, outcome);
            if (!outcome.hasPassed()) {
                firstFailedSlice = Math.min(firstFailedSlice, firstRun);
            }
        }

        /** Replaces the outcome that has not passed. */
        void replaceLast(RunOutcome outcome) {
            add(firstFailedSlice, outcome);
        }

        /** The outcome that decides the test. */
        RunOutcome lastOutcome() {
            return outcomes.floorEntry(firstFailedSlice).getValue();
        }

        Map<String, Long> coverage() {
            Map<String, Long> coverage = new TreeMap<>();
            for (RunOutcome outcome : outcomes()) {
                outcome.totals().coverage().forEach((counter, times) -> coverage.merge(counter, times, Long::sum));
            }
            return coverage;
        }

        long runs() {
            return outcomes().stream()
                    .mapToLong(outcome -> outcome.totals().runs())
                    .sum();
        }

        /** Why the test is inconclusive although all runs have passed; empty in all other cases. */
        Optional<Text> shortfall() {
            return lastOutcome().hasPassed() ? test().missingCoverage(coverage(), runs()) : Optional.empty();
        }

        GradeReport.Status status() {
            return shortfall().isPresent()
                    ? GradeReport.Status.INCONCLUSIVE
                    : lastOutcome().status();
        }

        /** Outcomes in the order of the runs, up to and including the first failed slice. */
        List<RunOutcome> outcomes() {
            return List.copyOf(outcomes.headMap(firstFailedSlice, true).values());
        }
    }
}
