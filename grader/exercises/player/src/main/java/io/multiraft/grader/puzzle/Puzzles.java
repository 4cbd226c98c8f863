// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import com.google.common.collect.Streams;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.CourseFile;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.TomlValue;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.runfile.Harm;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The puzzles of a repository: the tables of all TOML files in {@link #FOLDER}. */
public final class Puzzles {
    public static final String FOLDER = CourseFile.PUZZLES;

    private static final List<String> LEVELS = List.of("easy", "medium", "hard");
    private static final List<String> KEYS = List.of(
            "patch",
            "rule",
            "harm",
            "setup",
            "level",
            "points",
            "graded-with",
            "fault",
            "hints",
            "lesson",
            "zh",
            "controls");
    private static final List<String> CONTROLS = List.of(
            "propose",
            "put",
            "append",
            "get",
            "delete",
            "txn",
            "join",
            "leave",
            "move",
            "query",
            "deliver",
            "drop",
            "duplicate",
            "hold",
            "crash",
            "partition",
            "run",
            "election",
            "heartbeat",
            "attempt",
            "poll",
            "sweep");

    private static final List<String> TRANSLATED_KEYS = List.of("fault", "hints", "lesson");

    /** Unless the course sets a limit, an answer may be this many times as long as the instructor's. */
    private static final int MAX_LENGTH_FACTOR = 2;

    private final Path home;
    private final Course course;
    private final List<Text> warnings = new ArrayList<>();
    private final Map<String, Puzzle> puzzles = new LinkedHashMap<>();

    /**
     * Reads the descriptions.
     *
     * @throws IllegalArgumentException if one is wrong
     */
    public Puzzles(Path home) {
        this.home = home;
        this.course = Course.of(home);
        CourseFile.puzzleFiles(home).forEach(this::read);
    }

    /** The keys that have no effect where they stand. Stored tables may have them, so they are no errors. */
    public List<Text> warnings() {
        return List.copyOf(warnings);
    }

    private void read(Path file) {
        String path = FileAccess.relativePath(home, file);
        JsonNode tables = TomlValue.read(file, path).node();
        for (var table : tables.properties()) {
            String name = table.getKey();
            try {
                if (!name.matches("[a-z0-9][a-z0-9-]{0,39}")
                        || !table.getValue().isObject()
                        || puzzles.containsKey(name)) {
                    throw new InvalidRunException(0, Text.of("explore.invalid-name"));
                }
                puzzles.put(name, parse(name, table.getValue(), file.getParent()));
                for (Map.Entry<String, JsonNode> translated :
                        table.getValue().path("zh").properties()) {
                    if (!TRANSLATED_KEYS.contains(translated.getKey())) {
                        warnings.add(Text.of("explore.key-in-translation", path, translated.getKey(), name));
                    }
                }
            } catch (InvalidRunException e) {
                throw new IllegalArgumentException(Text.format("explore.invalid-puzzle", path, name, e.reason()));
            }
        }
    }

    private Puzzle parse(String name, JsonNode table, Path folder) {
        Stream.of(table, table.path("zh"))
                .forEach(each -> each.propertyNames().forEach(key -> {
                    if (!oneOf(key, KEYS).equals(key)) {
                        throw new InvalidRunException(0, Text.of("explore.missing-key", oneOf(key, KEYS)));
                    }
                }));
        String rule = required(table, "rule");
        LabStep step = Line.choose(0, rule.split("\\.", 2)[0], LabStep.ALL, LabStep::name);
        RunFile setup = table.has("setup")
                ? new RunFile(required(table, "setup"))
                : RunFile.of(SystemKind.of(step.lab(), step.name()).orElse(SystemKind.RAFT));
        int level = LEVELS.indexOf(oneOf(table.path("level").asString("medium"), LEVELS)) + 1;
        String points = table.path("points").asString(Integer.toString(level));
        if (!points.matches("\\d{1,6}")) {
            throw new InvalidRunException(0, Text.of("explore.invalid-points"));
        }
        List<String> labs = LabDescription.ALL.stream()
                .map(LabDescription::name)
                .dropWhile(lab -> !lab.equals(setup.system().lab().name()))
                .toList();
        Puzzle.Scoring scoring = scoring(
                name,
                labs.get(0),
                Optional.ofNullable(table.get("graded-with")).map(lab -> oneOf(lab.asString(""), labs)));
        return new Puzzle(
                name,
                oneOf(rule, step.rules()),
                locate(folder.resolve(required(table, "patch")).normalize()),
                setup,
                Line.choose(0, required(table, "harm"), List.of(Harm.values()), Harm::word),
                texts(table.path("controls")).stream()
                        .map(word -> oneOf(word, CONTROLS))
                        .toList(),
                level,
                course.leavesOutUnassignedWork() && scoring.assignment().isEmpty()
                        ? 0
                        : pointsInCourse(name, Integer.parseInt(points)),
                scoring,
                table.has("zh")
                        ? Map.of(Language.ENGLISH, words(table), Language.CHINESE, words(table.get("zh")))
                        : Map.of(Language.ENGLISH, words(table)));
    }

    /** A stored table may name the patch {@code grader/LAB/src/test/KIND/ID} as {@code grader/src/test/KIND/LAB/ID}. */
    private static Path locate(Path patch) {
        Path inModule = Path.of(patch.toString()
                .replace(File.separatorChar, '/')
                .replaceFirst("grader/(src/test/\\w+)/(\\w+)(/[^/]+)$", "grader/$2/$1$3"));
        return !Files.exists(patch) && Files.exists(inModule) ? inModule : patch;
    }

    private int pointsInCourse(String name, int usualPoints) {
        TomlValue points = course.file().get("points").get(name);
        return points.isMissing() ? usualPoints : points.wholeNumber(0);
    }

    /** The course file decides. If it does not list the puzzle, {@code gradedWith} does. */
    private Puzzle.Scoring scoring(String name, String ownLab, Optional<String> gradedWith) {
        Optional<Assignment> listed = course.assignmentOf(name);
        Optional<Assignment> assignment = listed.isPresent() ? listed : gradedWith.flatMap(this::assignmentFor);
        return new Puzzle.Scoring(
                assignment.map(Assignment::name),
                listed.isPresent() ? ownLab : gradedWith.orElse(ownLab),
                gradedWith,
                course.isBonus(name),
                maxActions(name, listed.isPresent()));
    }

    /** The assignment that has the name of {@code lab}, or else the last one with a step of it. */
    private Optional<Assignment> assignmentFor(String lab) {
        Optional<Assignment> named = course.find(lab);
        if (named.isPresent()) {
            return named;
        }
        return Streams.findLast(
                course.assignments().stream().filter(each -> each.labs().contains(lab)));
    }

    private OptionalInt maxActions(String name, boolean isListed) {
        TomlValue limit = course.file().get("max-actions").get(name);
        Path answer = home.resolve(Puzzle.referenceAnswerPath(name));
        if (!limit.isMissing()) {
            return OptionalInt.of(limit.wholeNumber(1));
        } else if (isListed && !Files.exists(answer)) {
            throw new InvalidRunException(
                    0, Text.of("explore.no-limit", Puzzle.referenceAnswerPath(name), Course.PATH));
        }
        return isListed
                ? OptionalInt.of(
                        MAX_LENGTH_FACTOR * RunFile.read(answer).actions().size())
                : OptionalInt.empty();
    }

    private static Puzzle.Words words(JsonNode table) {
        return new Puzzle.Words(required(table, "fault"), texts(table.path("hints")), required(table, "lesson"));
    }

    /** A single text counts as a list. */
    private static List<String> texts(JsonNode list) {
        return (list.isString() ? Stream.of(list) : Streams.stream(list))
                .map(text -> text.asString(""))
                .toList();
    }

    private static String oneOf(String word, Collection<String> words) {
        return Line.choose(0, word, words, each -> each);
    }

    private static String required(JsonNode table, String key) {
        if (table.path(key).asString("").isBlank()) {
            throw new InvalidRunException(0, Text.of("explore.missing-key", key));
        }
        return table.get(key).asString("").strip();
    }

    /** The puzzles of the labs that the repository has, by lab, and then from easy to hard. */
    public List<Puzzle> all() {
        return puzzles.values().stream()
                .filter(puzzle -> Files.isDirectory(
                        home.resolve(Layer.firstOf(puzzle.lab()).module())))
                .sorted(Comparator.comparing(Puzzle::lab).thenComparing(Puzzle::level))
                .toList();
    }

    /**
     * The puzzle with this name.
     *
     * @throws InvalidRunException if there is none
     */
    public Puzzle named(String name) {
        return Line.choose(0, name, all(), Puzzle::name);
    }

    /** The instructor's answers. */
    public List<RunFile> answers() {
        return all().stream()
                .map(puzzle -> home.resolve(puzzle.referenceAnswerPath()))
                .filter(Files::exists)
                .map(RunFile::read)
                .toList();
    }

    /** The puzzle that the header of {@code run} names, if it names one. */
    public Optional<Puzzle> answeredBy(RunFile run) {
        return run.puzzle()
                .map(line -> Line.choose(line.number(), line.arguments().get(0), all(), Puzzle::name));
    }
}
