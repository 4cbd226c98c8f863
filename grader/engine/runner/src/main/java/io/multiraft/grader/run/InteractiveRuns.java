// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.tests.GradingSession;
import io.multiraft.grader.text.Text;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What a process needs that runs code under test for a person who is waiting, outside of a grading. */
public final class InteractiveRuns {
    private static final Timeouts TIMEOUTS = new Timeouts(3_000, 5_000, 60_000);

    private InteractiveRuns() {}

    /** The command line of such a process. */
    public static List<String> command(Class<?> mainClass, List<String> jvmOptions) {
        List<String> options = new ArrayList<>(WorkerPool.FAST_START_OPTIONS);
        options.add(TIMEOUTS.jvmOption());
        options.addAll(jvmOptions);
        return JavaCommand.of(WorkerProcess.jvmOptions(options), mainClass.getName());
    }

    /** From now on, code under test has no input, and its output goes only to {@link #watch}. */
    public static void replaceStandardStreams() {
        OutputCapture.replaceStandardStreams(OutputStream.nullOutputStream());
    }

    /**
     * Runs {@code work}.
     *
     * @param progress changes with every event
     * @param onHang called on another thread if the code loops or blocks; it must end the process
     */
    public static <T> T watch(
            Supplier<T> work, LongSupplier progress, Consumer<String> onPrinted, Consumer<Text> onHang) {
        Watchdog watchdog = new Watchdog(Thread.currentThread(), progress, Timeouts.current(), onHang);
        try (watchdog) {
            return OutputCapture.capture(
                    line -> {
                        onPrinted.accept(line);
                        return true;
                    },
                    work);
        }
    }

    /** Runs a test once, and returns what has ended it; empty if it has passed. */
    public static Optional<Throwable> follow(
            TestMethod test, RunInput input, Implementations code, RunRecorder recorder) {
        return new TestRunner(code)
                .executeRecorded(new RunRequest.SingleRun(test, new CompiledLayers(Map.of()), input), recorder);
    }

    /** What a report says about a run that {@code thrown} has ended. */
    public static RunOutcome outcomeOf(Throwable thrown, Implementations code) {
        return TestRunner.outcome(new GradingSession(code, 0), RunTotals.NONE, thrown);
    }
}
