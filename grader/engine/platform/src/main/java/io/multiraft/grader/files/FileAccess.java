// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.io.Resources;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads and writes whole files. If this fails, the methods throw an {@link UncheckedIOException}, because the command
 * cannot go on.
 */
public final class FileAccess {
    private static final int MAX_ATTEMPTS = 40;
    private static final int RETRY_MILLIS = 50;

    private FileAccess() {}

    /** The content of a file that a program has written in UTF-8. For the files of people, see {@link TextFile}. */
    public static String read(Path file) {
        return unchecked(() -> Files.readString(file));
    }

    /** The content of any file. */
    public static byte[] readBytes(Path file) {
        return unchecked(() -> Files.readAllBytes(file));
    }

    /** The text of the resource {@code name} in the package of the class {@code owner}. */
    public static String resource(Class<?> owner, String name) {
        return unchecked(() -> Resources.toString(Resources.getResource(owner, name), StandardCharsets.UTF_8));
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

    /** The content of all {@link #filesIn} {@code folder}, by their paths in it. */
    public static SortedMap<String, byte[]> readAll(Path folder) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        filesIn(folder).forEach(file -> files.put(relativePath(folder, file), readBytes(file)));
        return files;
    }

    /** The files and folders directly in {@code folder}, sorted by path. */
    public static List<Path> list(Path folder) {
        try (Stream<Path> content = Files.list(folder)) {
            return content.sorted().toList();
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

    /** Writes any file. Creates its folder if it does not exist. */
    public static void write(Path file, byte[] content) {
        runUnchecked(() -> {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.write(file, content);
        });
    }

    /**
     * Replaces a text file atomically, and syncs it and its folder. Readers find the old or the new content, also after
     * a power failure. Creates the folder if it does not exist.
     */
    public static void writeDurably(Path file, String text) {
        writeDurably(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The same for any file. */
    public static void writeDurably(Path file, byte[] content) {
        Path temporary =
                file.toAbsolutePath().resolveSibling("." + file.getFileName() + "." + UUID.randomUUID() + ".tmp");
        runUnchecked(() -> {
            try {
                write(temporary, content);
                sync(temporary, StandardOpenOption.WRITE);
                move(temporary, file);
            } finally {
                Files.deleteIfExists(temporary);
            }
        });
        try {
            sync(temporary.getParent(), StandardOpenOption.READ);
        } catch (IOException e) {
            // Windows and some shared folders cannot sync a directory; the file is complete in any case
        }
    }

    private static void sync(Path path, StandardOpenOption access) throws IOException {
        try (FileChannel channel = FileChannel.open(path, access)) {
            channel.force(true);
        }
    }

    /** Deletes {@code folder} with its content, if it exists. */
    public static void deleteFolder(Path folder) {
        if (Files.exists(folder)) {
            runUnchecked(() -> MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE));
        }
    }

    /** Writes all {@code files}, whose keys are their paths in {@code folder}. */
    public static void writeAll(Path folder, Map<String, byte[]> files) {
        files.forEach((name, content) -> write(folder.resolve(name), content));
    }

    /** Renames a file or folder atomically. An existing file {@code target} is replaced. */
    public static void move(Path source, Path target) throws IOException {
        retryWhileInUse(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
    }

    /** An operation on files. */
    public interface Operation {
        void run() throws IOException;
    }

    /** An operation on files that has a result. */
    public interface Query<T> {
        T get() throws IOException;
    }

    /** The result of {@code query}, which fails like the other methods of this class. */
    public static <T> T unchecked(Query<T> query) {
        try {
            return query.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #unchecked}, without a result. */
    public static void runUnchecked(Operation operation) {
        try {
            operation.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Windows neither renames nor deletes a file that is open. A virus scanner, another command or a process that is
     * just ending holds one only for a moment.
     */
    static void retryWhileInUse(Operation operation) throws IOException {
        for (int attempt = 1; File.separatorChar == '\\' && attempt < MAX_ATTEMPTS; attempt++) {
            try {
                operation.run();
                return;
            } catch (FileSystemException e) {
                Uninterruptibles.sleepUninterruptibly(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
        operation.run();
    }
}
