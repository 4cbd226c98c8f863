// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The pages that show failed runs, in the folder {@code .lab/failures}. */
public final class FailurePages {
    private final Path folder;

    /** The pages in the repository {@code home}. */
    public FailurePages(Path home) {
        folder = home.resolve(".lab/failures");
    }

    /**
     * The latest page whose file name begins with {@code prefix}; empty if there is none. The name of a page begins
     * with the name of its test.
     */
    public Optional<Path> latest(String prefix) {
        File[] pages = folder.toFile().listFiles((dir, name) -> name.startsWith(prefix) && name.endsWith(".html"));
        return Stream.of(pages == null ? new File[0] : pages)
                .max(Comparator.comparingLong(File::lastModified))
                .map(File::toPath);
    }
}
