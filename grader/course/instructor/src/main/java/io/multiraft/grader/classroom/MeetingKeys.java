// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.Baseline;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.submission.FileNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The folder {@code keys} of a hunt: the planted bugs, their pages, and what the bugs and the marks were made from. */
public record MeetingKeys(GradedAssignment lab) {
    /** Each student gets a bug for each of these. */
    public enum Try {
        FIRST,
        SPARE;

        /** The name in paths and messages. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of a search.
     *
     * @param code hash of the submission
     * @param seed hash of the seed; null in a key of the format without seeds
     * @param minutes the time limit for each step; 0 if the grader has failed, so that the next command tries again
     * @param bug null if there is a {@code problem}
     */
    public record Key(String code, String seed, int minutes, PlantedBug bug, String problem) {
        Key with(PlantedBug other) {
            return new Key(code, seed, minutes, other, problem);
        }
    }

    /** The hashes of the code and of the seed that counted when a student got these {@code points}. */
    record Marked(Map<String, Double> points, String code, String seed) {}

    public Path folder() {
        return lab.store().huntFolder().resolve("keys");
    }

    /** The page that the assistant prints. */
    public Path page(String student, Try attempt) {
        return file(student, attempt + ".html");
    }

    /** The pages of the whole class as one file. */
    public Path allPages() {
        return lab.store().huntFolder().resolve(MarkSheets.ALL_KEYS);
    }

    /** The code with the bug. */
    Path copy(String student, Try attempt) {
        return lab.store().huntFolder().resolve(attempt.toString()).resolve(FileNames.portable(student));
    }

    private Path file(String student, String ending) {
        return folder().resolve(FileNames.portable(student) + "-" + ending);
    }

    public Optional<Key> read(String student, Try attempt) {
        Optional<Key> key = JsonFiles.read(file(student, attempt + ".json"), Key.class);
        PlantedBug bug = key.map(Key::bug).orElse(null);
        if (bug == null || bug.baseline() == null) {
            return key;
        }
        return JsonFiles.read(baselineFile(student, attempt), Baseline.class)
                .filter(baseline -> baseline.runs().equals(bug.baseline().runs()))
                .map(baseline -> key.get().with(bug.with(baseline)))
                .or(() -> key);
    }

    void write(String student, Try attempt, Key key) {
        JsonFiles.write(file(student, attempt + ".json"), key);
        FileAccess.runUnchecked(() -> Files.deleteIfExists(baselineFile(student, attempt)));
    }

    /** In the format with two files, the key has only the runs of its baseline, and this file has all of it. */
    private Path baselineFile(String student, Try attempt) {
        return file(student, attempt + "-tests.json");
    }

    /** The keys of {@code student} that have a bug. */
    public Map<Try, Key> planted(String student) {
        Map<Try, Key> all = new EnumMap<>(Try.class);
        for (Try attempt : Try.values()) {
            read(student, attempt).filter(key -> key.bug() != null).ifPresent(key -> all.put(attempt, key));
        }
        return all;
    }

    /** The tries of {@code student} for which this grader has not shown that the original code ends the hunt. */
    public Set<Try> unchecked(String student) {
        return Maps.filterValues(planted(student), key -> !key.bug().fitsThisGrader())
                .keySet();
    }

    /** Identifies today's seed. Assistants get the keys, so these do not contain the seed itself. */
    String seed() {
        return Revision.nameOf("seed " + lab.options().seed());
    }

    /** Why {@code key} does not fit the attempt that counts; {@code choice} is null if there is no such attempt. */
    public Optional<String> changeSince(Key key, Choice choice) {
        Optional<String> change = changeSince(key.code(), key.seed(), choice);
        if (change.isPresent() || key.bug() == null) {
            return change;
        }
        Scoring scoring = choice.result().map(lab.store()::scoringOf).orElse(Scoring.UNKNOWN);
        boolean hasLeft = !scoring.equals(Scoring.UNKNOWN)
                && !scoring.parts().containsKey(key.bug().step());
        return hasLeft ? Optional.of("the step of the bug is no longer a part of the assignment") : Optional.empty();
    }

    private Optional<String> changeSince(String code, String seed, Choice choice) {
        if (!code.equals(codeOf(choice))) {
            return Optional.of("other code counts now");
        }
        return seed == null || seed.equals(seed()) ? Optional.empty() : Optional.of("the seed has changed");
    }

    private static String codeOf(Choice choice) {
        return choice == null
                ? ""
                : choice.attempt().graded().map(Revision::code).orElse("");
    }

    /** What has changed since a bug was planted for {@code student}. */
    public Optional<String> changeSincePreparation(String student, Choice choice) {
        return planted(student).values().stream()
                .flatMap(key -> changeSince(key, choice).stream())
                .findFirst();
    }

    /** What has changed since the meeting in which {@code student} got these {@code points}. */
    public Optional<String> changeSinceMarks(String student, Map<String, Double> points, Choice choice) {
        return changeSincePreparation(student, choice)
                .or(() -> marked(student, points).flatMap(marked -> changeSince(marked.code(), marked.seed(), choice)));
    }

    private Optional<Marked> marked(String student, Map<String, Double> points) {
        return JsonFiles.read(file(student, "marked.json"), Marked.class)
                .filter(marked -> marked.points().equals(points));
    }

    /**
     * Stores what the marks and the keys of {@code student} belong to, where this is not stored yet. Assistants enter
     * marks without a command, so each command calls this before it changes the code or the seed that counts.
     *
     * @param points empty if the student has no marks
     */
    public void remember(String student, Map<String, Double> points, Choice choice) {
        if (points.isEmpty()) {
            FileAccess.runUnchecked(() -> Files.deleteIfExists(file(student, "marked.json")));
        } else if (marked(student, points).isEmpty()) {
            JsonFiles.write(file(student, "marked.json"), new Marked(points, codeOf(choice), seed()));
        }
        for (Try attempt : Try.values()) {
            Key key = read(student, attempt).orElse(null);
            if (key != null && key.seed() == null) {
                write(student, attempt, new Key(key.code(), seed(), key.minutes(), key.bug(), key.problem()));
            }
        }
    }

    /** Where {@link #withdraw} puts the files. */
    public Path replaced() {
        return lab.store().huntFolder().resolve("replaced");
    }

    /** Moves the key, the page and the copy of one try aside. A meeting may already have used them. */
    public void withdraw(String student, Try attempt) {
        String prefix = FileNames.portable(student) + "-" + attempt + "-";
        int number = 1;
        while (Files.exists(replaced().resolve(prefix + number))) {
            number++;
        }
        Path target = replaced().resolve(prefix + number);
        FileAccess.runUnchecked(() -> {
            Files.createDirectories(target);
            Files.deleteIfExists(allPages());
            for (Path path : List.of(
                    copy(student, attempt),
                    page(student, attempt),
                    baselineFile(student, attempt),
                    file(student, attempt + ".json"))) {
                if (Files.exists(path)) {
                    FileAccess.move(path, target.resolve(path.getFileName()));
                }
            }
        });
    }
}
