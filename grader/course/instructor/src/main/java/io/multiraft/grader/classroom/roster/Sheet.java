// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.CellRangeAddress;
import org.dhatim.fastexcel.reader.CellType;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.SheetVisibility;

/**
 * The rows of a CSV file or of a sheet of an xlsx file, without the empty ones.
 *
 * @param name the name of the sheet; empty for CSV
 */
record Sheet(String name, List<Row> rows) {
    private static final int MAX_ROWS = 50_000;
    private static final int MAX_ROWS_ABOVE_HEADER = 30;
    private static final long MAX_BYTES = 20_000_000;
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|', '，', '；', ' ');
    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Z}]+");

    /** The ways to keep Excel from reading an id as a number. */
    private static final Pattern MARKED_AS_TEXT = Pattern.compile("=\"(.*)\"|['`](\\d+)");

    /** A row and its number in the file, from 1. */
    record Row(long number, List<String> cells) {
        String cell(int column) {
            return Iterables.get(cells, column, "");
        }

        private Row with(int column, String value) {
            return new Row(number, Roster.withCell(cells, column, value));
        }

        private long identifyingColumns(Map<String, String> named) {
            return cells.stream()
                    .map(title -> Column.of(title, named))
                    .filter(Column::identifies)
                    .count();
        }
    }

    /** The row with the titles of the columns: the first of those with the most known titles. */
    Optional<Row> header(Map<String, String> named) {
        List<List<String>> cells = Lists.transform(rows, Row::cells);
        if (rows.size() > 1
                && MoodleWorksheet.of(cells.get(0), cells.subList(1, rows.size()))
                        .isPresent()) {
            return Optional.of(rows.get(0));
        }
        return rows.stream()
                .limit(MAX_ROWS_ABOVE_HEADER)
                .filter(row -> row.identifyingColumns(named) > 0)
                .min(Comparator.comparing(row -> -row.identifyingColumns(named)));
    }

    /**
     * Reads a file, whose format is determined by its content.
     *
     * @param hidden receives the names of the hidden sheets, which are not read
     * @throws IllegalArgumentException if it cannot be read
     */
    static List<Sheet> in(Path file, Map<String, String> named, Consumer<String> hidden) {
        if (Files.isRegularFile(file)) {
            if (file.toFile().length() > MAX_BYTES) {
                throw new IllegalArgumentException(
                        file + " is too large for a roster; at most " + MAX_BYTES / 1_000_000 + " MB are allowed");
            }
            byte[] start = Arrays.copyOf(FileAccess.readBytes(file), 8);
            if (ReadableWorkbook.isOOXMLZipHeader(start)) {
                return ofWorkbook(file, named, hidden);
            } else if (ReadableWorkbook.isOLE2Header(start)) {
                throw new IllegalArgumentException(file + " has the old format xls, or is protected by a password;"
                        + " save it as xlsx or CSV without a password");
            }
        }
        return List.of(ofCsv(file, TextFile.read(file), named));
    }

    /** The separator is the one with which the header has the most known titles, and then the most cells. */
    private static Sheet ofCsv(Path file, String text, Map<String, String> named) {
        String start = text.lines().limit(2 * MAX_ROWS_ABOVE_HEADER).collect(Collectors.joining("\n"));
        char best = ',';
        long bestScore = 0;
        for (char separator : SEPARATORS) {
            long score = new Sheet("", parse(file, start, separator, true))
                    .header(named)
                    .map(row ->
                            1000 * row.identifyingColumns(named) + row.cells().size())
                    .orElse(0L);
            // a space also occurs within titles such as "Student ID", so it is only the last resort
            if (separator == ' ' ? bestScore < 1000 && score > 2000 : score > bestScore) {
                best = separator;
                bestScore = score;
            }
        }
        return new Sheet("", parse(file, best == ' ' ? text.replaceAll(" +", " ") : text, best, false));
    }

    private static List<Row> parse(Path file, String text, char separator, boolean isTrial) {
        CSVFormat format = CSVFormat.DEFAULT
                .builder()
                .setDelimiter(separator)
                .setIgnoreEmptyLines(false)
                .setIgnoreSurroundingSpaces(separator != '\t' && separator != ' ')
                .setTrailingData(true)
                .setLenientEof(isTrial)
                .get();
        List<Row> rows = new ArrayList<>();
        Pattern swallowedRow = Pattern.compile("\\n(\\w*+" + Pattern.quote(String.valueOf(separator))
                + ")?\\p{Alpha}?\\d{4,}+" + Pattern.quote(String.valueOf(separator)));
        long line = 1;
        try (CSVParser parser = CSVParser.parse(text, format)) {
            for (CSVRecord record : parser) {
                if (!isTrial && record.stream().anyMatch(swallowedRow.asPredicate())) {
                    throw new IOException("a later quotation mark has closed the cell");
                }
                add(file, rows, line, record.toList());
                line = parser.getCurrentLineNumber() + 1;
            }
        } catch (IOException | UncheckedIOException e) {
            throw new IllegalArgumentException(file + ":" + line + ": a quotation mark is not closed", e);
        }
        return rows;
    }

    private static void add(Path file, List<Row> rows, long number, List<String> rawCells) {
        List<String> cells = rawCells.stream().map(Sheet::cleaned).toList();
        if (cells.stream().anyMatch(cell -> !cell.isEmpty())) {
            rows.add(new Row(number, cells));
        }
        if (rows.size() > MAX_ROWS) {
            throw new IllegalArgumentException(
                    file + " has more than " + MAX_ROWS + " rows, which is too many for a roster");
        }
    }

    private static String cleaned(String cell) {
        String text = SPACE.matcher(cell)
                .replaceAll(" ")
                .replaceAll("[\\p{Cc}\\p{Cf}]", "")
                .strip();
        Matcher marked = MARKED_AS_TEXT.matcher(text);
        return marked.matches() ? marked.replaceFirst("$1$2") : text;
    }

    private static List<Sheet> ofWorkbook(Path file, Map<String, String> named, Consumer<String> hidden) {
        List<Sheet> sheets = new ArrayList<>();
        try (ReadableWorkbook workbook = new ReadableWorkbook(file.toFile(), new ReadingOptions(true, true))) {
            for (var sheet : workbook.getSheets().toList()) {
                if (sheet.getVisibility() != SheetVisibility.VISIBLE) {
                    hidden.accept(sheet.getName());
                    continue;
                }
                try (var stream = sheet.openStream()) {
                    List<Row> rows = stream.filter(
                                    row -> row.getFirstNonEmptyCell().isPresent())
                            .limit(MAX_ROWS + 1L)
                            .map(row -> new Row(
                                    row.getRowNum(),
                                    row.stream().map(Sheet::text).toList()))
                            .toList();
                    sheets.add(new Sheet(sheet.getName(), rows).filled(MergedCells.in(file, sheet.getId()), named));
                }
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(file + " is damaged, or it is no xlsx file; save it as xlsx or CSV", e);
        }
        return sheets.stream().map(sheet -> sheet.cleaned(file)).toList();
    }

    /** A cell that spans the rows of several students, such as that of their team, belongs to each of them. */
    private Sheet filled(List<CellRangeAddress> merged, Map<String, String> named) {
        Row titles = header(named).orElse(new Row(0, List.of()));
        TreeMap<Long, Row> byNumber = new TreeMap<>();
        rows.forEach(row -> byNumber.put(row.number(), row));
        for (CellRangeAddress range : merged) {
            Row first = byNumber.get(range.getFirstRow() + 1L);
            int column = range.getFirstColumn();
            if (first != null
                    && first.number() > titles.number()
                    && column < titles.cells().size()
                    && !Column.of(titles.cell(column), named).identifies()) {
                byNumber.subMap(first.number(), range.getLastRow() + 2L)
                        .replaceAll((number, row) -> row.with(column, first.cell(column)));
            }
        }
        return new Sheet(name, List.copyOf(byNumber.values()));
    }

    private Sheet cleaned(Path file) {
        List<Row> cleaned = new ArrayList<>();
        rows.forEach(row -> add(file, cleaned, row.number(), row.cells()));
        return new Sheet(name, cleaned);
    }

    /** A number has no exponent, and has the leading zeros that its format shows. */
    private static String text(Cell cell) {
        if (cell == null) {
            return "";
        } else if (!(cell.getValue() instanceof BigDecimal number) || cell.getType() == CellType.STRING) {
            return cell.getText();
        } else {
            String digits = number.stripTrailingZeros().toPlainString();
            String format = Objects.requireNonNullElse(cell.getDataFormatString(), "");
            return format.matches("0+") ? "0".repeat(Math.max(0, format.length() - digits.length())) + digits : digits;
        }
    }
}
