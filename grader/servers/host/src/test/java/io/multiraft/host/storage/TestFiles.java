// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Streams;
import com.google.common.io.MoreFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Copies and measures data directories. */
final class TestFiles {
    private TestFiles() {}

    static List<File> filesIn(Path folder) {
        return Streams.stream(com.google.common.io.Files.fileTraverser().breadthFirst(folder.toFile()))
                .filter(File::isFile)
                .toList();
    }

    /** The files directly in {@code folder} that have this suffix, in the order of their names. */
    static List<Path> filesIn(Path folder, String suffix) throws IOException {
        return MoreFiles.listFiles(folder).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .sorted()
                .toList();
    }

    /** The space that the files take. On Linux, this includes those that are removed but still open. */
    static long bytesIn(Path folder) {
        long bytes = filesIn(folder).stream().mapToLong(File::length).sum();
        File[] descriptors = new File("/proc/self/fd").listFiles();
        return bytes
                + Stream.ofNullable(descriptors)
                        .flatMap(Arrays::stream)
                        .filter(open -> wasRemovedFrom(folder, open))
                        .mapToLong(File::length)
                        .sum();
    }

    private static boolean wasRemovedFrom(Path folder, File descriptor) {
        try {
            Path target = Files.readSymbolicLink(descriptor.toPath());
            return target.startsWith(folder) && target.toString().endsWith("(deleted)");
        } catch (IOException e) {
            return false; // it has just been closed
        }
    }

    /** Also copies from another file system, such as that of an archive. */
    static Path copy(Path from, Path to) {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Path copy = to.resolve(from.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(path, copy);
                }
            }
            return to;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void link(Path from, Path to) throws IOException {
        for (File file : filesIn(from)) {
            Path link = to.resolve(from.relativize(file.toPath()));
            Files.createDirectories(link.getParent());
            Files.createLink(link, file.toPath());
        }
    }
}
