// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.pageserver;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.timeline.TimelinePage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The files of a page. A request can only choose one of them by its exact path, which consists of the last part of the
 * file's package and its name. So a relative import means the same to the browser as to the type checker.
 *
 * @param owner a class in the package that has {@code index.html} and the page's own files
 * @param messagePrefix the scripts get the entries of the catalogue whose keys begin with it
 * @param ownFiles names of the scripts and style sheets that only this page has
 */
public record Assets(Class<?> owner, String messagePrefix, List<String> ownFiles) {
    private static final List<String> OF_SERVED_PAGES = List.of("clicks.js", "redraw.js", "request.js");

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
        return find(path, owner, ownFiles)
                .or(() -> find(path, Assets.class, OF_SERVED_PAGES))
                .or(() -> find(path, TimelinePage.class, OF_FAILURE_PAGE));
    }

    private static Optional<Asset> find(String path, Class<?> neighbour, List<String> names) {
        String packageName = neighbour.getPackageName();
        String folder = packageName.substring(packageName.lastIndexOf('.') + 1);
        for (String name : names) {
            if (path.equals("/" + folder + "/" + name)) {
                String contentType = name.endsWith(".css") ? "text/css" : "text/javascript";
                return Optional.of(new Asset(contentType, FileAccess.resource(neighbour, name)));
            }
        }
        return Optional.empty();
    }

    private String page() {
        Map<String, String> patterns = TimelinePage.patterns();
        patterns.putAll(TimelinePage.patterns(messagePrefix));
        return FileAccess.resource(owner, "index.html")
                .replace("{{language}}", Language.current().tag())
                .replace("{{messages}}", TimelinePage.embeddable(patterns));
    }
}
