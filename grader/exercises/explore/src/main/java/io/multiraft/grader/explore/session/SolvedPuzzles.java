// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.google.common.hash.Hashing;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.puzzle.Answer;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleCode;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Knows which saved answers solve their puzzles. It remembers verdicts, because playing an answer takes a second. */
public record SolvedPuzzles(Path home, PuzzleCode code, Player player) {
    private static final String FOLDER = ".lab/puzzles";

    public boolean contains(Puzzle puzzle) {
        Path answer = home.resolve(puzzle.answerPath());
        try {
            return Files.isRegularFile(answer) && solves(puzzle, RunFile.read(answer));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            return false; // opening the puzzle says what is wrong
        }
    }

    /**
     * Whether {@code run} counts as an answer.
     *
     * @throws IllegalArgumentException if that cannot be found out
     */
    boolean solves(Puzzle puzzle, RunFile run) {
        String inputs = new PuzzleGrading(home, List.of(puzzle)).version() + run.text();
        Path verdict = home.resolve(FOLDER)
                .resolve(Hashing.sha256().hashUnencodedChars(inputs).toString());
        if (!Files.exists(verdict)) {
            Answer answer = Answer.of(puzzle, run, code, player);
            if (answer.wasInterrupted()) {
                throw new IllegalArgumentException(Text.format("explore.process-ended"));
            }
            FileAccess.writeDurably(verdict, Boolean.toString(answer.counts()));
        }
        return Boolean.parseBoolean(TextFile.read(verdict));
    }
}
