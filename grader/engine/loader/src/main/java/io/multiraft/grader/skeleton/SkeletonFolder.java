// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A folder to which skeletons are written. It has the structure of this repository. In each module, a file contains the
 * hashes of all written files. The hashes show which files were edited later and must not be overwritten.
 */
public final class SkeletonFolder {
    private static final String HASHES = "skeleton.sha256";

    private final Path root;

    /** Uses the folder {@code root}, which does not have to exist. */
    public SkeletonFolder(Path root) {
        this.root = root;
    }

    /** Writes the reference for a page of the site. The arguments are the folder and the steps to include. */
    public static void main(String[] args) {
        List<String> steps = List.of(args).subList(1, args.length);
        Skeleton.labs(LabHome.path()).stream()
                .map(lab -> Skeleton.without(step -> !steps.contains(step), LabHome.path(), lab))
                .forEach(new SkeletonFolder(Path.of(args[0]))::write);
    }

    /** Paths, relative to the folder, of the edited files that {@code skeleton} would overwrite. */
    public List<String> modifiedFiles(Skeleton skeleton) {
        Path module = root.resolve(skeleton.module());
        Map<String, String> writtenHashes = readHashes(module.resolve(HASHES));
        List<String> modified = new ArrayList<>();
        skeleton.files().forEach((name, text) -> {
            Path file = module.resolve(name);
            String currentHash = Files.exists(file) ? sha256(textOf(file)) : null;
            if (currentHash != null
                    && !currentHash.equals(sha256(text))
                    && !currentHash.equals(writtenHashes.get(name))) {
                modified.add(Path.of(skeleton.module(), name).toString());
            }
        });
        return modified;
    }

    /** Writes {@code skeleton}, also over edited files. */
    public void write(Skeleton skeleton) {
        write(skeleton, List.of(), skeleton);
    }

    /** Writes {@code skeleton} except for the {@code modified} files, and stores the hashes of {@code recorded}. */
    void write(Skeleton skeleton, Collection<String> modified, Skeleton recorded) {
        Path module = root.resolve(skeleton.module());
        StringBuilder hashes = new StringBuilder();

        skeleton.files().forEach((name, text) -> {
            if (!modified.contains(Path.of(skeleton.module(), name).toString())) {
                FileAccess.write(module.resolve(name), text);
            }
            hashes.append(sha256(recorded.files().get(name)))
                    .append("  ")
                    .append(name)
                    .append('\n');
        });
        Path hashFile = module.resolve(HASHES);
        deleteObsoleteFiles(module, skeleton, readHashes(hashFile));
        FileAccess.write(hashFile, hashes.toString());
    }

    /** Deletes the files that belong only to the skeleton that was written before, unless they have been edited. */
    private static void deleteObsoleteFiles(Path module, Skeleton skeleton, Map<String, String> writtenHashes) {
        writtenHashes.forEach((name, hash) -> {
            Path file = module.resolve(name);
            if (!skeleton.files().containsKey(name)
                    && Files.exists(file)
                    && sha256(textOf(file)).equals(hash)) {
                FileAccess.runUnchecked(() -> Files.delete(file));
            }
        });
    }

    private static Map<String, String> readHashes(Path file) {
        Map<String, String> hashes = new TreeMap<>();
        if (Files.exists(file)) {
            textOf(file)
                    .lines()
                    .map(line -> line.split(" {2}", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> hashes.put(parts[1], parts[0]));
        }
        return hashes;
    }

    /** A file that was only saved with other line ends or in another encoding does not count as edited. */
    private static String textOf(Path file) {
        return TextFile.decode(FileAccess.readBytes(file)).text();
    }

    private static String sha256(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }
}
