// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.timeline.TimelinePage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The files of a page. A request can only choose one of them by its exact path.
 *
 * @param words the entries of the catalogue with this prefix are the words of the script
 */
record Assets(String index, String words, List<String> own) {
    static final Assets CLUSTER = new Assets(
            "index.html",
            "clusterpage.ui.",
            List.of(
                    "cluster.css",
                    "api.js",
                    "arrows.js",
                    "charts.js",
                    "client.js",
                    "groups.js",
                    "history.js",
                    "main.js",
                    "redraw.js",
                    "shared.js",
                    "tour.js"));
    static final Assets EXPLORE = new Assets(
            "explore.html",
            "explore.ui.",
            List.of(
                    "explore.css",
                    "api.js",
                    "explore.js",
                    "explore-run.js",
                    "explore-cards.js",
                    "explore-code.js",
                    "explore-controls.js",
                    "explore-envelopes.js",
                    "explore-history.js",
                    "explore-input.js",
                    "explore-links.js",
                    "explore-picture.js",
                    "redraw.js",
                    "shared.js"));

    /** Files of the failure page, and the path by which {@code shared.js} imports them. */
    private static final List<String> SHARED = List.of(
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
            "lanes.js",
            "rows.js",
            "run.js");

    private static final String SHARED_PATH = "/page/src/main/resources/io/multiraft/grader/timeline/";

    record Asset(String contentType, String content) {}

    Optional<Asset> find(String path) {
        if (path.equals("/")) {
            return Optional.of(new Asset("text/html", page()));
        }
        return find(path, "/", own, Assets.class).or(() -> find(path, SHARED_PATH, SHARED, TimelinePage.class));
    }

    private static Optional<Asset> find(String path, String folder, List<String> names, Class<?> owner) {
        return names.stream()
                .filter(name -> path.equals(folder + name))
                .findFirst()
                .map(name -> new Asset(
                        name.endsWith(".css") ? "text/css" : "text/javascript", FileAccess.resource(owner, name)));
    }

    private String page() {
        Map<String, String> patterns = TimelinePage.patterns();
        patterns.putAll(TimelinePage.patterns(words));
        return FileAccess.resource(Assets.class, index)
                .replace("{{language}}", Language.current().tag())
                .replace("{{messages}}", TimelinePage.embeddable(patterns));
    }
}
