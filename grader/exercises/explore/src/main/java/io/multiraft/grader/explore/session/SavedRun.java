// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.RunFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * What the file of a run contains right now. Another command or an editor may have changed it.
 *
 * @param file as a message names it; null if the run has no file yet
 * @param gradedFile the file in which an answer to the puzzle counts, if this is another one; otherwise null
 */
public record SavedRun(String file, Content content, String gradedFile) {
    /** How the file relates to the run without its undone actions. */
    public enum Content {
        /** The file has this run. */
        @JsonProperty("this-run")
        THIS_RUN,
        /** The file has another run, which solves the puzzle. */
        @JsonProperty("other-solution")
        OTHER_SOLUTION,
        /** The file has anything else, or does not exist. */
        @JsonProperty("other")
        OTHER
    }

    /**
     * The run in the file of {@code open}; empty if there is no valid one.
     *
     * @throws UncheckedIOException if the file cannot be read
     */
    static Optional<RunFile> read(OpenRun open) {
        try {
            return open.isUnnamed() || !Files.isRegularFile(open.file())
                    ? Optional.empty()
                    : Optional.of(RunFile.read(open.file()));
        } catch (InvalidRunException e) {
            return Optional.empty();
        }
    }
}
