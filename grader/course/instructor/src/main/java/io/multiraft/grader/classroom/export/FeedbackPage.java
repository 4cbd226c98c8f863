// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.google.common.html.HtmlEscapers;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** The page that tells one student about one lab or all labs. It loads no other files, and contains no seed. */
public final class FeedbackPage {
    private static final String HEAD = """
            <!doctype html>
            <html lang="LANGUAGE">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
            <style>
            :root { color-scheme: light dark; }
            body { font: 15px/1.4 system-ui, sans-serif; margin: 1.5em; }
            :lang(zh) body { font-family: system-ui, "PingFang SC", "Microsoft YaHei", "Noto Sans CJK SC", sans-serif; line-height: 1.7; line-break: strict; }
            :lang(zh) pre { font-family: Consolas, Menlo, "Noto Sans Mono CJK SC", "PingFang SC", "Microsoft YaHei", monospace; }
            table { border-collapse: collapse; }
            th, td { padding: .25em .6em; text-align: left; border-bottom: 1px solid #8884; vertical-align: top; }
            tr.passed td:last-child { background: #2a94; }
            tr.failed td:last-child, tr.error td:last-child { background: #d534; }
            pre { white-space: pre-wrap; }
            iframe { width: 100%; height: 90vh; border: 1px solid #8884; }
            </style>
            """;

    private final StringBuilder html =
            new StringBuilder(HEAD.replace("LANGUAGE", Language.current().tag()));
    private final ResultFolder results;
    private final Set<String> hiddenTests;
    private final BiFunction<SubmissionResult, GradeReport.Test, Optional<String>> diagrams;

    /** Begins one page. {@code diagrams} returns the page that shows how a test of a result fails, if there is one. */
    public FeedbackPage(
            ResultFolder results,
            Set<String> hiddenTests,
            BiFunction<SubmissionResult, GradeReport.Test, Optional<String>> diagrams) {
        this.results = results;
        this.hiddenTests = hiddenTests;
        this.diagrams = diagrams;
    }

    /** The page for {@code row}. The page for one lab also has the marks of its hunt. */
    public String of(GradeTable.Row row, Optional<String> onlyLab) {
        addTitle(row.who());
        if (onlyLab.isEmpty() && !row.totalText().isEmpty()) {
            add("p", Text.format("feedback.total", row.totalText()));
        }
        row.grades().forEach((name, grade) -> {
            String wanted = onlyLab.orElse(name);
            if (name.equals(wanted) || (Semester.assignmentOf(name).equals(wanted) && !grade.isOpen())) {
                addLab(name, grade);
            }
        });
        return html + "</html>\n";
    }

    /** The page for a platform that shows it to a whole group. It has no excuse, extension, deduction or correction. */
    public String shared(Choice choice) {
        SubmissionResult result = choice.result().orElseThrow();
        addTitle(Objects.requireNonNullElse(result.arrival().team(), result.submission()));
        add("p", Text.format("feedback.shared-page"));
        addLab(result.lab(), LabGrade.of(result));
        return html + "</html>\n";
    }

    private void addTitle(String who) {
        add("title", Text.format("feedback.title", who));
        add("h1", Text.format("feedback.title", who));
    }

    private void addLab(String lab, LabGrade grade) {
        String points = grade.isOnlyBonus()
                ? Text.format("feedback.bonus-of-lab", lab, grade.text(), grade.outOf())
                : Text.format("feedback.points-of-lab", lab, grade.text(), grade.outOf());
        add("h2", grade.isOpen() ? Text.format("feedback.open-grade", lab) : grade.isExcused() ? lab : points);
        SubmissionResult result = grade.result();
        if (result != null) {
            String file = result.arrival().file();
            add("p", Text.format("feedback.score-of-file", result.score(), file));
        }
        html.append("<ul>\n");
        grade.remarksForStudent().forEach(remark -> add("li", remark.shown()));
        html.append("</ul>\n");
        if (result != null) {
            results.copies(lab).noteOnUpdate(result).ifPresent(note -> add("p", note.shown()));
            StudentReport report = StudentReport.of(result, hiddenTests);
            report.firstFailure().ifPresent(test -> addFailure(result, report.gradable(), test));
            if (report.gradable()) {
                addTests(report);
            }
        }
    }

    private void addFailure(SubmissionResult result, boolean isGradable, GradeReport.Test test) {
        String title = StudentReport.shownTitle(test);
        add("h3", isGradable ? Text.format("feedback.first-failure", title) : Text.format("feedback.why-no-points"));
        add("pre", StudentReport.describe(test, Language.current()));
        if (isGradable && test.status() == Status.FAILED && test.failure().property() != null) {
            diagrams.apply(result, test)
                    .ifPresent(diagram -> html.append("<iframe title=\"" + escaped(Text.format("feedback.diagram"))
                            + "\" sandbox=\"allow-scripts\" srcdoc=\"" + escaped(diagram) + "\"></iframe>\n"));
        }
    }

    private void addTests(StudentReport report) {
        add("h3", Text.format("feedback.all-tests"));
        report.report().shownNotes().forEach(note -> add("p", note));
        html.append("<table>\n<tr><th>")
                .append(escaped(Text.format("feedback.columns")).replace(",", "<th>"))
                .append('\n');
        for (StudentReport.Line line : report.lines()) {
            GradeReport.Test test = line.test();
            html.append("<tr class=\"").append(test.status().label()).append("\">");
            add("td", line.step());
            add("td", StudentReport.shownTitle(test));
            add("td", Text.format("feedback.test-" + test.status().label()));
            add(
                    "td",
                    GradeReport.scoreText(test.earned(), test.points(), test.bonus())
                            .shown());
        }
        html.append("</table>\n");
    }

    private void add(String tag, String text) {
        html.append("<" + tag + ">" + escaped(text) + "</" + tag + ">\n");
    }

    private static String escaped(String text) {
        return HtmlEscapers.htmlEscaper().escape(text);
    }
}
