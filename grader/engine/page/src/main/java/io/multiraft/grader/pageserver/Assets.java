// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.pageserver;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.timeline.TimelinePage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of a page. A request can only choose one of them by its exact path, which consists of the last part of the
 * file's package and its name. So a relative import means the same to the browser as to the type checker.
 *
 * @param owner a class in the package that has {@code index.html} and the page's own scripts and style sheets
 * @param messagePrefix the scripts get the entries of the catalogue whose keys begin with it
 */
public record Assets(Class<?> owner, String messagePrefix) {
    private static final Pattern SCRIPT_OR_STYLE = Pattern.compile("/([a-z]+)/([a-z-]+\\.(?:js|css))");

    private static final List<String> OF_FAILURE_PAGE = List.of(
            "theme.css",
            "elements.js",
            "messages.js",
            "log-cell.js",
            "variables.js",
            "origins.js",
            "code-lines.js",
            "code-panel.js",
            "code.css",
            "notation.js",
            "diagram.css",
            "labels.js",
            "columns.js",
            "lanes.js",
            "rows.js",
            "run.js");

    record Asset(String contentType, String content) {}

    Optional<Asset> find(String path) {
        if (path.equals("/")) {
            return Optional.of(new Asset("text/html", page()));
        }
        Matcher file = SCRIPT_OR_STYLE.matcher(path);
        if (!file.matches()) {
            return Optional.empty();
        }
        String folder = file.group(1);
        String name = file.group(2);
        String contentType = name.endsWith(".css") ? "text/css" : "text/javascript";
        List<Class<?>> neighbours = OF_FAILURE_PAGE.contains(name)
                ? List.of(owner, Assets.class, TimelinePage.class)
                : List.of(owner, Assets.class);
        return neighbours.stream()
                .filter(each -> each.getPackageName().endsWith("." + folder) && each.getResource(name) != null)
                .findFirst()
                .map(neighbour -> new Asset(contentType, FileAccess.resource(neighbour, name)));
    }

    private String page() {
        Map<String, String> patterns = TimelinePage.patterns();
        patterns.putAll(TimelinePage.patterns(messagePrefix));
        return FileAccess.resource(owner, "index.html")
                .replace("{{language}}", Language.current().tag())
                .replace("{{messages}}", TimelinePage.embeddable(patterns));
    }
}
