// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records and servers name a <i>repository</i> by its real path, or by the word {@code reference}. Options name an
 * <i>implementation</i>, which may also be a relative path or the word {@code mine}.
 */
final class Repositories {
    static final String REFERENCE = "reference";
    static final String MINE = "mine";

    private Repositories() {}

    static String of(String implementation) {
        return switch (implementation) {
            case REFERENCE -> REFERENCE;
            case MINE -> of(LabHome.path());
            default -> of(Path.of(implementation));
        };
    }

    private static String of(Path folder) {
        return FileAccess.unchecked(folder::toRealPath).toString();
    }

    static String implementationOf(String repository) {
        return repository.equals(of(MINE)) ? MINE : repository;
    }

    /** The innermost repository with sources of {@code layer} that contains {@code data}. */
    static Optional<String> around(Path data, Layer layer) {
        return Stream.iterate(data.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent)
                .filter(folder ->
                        Files.isDirectory(SourceTree.ofStudent(folder, layer).folder()))
                .findFirst()
                .map(Repositories::of);
    }

    /** The version of {@code layer} that {@code repository} has now; empty if it has no sources of it. */
    static Optional<String> versionIn(String repository, Layer layer) {
        return repository.equals(REFERENCE)
                ? Optional.of(REFERENCE)
                : Optional.of(SourceTree.ofStudent(Path.of(repository), layer))
                        .filter(tree -> !tree.files().isEmpty())
                        .map(SourceTree::hash);
    }

    static Text describe(String implementation) {
        return switch (implementation) {
            case REFERENCE -> Text.of("cluster.reference");
            case MINE -> Text.of("cluster.your-code");
            default -> Text.of("cluster.code-in-folder", implementation);
        };
    }
}
