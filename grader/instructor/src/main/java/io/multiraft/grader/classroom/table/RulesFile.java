// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.classroom.table.GradingRules.Extension;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Names;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntBinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@link GradingRules}, and explains each mistake with its line. */
final class RulesFile {
    private static final Pattern TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[Tt ]+(\\d{1,2}):(\\d\\d)(?::(\\d\\d)(?:\\.\\d+)?)?)? *(\\S*)");

    /** The signs that word processors and Chinese keyboards put in place of those of ASCII. */
    private static final Pattern WRONG_SIGN = Pattern.compile("[^\\p{ASCII}\\p{L}\\p{M}]");

    private final Path file;
    private final String text;
    private Optional<ZoneId> timeZone = Optional.empty();

    /**
     * A value, and where it is.
     *
     * @param path the keys that lead to it; the number of a correction counts from 0
     */
    private record Value(List<String> path, JsonNode node) {
        Value get(String key) {
            return new Value(
                    Stream.concat(path.stream(), Stream.of(key)).toList(),
                    node.isArray() ? node.path(Integer.parseInt(key)) : node.path(key));
        }

        boolean isMissing() {
            return node.isMissingNode();
        }

        String key() {
            return path.get(path.size() - 1);
        }
    }

    RulesFile(Path file) {
        this.file = file;
        this.text = TextFile.read(file).replaceAll("\\p{Zs}", " ").replaceAll("\\p{Cf}", "");
    }

    GradingRules rules() {
        Value root = new Value(List.of(), parse());
        keys(root, "weights", "late", "time-zone", "deadlines", "extensions", "days-late", "excused", "corrections");
        if (!root.get("time-zone").isMissing()) {
            timeZone = Optional.of(
                    zone(root.get("time-zone"), root.get("time-zone").node().asText()));
        }
        Map<String, Double> weights = byLab(root.get("weights"), this::amount);
        if (!weights.isEmpty() && weights.values().stream().allMatch(weight -> weight == 0)) {
            throw mistake(root.get("weights"), "all weights are 0; at least one lab must count");
        }
        return new GradingRules(
                weights,
                late(root.get("late")),
                timeZone,
                byLab(root.get("deadlines"), this::time),
                byLab(root.get("extensions"), lab -> table(lab, this::extension)),
                byLab(root.get("days-late"), lab -> table(lab, this::amount)),
                byLab(root.get("excused"), lab -> table(lab, this::reason)),
                corrections(root.get("corrections")));
    }

    private JsonNode parse() {
        try {
            return new TomlMapper().readTree(text);
        } catch (JsonProcessingException e) {
            int number =
                    e.getLocation() == null ? 1 : Math.max(1, e.getLocation().getLineNr());
            String line = text.lines().skip(number - 1L).findFirst().orElse("");
            throw new IllegalArgumentException(file + ":" + number + ": " + explain(line, e.getOriginalMessage()), e);
        }
    }

    private static String explain(String line, String message) {
        Matcher sign = WRONG_SIGN.matcher(line.replaceAll("\"[^\"]*\"|'[^']*'|#.*", ""));
        if (sign.find()) {
            int character = sign.group().codePointAt(0);
            return String.format(
                    Locale.ROOT,
                    "the character %s (U+%04X, %s) is not allowed here; type it with an English keyboard layout",
                    sign.group(),
                    character,
                    Character.getName(character));
        } else if (message.startsWith("Duplicate key") || message.contains("redefined")) {
            return "this name or section occurs twice";
        } else if (line.matches("[^#\"]*= *-?\\d+,\\d+.*")) {
            return "write a decimal number with a point, for example 1.5";
        }
        return "this line cannot be read; put texts in quotes, and also names with spaces or non-ASCII letters, ids"
                + " with leading zeros, and times without seconds";
    }

    private LateRule late(Value late) {
        keys(late, "percent-per-day", "free-days", "max-days");
        Function<String, Double> amount = key -> late.get(key).isMissing() ? null : amount(late.get(key));
        Double percent = amount.apply("percent-per-day");
        if (percent != null && percent > 100) {
            throw mistake(late.get("percent-per-day"), "percent-per-day must be at most 100");
        }
        return new LateRule(
                percent, Objects.requireNonNullElse(amount.apply("free-days"), 0.0), amount.apply("max-days"));
    }

    private List<Correction> corrections(Value all) {
        if (!all.isMissing() && !all.node().isArray()) {
            throw mistake(all, "each correction must begin with the line [[corrections]], with two brackets");
        }
        List<Correction> corrections = new ArrayList<>();
        for (int i = 0; i < all.node().size(); i++) {
            Value correction = all.get(Integer.toString(i));
            keys(correction, "student", "submission", "lab", "points", "why");
            boolean hasStudent = !correction.get("student").isMissing();
            if (hasStudent && !correction.get("submission").isMissing()) {
                throw mistake(correction, "this correction has both student and submission; keep one of them");
            }
            corrections.add(new Correction(
                    required(correction, hasStudent ? "student" : "submission", "\"ID\"")
                            .node()
                            .asText(),
                    lab(
                            correction.get("lab"),
                            required(correction, "lab", "\"lab1\"").node().asText()),
                    number(required(correction, "points", "5")),
                    required(correction, "why", "\"the reason\"").node().asText()));
        }
        return corrections;
    }

    private Value required(Value correction, String key, String example) {
        if (correction.get(key).node().asText().isBlank()) {
            throw mistake(
                    correction, "this correction has no " + key + "; add a line such as: " + key + " = " + example);
        }
        return correction.get(key);
    }

    private String reason(Value value) {
        if (!value.node().isTextual() || value.node().asText().isBlank()) {
            throw mistake(value, "give the reason in quotes, for example: " + value.key() + " = \"ill\"");
        }
        return value.node().asText();
    }

    private Extension extension(Value value) {
        return value.node().isNumber() ? new Extension(null, amount(value)) : new Extension(time(value), 0);
    }

    /** A date without a time means the end of the day, and a time without seconds the end of the minute. */
    private ZonedDateTime time(Value value) {
        Matcher time = TIME.matcher(value.node().asText().strip());
        if (!time.matches()) {
            throw mistake(value, value.key() + " must be a time such as \"2027-03-01 23:59 Asia/Shanghai\"");
        }
        ZoneId zone = time.group(5).isEmpty()
                ? timeZone.orElseThrow(() -> mistake(
                        value,
                        "this time has no time zone; add one such as +08:00 to it, or begin the file with a"
                                + " line such as: time-zone = \"Asia/Shanghai\""))
                : zone(value, time.group(5));
        IntBinaryOperator part =
                (group, fallback) -> time.group(group) == null ? fallback : Integer.parseInt(time.group(group));
        try {
            return LocalDate.parse(time.group(1))
                    .atTime(part.applyAsInt(2, 23), part.applyAsInt(3, 59), part.applyAsInt(4, 59))
                    .atZone(zone);
        } catch (DateTimeException e) {
            throw mistake(
                    value, "there is no such date or time: " + value.node().asText());
        }
    }

    private ZoneId zone(Value value, String name) {
        try {
            return name.equals("AoE") ? ZoneOffset.ofHours(-12) : ZoneId.of(name);
        } catch (DateTimeException e) {
            throw mistake(
                    value,
                    "there is no time zone " + name
                            + "; use a name such as Asia/Shanghai, or an offset such as +08:00");
        }
    }

    private double number(Value value) {
        String number = value.node().isNumber()
                ? Double.toString(value.node().asDouble())
                : value.node().asText().strip();
        if (!number.matches("[+-]?\\d+(\\.\\d+)?(E-?\\d)?")) {
            throw mistake(value, value.key() + " must be a number, such as 2 or 1.5");
        }
        return Double.parseDouble(number);
    }

    private double amount(Value value) {
        if (number(value) < 0) {
            throw mistake(value, value.key() + " must not be negative");
        }
        return number(value);
    }

    private <T> Map<String, T> byLab(Value table, Function<Value, T> read) {
        return table(table, value -> {
            lab(value, value.key());
            return read.apply(value);
        });
    }

    private String lab(Value where, String lab) {
        if (LabDescription.find(lab).isEmpty()) {
            List<LabDescription> labs = LabDescription.ALL;
            throw mistake(
                    where,
                    "there is no lab " + lab + "; the labs are " + labs.get(0).name() + " to "
                            + labs.get(labs.size() - 1).name());
        }
        return lab;
    }

    private <T> Map<String, T> table(Value table, Function<Value, T> read) {
        if (!table.isMissing() && !table.node().isObject()) {
            throw mistake(table, table.key() + " must be a section: [" + String.join(".", table.path()) + "]");
        }
        Map<String, T> values = new LinkedHashMap<>();
        table.node().fieldNames().forEachRemaining(key -> values.put(key, read.apply(table.get(key))));
        return values;
    }

    private void keys(Value table, String... allowed) {
        table(table, value -> {
            if (!List.of(allowed).contains(value.key())) {
                throw mistake(
                        value,
                        value.key().equals("time-zone")
                                ? "time-zone must stand before the first section"
                                : "there is no rule " + value.key()
                                        + Names.suggestion(value.key(), Stream.of(allowed)));
            }
            return value;
        });
    }

    private IllegalArgumentException mistake(Value value, String message) {
        return new IllegalArgumentException(
                file + ":" + lineOf(value.path()) + ": " + UntrustedText.printable(message));
    }

    /** The parser keeps no positions. This finds the first line whose section and key have most of {@code path}. */
    private int lineOf(List<String> path) {
        List<String> lines = text.lines().toList();
        String wanted = String.join(".", path) + ".";
        String section = "";
        int corrections = 0;
        int bestLine = 1;
        int bestLength = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            String name = line.replaceFirst("[=\\]#].*", "")
                            .replaceAll("[\\[\"']", "")
                            .strip() + ".";
            if (line.startsWith("[")) {
                section = line.startsWith("[[") ? name + corrections++ + "." : name;
            }
            String found = line.startsWith("[") ? section : section + name;
            if (found.startsWith(wanted)) {
                return i + 1;
            } else if (wanted.startsWith(found) && found.length() > bestLength) {
                bestLine = i + 1;
                bestLength = found.length();
            }
        }
        return bestLine;
    }
}
