// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.TextTable.Column;
import io.multiraft.grader.files.FileAccess;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/** Shows a {@link GradeTable} as an xlsx file, with the roster's columns. All cells but the grades are text. */
public final class XlsxTable {
    private XlsxTable() {}

    /** The content of the file. */
    public static byte[] of(GradeTable table) {
        List<Column> columns = columns(table);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Workbook workbook = new Workbook(bytes, "Multi-Raft labs", "1.0");
        Worksheet sheet = workbook.newWorksheet("Grades");
        sheet.freezePane(0, 1);
        IntStream.range(0, columns.size()).forEach(i -> write(columns.get(i), i, table.rows(), sheet));
        FileAccess.runUnchecked(workbook::close);
        return bytes.toByteArray();
    }

    private static List<Column> columns(GradeTable table) {
        List<String> header = table.roster().map(Roster::header).orElse(List.of("submission"));
        List<Column> columns = new ArrayList<>();
        List<Column> grades = TextTable.gradeColumns(table);
        IntStream.range(0, header.size())
                .filter(i -> grades.stream().map(Column::title).noneMatch(header.get(i)::equals))
                .forEach(i -> columns.add(new Column(header.get(i), false, row -> cellOfRoster(row, i))));
        columns.addAll(grades);
        return columns;
    }

    private static String cellOfRoster(Row row, int index) {
        return row.student().map(student -> student.cells().get(index)).orElse(index == 0 ? row.name() : "");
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
