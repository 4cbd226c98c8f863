// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tries the first runs of tests on many versions of one package, with the seed that students use. */
public final class QuickRuns implements AutoCloseable {
    /** No grade depends on these runs, so a version that hangs is given up early. */
    private static final List<String> OPTIONS = Stream.concat(
                    WorkerPool.FAST_START_OPTIONS.stream(), Stream.of(new Timeouts(2_000, 2_000, 20_000).jvmOption()))
            .toList();

    private static final RunSeeds SEEDS = RunSeeds.from(1);

    private final ImplementationChoice choice;
    private final Optional<Sandbox> isolation;
    private final LayerCompiler compiler;
    private final CompiledLayers original;
    private final TemporaryFolder classes = new TemporaryFolder("lab-versions");
    private Workers workers;

    /** Uses the layers on which a grading of the repository {@code code} runs {@code test}. */
    public QuickRuns(Path home, Path code, TestCase test, Optional<Sandbox> isolation) {
        this.isolation = isolation;
        choice = ImplementationChoice.all(code.toString());
        compiler = new LayerCompiler(
                classes.path(),
                isolation
                        .<LayerCompiler.Compilation>map(SubmissionCompiler::new)
                        .orElse(LayerCompiler::compileInThisProcess));
        GradingRequest request = GradingRequest.of(home, Purpose.HUNT, choice, Selection.of(List.of(test)));
        original = new Replay(request.runWith(isolation, request.jobs())).classes();
        workers = newWorkers();
        workers.warmUp(test.method());
    }

    private Workers newWorkers() {
        return Workers.of(isolation, Runtime.getRuntime().availableProcessors(), OPTIONS);
    }

    /** The layers without any change. */
    public CompiledLayers original() {
        return original;
    }

    /**
     * Must be called before the runs of each version. It replaces isolated workers, because they keep a process for
     * each version, and a pool in which a worker has crashed, because it is slower from then on.
     */
    public void beginVersion() {
        if (!(workers instanceof WorkerPool pool) || pool.hasCrashed()) {
            workers.close();
            workers = newWorkers();
        }
    }

    /** The layers with this {@code version} of one package; empty if it does not compile. Any thread may call this. */
    public Optional<CompiledLayers> compile(SourceTree version) {
        try {
            return Optional.of(original.with(compiler.compile(version)));
        } catch (ImplementationException e) {
            return Optional.empty();
        }
    }

    /** A test that has not passed. */
    public record Failure(TestCase test, GradeReport.Test result, RunOutcome outcome) {}

    /** The trace of a run, and the code of its marked events; the latter is empty if it cannot be recorded. */
    public record Recording(String trace, Optional<CodeSummary> code) {}

    /** Repeats the story of {@code failure} on {@code layers}, which need not be those that have failed. */
    public Recording record(Failure failure, CompiledLayers layers, ShownSource source) {
        RunOutcome.LastRun run = failure.outcome().lastRun().orElseThrow();
        RunInput input = run.shrinkPath() == null
                ? run.input()
                : new RunInput.Shrunk(run.input().seed(), run.shrinkPath());
        try (TemporaryFolder folder = new TemporaryFolder("lab-story")) {
            Path trace = folder.path().resolve("run.trace.txt");
            workers.execute(new RunRequest.TracedRun(
                    failure.test().method(),
                    layers,
                    input,
                    trace.toString(),
                    Long.MAX_VALUE,
                    CodeRequest.of(source, CodeRequest.MARKED_EVENTS, Purpose.HUNT)));
            return new Recording(
                    Files.exists(trace) ? TextFile.read(trace) : "",
                    CodeSummary.readBeside(trace).filter(code -> code.listing().problem() == null));
        }
    }

    /** The failure of {@code test}, unless its first {@code runs} runs pass. */
    public Optional<Failure> failure(TestCase test, long runs, CompiledLayers layers) {
        RunOutcome outcome = workers.execute(
                new RunRequest.Runs(test.method(), layers, SEEDS.of(test.method(), 0, Math.min(runs, test.runs()))));
        Tally tally = new Tally(new PlannedTest(test, choice, layers, Optional.empty()));
        tally.add(0, outcome);
        GradeReportBuilder builder = new GradeReportBuilder(
                SEEDS.base(),
                Set.of(),
                (planned, failed) -> FailureReporter.describeWithoutFiles(planned, failed, null, null),
                compiler);
        return outcome.hasPassed() ? Optional.empty() : Optional.of(new Failure(test, builder.test(tally), outcome));
    }

    @Override
    public void close() {
        workers.close();
        classes.close();
    }
}
