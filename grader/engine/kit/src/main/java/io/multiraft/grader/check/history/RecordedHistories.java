// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A folder with recorded histories and their expected verdicts. The verdicts are in the table {@code verdicts.tsv},
 * which has a header line and the columns file, model, verdict (see {@link #nameOf}), number of operations, and the
 * number of steps that another checker needed.
 */
public final class RecordedHistories {

    /**
     * A row of the table.
     *
     * @param file path of the history, relative to the folder
     * @param model name of the format and the model, see {@link HistoryFile}
     * @param verdict the name of the verdict, see {@link #nameOf}
     * @param operations number of operations in the history
     * @param steps number of steps that the other checker needed
     */
    public record ExpectedVerdict(String file, String model, String verdict, int operations, long steps) {}

    private static final String HEADER = "file\tmodel\tverdict\tops\t";

    private static final Set<String> VERDICTS = Set.of("Ok", "Illegal", "undecided");

    private final Path folder;

    /** The histories in {@code folder}; nothing is read yet. */
    public RecordedHistories(Path folder) {
        this.folder = folder;
    }

    /** The name of a verdict in the table: {@code Ok}, {@code Illegal} or {@code undecided}. */
    public static String nameOf(Verdict<?, ?> verdict) {
        return verdict instanceof Verdict.Linearizable
                ? "Ok"
                : verdict instanceof Verdict.NotLinearizable ? "Illegal" : "undecided";
    }

    /**
     * Reads the table.
     *
     * @throws IllegalArgumentException if the table is missing or invalid; the message names file and line
     */
    public List<ExpectedVerdict> expectedVerdicts() throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException(Text.format("history.no-folder", folder));
        }
        Path table = folder.resolve("verdicts.tsv");
        if (!Files.isRegularFile(table) || !Files.isReadable(table)) {
            throw new IllegalArgumentException(Text.format("history.no-table", table));
        }
        List<String> lines = TextFile.read(table.toString(), Files.readAllBytes(table))
                .lines()
                .toList();
        if (lines.isEmpty() || !lines.get(0).startsWith(HEADER)) {
            throw new IllegalArgumentException(Text.format("history.no-header", table));
        }
        List<ExpectedVerdict> all = new ArrayList<>();
        for (int i = 1; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                all.add(parseRow(table, i + 1, lines.get(i).split("\t", -1)));
            }
        }
        if (all.isEmpty()) {
            throw new IllegalArgumentException(Text.format("history.empty-table", table));
        }
        return all;
    }

    private static ExpectedVerdict parseRow(Path table, int line, String[] columns) {
        try {
            if (columns.length == 5 && VERDICTS.contains(columns[2])) {
                return new ExpectedVerdict(
                        columns[0], columns[1], columns[2], Integer.parseInt(columns[3]), Long.parseLong(columns[4]));
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new IllegalArgumentException(Text.format("history.wrong-row", table, line));
    }

    /** Reads the history of a row. */
    public RecordedHistory<?, ?, ?> read(ExpectedVerdict expected) throws IOException {
        Path file = folder.resolve(expected.file());
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IllegalArgumentException(Text.format("history.no-listed-file", file));
        }
        return HistoryFile.read(file, expected.model());
    }
}
