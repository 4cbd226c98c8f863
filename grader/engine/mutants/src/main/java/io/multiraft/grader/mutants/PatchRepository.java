// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A folder with a folder for each lab, which has its patches in files {@code ID.patch}.
 *
 * @param place where the patches are, relative to the folder of their lab
 */
public record PatchRepository(Path folder, String place) {
    private static final String SUFFIX = ".patch";

    /** The patches {@code LAB/ID.patch} in {@code folder}. */
    public PatchRepository(Path folder) {
        this(folder, "");
    }

    /** A patch file that has not been read yet. */
    public record Entry(String lab, String id, Path file) {
        @Override
        public String toString() {
            return lab + "/" + id;
        }
    }

    /** All mutants of the repository {@code home}. */
    public static PatchRepository mutants(Path home) {
        return new PatchRepository(home.resolve("grader"), "src/test/mutants");
    }

    /** All variants of the repository {@code home}. */
    public static PatchRepository variants(Path home) {
        return new PatchRepository(home.resolve("grader"), "src/test/variants");
    }

    /** The file of the patch {@code id}. */
    public Path fileOf(String lab, String id) {
        return folder.resolve(lab).resolve(place).resolve(id + SUFFIX);
    }

    /**
     * The patches that {@code targets} select, sorted by name. A target is {@code all}, a lab or the id of a patch.
     *
     * @throws IllegalArgumentException if a target matches no patch
     */
    public List<Entry> select(List<String> targets) {
        List<Entry> all = all();
        if (all.isEmpty() && !Files.isDirectory(folder)) {
            throw new IllegalArgumentException("the folder " + folder + " does not exist");
        }
        for (String target : targets) {
            if (all.stream().noneMatch(entry -> isNamed(entry, target))) {
                throw new IllegalArgumentException("no patch matches \"" + target
                        + "\"; name a lab or the id of a patch: the id of lab1/forgotten-vote.patch is forgotten-vote");
            }
        }
        return all.stream()
                .filter(entry -> targets.stream().anyMatch(target -> isNamed(entry, target)))
                .toList();
    }

    /** All patches, sorted by name. */
    public List<Entry> all() {
        Map<String, Entry> entries = new TreeMap<>();
        contentOf(folder).forEach(lab -> add(lab, lab.resolve(place), entries));
        return List.copyOf(entries.values());
    }

    private static void add(Path lab, Path patches, Map<String, Entry> entries) {
        for (Path file : contentOf(patches)) {
            if (file.toString().endsWith(SUFFIX)) {
                Entry entry = new Entry(lab.getFileName().toString(), MoreFiles.getNameWithoutExtension(file), file);
                entries.put(entry.lab() + "/" + file.getFileName(), entry);
            }
        }
    }

    private static List<Path> contentOf(Path folder) {
        return Files.isDirectory(folder) ? FileAccess.list(folder) : List.of();
    }

    private static boolean isNamed(Entry entry, String target) {
        return target.equals("all") || target.equals(entry.lab()) || target.equals(entry.id());
    }
}
