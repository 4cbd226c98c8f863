// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the {@link CompiledSources} of a submission only while it is graded. The compiled classes stay, because the
 * results of its earlier labs are cached with them.
 */
public final class TemporarySources implements AutoCloseable {
    /** Submissions that are graded at the same time can have an equal package, which the last one deletes. */
    private static final Multiset<String> IN_USE = HashMultiset.create();

    private final Path folder;
    private final Set<String> prefixes = new HashSet<>();

    /** Create this before the grader of the repository {@code home} compiles the repository {@code submission}. */
    public TemporarySources(Path home, Path submission) {
        folder = home.resolve(".lab/sources");
        for (Layer layer : Layer.values()) {
            SourceTree tree = SourceTree.ofStudent(submission, layer);
            try {
                prefixes.add(tree.packageName() + "-" + tree.hash());
            } catch (ImplementationException e) {
                // the grading refuses this package for the same reason, so it keeps no sources
            }
        }
        synchronized (IN_USE) {
            IN_USE.addAll(prefixes);
        }
    }

    @Override
    public void close() {
        synchronized (IN_USE) {
            prefixes.forEach(IN_USE::remove);
            prefixes.removeIf(IN_USE::contains);
            for (Path file : Files.isDirectory(folder) ? FileAccess.list(folder) : List.<Path>of()) {
                if (prefixes.stream().anyMatch(file.getFileName().toString()::startsWith)) {
                    FileAccess.runUnchecked(() -> Files.deleteIfExists(file));
                }
            }
        }
    }
}
