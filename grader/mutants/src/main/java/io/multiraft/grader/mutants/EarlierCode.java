// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.unifieddiff.UnifiedDiffFile;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Restores code that the reference had in earlier releases, for the patches that users have written then. */
record EarlierCode(Path home) {
    /** The patches in the first folder restore code of release 1.4.0. Those in the second one go on to 1.2.0. */
    static final List<String> FOLDERS = List.of("solutions/src/main/earlier/1.4.0", "solutions/src/main/earlier");

    /**
     * The earlier text of the files that {@code patch} changes, and of the files that have changed together with them.
     *
     * @param stepsBack how many of the {@link #FOLDERS} are used
     */
    Map<Path, String> restoreFor(PatchFile patch, int stepsBack) throws BadPatchException {
        List<String> names = changesOf(patch).stream().map(FileChange::name).toList();
        Map<Path, String> restored = new HashMap<>();
        for (String folder : FOLDERS.subList(0, stepsBack)) {
            for (Path undo : patchesIn(home.resolve(folder))) {
                List<FileChange> changes = changesOf(PatchFile.read(undo, PatchFile.Kind.VARIANT));
                if (changes.stream().map(FileChange::name).anyMatch(names::contains)) {
                    apply(changes, restored);
                }
            }
        }
        return restored;
    }

    private void apply(List<FileChange> changes, Map<Path, String> texts) throws BadPatchException {
        for (FileChange change : changes) {
            Path file = home.resolve(change.name()).normalize();
            SourceText before = SourceText.of(texts.computeIfAbsent(file, TextFile::read));
            texts.put(file, change.applyTo(before).text());
        }
    }

    private static List<Path> patchesIn(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        return FileAccess.list(folder).stream()
                .filter(file -> file.toString().endsWith(".patch"))
                .toList();
    }

    private static List<FileChange> changesOf(PatchFile patch) throws BadPatchException {
        List<FileChange> changes = new ArrayList<>();
        for (UnifiedDiffFile diff : patch.changes()) {
            changes.add(FileChange.of(diff));
        }
        return changes;
    }
}
