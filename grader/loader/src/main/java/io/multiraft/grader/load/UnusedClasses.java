// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The classes of the skeleton that a student with a design of their own has left in place. */
public final class UnusedClasses {
    private final Path home;
    private final Path repository;
    private final Map<SourceTree, Optional<UsedCode>> labs = new HashMap<>();

    /** Looks at the code in {@code repository}, and compiles it into the cache of {@code home}. */
    public UnusedClasses(Path home, Path repository) {
        this.home = home;
        this.repository = repository;
    }

    /** Whether the student has a file for the class {@code name}, but no factory leads to its code, or the design does not need it. */
    public boolean contains(String name) {
        for (Layer layer : Layer.values()) {
            SourceTree tree = SourceTree.ofStudent(repository, layer);
            Path file = tree.folder().resolve(name + ".java");
            if (Files.exists(file)) {
                if (StubsForPulling.isUnneededClass(name, tree)) {
                    return true;
                }
                Optional<UsedCode> used = labs.computeIfAbsent(tree, this::analyse);
                return used.isPresent() && !used.get().contains(FileAccess.relativePath(tree.root(), file));
            }
        }
        return false;
    }

    private Optional<UsedCode> analyse(SourceTree tree) {
        try {
            return Optional.of(new UsedCode(new LayerCompiler(home).compile(tree)));
        } catch (ImplementationException e) {
            return Optional.empty(); // the next grading reports this; until then, all classes count as used
        }
    }
}
