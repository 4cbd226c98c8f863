// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.CodeText;
import io.multiraft.grader.explore.PlayerProcess;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunReport;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.LastFailure;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.run.CodeRequest;
import io.multiraft.grader.run.Replay;
import io.multiraft.grader.run.RunInput;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Repeats one run exactly and prints its trace. */
@Command(name = "replay")
final class ReplayCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", descriptionKey = "FILE", arity = "0..1")
    private Path file;

    @Option(names = "--test", paramLabel = "NAME")
    private String test;

    @Option(names = "--seed", paramLabel = "N")
    private Long seed;

    @Mixin
    private AllLayerOptions layers;

    @Mixin
    private TrustOption trust;

    @SuppressWarnings("UnusedVariable") // text is the only format; the option exists for scripts
    @Option(names = "--text")
    private boolean text;

    @Option(names = "--html", paramLabel = "FILE")
    private Path html;

    @Option(names = "--event", paramLabel = "N")
    private Long event;

    @Option(names = "--debug", paramLabel = "PORT", arity = "0..1", fallbackValue = "5005")
    private Integer debugPort;

    @Override
    public Integer call() throws IOException {
        trust.requireTrusted(layers.choice());
        if (event != null && (event < 0 || event == CodeRequest.MARKED_EVENTS)) {
            throw new IllegalArgumentException(Text.format("code.invalid-event", event));
        }
        if (file != null && !OpenRun.isSchedule(file)) {
            return replay(OpenRun.read(file));
        }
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
        Replay replay = Replay.of(LabHome.path(), choice, testCase);
        try (TemporaryFolder folder = new TemporaryFolder("lab-replay")) {
            Path trace = folder.path().resolve("run.trace.txt");
            RunOutcome outcome = replay.run(input, trace, debuggerOptions(), codeRequest(choice));
            if (event == null) {
                printTrace(testCase, input.seed(), trace, line -> true);
            } else {
                printEvent(testCase, input.seed(), trace);
            }
            printOutcome(outcome);
            if (html != null) {
                writePage(replay, outcome, trace);
            }
            return outcome.hasPassed()
                    ? ExitCode.OK
                    : outcome instanceof RunOutcome.GraderError ? ExitCode.INTERNAL_ERROR : ExitCode.FAILURE;
        }
    }

    private CodeRequest codeRequest(ImplementationChoice choice) {
        if (html == null && event == null) {
            return CodeRequest.NONE;
        }
        return CodeRequest.of(
                ShownSource.of(choice), event == null ? CodeRequest.MARKED_EVENTS : event, Purpose.of(LabHome.path()));
    }

    private int replay(OpenRun run) {
        if (html != null || test != null || seed != null) {
            throw new IllegalArgumentException(Text.format("explore.not-for-runs", ShellWords.quoted(file.toString())));
        }
        ImplementationChoice choice = RunSession.chooseCode(layers, run.run(), this::printNotice);
        try (PlayerProcess player = new PlayerProcess(debuggerOptions())) {
            RunSession session = new RunSession(LabHome.path(), choice, player, run);
            if (event != null) {
                boolean hasFailed = session.view().problem() != null;
                new CodeText(session.code(event).summary()).linesOf(event).forEach(this::printLine);
                return hasFailed ? ExitCode.FAILURE : ExitCode.OK;
            }
            return new RunReport(out()).print(session) ? ExitCode.OK : ExitCode.FAILURE;
        }
    }

    private void writePage(Replay replay, RunOutcome outcome, Path trace) {
        String command = "./lab "
                + String.join(
                        " ", spec.commandLine().getParent().getParseResult().originalArgs());
        boolean isWritten = replay.writePage(html, outcome, trace, command);
        printLine(
                isWritten
                        ? Text.format("cli.replay-page", html.toAbsolutePath().toUri())
                        : Text.format("cli.replay-no-page"));
    }

    /**
     * Chooses the run of the last failure, as if the user had named it with options. Returns the failure.
     */
    private LastFailure useLastFailure() {
        LastFailure failure = new ProgressFile(LabHome.path())
                .lastFailure()
                .filter(LastFailure::replayable)
                .orElseThrow(() -> new IllegalArgumentException(Text.format("cli.nothing-to-replay")));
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
        err().println(Text.format("cli.waiting-for-debugger", debugPort));
        return List.of(
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:" + debugPort,
                Replay.NO_TIMEOUTS);
    }

    private StoredSchedule readSchedule() {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(Text.format("cli.unreadable-schedule", file));
        }
        return StoredSchedule.read(file);
    }

    private static TestCase testCase(String name) {
        List<TestCase> found = new TestCatalogue().select(List.of(String.valueOf(name)));
        if (found.size() != 1) {
            throw new IllegalArgumentException(Text.format("cli.not-one-test", name));
        }
        return found.get(0);
    }

    private void printTrace(TestCase testCase, long runSeed, Path trace, Predicate<String> isShown) throws IOException {
        printLine(Text.format("cli.replay-heading", testCase.name(), runSeed));
        printLine(Text.format("cli.replay-columns"));
        try (Stream<String> lines = Files.lines(trace)) {
            lines.filter(isShown).forEach(this::printLine);
        }
    }

    private void printEvent(TestCase testCase, long runSeed, Path trace) throws IOException {
        Optional<CodeSummary> summary = CodeSummary.readBeside(trace);
        List<String> code = summary.isPresent()
                ? new CodeText(summary.get()).linesOf(event)
                : List.of(Text.format("code.no-recording"));
        Pattern inSecondColumn = Pattern.compile("^ *\\S+ +" + event + " ");
        printTrace(testCase, runSeed, trace, inSecondColumn.asPredicate());
        printLine("");
        code.forEach(this::printLine);
        printLine("");
    }

    private void printOutcome(RunOutcome outcome) {
        if (outcome.hasPassed()) {
            printLine(Text.format("cli.replay-passed"));
        } else {
            printLine(Text.format(
                    "cli.replay-failed",
                    outcome.property() == null ? outcome.status() : outcome.property(),
                    String.format(
                            Locale.ROOT,
                            "%.6f",
                            outcome.lastRun().map(RunOutcome.LastRun::micros).orElse(0L) / 1e6),
                    outcome.lastRun().map(RunOutcome.LastRun::events).orElse(0L)));
            printLine("# " + GradeReport.Failure.shownLine(outcome.facts()));
        }
        printLine(Text.format(
                "cli.replay-hash",
                String.format(Locale.ROOT, "%016x", outcome.totals().traceHash())));
    }
}
