// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps what the exports of the platform show, and lets the tables and pages for people agree with it. */
public final class PlatformGrades {
    private PlatformGrades() {}

    /** Stores what {@code export}, which was given to grade the assignment {@code graded}, shows about each assignment. */
    public static void observe(GradeTable table, Roster export, String graded) {
        Semester semester = table.semester();
        for (String lab : table.labs()) {
            // the column "Grade" does not say which assignment it belongs to
            boolean isOwn = lab.equals(graded)
                    && semester.lab(lab).fitsWorksheet(export).orElse(true);
            GradebookRequest.usualColumn(semester, lab, export)
                    .filter(target -> isOwn || !target.isAnonymousIn(export))
                    .map(target -> new GradebookColumn(table, lab, target, export, true, new Notes()))
                    .filter(GradebookColumn::isNews)
                    .ifPresent(GradebookColumn::recordPlatform);
        }
    }

    /** {@code table} with the platform's excuses, grades and maxima. No file for a platform may be written from it. */
    public static GradeTable shownIn(GradeTable table, GradingRules rules) {
        Map<String, PlatformColumn> columns = columnsOf(table);
        List<Row> rows = new ArrayList<>();
        for (Row row : table.rows()) {
            Map<String, LabGrade> grades = new LinkedHashMap<>(row.grades());
            columns.forEach((name, column) -> grades.put(name, column.shown(row.name(), row.grade(name))));
            double total = GradeCalculation.total(grades, table.semester(), rules);
            rows.add(new Row(row.name(), row.student(), grades, row.choices(), row.standings(), total));
        }
        return new GradeTable(table.semester(), rows, table.steps(), table.notes(), table.details());
    }

    /** A line for each column of {@code table} whose maximum is another one on the platform. */
    public static List<String> otherMaxima(GradeTable table) {
        List<String> lines = new ArrayList<>();
        columnsOf(table).forEach((name, column) -> {
            if (table.rows().stream().anyMatch(row -> column.hasOtherMaximum(row.grade(name)))) {
                lines.add(name + " has " + table.highest(name, LabGrade::outOf) + " points in this table, and "
                        + Numbers.exact(column.max()) + " on the platform");
            }
        });
        return lines;
    }

    private static Map<String, PlatformColumn> columnsOf(GradeTable table) {
        Map<String, PlatformColumn> columns = new LinkedHashMap<>();
        table.columns()
                .forEach(name ->
                        PlatformColumn.read(table.semester(), name).ifPresent(column -> columns.put(name, column)));
        return columns;
    }
}
