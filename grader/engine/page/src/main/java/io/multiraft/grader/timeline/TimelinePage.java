// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.SizeLimit;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectMapper;

/** Writes an HTML page that shows a {@link Timeline}. The page loads no other files. */
public final class TimelinePage {
    /** Escapes everything that is not ASCII, so that any text can be written, even an unpaired surrogate. */
    private static final ObjectMapper JSON = Json.builder(
                    JsonFactory.builder().characterEscapes(new TagEscapes()).build())
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    private static final int MAX_DATA_BYTES = 32 << 20;

    /** The modules of the script; each uses only those before it. */
    private static final List<String> MODULES = List.of(
            "elements.js",
            "messages.js",
            "labels.js",
            "log-cell.js",
            "notation.js",
            "run.js",
            "causes.js",
            "story.js",
            "groups.js",
            "rows.js",
            "columns.js",
            "lanes.js",
            "origins.js",
            "code-lines.js",
            "code-panel.js",
            "page-code.js",
            "variables.js",
            "calls.js",
            "evidence.js",
            "operations.js",
            "state-panel.js",
            "subjects.js",
            "address.js",
            "menus.js",
            "values.js",
            "search.js",
            "page.js");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([\\w.-]+)}}");

    /** The messages that the template and the script use have keys with this prefix. */
    private static final String MESSAGES = "page.ui.";

    private TimelinePage() {}

    /** Escapes {@code <}, because it could begin a tag. */
    private static final class TagEscapes extends CharacterEscapes {
        @Override
        public int[] getEscapeCodesForAscii() {
            int[] codes = standardAsciiEscapesForJSON();
            codes['<'] = ESCAPE_STANDARD;
            return codes;
        }

        @Override
        public SerializableString getEscapeSequence(int character) {
            return null;
        }
    }

    /**
     * What the page says above the diagram. Fields that are null are not shown.
     *
     * @param failed whether the run has failed
     * @param property the name of the violated property; if the page shows only a history of client operations, the
     *     verdict on this history, for example "Not linearizable"
     * @param meaning the property as a sentence
     * @param facts what happened, in whole sentences; the first line is the headline
     * @param evidence the data of the finding
     * @param hint the usual cause of such a violation
     * @param step the step to which the test belongs
     * @param title the title of the test
     * @param story the faults in the run, or its numbered events, one line each
     * @param hasSchedule whether the story lists faults
     * @param replay the command that repeats the run
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Heading(
            boolean failed,
            String property,
            String meaning,
            String facts,
            Evidence evidence,
            String hint,
            String step,
            String title,
            List<String> story,
            boolean hasSchedule,
            String replay) {}

    /** Writes the page to {@code file}. Creates the folder if it does not exist. */
    public static void write(Path file, Heading heading, Timeline timeline) {
        write(file, heading, embeddable(timeline));
    }

    /**
     * Writes a timeline to {@code file}, so that another process can make the page. Of one that is too large, writes
     * only the last events; nothing if even one event is too large.
     */
    public static void writeData(Path file, Timeline timeline) {
        Timeline shown = timeline;
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        while (!writeIfItFits(shown, json)) {
            if (shown.events().size() <= 1) {
                return;
            }
            shown = TimelineTail.of(
                    shown, Math.min(TimelineTail.MAX_EVENTS, shown.events().size() / 2));
        }
        FileAccess.write(file, json.toString(StandardCharsets.UTF_8));
    }

    private static boolean writeIfItFits(Timeline timeline, ByteArrayOutputStream json) {
        json.reset();
        SizeLimit limit = new SizeLimit(MAX_DATA_BYTES);
        try {
            JSON.writeValue(limit.apply(json), timeline);
        } catch (JacksonException e) {
            if (limit.isExceeded()) {
                return false;
            }
            throw e;
        }
        return true;
    }

    /**
     * Writes the page to {@code file}, with the timeline that {@link #writeData} wrote to {@code dataFile}; deletes
     * {@code dataFile}.
     */
    public static void writeFromData(Path file, Heading heading, Path dataFile) {
        write(file, heading, FileAccess.unchecked(() -> Files.readString(dataFile)));
        FileAccess.runUnchecked(() -> Files.delete(dataFile));
    }

    private static void write(Path file, Heading heading, String timelineJson) {
        Map<String, String> content = new LinkedHashMap<>();
        content.put("title", escape(heading.title() + (heading.property() == null ? "" : ": " + heading.property())));
        content.put("language", Language.current().tag());
        content.put(
                "style", resource("theme.css") + resource("diagram.css") + resource("code.css") + resource("page.css"));
        content.put("heading", embeddable(heading));
        content.put("timeline", timelineJson);
        content.put("script", script());
        Map<String, String> patterns = patterns();
        patterns.forEach((name, pattern) -> content.put(MESSAGES + name, escape(pattern)));
        content.put("messages", embeddable(patterns));
        FileAccess.write(file, fill(resource("page.html"), content));
    }

    /** The words of the page and of its code panel in the reader's language, by the names that the script uses. */
    public static Map<String, String> patterns() {
        Map<String, String> patterns = patterns(MESSAGES);
        patterns.putAll(patterns("code.ui."));
        return patterns;
    }

    /** The entries of the catalogue whose keys have this prefix, by the rest of their keys. */
    public static Map<String, String> patterns(String prefix) {
        Map<String, String> patterns = new TreeMap<>();
        for (String key :
                Catalogue.area(prefix.substring(0, prefix.indexOf('.'))).keySet()) {
            if (key.startsWith(prefix)) {
                patterns.put(key.substring(prefix.length()), Catalogue.pattern(key, Language.current()));
            }
        }
        return patterns;
    }

    /** Fills the template in a single pass, so that placeholders in the content are left alone. */
    private static String fill(String template, Map<String, String> content) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(found -> Matcher.quoteReplacement(String.valueOf(content.get(found.group(1)))));
    }

    /** JSON that can be embedded in an HTML page. */
    public static String embeddable(Object value) {
        return JSON.writeValueAsString(value);
    }

    private static String escape(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]", "?")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace("\"", "&quot;");
    }

    /** Joins all modules into one script, because a page that was opened from a file cannot import modules. */
    private static String script() {
        StringBuilder script = new StringBuilder();
        for (String module : MODULES) {
            script.append(
                    resource(module).replaceAll("(?m)^import [^;]*;\\n", "").replaceAll("(?m)^export ", ""));
        }
        return script.toString();
    }

    private static String resource(String name) {
        return FileAccess.resource(TimelinePage.class, name);
    }
}
