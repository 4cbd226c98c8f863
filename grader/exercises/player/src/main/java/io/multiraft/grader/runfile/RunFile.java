// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.course.TestNames;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A run as text: a header that says where it starts, and then one action in each line. Immutable. */
public final class RunFile {
    public static final String EXTENSION = ".run";
    public static final int MAX_SERVERS = 7;
    public static final int MAX_ACTIONS = 1_000;
    public static final int MAX_CHARACTERS = 100_000;
    /** No encoding needs more. */
    public static final int MAX_BYTES = 4 * MAX_CHARACTERS;

    /** One run of a test. */
    public record SeededTest(String name, long seed) {}

    private final List<String> lines;
    private final Map<Verb, Line> header = new EnumMap<>(Verb.class);
    private final List<Line> actions = new ArrayList<>();
    private final SystemKind system;

    /**
     * Reads a run.
     *
     * @throws InvalidRunException if it is too long, or if a line is wrong
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public RunFile(String text) {
        if (text.stripTrailing().length() > MAX_CHARACTERS) {
            throw tooLong(0);
        }
        lines = text.stripTrailing().lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Line.parse(i + 1, lines.get(i)).ifPresent(this::add);
        }
        system = header(Verb.SYSTEM)
                .map(line ->
                        Line.choose(line.number(), line.argument(0), List.of(SystemKind.values()), SystemKind::word))
                .orElse(SystemKind.RAFT);
    }

    /**
     * Reads a file. The encoding of its comments does not matter.
     *
     * @throws InvalidRunException if it is no valid run
     */
    public static RunFile read(Path file) {
        if (file.toFile().length() > MAX_BYTES) {
            throw tooLong(0);
        }
        TextFile content = TextFile.decode(FileAccess.readBytes(file));
        if (content.isBinary()) {
            throw new InvalidRunException(0, Text.of("explore.not-text"));
        }
        return new RunFile(content.text());
    }

    /** A run of a new system of the usual size. */
    public static RunFile of(SystemKind system) {
        return of(system, system.defaultServers(), false);
    }

    /** A run of a new system. Sharded systems need a configuration before they do anything. */
    public static RunFile of(SystemKind system, int servers, boolean snapshots) {
        return new RunFile("system " + system.word() + " " + servers + (snapshots ? "\nsnapshots" : "")
                + (system.isSharded() ? "\njoin " + SystemKind.ADMIN + " 1 2\nrun 1000" : ""));
    }

    /** A run without actions that begins after this event of a randomized run. */
    public static RunFile fromEvent(long event) {
        return new RunFile("from " + event);
    }

    /** The same for the run of any test with a seed. */
    public static RunFile fromEvent(long event, SeededTest test) {
        return new RunFile("from " + event + " " + test.name + " " + test.seed);
    }

    /** This run, but after another event of its test. */
    public RunFile startingAfter(long event) {
        return startingLike(seededTest().map(test -> fromEvent(event, test)).orElseGet(() -> fromEvent(event)));
    }

    /** An answer without actions. */
    public static RunFile ofPuzzle(String name) {
        return new RunFile("puzzle " + name);
    }

    private static InvalidRunException tooLong(int line) {
        return new InvalidRunException(line, Text.of("explore.too-long", MAX_ACTIONS, MAX_CHARACTERS));
    }

    private void add(Line line) {
        if (line.verb().isHeader()) {
            boolean isInPlace = line.verb() == Verb.SNAPSHOTS ? header.containsKey(Verb.SYSTEM) : header.isEmpty();
            if (!isInPlace || !actions.isEmpty()) {
                throw new InvalidRunException(line.number(), Text.of("explore.misplaced-header"));
            }
            header.put(line.verb(), line);
        } else if (actions.size() == MAX_ACTIONS) {
            throw tooLong(line.number());
        } else {
            actions.add(line);
        }
    }

    private Optional<Line> header(Verb verb) {
        return Optional.ofNullable(header.get(verb));
    }

    /** The actions and comments of this run, with the header of {@code start}, which has only one line. */
    public RunFile startingLike(RunFile start) {
        List<String> changed = new ArrayList<>(lines);
        header.values().forEach(line -> changed.set(line.number() - 1, ""));
        if (header.isEmpty()) {
            changed.add(0, "");
        }
        changed.set(header.values().stream().mapToInt(Line::number).min().orElse(1) - 1, start.lines.get(0));
        return new RunFile(String.join("\n", changed));
    }

    public SystemKind system() {
        return system;
    }

    public int servers() {
        return header(Verb.SYSTEM)
                .flatMap(line -> line.optional(1))
                .map(Integer::valueOf)
                .orElse(system.defaultServers());
    }

    /** Whether the servers compact their logs after a few entries. */
    public boolean hasSnapshots() {
        return header.containsKey(Verb.SNAPSHOTS);
    }

    /** The line that names the puzzle which this run answers. */
    public Optional<Line> puzzle() {
        return header(Verb.PUZZLE);
    }

    /** The event of a randomized run after which this run begins. */
    public Optional<Long> firstEvent() {
        return header(Verb.FROM).map(line -> Long.valueOf(line.argument(0)));
    }

    /** The test whose run this one continues; empty if there is none, or if a schedule file names it. */
    public Optional<SeededTest> seededTest() {
        Line from = header.get(Verb.FROM);
        if (from == null || from.optional(2).isEmpty()) {
            return Optional.empty();
        }
        String name = from.text().split(" ", -1)[2]; // as it was written, because arguments are in lower case
        return Optional.of(new SeededTest(TestNames.current(name), new BigInteger(from.argument(2)).longValue()));
    }

    public List<Line> actions() {
        return Collections.unmodifiableList(actions);
    }

    /** Whether both runs do the same. Their comments do not matter. */
    public boolean isSameAs(RunFile other) {
        return system == other.system
                && servers() == other.servers()
                && hasSnapshots() == other.hasSnapshots()
                && firstEvent().equals(other.firstEvent())
                && hasActionsOf(other);
    }

    public boolean hasActionsOf(RunFile other) {
        Function<Line, Object> meaning = line -> List.of(line.verb(), line.arguments());
        return actions.stream()
                .map(meaning)
                .toList()
                .equals(other.actions.stream().map(meaning).toList());
    }

    /** This run up to, but without, the action that follows the first {@code count} ones. */
    public RunFile first(int count) {
        return count >= actions.size()
                ? this
                : new RunFile(
                        String.join("\n", lines.subList(0, actions.get(count).number() - 1)));
    }

    /** This run with one more line. */
    public RunFile with(String line) {
        return new RunFile(text() + line);
    }

    /** The content of the file, with all comments. */
    @JsonValue
    public String text() {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RunFile run && lines.equals(run.lines);
    }

    @Override
    public int hashCode() {
        return lines.hashCode();
    }
}
