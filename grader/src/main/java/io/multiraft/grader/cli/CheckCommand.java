// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.Pruning;
import io.multiraft.grader.check.history.RecordedHistories;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.HistoryTimeline;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks recorded client histories for linearizability and compares the results with known verdicts. */
@Command(name = "check", mixinStandardHelpOptions = true, sortOptions = false)
final class CheckCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", descriptionKey = "DIR")
    private Path folder;

    @Option(names = "--max-steps", paramLabel = "N", defaultValue = "5000000")
    private long maxSteps;

    @Option(names = "--pruned")
    private boolean pruned;

    @Option(names = "--explain")
    private boolean explain;

    @Option(names = "--html", paramLabel = "FILE|FOLDER")
    private Path html;

    private record Case(RecordedHistories.ExpectedVerdict expected, RecordedHistory<?, ?, ?> history) {}

    @Override
    public Integer call() {
        if (maxSteps < 1) {
            throw new IllegalArgumentException(Text.format("cli.max-steps-too-small", maxSteps));
        }
        List<Case> cases = read();
        DiagramWriter diagrams = new DiagramWriter();
        diagrams.createFolder();
        PrintWriter out = spec.commandLine().getOut();
        out.println(row((Object[]) Text.format("cli.check-columns").split(",", -1)));
        long startNanos = System.nanoTime();
        List<String> different = new ArrayList<>();
        for (Case testCase : cases) {
            if (!check(testCase, diagrams)) {
                different.add(testCase.expected().file());
            }
        }
        out.println(Text.format(
                "cli.expected-verdicts",
                cases.size() - different.size(),
                cases.size(),
                String.format(Locale.ROOT, "%.1f", (System.nanoTime() - startNanos) / 1e9)));
        if (!different.isEmpty()) {
            out.println(Text.format("cli.different-verdicts", String.join(", ", different)));
        }
        diagrams.report();
        return different.isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }

    /** Reads all histories before the first one is checked, so that an invalid file is reported immediately. */
    private List<Case> read() {
        RecordedHistories recorded = new RecordedHistories(folder);
        try {
            List<Case> cases = new ArrayList<>();
            for (RecordedHistories.ExpectedVerdict expected : recorded.expectedVerdicts()) {
                cases.add(new Case(expected, recorded.read(expected)));
            }
            return cases;
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("cli.cannot-read", folder, e.getMessage()), e);
        }
    }

    /** Checks one history and prints its row. Returns whether the result is as expected. */
    private boolean check(Case testCase, DiagramWriter diagrams) {
        RecordedHistories.ExpectedVerdict expected = testCase.expected();
        CheckedHistory<?, ?, ?> checked =
                CheckedHistory.of(testCase.history(), maxSteps, pruned ? Pruning.FULL : Pruning.NONE);
        String actualVerdict = RecordedHistories.nameOf(checked.verdict());
        int operations = testCase.history().operations().size();
        boolean same = actualVerdict.equals(expected.verdict()) && operations == expected.operations();
        PrintWriter out = spec.commandLine().getOut();
        out.println(row(
                expected.file(),
                expected.model(),
                String.valueOf(operations),
                expected.verdict(),
                actualVerdict,
                String.valueOf(checked.verdict().steps()),
                String.valueOf(expected.steps()),
                same
                        ? ""
                        : operations == expected.operations()
                                ? Text.format("cli.verdict-differs")
                                : Text.format("cli.wrong-number-of-operations")));
        if (checked.verdict() instanceof Verdict.NotLinearizable<?, ?> violation) {
            if (explain) {
                out.println("    " + violation.explanation(testCase.history().timeFormat()));
            }
            diagrams.write(expected.file(), checked);
        }
        return same;
    }

    /** A history and its verdict. */
    private record CheckedHistory<S, I, O>(RecordedHistory<S, I, O> history, Verdict<I, O> verdict) {
        static <S, I, O> CheckedHistory<S, I, O> of(RecordedHistory<S, I, O> history, long maxSteps, Pruning pruning) {
            return new CheckedHistory<>(history, history.check(maxSteps, pruning));
        }

        void writePage(Path page, String title) {
            HistoryTimeline.writePage(page, title, ExplainedHistory.of(history, verdict));
        }
    }

    /** Writes the diagrams that {@code --html} requests. */
    private final class DiagramWriter {
        private int written;
        private int skipped;

        /** Creates the folder before any history is checked, so that a wrong path is reported immediately. */
        void createFolder() {
            Path parent =
                    html == null || !isOneFile() ? html : html.toAbsolutePath().getParent();
            if (parent != null) {
                try {
                    Files.createDirectories(parent);
                } catch (IOException e) {
                    throw new IllegalArgumentException(Text.format("cli.cannot-create-folder", parent), e);
                }
            }
        }

        void write(String file, CheckedHistory<?, ?, ?> checked) {
            if (html == null) {
                return;
            } else if (isOneFile() && written > 0) {
                skipped++;
                return;
            }
            Path page = isOneFile() ? html : html.resolve(file.replaceAll("[^A-Za-z0-9._-]+", "-") + ".html");
            try {
                checked.writePage(page, file);
            } catch (UncheckedIOException e) {
                throw new IllegalArgumentException(Text.format("cli.cannot-write", page, e.getCause()), e);
            }
            written++;
        }

        private boolean isOneFile() {
            return html.toString().endsWith(".html");
        }

        void report() {
            if (html == null) {
                return;
            }
            PrintWriter out = spec.commandLine().getOut();
            if (written == 0) {
                out.println(Text.format("cli.no-violations"));
            } else if (skipped > 0) {
                out.println(Text.format("cli.wrote-first-diagram", html, written + skipped));
            } else {
                out.println(Text.format("cli.wrote-diagrams", written, html));
            }
        }
    }

    private static String row(Object... columns) {
        return String.format(Locale.ROOT, "%-24s %-18s %5s  %-10s %-10s %10s %14s%s", columns);
    }
}
