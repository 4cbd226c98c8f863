// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PropertyResourceBundle;
import java.util.ResourceBundle;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The words of all {@link Text}s. A key begins with its <i>area</i>, and the resource {@code AREA.properties} of this
 * package has its entry. Any module can add areas. An entry looks like this:
 *
 * <pre>raft.sent-too-much(server,count)[1B.16]&lt;request&gt; = {server} sent {count} {count|entry|entries}.</pre>
 *
 * The parameters are in parentheses. The message of a finding names the handouts' rules in square brackets, and
 * the kind of action that it is about in angle brackets. If only certain layers can cause it, their labels follow, as
 * in <code>&#64;raft,kv</code>. Its {@link Trait}s come last, as in {@code +REMARK}. {@code AREA_zh.properties} has the Chinese patterns, under the keys alone.
 */
public final class Catalogue {
    private static final Pattern HEAD = Pattern.compile(
            "([\\w.-]+)(?:\\(([\\w,]+)\\))?(?:\\[([\\w.,-]+)])?(?:<([a-z]+)>)?(?:@([a-z,]+))?" + "(?:\\+([A-Z_,]+))?");

    /** The name of a parameter, and perhaps a singular and a plural, between which its value chooses. */
    public static final Pattern PLACEHOLDER = Pattern.compile("\\{([a-z]\\w*)(?:\\|([^|{}]*)\\|([^|{}]*))?}");

    private static final Map<String, Map<String, Entry>> AREAS = new ConcurrentHashMap<>();

    /** What the catalogue says about a key. */
    public record Entry(
            List<String> parameters,
            List<String> rules,
            Optional<String> action,
            List<String> layers,
            List<String> traits,
            String pattern) {}

    private Catalogue() {}

    /** The entries of {@code area} by their keys; none if there is no such area. */
    public static Map<String, Entry> area(String area) {
        return AREAS.computeIfAbsent(area, Catalogue::read);
    }

    private static Map<String, Entry> read(String area) {
        try (InputStream file = Catalogue.class.getResourceAsStream(area + ".properties")) {
            return file == null
                    ? Map.of()
                    : entriesOf(new PropertyResourceBundle(new InputStreamReader(file, StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Entry> entriesOf(ResourceBundle bundle) {
        Map<String, Entry> entries = new HashMap<>();
        for (String line : bundle.keySet()) {
            Matcher head = HEAD.matcher(line);
            if (!head.matches() || entries.containsKey(head.group(1))) {
                throw new IllegalStateException("invalid or repeated entry in the catalogue: " + line);
            }
            entries.put(
                    head.group(1),
                    new Entry(
                            items(head.group(2)),
                            items(head.group(3)),
                            Optional.ofNullable(head.group(4)),
                            items(head.group(5)),
                            items(head.group(6)),
                            bundle.getString(line)));
        }
        return Map.copyOf(entries);
    }

    private static List<String> items(String list) {
        return list == null ? List.of() : List.of(list.split(",", -1));
    }

    /** The entry of {@code key}, if there is one. */
    public static Optional<Entry> find(String key) {
        return Optional.ofNullable(area(areaOf(key)).get(key));
    }

    static Entry entry(String key) {
        return find(key).orElseThrow(() -> new IllegalStateException("the catalogue has no entry " + key));
    }

    /** Whether {@code key} exists and takes this number of values. */
    public static boolean accepts(String key, int values) {
        return find(key)
                .filter(entry -> key.startsWith(Text.JOIN) || entry.parameters.size() == values)
                .isPresent();
    }

    /** The patterns that {@code area} has in a language other than English, by their keys. */
    public static Map<String, Entry> translations(String area, Language language) {
        return area(area + language.suffix());
    }

    /** The pattern of {@code key} in {@code language}; the English one if an instructor's area has no translation. */
    public static String pattern(String key, Language language) {
        Entry english = entry(key);
        return language == Language.ENGLISH
                ? english.pattern
                : translations(areaOf(key), language).getOrDefault(key, english).pattern;
    }

    private static String areaOf(String key) {
        return key.substring(0, Math.max(0, key.indexOf('.')));
    }
}
