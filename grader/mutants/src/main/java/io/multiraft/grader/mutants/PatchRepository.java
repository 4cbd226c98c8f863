// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A folder that contains patches in files {@code LAB/ID.patch}. The folders {@code grader/src/test/mutants} and
 * {@code variants}, where all patches were up to release 1.2.0, also stand for the patches in the labs' modules.
 */
public record PatchRepository(Path folder) {
    private static final String SUFFIX = ".patch";
    private static final String TESTS = "src/test/";

    /** A patch file that has not been read yet. */
    public record Entry(String lab, String id, Path file) {}

    /** All mutants of the repository {@code home}. */
    public static PatchRepository mutants(Path home) {
        return new PatchRepository(home.resolve("grader/" + TESTS + "mutants"));
    }

    /** All variants of the repository {@code home}. */
    public static PatchRepository variants(Path home) {
        return new PatchRepository(home.resolve("grader/" + TESTS + "variants"));
    }

    /** Returns {@code file}, or its new path if the patch has moved to the module of its lab. */
    public static Path locate(Path file) {
        Path moved = Path.of(file.toString()
                .replace(File.separatorChar, '/')
                .replaceFirst("grader/(" + TESTS + "\\w+)/(\\w+)(/[^/]+)$", "grader/$2/$1$3"));
        return !Files.exists(file) && Files.exists(moved) ? moved : file;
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
        Path absolute = folder.toAbsolutePath().normalize();
        String inModule = TESTS + absolute.getFileName();
        if (absolute.endsWith("grader/" + inModule)) {
            contentOf(absolute.resolve("../../..").normalize())
                    .forEach(lab -> add(lab, lab.resolve(inModule), entries));
        }
        contentOf(folder).forEach(lab -> add(lab, lab, entries));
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
