// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import io.multiraft.grader.classroom.table.Csv;
import io.multiraft.grader.report.GradeReport;
import java.util.ArrayList;
import java.util.List;

/** A CSV file with a line for each test of one submission. */
final class TestsCsv {
    private static final List<String> HEADER =
            List.of("submission", "step", "test", "title", "points", "earned", "status", "property", "message");

    private TestsCsv() {}

    static String text(StudentReport report) {
        List<List<String>> lines = new ArrayList<>(List.of(HEADER));
        report.lines().forEach(line -> lines.add(cells(report.submission(), line)));
        return Csv.file(lines);
    }

    private static List<String> cells(String submission, StudentReport.Line line) {
        GradeReport.Test test = line.test();
        GradeReport.Failure failure = test.failure();
        return List.of(
                submission,
                line.step(),
                test.name(),
                test.title(),
                Long.toString(test.points()),
                line.earned().toPlainString(),
                test.status().label(),
                failure == null || failure.property() == null
                        ? ""
                        : failure.property().name(),
                failure == null ? "" : failure.message());
    }
}
