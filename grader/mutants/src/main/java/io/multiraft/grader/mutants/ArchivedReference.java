// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.skeleton.ReleaseArchive;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The reference of a release, for the patches that users have written against it.
 *
 * @param sources the text of each file, by the path that it would have in today's repository
 */
record ArchivedReference(Map<Path, String> sources) {
    /** The references in the repository {@code home}, from the newest to the oldest. */
    static List<ArchivedReference> allIn(Path home) {
        return ReleaseArchive.allIn(home).stream()
                .map(release -> of(release, home))
                .toList();
    }

    private static ArchivedReference of(ReleaseArchive release, Path home) {
        Map<Path, String> sources = new HashMap<>();
        release.filesIn("solutions")
                .forEach((name, text) -> sources.put(home.resolve(name).normalize(), text));
        return new ArchivedReference(sources);
    }

    /**
     * The {@code patched} files, and the archived classes that have changed together with them. The other classes are
     * left as they are today, so that a patch is not blamed for a bug that was fixed elsewhere.
     */
    Map<Path, String> withNeededClasses(Map<Path, String> patched) {
        Map<Path, String> candidates = withWholePackages(patched);
        Map<Path, Difference> differences = new HashMap<>();
        candidates.forEach((file, text) -> differences.put(file, Difference.between(text, textOfToday(file))));

        Map<Path, String> needed = new HashMap<>(patched);
        Deque<Path> unvisited = new ArrayDeque<>(patched.keySet());
        while (!unvisited.isEmpty()) {
            Path visited = unvisited.remove();
            for (Path file : candidates.keySet()) {
                if (!needed.containsKey(file)
                        && file.getParent().equals(visited.getParent())
                        && differences.get(file).belongsWith(differences.get(visited))) {
                    needed.put(file, candidates.get(file));
                    unvisited.add(file);
                }
            }
        }
        return needed;
    }

    /** The {@code patched} files, and the rest of their archived packages. A file that was added since has no text. */
    Map<Path, String> withWholePackages(Map<Path, String> patched) {
        Map<Path, String> files = new HashMap<>();
        for (Path file : Sets.intersection(patched.keySet(), sources.keySet())) {
            FileAccess.filesIn(file.getParent()).forEach(today -> files.put(today, ""));
            files.putAll(Maps.filterKeys(sources, archived -> archived.startsWith(file.getParent())));
        }
        files.keySet().removeIf(file -> !file.toString().endsWith(".java"));
        files.putAll(patched);
        return files;
    }

    private static String textOfToday(Path file) {
        return Files.exists(file) ? TextFile.read(file) : "";
    }

    /**
     * What only one of two versions of a file has.
     *
     * @param members names that it declares for other classes
     * @param tokens tokens of its code
     */
    private record Difference(Set<String> members, Set<String> tokens) {
        static Difference between(String one, String other) {
            if (one.equals(other)) {
                return new Difference(Set.of(), Set.of());
            }
            return new Difference(
                    Sets.symmetricDifference(
                            ChangedDeclarations.visibleNames(one), ChangedDeclarations.visibleNames(other)),
                    Sets.symmetricDifference(tokensOf(one), tokensOf(other)));
        }

        private static Set<String> tokensOf(String source) {
            return Set.copyOf(SourceText.of(source).code());
        }

        /** Whether one file has gained or lost a member, and the other one its use. */
        boolean belongsWith(Difference other) {
            return !Collections.disjoint(members, other.tokens) || !Collections.disjoint(other.members, tokens);
        }
    }
}
