// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.google.common.html.HtmlEscapers;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.UpdateNote;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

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
    private final Function<SubmissionResult, Optional<String>> diagrams;

    private FeedbackPage(
            ResultFolder results, Set<String> hiddenTests, Function<SubmissionResult, Optional<String>> diagrams) {
        this.results = results;
        this.hiddenTests = hiddenTests;
        this.diagrams = diagrams;
    }

    /**
     * The page for {@code row}. The page for one lab also has the marks of its hunt.
     *
     * @param diagrams returns the page that shows the first failure of a result, if there is one
     */
    public static String of(
            ResultFolder results,
            GradeTable.Row row,
            Optional<String> onlyLab,
            Set<String> hiddenTests,
            Function<SubmissionResult, Optional<String>> diagrams) {
        FeedbackPage page = new FeedbackPage(results, hiddenTests, diagrams);
        String title = Text.format(
                "feedback.title", row.student().map(Student::toString).orElse(row.name()));
        page.add("title", title);
        page.add("h1", title);
        if (onlyLab.isEmpty() && !row.totalText().isEmpty()) {
            page.add("p", Text.format("feedback.total", row.totalText()));
        }
        row.grades().forEach((name, grade) -> {
            String wanted = onlyLab.orElse(name);
            if (name.equals(wanted) || (Semester.assignmentOf(name).equals(wanted) && !grade.isOpen())) {
                page.addLab(name, grade);
            }
        });
        return page.html.append("</html>\n").toString();
    }

    /** The page for a platform that shows it to a whole group. It has no excuse, extension, deduction or correction. */
    public static String shared(
            ResultFolder results,
            SubmissionResult result,
            Set<String> hiddenTests,
            Function<SubmissionResult, Optional<String>> diagrams) {
        FeedbackPage page = new FeedbackPage(results, hiddenTests, diagrams);
        String title = Text.format(
                "feedback.title", Objects.requireNonNullElse(result.arrival().team(), result.submission()));
        page.add("title", title);
        page.add("h1", title);
        page.add("p", Text.format("feedback.shared-page"));
        page.addLab(result.lab(), LabGrade.of(result));
        return page.html.append("</html>\n").toString();
    }

    private void addLab(String lab, LabGrade grade) {
        if (grade.isOpen()) {
            add("h2", Text.format("feedback.open-grade", lab));
        } else if (grade.state() == LabGrade.State.EXCUSED) {
            add("h2", lab);
        } else if (grade.isOnlyBonus()) {
            add(
                    "h2",
                    Text.format(
                            "feedback.bonus-of-lab",
                            lab,
                            grade.text(),
                            grade.possible().bonus()));
        } else {
            add("h2", Text.format("feedback.points-of-lab", lab, grade.text(), grade.max()));
        }
        SubmissionResult result = grade.result();
        if (result != null) {
            add(
                    "p",
                    Text.format(
                            "feedback.score-of-file",
                            result.score(),
                            result.arrival().file()));
        }
        html.append("<ul>\n");
        grade.remarksForStudent().forEach(remark -> add("li", remark.shown()));
        html.append("</ul>\n");
        if (result != null) {
            UpdateNote.of(results, result).ifPresent(note -> add("p", note.shown()));
            StudentReport report = StudentReport.of(result, hiddenTests);
            report.firstFailure().ifPresent(test -> {
                add(
                        "h3",
                        report.gradable()
                                ? Text.format("feedback.first-failure", StudentReport.shownTitle(test))
                                : Text.format("feedback.why-no-points"));
                add("pre", StudentReport.describe(test, Language.current()));
                diagrams.apply(result)
                        .ifPresent(diagram -> html.append("<iframe title=\"" + escaped(Text.format("feedback.diagram"))
                                        + "\" sandbox=\"allow-scripts\" srcdoc=\"")
                                .append(escaped(diagram))
                                .append("\"></iframe>\n"));
            });
            if (report.gradable()) {
                addTests(report);
            }
        }
    }

    private void addTests(StudentReport report) {
        add("h3", Text.format("feedback.all-tests"));
        report.report().shownNotes().forEach(note -> add("p", note));
        html.append("<table>\n<tr><th>")
                .append(escaped(Text.format("feedback.columns")).replace(",", "<th>"))
                .append('\n');
        for (GradeReport.Step step : report.steps()) {
            for (GradeReport.Test test : step.tests()) {
                html.append("<tr class=\"").append(test.status().label()).append("\">");
                Stream.of(
                                step.step(),
                                StudentReport.shownTitle(test),
                                Text.format("feedback.test-" + test.status().label()),
                                GradeReport.scoreText(test.earned(), test.points(), test.bonus())
                                        .shown())
                        .forEach(cell -> add("td", cell));
            }
        }
        html.append("</table>\n");
    }

    private void add(String tag, String text) {
        html.append("<" + tag + ">" + escaped(text) + "</" + tag + ">\n");
    }

    private static String escaped(String text) {
        return HtmlEscapers.htmlEscaper().escape(text);
    }

    /** The test whose failure the page describes, if a diagram can show it. */
    public static Optional<GradeReport.Test> testWithDiagram(SubmissionResult result, Set<String> hiddenTests) {
        StudentReport report = StudentReport.of(result, hiddenTests);
        return report.firstFailure()
                .filter(test -> report.gradable()
                        && test.status() == Status.FAILED
                        && test.failure().property() != null);
    }
}
