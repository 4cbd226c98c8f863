// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.progress.LastFailure;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.RunInput;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Repeats one run exactly and prints its trace. */
@Command(
        name = "replay",
        headerHeading = "Example: ./lab replay --test electionsUnderRandomFaults --seed 1%n%n",
        description =
                "Repeat one run and print its trace. Without arguments, repeat the failure that the last report told you to"
                        + " fix first.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ReplayCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FILE.schedule.json",
            description = "File with the fault schedule of the run.",
            arity = "0..1")
    private Path file;

    @Option(names = "--test", paramLabel = "NAME", description = "Name or title of the test, instead of a file.")
    private String test;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the run, with --test. Default: that of the first run.")
    private Long seed;

    @Mixin
    private AllLayerOptions layers;

    @SuppressWarnings("UnusedVariable") // text is the only format; the option exists for scripts
    @Option(names = "--text", description = "Print the trace as text. This is the default.")
    private boolean text;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Also write a page that shows the run as a diagram. Open it in a browser.")
    private Path html;

    @Option(
            names = "--debug",
            paramLabel = "PORT",
            description = "Wait until a debugger connects to this port of your computer. Default: ${FALLBACK-VALUE}.",
            arity = "0..1",
            fallbackValue = "5005")
    private Integer debugPort;

    @Override
    public Integer call() throws IOException {
        ImplementationChoice choice = layers.choice();
        if (file == null && test == null) {
            LastFailure failure = useLastFailure();
            choice = layers.isSpecified() ? choice : failure.implementation();
        }
        StoredSchedule stored = file == null ? null : readSchedule();
        TestCase testCase = testCase(stored == null ? test : stored.test());
        RunInput input = stored == null
                ? new RunInput.Seed(Optional.ofNullable(seed).orElseGet(testCase::firstSeed))
                : new RunInput.WithSchedule(stored.schedule());
        int jobs = 1;
        Grading grading = new Grading(LabHome.path(), choice, input.seed(), jobs, (completed, total, events) -> {});
        try (TemporaryFolder folder = new TemporaryFolder("lab-replay")) {
            Path trace = folder.path().resolve("run.trace.txt");
            RunOutcome outcome = grading.replay(testCase, input, trace, debuggerOptions());
            print(testCase, input.seed(), trace, outcome);
            if (html != null) {
                writePage(grading, testCase, outcome, trace);
            }
            return outcome.hasPassed()
                    ? ExitCode.OK
                    : outcome instanceof RunOutcome.GraderError ? ExitCode.INTERNAL_ERROR : ExitCode.FAILURE;
        }
    }

    private void writePage(Grading grading, TestCase testCase, RunOutcome outcome, Path trace) {
        String command = "./lab "
                + String.join(
                        " ", spec.commandLine().getParent().getParseResult().originalArgs());
        boolean isWritten = grading.writePage(html, testCase, outcome, trace, command);
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                isWritten
                        ? "# page " + html.toAbsolutePath().toUri()
                        : "# no page was written, because the run has no events, is incomplete or is too long");
    }

    /**
     * Chooses the run of the last failure, as if the user had named it with options. Returns the failure.
     */
    private LastFailure useLastFailure() {
        LastFailure failure = new ProgressFile(LabHome.path())
                .lastFailure()
                .filter(LastFailure::replayable)
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no failed run to repeat: grade a test first, or name a run with --test NAME"));
        test = failure.test();
        seed = failure.seed();
        file = failure.schedule() == null ? null : LabHome.path().resolve(failure.schedule());
        return failure;
    }

    /** With {@code --debug}: JVM options that wait for a debugger and disable the timeouts. Otherwise empty. */
    private List<String> debuggerOptions() {
        if (debugPort == null) {
            return List.of();
        }
        PrintWriter err = spec.commandLine().getErr();
        err.println("lab: waiting for a debugger on port " + debugPort
                + "; in your IDE, start the debug configuration \"Attach to lab\"");
        return List.of(
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:" + debugPort,
                Grading.NO_TIMEOUTS);
    }

    private StoredSchedule readSchedule() {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException("the file " + file + " does not exist or cannot be read");
        }
        return StoredSchedule.read(file);
    }

    private static TestCase testCase(String name) {
        List<TestCase> found = new TestCatalogue().select(List.of(String.valueOf(name)));
        if (found.size() != 1) {
            throw new IllegalArgumentException("--test requires the name of a single test, not " + name);
        }
        return found.get(0);
    }

    private void print(TestCase testCase, long runSeed, Path trace, RunOutcome outcome) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        out.println("# test " + testCase.name() + ", seed " + runSeed);
        out.println("# seconds     event node     kind             details");
        try (Stream<String> lines = Files.lines(trace)) {
            lines.forEach(out::println);
        }
        if (outcome.hasPassed()) {
            out.println("# passed");
        } else {
            out.println(String.format(
                    Locale.ROOT,
                    "# %s at %.6f s, event %d",
                    outcome.property() == null ? outcome.status() : outcome.property(),
                    outcome.lastRun().map(RunOutcome.LastRun::micros).orElse(0L) / 1e6,
                    outcome.lastRun().map(RunOutcome.LastRun::events).orElse(0L)));
            out.println("# " + outcome.message());
        }
        out.println(String.format(
                Locale.ROOT, "# trace hash %016x", outcome.totals().traceHash()));
    }
}
