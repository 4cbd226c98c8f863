// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.collect.Maps;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the answers to puzzles among the files of a submission. Platforms and students may have renamed them. */
final class AnswerFinder {
    private static final int MAX_REMARKS = 3;

    private final Map<String, byte[]> runs;
    private final Map<String, byte[]> answers = new TreeMap<>();

    /** Of several answers to a puzzle, prefers that in the repository {@code root}, from which the code was taken. */
    AnswerFinder(SortedMap<String, byte[]> submitted, List<Puzzle> puzzles, String root) {
        // a clone of this project has the instructor's answers, and the runs of its own tests
        runs = Maps.filterKeys(
                submitted,
                path -> path.endsWith(RunFile.EXTENSION)
                        && !path.matches("(?s)(.*/)?(grader/puzzles/answers|src/test)/.*"));
        List<String> names = puzzles.stream().map(Puzzle::name).toList();
        Map<String, List<String>> byPuzzle =
                runs.keySet().stream().collect(Collectors.groupingBy(path -> puzzleOf(path, names)));
        for (Puzzle puzzle : puzzles) {
            if (byPuzzle.containsKey(puzzle.name())) {
                String path = Collections.min(byPuzzle.get(puzzle.name()), preferredFirst(puzzle, root));
                answers.put(puzzle.answerPath(), runs.get(path));
            }
        }
    }

    private static Comparator<String> preferredFirst(Puzzle puzzle, String root) {
        Comparator<String> inUsualPlace = Comparator.comparing(path -> !path.equals(root + puzzle.answerPath()));
        Comparator<String> outsideBackups = Comparator.comparing(path -> PackageFinder.isBackup(folderOf(path)));
        Comparator<String> withUsualName =
                Comparator.comparing(path -> !baseName(path).equals(puzzle.name()));
        return inUsualPlace.thenComparing(outsideBackups).thenComparing(withUsualName);
    }

    private static String folderOf(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    /** The exact name of the file decides, then its first line, and then a part of its name. */
    private String puzzleOf(String path, List<String> names) {
        String name = baseName(path).toLowerCase(Locale.ROOT).replaceAll("[_ ]", "-");
        if (names.contains(name)) {
            return name;
        }
        Optional<String> inFirstLine = puzzleIn(runs.get(path));
        if (inFirstLine.isPresent()) {
            return inFirstLine.get();
        }
        return names.stream()
                .filter(name::contains)
                .max(Comparator.comparing(String::length))
                .orElse("");
    }

    /** The puzzle that the first line of {@code run} names. */
    static Optional<String> puzzleIn(byte[] run) {
        try {
            return new RunFile(TextFile.decode(run).text())
                    .puzzle()
                    .map(line -> line.arguments().get(0).toLowerCase(Locale.ROOT));
        } catch (InvalidRunException e) {
            return Optional.empty();
        }
    }

    private static String baseName(String path) {
        return path.substring(path.lastIndexOf('/') + 1, path.length() - RunFile.EXTENSION.length());
    }

    /** The answers by their paths in a repository. */
    Map<String, byte[]> answers() {
        return answers;
    }

    /** Names the first few runs that are not used. */
    List<Text> remarks() {
        return runs.keySet().stream()
                .filter(path -> answers.values().stream().noneMatch(answer -> Arrays.equals(answer, runs.get(path))))
                .limit(MAX_REMARKS)
                .map(path -> Text.of("feedback.run-not-used", UntrustedText.printable(path)))
                .toList();
    }
}
