// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.timeline.TimelinePage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The files of the page. A request can only choose one of them by its exact path. */
final class Assets {
    private static final List<String> OWN = List.of(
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
            "tour.js");

    /** Files of the failure page, and the path by which {@code shared.js} imports them. */
    private static final List<String> SHARED = List.of("theme.css", "elements.js", "messages.js", "log-cell.js");

    private static final String SHARED_PATH = "/page/src/main/resources/io/multiraft/grader/timeline/";

    /** The catalogue's entries with these prefixes are the words of the script. */
    private static final String OWN_WORDS = "clusterpage.ui.";

    private static final String SHARED_WORDS = "page.ui.";

    record Asset(String contentType, String content) {}

    private Assets() {}

    static Optional<Asset> find(String path) {
        if (path.equals("/")) {
            return Optional.of(new Asset("text/html", page()));
        }
        return find(path, "/", OWN, Assets.class).or(() -> find(path, SHARED_PATH, SHARED, TimelinePage.class));
    }

    private static Optional<Asset> find(String path, String folder, List<String> names, Class<?> owner) {
        return names.stream()
                .filter(name -> path.equals(folder + name))
                .findFirst()
                .map(name -> new Asset(
                        name.endsWith(".css") ? "text/css" : "text/javascript", FileAccess.resource(owner, name)));
    }

    private static String page() {
        Map<String, String> patterns = patterns("page", SHARED_WORDS);
        patterns.putAll(patterns("clusterpage", OWN_WORDS));
        return FileAccess.resource(Assets.class, "index.html")
                .replace("{{language}}", Language.current().tag())
                .replace("{{messages}}", TimelinePage.embeddable(patterns));
    }

    private static Map<String, String> patterns(String area, String prefix) {
        Map<String, String> patterns = new TreeMap<>();
        Catalogue.area(area).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key ->
                        patterns.put(key.substring(prefix.length()), Catalogue.pattern(key, Language.current())));
        return patterns;
    }
}
