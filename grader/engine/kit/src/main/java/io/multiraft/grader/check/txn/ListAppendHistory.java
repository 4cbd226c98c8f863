// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A history in the format of {@link ListAppendFile}. Its times are line numbers.
 *
 * @param file its name, relative to the folder
 * @param expected {@code valid} or {@code invalid}; empty if there is no table of verdicts
 */
public record ListAppendHistory(String file, Optional<String> expected, TxnHistoryChecker checker) {
    private static final String FILE_COLUMN = "file";
    private static final String VERDICT_COLUMN = "strict_serializable";

    /**
     * Reads a file, or those that the {@code verdicts.tsv} of a folder lists, or else all in a folder and below it.
     * Returns nothing if {@code path} has no histories of this kind.
     *
     * @throws IllegalArgumentException if a file is invalid; the message names file and line
     */
    public static List<ListAppendHistory> readAll(Path path) throws IOException {
        Path table = path.resolve("verdicts.tsv");
        if (!Files.isDirectory(path)) {
            return hasExtension(path) ? List.of(read(path.getFileName(), path)) : List.of();
        } else if (Files.isRegularFile(table)) {
            return readListed(table);
        }
        try (Stream<Path> files = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(file -> Files.isRegularFile(file) && hasExtension(file))
                    .sorted()
                    .map(file -> read(path.relativize(file), file))
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Checks the history; empty if it is strictly serializable or {@link TxnHistoryChecker#isUndecided undecided}. */
    public Optional<ExplainedHistory> findViolation(long maxSteps) {
        try {
            checker.check(maxSteps, TimeFormat.LINE_NUMBERS);
            return Optional.empty();
        } catch (Violation violation) {
            return violation.history();
        }
    }

    private static boolean hasExtension(Path file) {
        return file.getFileName().toString().matches("(?i)[^.].*\\.edn(\\.gz)?");
    }

    private static ListAppendHistory read(Path name, Path file) {
        return new ListAppendHistory(name.toString(), Optional.empty(), ListAppendFile.read(file));
    }

    private static List<ListAppendHistory> readListed(Path table) {
        List<String> lines = TextFile.read(table).lines().toList();
        List<String> header = List.of();
        List<ListAppendHistory> all = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            int file = header.indexOf(FILE_COLUMN);
            int verdict = header.indexOf(VERDICT_COLUMN);
            if (file < 0 || verdict < 0) {
                header = cellsOf(lines.get(i).toLowerCase(Locale.ROOT));
            } else if (!lines.get(i).isBlank()) {
                List<String> row = cellsOf(lines.get(i));
                if (row.size() <= Math.max(file, verdict) || !row.get(verdict).matches("(?i)(in)?valid")) {
                    throw new IllegalArgumentException(Text.format("txn-history.wrong-row", table, i + 1));
                }
                all.add(new ListAppendHistory(
                        row.get(file),
                        Optional.of(row.get(verdict).toLowerCase(Locale.ROOT)),
                        ListAppendFile.read(table.resolveSibling(row.get(file)))));
            }
        }
        if (all.isEmpty() && lines.stream().anyMatch(line -> line.contains(VERDICT_COLUMN))) {
            throw new IllegalArgumentException(Text.format("txn-history.wrong-table", table));
        }
        return all;
    }

    private static List<String> cellsOf(String line) {
        return Stream.of(line.split("\t", -1))
                .map(cell -> cell.replaceAll("^[\\h\"]+|[\\h\"]+$", ""))
                .toList();
    }
}
