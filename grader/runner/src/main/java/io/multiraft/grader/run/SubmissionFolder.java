// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The private folder that a command of {@code ./lab class} gives to the process which grades one submission. That process
 * keeps its files there, and leaves the progress and the failures of the instructor's own code alone.
 */
public record SubmissionFolder(Path path) {
    private static final String PROPERTY = "lab.submission";

    /** The folder of this process; empty if a user has started it. */
    public static Optional<SubmissionFolder> current() {
        return Optional.ofNullable(System.getProperty(PROPERTY))
                .map(URI::create)
                .map(Path::of)
                .map(SubmissionFolder::new);
    }

    /** The option of Java that gives this folder to a process. */
    public String javaOption() {
        return "-D" + PROPERTY + "=" + path.toUri().toASCIIString();
    }

    /** The file with the compiler's errors. The exit code cannot tell of them, because Java also uses 1 if it cannot start. */
    public Path compilerErrors() {
        return path.resolve("errors.txt");
    }

    Path failures() {
        return path.resolve("failures");
    }
}
