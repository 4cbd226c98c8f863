// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.PrivateFiles;
import io.multiraft.grader.launcher.LabHome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the files of one command, for their owner only. It overwrites nothing that this command or a grading has read. */
final class OutputFiles {
    private final List<Path> inputs = new ArrayList<>();

    /** {@code ownInputs} are the files that this command reads; some may be null. */
    OutputFiles(ResultFolder results, Path... ownInputs) {
        inputs.addAll(results.ownFiles());
        inputs.addAll(results.inputs());
        inputs.add(LabHome.path().resolve(Course.PATH));
        Stream.of(ownInputs).filter(Objects::nonNull).forEach(inputs::add);
        inputs.removeIf(input -> !Files.isRegularFile(input) && !Files.isDirectory(input));
    }

    /** Refuses {@code files}, of which some may be null, unless each can be written without a loss. */
    void requireFree(Path... files) {
        Set<Path> seen = new HashSet<>();
        for (Path file : Stream.of(files).filter(Objects::nonNull).toList()) {
            if (!seen.add(file.toAbsolutePath().normalize())) {
                throw new IllegalArgumentException(
                        file + " is named for two outputs; choose another name for one of them");
            } else if (Files.isRegularFile(file) && inputs.stream().anyMatch(input -> contains(input, file))) {
                throw new IllegalArgumentException(
                        file + " is an input of the grading, and is not overwritten; choose another name");
            }
        }
    }

    private static boolean contains(Path input, Path file) {
        return FileAccess.unchecked(
                () -> Files.isSameFile(input, file) || file.toRealPath().startsWith(input.toRealPath()));
    }

    void write(Path file, byte[] content) {
        requireFree(file);
        PrivateFiles.write(file, content);
    }

    void write(Path file, String text) {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }
}
