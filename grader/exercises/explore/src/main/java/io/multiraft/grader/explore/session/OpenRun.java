// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A run and the place where it is saved.
 *
 * @param schedule the randomized run that it continues. It is saved beside the run, because the next grading deletes
 *     the original
 * @param isUnnamed whether the name of {@code file} still lacks a number, which it gets when the run is first saved
 */
public record OpenRun(Path file, RunFile run, Optional<StoredSchedule> schedule, boolean isUnnamed) {
    /** A run that is saved as {@code file}. */
    public OpenRun(Path file, RunFile run, Optional<StoredSchedule> schedule) {
        this(file, run, schedule, /* isUnnamed= */ false);
    }

    /** A run that is saved in {@code folder}, as the first of {@code explore-1.run} and so on that is free then. */
    public static OpenRun unnamed(Path folder, RunFile run, Optional<StoredSchedule> schedule) {
        return new OpenRun(folder.resolve("explore" + RunFile.EXTENSION), run, schedule, /* isUnnamed= */ true);
    }

    /** Whether {@code file} is meant to be a fault schedule, and not a run. */
    public static boolean isSchedule(Path file) {
        boolean isNamedAsRun = file.toString().endsWith(RunFile.EXTENSION) && Files.isRegularFile(file);
        return file.toString().endsWith(".json")
                || (!isNamedAsRun && TextFile.read(file).stripLeading().startsWith("{"));
    }

    /**
     * Reads a run.
     *
     * @throws IllegalArgumentException if the file is no valid run
     */
    public static OpenRun read(Path file) {
        try {
            RunFile run = RunFile.read(file);
            if (run.firstEvent().isPresent() && run.seededTest().isEmpty()) {
                return new OpenRun(file, run, Optional.of(StoredSchedule.read(scheduleBeside(file))));
            }
            return new OpenRun(file, run, Optional.empty());
        } catch (InvalidRunException e) {
            throw new IllegalArgumentException(Text.format("explore.at", file, e.text()), e);
        }
    }

    /** The saved answer to {@code puzzle} in the repository {@code home}, or a new one. */
    public static OpenRun answerTo(Puzzle puzzle, Path home) {
        Path file = home.resolve(puzzle.answerPath());
        RunFile empty = RunFile.ofPuzzle(puzzle.name());
        return new OpenRun(file, Files.exists(file) ? read(file).run.startingLike(empty) : empty, Optional.empty());
    }

    static Path scheduleBeside(Path file) {
        return file.resolveSibling(MoreFiles.getNameWithoutExtension(file) + ".schedule.json");
    }

    OpenRun with(RunFile other) {
        return new OpenRun(file, other, schedule, isUnnamed);
    }
}
