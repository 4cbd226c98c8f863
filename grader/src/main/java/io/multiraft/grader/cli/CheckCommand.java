// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.Pruning;
import io.multiraft.grader.check.history.RecordedHistories;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.check.txn.ListAppendHistory;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.HistoryTimeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks recorded client histories for linearizability or strict serializability, and compares the results with known verdicts. */
@Command(name = "check")
final class CheckCommand extends Subcommand {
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
        try {
            List<ListAppendHistory> transactional = ListAppendHistory.readAll(folder);
            return transactional.isEmpty() ? checkCommands(read()) : checkTransactions(transactional);
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("cli.cannot-read", folder, e.getMessage()), e);
        }
    }

    private int checkCommands(List<Case> cases) {
        DiagramWriter diagrams = new DiagramWriter();
        diagrams.createFolder();
        printLine(row((Object[]) Text.format("cli.check-columns").split(",", -1)));
        long startNanos = System.nanoTime();
        List<String> different = new ArrayList<>();
        for (Case testCase : cases) {
            if (!check(testCase.expected(), testCase.history(), diagrams)) {
                different.add(testCase.expected().file());
            }
        }
        return summarize(true, cases.size(), different, startNanos, diagrams);
    }

    /** Without a table of verdicts, every history should be valid. */
    private int checkTransactions(List<ListAppendHistory> histories) {
        DiagramWriter diagrams = new DiagramWriter();
        diagrams.createFolder();
        int nameWidth =
                histories.stream().mapToInt(each -> each.file().length()).max().orElseThrow();
        List<Integer> widths = List.of(-nameWidth, 13, 10, 10);
        printLine(Columns.row(
                widths, (Object[]) Text.format("cli.check-txn-columns").split(",", -1)));
        boolean hasTable = histories.get(0).expected().isPresent();
        long startNanos = System.nanoTime();
        List<String> different = new ArrayList<>();
        for (ListAppendHistory history : histories) {
            Optional<ExplainedHistory> violation = history.findViolation(maxSteps);
            String verdict =
                    violation.isPresent() ? "invalid" : history.checker().isUndecided() ? "undecided" : "valid";
            boolean same = verdict.equals(history.expected().orElse("valid"));
            printLine(Columns.row(
                            widths,
                            history.file(),
                            history.checker().size(),
                            history.expected().orElse("-"),
                            verdict)
                    + (same || !hasTable ? "" : Text.format("cli.verdict-differs")));
            violation.filter(found -> explain).ifPresent(found -> printLine("    " + found.explanation()));
            violation.ifPresent(found -> diagrams.write(history.file(), () -> found));
            if (!same) {
                different.add(history.file());
            }
        }
        return summarize(hasTable, histories.size(), different, startNanos, diagrams);
    }

    private int summarize(
            boolean hasTable, int total, List<String> different, long startNanos, DiagramWriter diagrams) {
        printLine(Text.format(
                hasTable ? "cli.expected-verdicts" : "cli.serializable-histories",
                total - different.size(),
                total,
                String.format(Locale.ROOT, "%.1f", (System.nanoTime() - startNanos) / 1e9)));
        if (hasTable && !different.isEmpty()) {
            printLine(Text.format("cli.different-verdicts", String.join(", ", different)));
        }
        diagrams.report();
        return different.isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }

    /** Reads all histories before the first one is checked, so that an invalid file is reported immediately. */
    private List<Case> read() throws IOException {
        RecordedHistories recorded = new RecordedHistories(folder);
        List<Case> cases = new ArrayList<>();
        for (RecordedHistories.ExpectedVerdict expected : recorded.expectedVerdicts()) {
            cases.add(new Case(expected, recorded.read(expected)));
        }
        return cases;
    }

    /** Checks one history and prints its row. Returns whether the result is as expected. */
    private <S, I, O> boolean check(
            RecordedHistories.ExpectedVerdict expected, RecordedHistory<S, I, O> history, DiagramWriter diagrams) {
        Verdict<I, O> verdict = history.check(maxSteps, pruned ? Pruning.FULL : Pruning.NONE);
        String actualVerdict = RecordedHistories.nameOf(verdict);
        int operations = history.operations().size();
        boolean same = actualVerdict.equals(expected.verdict()) && operations == expected.operations();
        printLine(row(
                expected.file(),
                expected.model(),
                String.valueOf(operations),
                expected.verdict(),
                actualVerdict,
                String.valueOf(verdict.steps()),
                String.valueOf(expected.steps()),
                same
                        ? ""
                        : operations == expected.operations()
                                ? Text.format("cli.verdict-differs")
                                : Text.format("cli.wrong-number-of-operations")));
        if (verdict instanceof Verdict.NotLinearizable<?, ?> violation) {
            if (explain) {
                printLine("    " + violation.explanation(history.timeFormat()));
            }
            diagrams.write(expected.file(), () -> ExplainedHistory.of(history, verdict));
        }
        return same;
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

        void write(String file, Supplier<ExplainedHistory> history) {
            if (html == null) {
                return;
            } else if (isOneFile() && written > 0) {
                skipped++;
                return;
            }
            Path page = isOneFile() ? html : html.resolve(file.replaceAll("[^A-Za-z0-9._-]+", "-") + ".html");
            try {
                HistoryTimeline.writePage(page, file, history.get());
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
            if (written == 0) {
                printLine(Text.format("cli.no-violations"));
            } else if (skipped > 0) {
                printLine(Text.format("cli.wrote-first-diagram", html, written + skipped));
            } else {
                printLine(Text.format("cli.wrote-diagrams", written, html));
            }
        }
    }

    private static String row(Object... columns) {
        return Columns.row(List.of(-24, -18, 5), Arrays.copyOfRange(columns, 0, 3)) + "  "
                + Columns.row(List.of(-10, -10, 10, 14), Arrays.copyOfRange(columns, 3, 7)) + columns[7];
    }
}
