// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/** Shows a {@link GradeTable} as an xlsx file, with the roster's columns. All cells but the grades are text. */
public final class XlsxTable {
    private record Column(String title, boolean hasGrades, Function<Row, String> cell) {}

    private XlsxTable() {}

    /** The content of the file. */
    public static byte[] of(GradeTable table) {
        List<Column> columns = columns(table);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Workbook workbook = new Workbook(bytes, "Multi-Raft labs", "1.0")) {
            Worksheet sheet = workbook.newWorksheet("Grades");
            sheet.freezePane(0, 1);
            IntStream.range(0, columns.size()).forEach(i -> write(columns.get(i), i, table.rows(), sheet));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static List<Column> columns(GradeTable table) {
        List<String> header = table.roster().map(Roster::header).orElse(List.of("submission"));
        List<Column> columns = new ArrayList<>();
        IntStream.range(0, header.size())
                .filter(i -> !table.columns().contains(header.get(i))
                        && !header.get(i).matches("total|remarks"))
                .forEach(i -> columns.add(new Column(
                        header.get(i),
                        false,
                        row -> row.student()
                                .map(student -> student.cells().get(i))
                                .orElse(i == 0 ? row.name() : ""))));
        table.columns()
                .forEach(lab -> columns.add(
                        new Column(lab, true, row -> row.grades().get(lab).text())));
        columns.add(new Column("total", true, Row::totalText));
        columns.add(new Column("remarks", false, TextTable::remarks));
        return columns;
    }

    private static void write(Column column, int index, List<Row> rows, Worksheet sheet) {
        sheet.value(0, index, column.title());
        sheet.style(0, index).bold().set();
        for (int row = 1; row <= rows.size(); row++) {
            String cell = column.cell().apply(rows.get(row - 1));
            if (!column.hasGrades() || cell.equals(LabGrade.EXCUSED)) {
                sheet.value(row, index, cell);
                sheet.style(row, index).format("@").set();
            } else if (!cell.isEmpty()) {
                sheet.value(row, index, new BigDecimal(cell));
            }
        }
    }
}
