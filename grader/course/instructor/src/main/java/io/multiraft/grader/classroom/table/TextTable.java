// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Shows a {@link GradeTable} in a terminal or as CSV. */
public final class TextTable {
    private static final int MAX_PROPERTIES = 3;

    /** A column of a table. Those with grades are aligned to the right, and are numbers in a spreadsheet. */
    record Column(String title, boolean hasGrades, Function<Row, String> cell) {
        /** The title, and the cell of each row. */
        List<String> cells(GradeTable table) {
            return Stream.concat(Stream.of(title), table.rows().stream().map(cell))
                    .toList();
        }
    }

    private TextTable() {}

    /** The lines of the table for a terminal, followed by the statistics of all steps. */
    public static List<String> lines(GradeTable table) {
        List<List<String>> columns =
                columns(table).stream().map(column -> aligned(column, table)).toList();
        List<String> lines = new ArrayList<>(
                rows(columns).map(row -> String.join("  ", row).stripTrailing()).toList());
        lines.add("");
        lines.add("step  full marks  not started  violated most often");
        table.steps().forEach(step -> lines.add(describe(step)));
        return lines;
    }

    /** The table as CSV. */
    public static String csv(GradeTable table) {
        return Csv.file(
                rows(columns(table).stream().map(column -> column.cells(table)).toList())
                        .toList());
    }

    private static Stream<List<String>> rows(List<List<String>> columns) {
        return IntStream.range(0, columns.get(0).size())
                .mapToObj(row -> Lists.transform(columns, cells -> cells.get(row)));
    }

    private static List<Column> columns(GradeTable table) {
        List<Column> columns = new ArrayList<>();
        columns.add(new Column(table.roster().isPresent() ? "student" : "submission", false, Row::name));
        if (table.roster().isPresent()) {
            columns.add(new Column(
                    "name", false, row -> row.student().map(Student::name).orElse("")));
        }
        columns.addAll(gradeColumns(table));
        return columns;
    }

    /** The columns that follow those with the names: the grades, the total and the remarks. */
    static List<Column> gradeColumns(GradeTable table) {
        List<Column> columns = new ArrayList<>();
        table.columns()
                .forEach(lab ->
                        columns.add(new Column(lab, true, row -> row.grade(lab).text())));
        columns.add(new Column("total", true, Row::totalText));
        columns.add(new Column("remarks", false, TextTable::remarks));
        return columns;
    }

    /** The remarks on the grades of all labs. */
    static String remarks(GradeTable.Row row) {
        return row.grades().entrySet().stream()
                .filter(grade -> !grade.getValue().remarks().isEmpty())
                .map(grade -> grade.getKey() + ": "
                        + String.join(", ", grade.getValue().remarks()))
                .collect(Collectors.joining("; "));
    }

    private static String describe(StepStatistics step) {
        String properties = step.violations().entrySet().stream()
                .limit(MAX_PROPERTIES)
                .map(violation -> violation.getElement() + " (" + violation.getCount() + ")")
                .collect(Collectors.joining(", "));
        String complete = step.complete() + "/" + step.graded();
        return String.format(Locale.ROOT, "%-4s  %10s  %11d  %s", step.step(), complete, step.notStarted(), properties)
                .stripTrailing();
    }

    /** The cells of {@code column}, all with the same width. */
    private static List<String> aligned(Column column, GradeTable table) {
        List<String> cells =
                column.cells(table).stream().map(UntrustedText::printable).toList();
        int width = cells.stream().mapToInt(Columns::width).max().orElseThrow();
        return cells.stream()
                .map(cell -> column.hasGrades() ? Columns.rightAligned(cell, width) : Columns.padded(cell, width))
                .toList();
    }
}
