// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import io.multiraft.grader.explore.session.SavedRun.Content;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides whether a run may replace the content of its file: only a solution replaces the solution of a puzzle. */
record RunSaving(Path home, SolvedPuzzles solved, Supplier<Puzzles> puzzles) {

    /** Never fails: a file that cannot be read or judged is not known to have the run. */
    SavedRun inspect(OpenRun open) {
        String name = open.isUnnamed() ? null : nameOf(open.file());
        try {
            return new SavedRun(name, contentOf(open), gradedFileOf(open).orElse(null));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            return new SavedRun(name, Content.OTHER, null);
        }
    }

    /** Empty unless {@code open} answers a puzzle, and is saved where the grader does not look. */
    private Optional<String> gradedFileOf(OpenRun open) {
        return open.run()
                .puzzle()
                .flatMap(line -> puzzles.get().answeredBy(open.run()))
                .map(puzzle -> home.resolve(puzzle.answerPath()))
                .filter(graded -> !graded.equals(open.file()) && !isSameFile(graded, open.file()))
                .map(this::nameOf);
    }

    private Content contentOf(OpenRun open) {
        Optional<RunFile> stored = SavedRun.read(open);
        if (stored.filter(open.run()::isSameAs).isPresent()) {
            return Content.THIS_RUN;
        }
        return stored.filter(run -> solves(open, run)).isPresent() ? Content.OTHER_SOLUTION : Content.OTHER;
    }

    /**
     * Writes {@code open}.
     *
     * @throws IllegalArgumentException if it must not or cannot be written; then nothing has changed
     */
    RunWriter.Result save(OpenRun open) {
        if (contentOf(open) == Content.OTHER_SOLUTION && !solves(open, open.run())) {
            throw new IllegalArgumentException(Text.format("explore.solution-stays", nameOf(open.file())));
        } else if (open.run().actions().isEmpty() && open.run().firstEvent().isEmpty()) {
            throw new IllegalArgumentException(Text.format("explore.nothing-to-save"));
        }
        try {
            return RunWriter.write(open);
        } catch (IOException e) {
            Path place = open.isUnnamed() ? open.file().toAbsolutePath().getParent() : open.file();
            throw new IllegalArgumentException(
                    Text.format("explore.cannot-save", open.isUnnamed() ? place : nameOf(place)), e);
        }
    }

    private boolean solves(OpenRun open, RunFile run) {
        return puzzleOf(open).filter(puzzle -> solved.solves(puzzle, run)).isPresent();
    }

    /** The grader goes by the place of an answer, whatever its first line says. */
    private Optional<Puzzle> puzzleOf(OpenRun open) {
        Path file = open.file().toAbsolutePath();
        if (open.run().puzzle().isEmpty() && !file.getParent().endsWith("puzzles")) {
            return Optional.empty();
        }
        return puzzles.get().all().stream()
                .filter(puzzle -> isSameFile(home.resolve(puzzle.answerPath()), file))
                .findFirst()
                .or(() -> puzzles.get().answeredBy(open.run()));
    }

    private static boolean isSameFile(Path one, Path other) {
        return Files.exists(one) && Files.exists(other) && FileAccess.unchecked(() -> Files.isSameFile(one, other));
    }

    /** The name of {@code file} in a message. */
    String nameOf(Path file) {
        return file.startsWith(home) ? FileAccess.relativePath(home, file) : file.toString();
    }
}
