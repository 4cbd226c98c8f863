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
        for (GradeReport.Step step : report.steps()) {
            step.tests().forEach(test -> lines.add(cells(report, step.step(), test)));
        }
        return Csv.file(lines);
    }

    private static List<String> cells(StudentReport report, String step, GradeReport.Test test) {
        GradeReport.Failure failure = test.failure();
        return List.of(
                report.submission(),
                step,
                test.name(),
                test.title(),
                Long.toString(test.points()),
                report.earned(test).toPlainString(),
                test.status().label(),
                failure == null || failure.property() == null
                        ? ""
                        : failure.property().name(),
                failure == null ? "" : failure.message());
    }
}
