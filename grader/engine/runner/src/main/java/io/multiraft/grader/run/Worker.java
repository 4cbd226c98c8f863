// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.LoadedPackages;
import io.multiraft.grader.text.Text;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The child process that runs the code under test. It reads {@link RunRequest}s from standard input, one per line,
 * executes several at a time and replies to each with one line on standard output. Each reply begins with a nonce that
 * only parent and child know, so that code under test cannot forge replies. Output of the code under test is discarded
 * unless a trace is written.
 */
public final class Worker {
    /** Higher than the number of implementations that a grading uses at the same time. */
    private static final int MAX_LOADED_IMPLEMENTATIONS = 16;

    private static final LoadedPackages PACKAGES = new LoadedPackages();

    /** The implementations that were used most recently; they are shared by all requests for the same classes. */
    private static final Map<CompiledLayers, Implementations> LOADED = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<CompiledLayers, Implementations> eldest) {
            return size() > MAX_LOADED_IMPLEMENTATIONS;
        }
    };

    /** After a request with at least this many runs, the first run is repeated twice, and both traces are compared. */
    private static final long MIN_RUNS_FOR_REPRODUCIBILITY_CHECK = 25;

    private static final OutputMeter OUTPUT = new OutputMeter();

    /** Exit code if there is no memory left even for a reply; Java uses the same one with ExitOnOutOfMemoryError. */
    static final int EXIT_OUT_OF_MEMORY = 3;

    private final PrintStream replies;
    private final String nonce;
    private final Map<Thread, NumberedRequest> runningRequests = new ConcurrentHashMap<>();

    private Worker(PrintStream replies, String nonce) {
        this.replies = replies;
        this.nonce = nonce;
    }

    /** A request with an id, which the reply also carries. Sent as one line: the id, then the request as JSON. */
    record NumberedRequest(long id, RunRequest request) {
        static NumberedRequest parse(String line) {
            int blank = line.indexOf(' ');
            return new NumberedRequest(
                    Long.parseLong(line.substring(0, blank)), Json.parse(line.substring(blank + 1), RunRequest.class));
        }

        String line() {
            return id + " " + Json.toSingleLine(request);
        }
    }

    /**
     * Entry point of the child process.
     *
     * @param args number of threads
     */
    public static void main(String[] args) throws IOException {
        PrintStream replies = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        OutputCapture.replaceStandardStreams(OUTPUT);
        String nonce = requests.readLine();
        replies.println(nonce); // tells the parent that Java has started
        ExecutorService threads = Executors.newFixedThreadPool(Integer.parseInt(args[0]));
        Worker worker = new Worker(replies, nonce);
        Runtime.getRuntime().addShutdownHook(new Thread(worker::reportExit, "exit"));
        try {
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                NumberedRequest request = NumberedRequest.parse(line);
                threads.execute(() -> worker.executeAndReply(request));
            }
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private static RunOutcome crashed(Text facts) {
        return new RunOutcome.FailedOutsideRun(Property.CRASH, facts);
    }

    private void reply(NumberedRequest request, RunOutcome outcome) {
        // a single write, so that the replies of several threads do not mix
        replies.println(nonce + " " + request.id() + " " + Json.toSingleLine(outcome));
    }

    private void executeAndReply(NumberedRequest request) {
        runningRequests.put(Thread.currentThread(), request);
        replyOrHalt(request, () -> executeWatched(request));
        runningRequests.remove(Thread.currentThread());
    }

    /** If the code under test has called {@code System.exit}, replies with the place of the call before the process ends. */
    private void reportExit() {
        runningRequests.forEach((thread, request) -> {
            List<StackTraceElement> frames = List.of(thread.getStackTrace());
            if (frames.stream().anyMatch(Worker::isExitCall)) {
                reply(request, crashed(Text.of("run.system-exit", CodeUnderTest.place(frames))));
            }
        });
    }

    private static boolean isExitCall(StackTraceElement frame) {
        return frame.getClassName().equals("java.lang.Runtime")
                && frame.getMethodName().equals("exit");
    }

    /**
     * Replies with the outcome, or ends this process if that fails. The parent then repeats the request in a separate
     * process.
     */
    private void replyOrHalt(NumberedRequest request, Supplier<RunOutcome> outcome) {
        try {
            reply(request, outcome.get());
        } catch (OutOfMemoryError e) {
            Runtime.getRuntime().halt(EXIT_OUT_OF_MEMORY);
        } catch (Throwable e) {
            Runtime.getRuntime().halt(0);
        }
    }

    private RunOutcome executeWatched(NumberedRequest numbered) {
        RunRequest request = numbered.request();
        TestRunner runner = new TestRunner(implementationsFor(request));
        Watchdog watchdog = new Watchdog(Thread.currentThread(), runner::progress, Timeouts.current(), facts -> {
            replyOrHalt(numbered, () -> runner.abandon(facts));
            Runtime.getRuntime().halt(1);
        });
        OUTPUT.reset();
        try (watchdog) {
            return applyFinalChecks(request, runner.execute(request), runner);
        } catch (VirtualMachineError e) {
            // JUnit rethrows these errors; the memory is free again by now unless a static field holds it
            Text location = CodeUnderTest.place(List.of(e.getStackTrace()));
            return crashed(
                    e instanceof OutOfMemoryError
                            ? Text.of(
                                    "run.out-of-memory-at", Runtime.getRuntime().maxMemory() >> 20, location)
                            : Text.of("run.node-error", e, location));
        } catch (RuntimeException | Error e) {
            return new RunOutcome.GraderError(RunTotals.NONE, Text.verbatim(e));
        }
    }

    /**
     * Returns {@code outcome}, or a failure if all runs have passed but the code is not deterministic or prints too
     * much.
     */
    private static RunOutcome applyFinalChecks(RunRequest request, RunOutcome outcome, TestRunner runner) {
        RunOutcome checked = OUTPUT.check(outcome);
        if (!checked.hasPassed()) {
            return checked;
        }
        boolean isReproducible = !(request instanceof RunRequest.Runs runs)
                || runs.seeds().size() < MIN_RUNS_FOR_REPRODUCIBILITY_CHECK
                || givesSameTraceTwice(runner, runs.firstOnly());
        return isReproducible
                ? outcome
                : new RunOutcome.FailedOutsideRun(
                        outcome.totals(), Property.DETERMINISM, Text.of("run.not-reproducible"));
    }

    private static boolean givesSameTraceTwice(TestRunner runner, RunRequest request) {
        long firstHash = runner.execute(request).totals().traceHash();
        return firstHash == runner.execute(request).totals().traceHash();
    }

    private static Implementations implementationsFor(RunRequest request) {
        synchronized (LOADED) {
            return LOADED.computeIfAbsent(request.classes(), PACKAGES::implementations);
        }
    }
}
