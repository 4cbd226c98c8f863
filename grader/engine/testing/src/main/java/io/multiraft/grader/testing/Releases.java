// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** What the releases have left behind; see {@code grader/src/test/releases/README.md}. */
public final class Releases {
    public static final Path HOME =
            Path.of(System.getProperty("lab.home", "..")).toAbsolutePath().normalize();
    private static final Path FOLDER = HOME.resolve("grader/src/test/releases");

    private Releases() {}

    /** The commits of all releases. */
    public static List<String> all() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.filter(Files::isDirectory)
                    .map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    public static Path file(String release, String name) {
        return FOLDER.resolve(release).resolve(name);
    }

    /** Unpacks {@code NAME.tar.gz} of {@code release}, and returns the folder {@code NAME} that it contains. */
    public static Path unpack(String release, String name, Path target) throws IOException {
        try (TarArchiveInputStream tar =
                new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(file(release, name + ".tar.gz"))))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = entry.resolveIn(target);
                    Files.createDirectories(file.getParent());
                    Files.copy(tar, file);
                }
            }
        }
        return target.resolve(name);
    }
}
