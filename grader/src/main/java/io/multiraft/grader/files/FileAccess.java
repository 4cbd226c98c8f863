// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads and writes whole files. If this fails, the methods throw an {@link UncheckedIOException}, because the command
 * cannot go on.
 */
public final class FileAccess {
    private FileAccess() {}

    /** The content of a file that a program has written in UTF-8. For the files of people, see {@link TextFile}. */
    public static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The content of any file. */
    public static byte[] readBytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The text of the resource {@code name} in the package of the class {@code owner}. */
    public static String resource(Class<?> owner, String name) {
        try {
            return Resources.toString(Resources.getResource(owner, name), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All regular files in {@code folder} and its subfolders, sorted by path; none if the folder does not exist. */
    public static List<Path> filesIn(Path folder) {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The path of {@code file} in {@code folder}, with forward slashes on every operating system. */
    public static String relativePath(Path folder, Path file) {
        return folder.relativize(file).toString().replace('\\', '/');
    }

    /** Writes a text file. Creates its folder if it does not exist. */
    public static void write(Path file, String text) {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes all {@code files}, whose keys are their paths in {@code folder}. */
    public static void writeAll(Path folder, Map<String, byte[]> files) {
        files.forEach((name, content) -> write(folder.resolve(name), content));
    }

    private static void write(Path file, byte[] content) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.write(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
