// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.classroom.table.GradingRules.Extension;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.TomlValue;
import io.multiraft.grader.files.Json;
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

    private final TomlValue root;
    private final List<String> assignments;
    private Optional<ZoneId> timeZone = Optional.empty();

    RulesFile(Path file, List<String> assignments) {
        this.root = TomlValue.read(file, file.toString());
        this.assignments = assignments;
    }

    GradingRules rules() {
        keys(
                root,
                "weights",
                "late",
                "time-zone",
                "deadlines",
                "extensions",
                "counting-attempt",
                "attempts",
                "days-late",
                "excused",
                "corrections");
        timeZone = Optional.of(root.get("time-zone"))
                .filter(value -> !value.isMissing())
                .map(value -> zone(value, value.string()));
        Map<String, Double> weights = byLab(root.get("weights"), this::amount);
        if (!weights.isEmpty() && weights.values().stream().allMatch(weight -> weight == 0)) {
            throw root.get("weights").mistake("all weights are 0; at least one lab must count");
        }
        for (TomlValue entry : root.get("attempts").entries()) {
            if (Semester.isHunt(entry.key())) {
                throw entry.mistake("a bug hunt has no attempts; remove " + entry.key() + " from attempts");
            }
        }
        for (String section : List.of("deadlines", "extensions", "days-late")) {
            for (TomlValue entry : root.get(section).entries()) {
                if (entry.key().endsWith(MarkSheets.SUFFIX)) {
                    throw entry.mistake("a bug hunt cannot be late; remove " + entry.key() + " from " + section);
                }
            }
        }
        return new GradingRules(
                weights,
                late(root.get("late")),
                timeZone,
                byLab(root.get("deadlines"), this::time),
                byLab(root.get("extensions"), lab -> table(lab, this::extension)),
                byLab(root.get("counting-attempt"), this::isBest),
                byLab(root.get("attempts"), lab -> table(lab, this::attempt)),
                byLab(root.get("days-late"), lab -> table(lab, this::daysByUpload)),
                byLab(root.get("excused"), lab -> table(lab, this::reason)),
                corrections(root.get("corrections")));
    }

    /** How the file must write {@code name} as a key. */
    static String key(String name) {
        return name.matches("[\\w-]+") ? name : Json.toSingleLine(name);
    }

    private boolean isBest(TomlValue value) {
        if (!List.of("best", "last").contains(value.string())) {
            throw value.mistake(value.key() + " must be \"best\" or \"last\"");
        }
        return value.string().equals("best");
    }

    /** A hash without quotes could be read as a number, and lose its leading zeros. */
    private String attempt(TomlValue value) {
        if (!value.node().isString() || value.string().isBlank()) {
            throw value.mistake(
                    "name a commit, a tag or an upload in quotes, for example: " + value.key() + " = \"3f2a9c1\"");
        }
        return value.string().strip();
    }

    private Map<String, Double> daysByUpload(TomlValue value) {
        return value.node().isObject() ? table(value, this::amount) : Map.of(GradingRules.ANY_UPLOAD, amount(value));
    }

    private LateRule late(TomlValue late) {
        keys(late, "percent-per-day", "free-days", "max-days", "canvas-deducts");
        TomlValue canvas = late.get("canvas-deducts");
        if (!canvas.isMissing() && !canvas.node().isBoolean()) {
            throw canvas.mistake("canvas-deducts must be true or false, without quotes");
        }
        Function<String, Double> amount = key -> late.get(key).isMissing() ? null : amount(late.get(key));
        Double percent = amount.apply("percent-per-day");
        if (percent != null && percent > 100) {
            throw late.get("percent-per-day").mistake("percent-per-day must be at most 100");
        }
        return new LateRule(
                percent,
                Objects.requireNonNullElse(amount.apply("free-days"), 0.0),
                amount.apply("max-days"),
                canvas.isMissing() ? null : canvas.node().asBoolean(),
                /* needsConsent= */ false);
    }

    private List<Correction> corrections(TomlValue all) {
        if (!all.isMissing() && !all.node().isArray()) {
            throw all.mistake("each correction must begin with the line [[corrections]], with two brackets");
        }
        List<Correction> corrections = new ArrayList<>();
        for (TomlValue correction : all.items()) {
            keys(correction, "student", "submission", "assignment", "lab", "points", "percent", "why", "feedback");
            String labKey = eitherKey(correction, "assignment", "lab");
            String studentKey = eitherKey(correction, "student", "submission");
            boolean hasPercent = !correction.get("percent").isMissing();
            if (hasPercent == !correction.get("points").isMissing()) {
                throw correction.mistake(
                        "this correction needs either a line such as percent = 80, which sets the grade, or one such as points = 5, which adds to it");
            }
            corrections.add(new Correction(
                    required(correction, studentKey, "ID"),
                    lab(correction.get(labKey), required(correction, labKey, "lab1")),
                    hasPercent ? 0 : number(correction.get("points")),
                    hasPercent ? amount(correction.get("percent")) : null,
                    required(correction, "why", "the reason"),
                    correction.get("feedback").string().strip()));
        }
        return corrections;
    }

    /** The one of two synonyms that the correction uses; the second if it has neither. */
    private static String eitherKey(TomlValue correction, String first, String second) {
        if (!correction.get(first).isMissing() && !correction.get(second).isMissing()) {
            throw correction.mistake("this correction has both " + first + " and " + second + "; keep one of them");
        }
        return correction.get(first).isMissing() ? second : first;
    }

    private static String required(TomlValue correction, String key, String example) {
        if (correction.get(key).string().isBlank()) {
            throw correction.mistake(
                    "this correction has no " + key + "; add a line such as: " + key + " = \"" + example + "\"");
        }
        return correction.get(key).string();
    }

    private String reason(TomlValue value) {
        if (!value.node().isString() || value.string().isBlank()) {
            throw value.mistake("give the reason in quotes, for example: " + value.key() + " = \"ill\"");
        }
        return value.string();
    }

    private Extension extension(TomlValue value) {
        return value.node().isNumber() ? new Extension(null, amount(value)) : new Extension(time(value), 0);
    }

    /** A date without a time means the end of the day, and a time without seconds the end of the minute. */
    private ZonedDateTime time(TomlValue value) {
        Matcher time = TIME.matcher(value.string().strip());
        if (!time.matches()) {
            throw value.mistake(value.key() + " must be a time such as \"2027-03-01 23:59 Asia/Shanghai\"");
        }
        ZoneId zone = time.group(5).isEmpty()
                ? timeZone.orElseThrow(() -> value.mistake(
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
            throw value.mistake("there is no such date or time: " + value.string());
        }
    }

    private ZoneId zone(TomlValue value, String name) {
        try {
            return name.equals("AoE") ? ZoneOffset.ofHours(-12) : ZoneId.of(name);
        } catch (DateTimeException e) {
            throw value.mistake("there is no time zone " + name
                    + "; use a name such as Asia/Shanghai, or an offset such as +08:00");
        }
    }

    private double number(TomlValue value) {
        String number = value.node().isNumber()
                ? Double.toString(value.node().numberValue().doubleValue())
                : value.string().strip();
        if (!number.matches("[+-]?\\d+(\\.\\d+)?(E-?\\d)?")) {
            throw value.mistake(value.key() + " must be a number, such as 2 or 1.5");
        }
        return Double.parseDouble(number);
    }

    private double amount(TomlValue value) {
        if (number(value) < 0) {
            throw value.mistake(value.key() + " must not be negative");
        }
        return number(value);
    }

    private <T> Map<String, T> byLab(TomlValue table, Function<TomlValue, T> read) {
        return table(table, value -> {
            lab(value, value.key());
            return read.apply(value);
        });
    }

    private String lab(TomlValue where, String name) {
        String lab = Semester.assignmentOf(name);
        if (LabDescription.find(lab).isPresent()
                || assignments.contains(lab)
                || LabStep.namesOf(LabStep.ALL).contains(lab)) {
            return name;
        } else if (!assignments.isEmpty()) {
            throw where.mistake(Course.noSuchAssignment(lab, assignments));
        }
        List<LabDescription> labs = LabDescription.ALL;
        throw where.mistake("there is no lab " + lab + "; the labs are "
                + labs.get(0).name() + " to " + labs.getLast().name());
    }

    private <T> Map<String, T> table(TomlValue table, Function<TomlValue, T> read) {
        Map<String, T> values = new LinkedHashMap<>();
        table.entries().forEach(entry -> values.put(entry.key(), read.apply(entry)));
        return values;
    }

    private void keys(TomlValue table, String... allowed) {
        for (TomlValue value : table.entries()) {
            if (!List.of(allowed).contains(value.key())) {
                String unknown = "there is no rule " + value.key() + Names.suggestion(value.key(), Stream.of(allowed));
                throw value.mistake(
                        value.key().equals("time-zone") ? "time-zone must stand before the first section" : unknown);
            }
        }
    }
}
