// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import com.google.common.html.HtmlEscapers;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.List;

/** The printable page that an assistant takes to a meeting. It fills the placeholders of {@code meeting.html}. */
public record MeetingPage(Text title, PlantedBug bug) {
    /** A file with {@code pages}, in the reader's language. */
    public static String document(String title, List<MeetingPage> pages) {
        StringBuilder html = new StringBuilder(element("title", title));
        for (MeetingPage page : pages) {
            html.append("<section>\n").append(page.content()).append("</section>\n");
        }
        return FileAccess.resource(MeetingPage.class, "meeting.html")
                .replace("{language}", Language.current().tag())
                .replace("{content}", html);
    }

    private String content() {
        StringBuilder html = new StringBuilder(element("h1", title.shown()));
        html.append(element(
                "p",
                Text.format(
                        "hunt.page-start", bug.step(), LabStep.named(bug.step()).titleText())));
        html.append(element("h2", Text.format("hunt.page-change")));
        html.append(element("p", bug.place())).append("<pre>");
        bug.change().forEach(line -> html.append(element(line.matches("[+-].*") ? "mark" : "span", line)));
        html.append("</pre>");
        if (bug.divergence() != null) {
            html.append(
                    element("p", Text.format("hunt.same-until", bug.divergence().event())));
            html.append(table(bug.divergence().table()));
        }
        html.append(element("h2", Text.format("hunt.page-failure")));
        bug.failureLines().forEach(line -> html.append(element("p", line)));
        for (Rule rule : bug.brokenRules()) {
            html.append(element("h2", Text.format("hunt.page-rule", rule.id())));
            html.append(element("p", rule.quotationWithLimits())).append(table(rule.table(Language.current())));
            html.append(element("p", Text.format("course.see", rule.place())));
            html.append(element("h3", Text.format("hunt.page-question", rule.question())));
            html.append(element("p", Text.format("hunt.page-answer", rule.reason())));
        }
        html.append(element("h2", Text.format("hunt.page-rubric"))).append("<table>");
        for (String part : Rubric.PARTS) {
            html.append("<tr>").append(element("th", Text.format("hunt.part." + part)));
            for (int points = Rubric.POINTS_PER_PART; points >= 0; points--) {
                html.append(element("td", "☐ " + points + ": " + Text.format("hunt.rubric." + part + "." + points)));
            }
        }
        return html + "</table>";
    }

    /** The first row has the titles. */
    private static String table(List<List<String>> rows) {
        StringBuilder html = new StringBuilder();
        for (int i = 0; i < rows.size(); i++) {
            html.append("<tr>");
            for (String cell : rows.get(i)) {
                html.append(element(i == 0 ? "th" : "td", cell));
            }
        }
        return rows.isEmpty() ? "" : "<table>" + html + "</table>\n";
    }

    private static String element(String tag, String text) {
        return "<" + tag + ">" + HtmlEscapers.htmlEscaper().escape(text) + "</" + tag + ">\n";
    }
}
