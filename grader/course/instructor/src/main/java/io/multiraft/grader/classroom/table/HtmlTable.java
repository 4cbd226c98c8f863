// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.html.HtmlEscapers;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows a {@link GradeTable} as an HTML page that needs no other files. */
public final class HtmlTable {
    private static final String HEAD = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>Class</title>
            <style>
            :root { color-scheme: light dark; }
            body { font: 15px/1.4 system-ui, sans-serif; margin: 1.5em; }
            table { border-collapse: collapse; margin: 0 0 2em; }
            th, td { padding: .25em .6em; text-align: left; border-bottom: 1px solid #8884; vertical-align: top; }
            th { position: sticky; top: 0; background: Canvas; }
            td.number, th.number { text-align: right; font-variant-numeric: tabular-nums; }
            td.passed { background: #2a94; }
            td.failed, td.error { background: #d534; }
            td.did-not-test { background: #da34; }
            td.not-started { color: #888; }
            .bar { display: flex; width: 16em; height: 1em; background: #8883; }
            .bar .passed { background: #2a9; }
            .bar .failed { background: #d53; }
            </style>
            """;

    private final StringBuilder html = new StringBuilder(HEAD);
    private final GradeTable table;

    private HtmlTable(GradeTable table) {
        this.table = table;
    }

    /** The page for {@code table}. */
    public static String page(GradeTable table) {
        HtmlTable page = new HtmlTable(table);
        table.notes()
                .forEach(note -> page.html.append("<p>").append(escaped(note)).append("</p>\n"));
        page.addStepTable();
        page.addSubmissionTable();
        return page.html.append("</html>\n").toString();
    }

    private void addStepTable() {
        html.append("<h1>Steps</h1>\n<table>\n<tr><th>step<th>full marks<th class=number>not started")
                .append("<th>violated properties, with the number of submissions\n");
        for (StepStatistics step : table.steps()) {
            int failed = step.graded() - step.complete() - step.notStarted();
            String title = PuzzleGrading.namesOnlyPuzzles(step.step())
                    ? "puzzles"
                    : LabStep.named(step.step()).title();
            html.append("<tr><td>").append(escaped(step.step() + " " + title));
            String complete = step.complete() + " of " + step.graded();
            html.append("<td><div class=bar title=\"" + complete + "\">");
            html.append("<span class=passed style=\"flex:" + step.complete() + "\"></span>");
            html.append("<span class=failed style=\"flex:" + failed + "\"></span>");
            html.append("<span style=\"flex:" + step.notStarted() + "\"></span></div>");
            html.append(complete + "<td class=number>" + step.notStarted() + "<td>");
            step.violations()
                    .forEachEntry((property, submissions) -> html.append("<div title=\"" + escaped(property.meaning())
                            + "\">" + property + ": " + submissions + "</div>"));
            html.append('\n');
        }
        html.append("</table>\n");
    }

    private void addSubmissionTable() {
        html.append("<h1>Submissions</h1>\n<table>\n<tr><th>submission<th class=number>total");
        for (String lab : table.columns()) {
            html.append("<th class=number>").append(escaped(lab));
            stepsOf(lab).forEach(step -> html.append("<th class=number>").append(escaped(step)));
        }
        html.append("<th>remarks\n");
        for (GradeTable.Row row : table.rows()) {
            html.append("<tr><td>").append(escaped(row.who()));
            html.append("<td class=number><b>" + row.totalText() + "</b>");
            for (String lab : table.columns()) {
                LabGrade grade = row.grade(lab);
                html.append("<td class=number>").append(grade.text());
                Map<String, GradeReport.Step> results = new HashMap<>();
                Stream.ofNullable(grade.result())
                        .flatMap(SubmissionResult::steps)
                        .forEach(step -> results.put(step.step(), step));
                stepsOf(lab).forEach(step -> addStepCell(results.get(step)));
            }
            html.append("<td>").append(escaped(TextTable.remarks(row))).append('\n');
        }
        html.append("</table>\n");
    }

    private void addStepCell(GradeReport.Step step) {
        if (step == null) {
            html.append("<td>");
            return;
        }
        String failures = step.status() == Status.PASSED
                ? ""
                : step.tests().stream()
                        .filter(test -> test.status() != Status.PASSED)
                        .map(GradeReport.Test::title)
                        .collect(Collectors.joining("\n"));
        html.append("<td class=\"number ").append(step.status().label());
        html.append("\" title=\"").append(escaped(failures)).append("\">").append(step.score());
    }

    private List<String> stepsOf(String lab) {
        return table.steps().stream()
                .filter(step -> step.lab().equals(lab))
                .map(StepStatistics::step)
                .toList();
    }

    private static String escaped(String text) {
        return HtmlEscapers.htmlEscaper().escape(text);
    }
}
