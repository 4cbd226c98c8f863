// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Executes {@link RunRequest}s in a child process, several at a time, so that they share its JIT-compiled code. If the
 * process ends unexpectedly, each pending request is repeated in a process of its own, so that only the test that
 * caused the exit fails.
 */
public final class WorkerPool implements Workers {
    /** After this many crashes, each request gets a process of its own. */
    private static final int CRASHES_BEFORE_OWN_PROCESSES = 2;

    /** After this many crashes, no more tests are run: a crash costs seconds, and another one would not reveal more. */
    private static final int MAX_CRASHES = 20;

    /** Without this option, a test that uses up all memory would also make other tests in the same process fail. */
    private static final String EXIT_ON_OUT_OF_MEMORY = "-XX:+ExitOnOutOfMemoryError";

    /** Options for a short-lived process, in which the optimising JIT compiler would cost more time than it saves. */
    static final List<String> FAST_START_OPTIONS = List.of("-XX:TieredStopAtLevel=1");

    private final AtomicInteger crashes = new AtomicInteger();
    private final ScanResults scanResults = new ScanResults();
    private final int threads;
    private final List<String> options;
    private WorkerProcess sharedProcess;
    private volatile boolean closed;

    /**
     * Creates a pool. Its process starts with the first request.
     *
     * @param threads number of requests that are executed at the same time
     */
    public WorkerPool(int threads) {
        this(threads, List.of());
    }

    /** Creates a pool whose processes are started with additional JVM options. */
    public WorkerPool(int threads, List<String> options) {
        this.options = options;
        this.threads = threads;
    }

    /**
     * Starts the process, and lets it attempt {@code test} without any code under test. This fails at once, but loads
     * JUnit and the simulator.
     */
    @Override
    public void warmUp(TestMethod test) {
        WorkerProcess process = sharedProcess();
        RunRequest request = new RunRequest.Runs(test, new CompiledLayers(Map.of()), List.of(1L));
        new Thread(() -> process.execute(request), "warm-up").start();
    }

    @Override
    public RunOutcome execute(RunRequest request) {
        RunOutcome outcome = scanResults.checkDeterminism(request.classes(), executeInWorker(request));
        long completed = outcome.totals().runs();
        if (outcome.hasPassed()
                && request instanceof RunRequest.Runs runs
                && completed != runs.seeds().size()) {
            return new RunOutcome.GraderError(
                    outcome.totals(),
                    Text.of("run.wrong-run-count", completed, runs.seeds().size()));
        }
        return outcome;
    }

    private RunOutcome executeInWorker(RunRequest request) {
        Optional<Text> reasonNotRun = scanResults.reasonNotRun(request.classes());
        if (reasonNotRun.isPresent()) {
            return new RunOutcome.FailedOutsideRun(Property.FORBIDDEN_API, reasonNotRun.get());
        }
        if (crashes.get() >= MAX_CRASHES) {
            return new RunOutcome.FailedOutsideRun(Property.CRASH, Text.of("run.too-many-crashes", MAX_CRASHES));
        }
        // code that keeps ending its process must not disturb other requests
        if (crashes.get() >= CRASHES_BEFORE_OWN_PROCESSES) {
            return executeInOwnProcess(request);
        }
        WorkerProcess process = sharedProcess();
        Optional<RunOutcome> outcome = process.execute(request);
        if (outcome.isPresent() && !process.isAlive()) {
            crashes.incrementAndGet(); // the process replied and then ended, for example after a handler blocked
        }
        return outcome.orElseGet(() -> executeInOwnProcess(request));
    }

    /** Whether code under test has ended or blocked a process. Later requests are then slower. */
    public boolean hasCrashed() {
        return crashes.get() > 0;
    }

    private synchronized WorkerProcess sharedProcess() {
        if (sharedProcess == null || !sharedProcess.isAlive()) {
            sharedProcess = new WorkerProcess(
                    threads,
                    Stream.concat(options.stream(), Stream.of(EXIT_ON_OUT_OF_MEMORY))
                            .toList());
        }
        return sharedProcess;
    }

    private RunOutcome executeInOwnProcess(RunRequest request) {
        if (closed) {
            return new RunOutcome.NotRun(Text.of("run.cancelled"));
        }
        try (WorkerProcess process = new WorkerProcess(1, options)) {
            RunOutcome outcome = process.execute(request).orElse(null);
            if (outcome != null && process.isAlive()) {
                return outcome;
            } else if (outcome == null && process.startFailure().isPresent()) {
                return new RunOutcome.GraderError(
                        RunTotals.NONE, process.startFailure().orElseThrow());
            } else if (outcome == null && scanResults.isFailureOfMachine(request.classes(), process.exitCode())) {
                return new RunOutcome.GraderError(RunTotals.NONE, Text.of("run.java-failed", process.exitCode()));
            }
            crashes.incrementAndGet();
            return outcome != null
                    ? outcome
                    : new RunOutcome.FailedOutsideRun(Property.CRASH, describeExit(process.exitCode(), request));
        }
    }

    private Text describeExit(int exitCode, RunRequest request) {
        if (exitCode == Worker.EXIT_OUT_OF_MEMORY) {
            return Text.of("run.out-of-memory");
        }
        return Text.of("run.process-ended", exitCode, scanResults.possibleExits(request.classes()));
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (sharedProcess != null) {
            sharedProcess.close();
        }
    }
}
