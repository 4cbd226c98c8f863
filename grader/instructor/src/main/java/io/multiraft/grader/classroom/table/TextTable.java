// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows a {@link GradeTable} in a terminal or as CSV. */
public final class TextTable {
    private static final int MAX_PROPERTIES = 3;

    private TextTable() {}

    /** The lines of the table for a terminal, followed by the statistics of all steps. */
    public static List<String> lines(GradeTable table) {
        List<List<String>> cells = new ArrayList<>();
        cells.add(header(table));
        table.rows()
                .forEach(row -> cells.add(
                        cells(table, row).stream().map(UntrustedText::printable).toList()));
        List<String> lines = new ArrayList<>(aligned(cells, table.roster().isPresent() ? 2 : 1));
        lines.add("");
        lines.add("step  full marks  not started  violated most often");
        table.steps().forEach(step -> lines.add(describe(step)));
        return lines;
    }

    /** The table as CSV. */
    public static String csv(GradeTable table) {
        return Csv.file(Stream.concat(
                        Stream.of(header(table)), table.rows().stream().map(row -> cells(table, row)))
                .toList());
    }

    private static List<String> header(GradeTable table) {
        List<String> header =
                new ArrayList<>(table.roster().isPresent() ? List.of("student", "name") : List.of("submission"));
        header.addAll(table.columns());
        header.addAll(List.of("total", "remarks"));
        return header;
    }

    private static List<String> cells(GradeTable table, GradeTable.Row row) {
        List<String> cells = new ArrayList<>(List.of(row.name()));
        table.roster()
                .ifPresent(roster -> cells.add(row.student().map(Student::name).orElse("")));
        table.columns().forEach(lab -> cells.add(row.grades().get(lab).text()));
        cells.add(row.totalText());
        cells.add(remarks(row));
        return cells;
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
                .map(violation -> violation.getKey() + " (" + violation.getValue() + ")")
                .collect(Collectors.joining(", "));
        return String.format(
                        Locale.ROOT,
                        "%-4s  %10s  %11d  %s",
                        step.step(),
                        step.complete() + "/" + step.graded(),
                        step.notStarted(),
                        properties)
                .stripTrailing();
    }

    /** Aligns all columns: the names and the last one to the left, and the numbers between them to the right. */
    private static List<String> aligned(List<List<String>> rows, int nameColumns) {
        int columns = rows.get(0).size();
        int[] widths = new int[columns];
        rows.forEach(row -> {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], Columns.width(row.get(i)));
            }
        });
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                String padding = " ".repeat(widths[i] - Columns.width(row.get(i)));
                boolean left = i < nameColumns || i == columns - 1;
                line.append(i == 0 ? "" : "  ").append(left ? row.get(i) + padding : padding + row.get(i));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
