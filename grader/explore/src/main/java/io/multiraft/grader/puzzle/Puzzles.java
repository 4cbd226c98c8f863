// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import com.google.common.collect.Streams;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.explore.Harm;
import io.multiraft.grader.explore.InvalidRunException;
import io.multiraft.grader.explore.Line;
import io.multiraft.grader.explore.RunFile;
import io.multiraft.grader.explore.SystemKind;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The puzzles of a repository: the tables of all TOML files in {@link #FOLDER}. */
public final class Puzzles {
    public static final String FOLDER = "grader/puzzles";

    private static final List<String> LEVELS = List.of("easy", "medium", "hard");
    private static final List<String> KEYS = List.of(
            "patch", "rule", "harm", "setup", "level", "points", "graded-with", "fault", "hints", "lesson", "zh");

    private final Path home;
    private final Map<String, Puzzle> puzzles = new LinkedHashMap<>();

    /**
     * Reads the descriptions.
     *
     * @throws IllegalArgumentException if one is wrong
     */
    public Puzzles(Path home) {
        this.home = home;
        files(home).forEach(this::read);
    }

    /** The files with descriptions. They contain no code. */
    public static List<Path> files(Path home) {
        return FileAccess.filesIn(home.resolve(FOLDER)).stream()
                .filter(file -> file.toString().endsWith(".toml"))
                .filter(file -> !SolutionFiles.isLeftover(FileAccess.relativePath(home, file)))
                .toList();
    }

    private void read(Path file) {
        String path = FileAccess.relativePath(home, file);
        JsonNode tables;
        try {
            tables = new TomlMapper().readTree(TextFile.read(file));
        } catch (JsonProcessingException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw new IllegalArgumentException(Text.format("explore.invalid-toml", path, line, e.getOriginalMessage()));
        }
        for (var table : tables.properties()) {
            String name = table.getKey();
            try {
                if (!name.matches("[a-z0-9][a-z0-9-]{0,39}")
                        || !table.getValue().isObject()
                        || puzzles.containsKey(name)) {
                    throw new InvalidRunException(0, Text.of("explore.invalid-name"));
                }
                puzzles.put(name, parse(name, table.getValue(), file.getParent()));
            } catch (InvalidRunException e) {
                throw new IllegalArgumentException(Text.format("explore.invalid-puzzle", path, name, e.reason()));
            }
        }
    }

    private static Puzzle parse(String name, JsonNode table, Path folder) {
        Stream.of(table, table.path("zh"))
                .forEach(each -> each.fieldNames().forEachRemaining(key -> {
                    if (!oneOf(key, KEYS).equals(key)) {
                        throw new InvalidRunException(0, Text.of("explore.missing-key", oneOf(key, KEYS)));
                    }
                }));
        String rule = required(table, "rule");
        LabStep step = Line.choose(0, rule.split("\\.", 2)[0], LabStep.ALL, LabStep::name);
        RunFile setup = table.has("setup")
                ? new RunFile(required(table, "setup"))
                : RunFile.of(SystemKind.of(step.lab(), step.name()).orElse(SystemKind.RAFT));
        int level = LEVELS.indexOf(oneOf(table.path("level").asText("medium"), LEVELS)) + 1;
        String points = table.path("points").asText(Integer.toString(level));
        if (!points.matches("\\d{1,6}")) {
            throw new InvalidRunException(0, Text.of("explore.invalid-points"));
        }
        List<String> labs = LabDescription.ALL.stream()
                .map(LabDescription::name)
                .dropWhile(lab -> !lab.equals(setup.system().lab().name()))
                .toList();
        return new Puzzle(
                name,
                oneOf(rule, step.rules().keySet()),
                folder.resolve(required(table, "patch")).normalize(),
                setup,
                Line.choose(0, required(table, "harm"), List.of(Harm.values()), Harm::word),
                level,
                Integer.parseInt(points),
                Optional.ofNullable(table.get("graded-with")).map(lab -> oneOf(lab.asText(), labs)),
                table.has("zh")
                        ? Map.of(Language.ENGLISH, words(table), Language.CHINESE, words(table.get("zh")))
                        : Map.of(Language.ENGLISH, words(table)));
    }

    private static Puzzle.Words words(JsonNode table) {
        JsonNode hints = table.path("hints");
        return new Puzzle.Words(
                required(table, "fault"),
                (hints.isTextual() ? Stream.of(hints) : Streams.stream(hints))
                        .map(JsonNode::asText)
                        .toList(),
                required(table, "lesson"));
    }

    private static String oneOf(String word, Collection<String> words) {
        return Line.choose(0, word, words, each -> each);
    }

    private static String required(JsonNode table, String key) {
        if (table.path(key).asText().isBlank()) {
            throw new InvalidRunException(0, Text.of("explore.missing-key", key));
        }
        return table.get(key).asText().strip();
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
