// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A copy of a student's packages with a planted bug. Its launchers start the grader of the repository around it, so
 * that the usual commands work on the copy. It never contains the key.
 */
public record HuntFolder(Path path) {
    /** The hunt in whose folder this command was started. */
    public static Optional<HuntFolder> current() {
        return Optional.of(LabHome.path()).filter(LabHome::isHunt).map(HuntFolder::new);
    }

    /** The source files that a student has written in {@code repository}, by their paths. */
    public static SortedMap<String, byte[]> codeIn(Path repository) {
        SortedMap<String, byte[]> code = new TreeMap<>();
        Stream.of(Layer.values())
                .flatMap(layer -> SourceTree.ofStudent(repository, layer).files().stream())
                .forEach(file -> code.put(FileAccess.relativePath(repository, file), FileAccess.readBytes(file)));
        return code;
    }

    /** The step that the bug breaks. */
    public LabStep step() {
        return LabStep.named(TextFile.read(path.resolve(LabHome.HUNT_FILE)).strip());
    }

    /** Whether the last gradings show that the step passes again. */
    public boolean isSolved() {
        return new ProgressFile(path).hasCompleted(step(), new TestCatalogue().select(List.of(step().name())));
    }

    /** Replaces the folder by {@code code} with {@code bug}. All files get the same time, so that none stands out. */
    public void write(SortedMap<String, byte[]> code, PlantedBug bug) {
        FileAccess.deleteFolder(path);
        SortedMap<String, byte[]> files = new TreeMap<>(code);
        files.put(bug.file(), Base64.getDecoder().decode(bug.content()));
        FileAccess.writeAll(path, files);
        FileAccess.write(path.resolve("README.md"), Text.format("hunt.readme", bug.step(), Text.of("hunt.commands")));
        FileAccess.write(path.resolve("lab"), FileAccess.resource(HuntFolder.class, "lab.sh"));
        path.resolve("lab").toFile().setExecutable(true, false);
        FileAccess.write(
                path.resolve("lab.cmd"),
                FileAccess.resource(HuntFolder.class, "lab.cmd").replaceAll("\\R", "\r\n"));
        FileAccess.write(path.resolve(".gitignore"), "*\n");
        FileAccess.write(
                path.resolve(LabHome.HUNT_FILE), bug.step() + "\n"); // last, because it marks a complete folder
        long now = System.currentTimeMillis();
        FileAccess.filesIn(path).forEach(file -> file.toFile().setLastModified(now));
    }
}
