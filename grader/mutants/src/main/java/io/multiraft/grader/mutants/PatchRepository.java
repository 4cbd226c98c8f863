// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A folder that contains patches in files {@code LAB/ID.patch}. */
public record PatchRepository(Path folder) {
    private static final String SUFFIX = ".patch";

    /** A patch file that has not been read yet. */
    public record Entry(String lab, String id, Path file) {}

    /**
     * Opens {@code folder}.
     *
     * @throws IllegalArgumentException if the folder does not exist
     */
    public PatchRepository {
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException("the folder " + folder + " does not exist");
        }
    }

    /**
     * The patches that {@code targets} select, sorted by name. A target is {@code all}, a lab or the id of a patch.
     *
     * @throws IllegalArgumentException if a target matches no patch
     */
    public List<Entry> select(List<String> targets) {
        List<Entry> all = new ArrayList<>();
        for (Path lab : FileAccess.list(folder)) {
            if (Files.isDirectory(lab)) {
                FileAccess.list(lab).stream()
                        .filter(file -> file.toString().endsWith(SUFFIX))
                        .forEach(file -> all.add(entry(lab, file)));
            }
        }
        for (String target : targets) {
            if (all.stream().noneMatch(entry -> isNamed(entry, target))) {
                throw new IllegalArgumentException("no patch in " + folder + " matches \"" + target
                        + "\"; name a lab or the id of a patch: the id of lab1/forgotten-vote.patch is forgotten-vote");
            }
        }
        return all.stream()
                .filter(entry -> targets.stream().anyMatch(target -> isNamed(entry, target)))
                .toList();
    }

    private static Entry entry(Path lab, Path file) {
        String name = file.getFileName().toString();
        return new Entry(lab.getFileName().toString(), name.substring(0, name.length() - SUFFIX.length()), file);
    }

    private static boolean isNamed(Entry entry, String target) {
        return target.equals("all") || target.equals(entry.lab()) || target.equals(entry.id());
    }
}
