// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * A value in a TOML file that an instructor has written. It knows its place, so that a mistake is reported with its line.
 *
 * @param file what messages call the file
 * @param text the whole file
 * @param path the keys that lead to the value; the items of a list count from 0
 */
public record TomlValue(String file, String text, List<String> path, JsonNode node) {
    /** Stands for a file that does not exist. */
    static final TomlValue MISSING = new TomlValue("", "", List.of(), MissingNode.getInstance());

    /** The signs that word processors and Chinese keyboards put in place of those of ASCII. */
    private static final Pattern WRONG_SIGN = Pattern.compile("[^\\p{ASCII}\\p{L}\\p{M}]");

    private static final Pattern STRING_OR_COMMENT = Pattern.compile("\"[^\"]*\"|'[^']*'|#.*");
    private static final Pattern DECIMAL_COMMA = Pattern.compile("[^#\"]*= *-?\\d+,\\d+.*");

    /** Up to six digits. */
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d{1,6}(\\.0+)?");

    /** The whole {@code file}, which messages call {@code name}. */
    public static TomlValue read(Path file, String name) {
        String text = TextFile.read(file).replaceAll("\\p{Zs}", " ").replaceAll("\\p{Cf}", "");
        try {
            return new TomlValue(name, text, List.of(), new TomlMapper().readTree(text));
        } catch (JacksonException e) {
            int number =
                    e.getLocation() == null ? 1 : Math.max(1, e.getLocation().getLineNr());
            String line = text.lines().skip(number - 1L).findFirst().orElse("");
            throw new IllegalArgumentException(name + ":" + number + ": " + explain(line, e.getOriginalMessage()), e);
        }
    }

    private static String explain(String line, String message) {
        Matcher sign = WRONG_SIGN.matcher(STRING_OR_COMMENT.matcher(line).replaceAll(""));
        if (sign.find()) {
            int character = sign.group().codePointAt(0);
            return Text.format(
                    "course.toml-wrong-sign",
                    sign.group(),
                    String.format(Locale.ROOT, "U+%04X, %s", character, Character.getName(character)));
        } else if (message.startsWith("Duplicate") || message.contains("redefined")) {
            return Text.format("course.toml-twice");
        }
        return Text.format(DECIMAL_COMMA.matcher(line).matches() ? "course.toml-comma" : "course.toml-unreadable");
    }

    /** The entry {@code key} of this table, which may be missing. */
    public TomlValue get(String key) {
        return child(key, node.path(key));
    }

    private TomlValue child(String key, JsonNode value) {
        return new TomlValue(
                file, text, Stream.concat(path.stream(), Stream.of(key)).toList(), value);
    }

    public boolean isMissing() {
        return node.isMissingNode();
    }

    public String key() {
        return path.getLast();
    }

    /** The entries of this table; none if it is missing. */
    public List<TomlValue> entries() {
        if (!isMissing() && !node.isObject()) {
            throw mistake(Text.format("course.toml-no-section", key(), String.join(".", path)));
        }
        return node.properties().stream().map(entry -> get(entry.getKey())).toList();
    }

    /** The items of this list. A single value counts as a list. */
    public List<TomlValue> items() {
        if (!node.isArray() && !isMissing()) {
            return List.of(this);
        }
        List<TomlValue> items = new ArrayList<>();
        for (int i = 0; i < node.size(); i++) {
            items.add(child(Integer.toString(i), node.get(i)));
        }
        return items;
    }

    /** This value as text; empty for a list, a table or a missing value. */
    public String string() {
        return node.asString("");
    }

    /** This value as a whole number of at least {@code min}. */
    public int wholeNumber(int min) {
        String number = string().strip();
        if (!WHOLE_NUMBER.matcher(number).matches() || Double.parseDouble(number) < min) {
            throw mistake(Text.format("course.toml-no-number", key(), min));
        }
        return (int) Double.parseDouble(number);
    }

    /** The exception that reports {@code message} at this value. */
    public IllegalArgumentException mistake(String message) {
        return new IllegalArgumentException(file + ":" + line() + ": " + UntrustedText.printable(message));
    }

    /** The line of this value or, if it is missing, of the table that lacks it. Only a mistake loads this slower parser. */
    private int line() {
        TomlParseResult parsed = Toml.parse(text);
        Object container = parsed;
        int line = 1;
        for (String key : path) {
            if (container instanceof TomlTable table && table.contains(List.of(key))) {
                line = table.inputPositionOf(List.of(key)).line();
                container = table.get(List.of(key));
            } else if (container instanceof TomlArray list
                    && key.matches("\\d{1,9}")
                    && Integer.parseInt(key) < list.size()) {
                line = list.inputPositionOf(Integer.parseInt(key)).line();
                container = list.get(Integer.parseInt(key));
            } else {
                // this parser skips a value that it finds invalid, such as a number that is too large
                return isMissing() || !parsed.hasErrors()
                        ? line
                        : parsed.errors().getFirst().position().line();
            }
        }
        return line;
    }
}
