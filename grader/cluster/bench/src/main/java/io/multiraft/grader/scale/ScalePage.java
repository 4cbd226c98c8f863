// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The page with all results. It has no script, and loads nothing. */
final class ScalePage {
    private ScalePage() {}

    /** Writes the page into {@code folder}, and each chart also as a file of its own. Returns the page. */
    static Path write(Path folder, Sections sections) {
        List<Section> all = sections.all();
        all.stream()
                .flatMap(section -> section.charts().stream())
                .forEach(chart -> FileAccess.write(folder.resolve(chart.name() + ".svg"), chart.toSvg()));
        Text title = Text.of("scale.page-title");
        Path page = folder.resolve("scale.html");
        FileAccess.write(
                page,
                "<!DOCTYPE html>\n<html lang='" + Language.current().tag() + "'>\n<meta charset='utf-8'>\n"
                        + "<meta name='viewport' content='width=device-width,initial-scale=1'>\n"
                        + Section.element("title", title)
                        + "<style>\n" + FileAccess.resource(ScalePage.class, "page.css") + "</style>\n"
                        + (sections.report().problem() == null ? "<body>\n" : "<body class='failed'>\n")
                        + Section.element("h1", title)
                        + Section.element("p", sections.introduction())
                        + Section.element("strong", sections.conclusion())
                        + all.stream().map(Section::toHtml).collect(Collectors.joining())
                        + "</body>\n</html>\n");
        return page;
    }
}
