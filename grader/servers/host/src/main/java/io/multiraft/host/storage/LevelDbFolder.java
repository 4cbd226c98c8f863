// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of LevelDB's files. */
record LevelDbFolder(Path path) {
    /** The name of a file that this package is writing, and that will replace one of LevelDB's. */
    static final String TEMPORARY_NAME = "new-manifest";

    private static final Pattern TABLE = Pattern.compile("(\\d{1,18})\\.sst");
    private static final Pattern LOG = Pattern.compile("(\\d{1,18})\\.log");
    private static final Pattern MANIFEST_OR_TEMPORARY =
            Pattern.compile("MANIFEST-\\d+|\\d+\\.dbtmp|" + TEMPORARY_NAME);

    /** The native LevelDB syncs a file with zeros at its end, and cuts them off without another sync. */
    private static final Pattern CURRENT_CONTENT = Pattern.compile("(MANIFEST-\\d+)\\s*\\x00*");

    Path table(long number) {
        return path.resolve(String.format(Locale.ROOT, "%06d.sst", number));
    }

    Path log(long number) {
        return path.resolve(String.format(Locale.ROOT, "%06d.log", number));
    }

    Path firstManifest() {
        return path.resolve("MANIFEST-000001");
    }

    Path current() {
        return path.resolve("CURRENT");
    }

    NavigableMap<Long, Path> tables() throws IOException {
        return list(TABLE);
    }

    NavigableMap<Long, Path> logs() throws IOException {
        return list(LOG);
    }

    private NavigableMap<Long, Path> list(Pattern names) throws IOException {
        NavigableMap<Long, Path> files = new TreeMap<>();
        for (Path file : MoreFiles.listFiles(path)) {
            numberOf(file, names).ifPresent(number -> files.put(number, file));
        }
        return files;
    }

    private static Optional<Long> numberOf(Path file, Pattern names) {
        Matcher name = names.matcher(file.getFileName().toString());
        return name.matches() ? Optional.of(Long.parseLong(name.group(1))) : Optional.empty();
    }

    /** The manifest that {@code CURRENT} names, if both exist. */
    Optional<Path> currentManifest() throws IOException {
        Matcher content = CURRENT_CONTENT.matcher(readCurrent());
        return content.matches() ? Optional.of(path.resolve(content.group(1))).filter(Files::exists) : Optional.empty();
    }

    /** Makes {@code CURRENT} name {@code manifest}, in exactly the form that LevelDB demands. */
    void setCurrentManifest(Path manifest) throws IOException {
        String content = manifest.getFileName() + "\n";
        if (!readCurrent().equals(content)) {
            SyncedFiles.replace(current(), TEMPORARY_NAME, StandardCharsets.US_ASCII.encode(content));
        }
    }

    private String readCurrent() throws IOException {
        return Files.exists(current()) ? Files.readString(current(), StandardCharsets.ISO_8859_1) : "";
    }

    static boolean isUnlistedTable(Path file, Manifest manifest) {
        return numberOf(file, TABLE)
                .filter(number -> !manifest.hasTable(number))
                .isPresent();
    }

    /** Removes the files of a closed LevelDB that {@code manifest} does not need. */
    void removeLeftovers(Manifest manifest, Path manifestFile) throws IOException {
        for (Path file : MoreFiles.listFiles(path)) {
            if (isUnlistedTable(file, manifest)
                    || numberOf(file, LOG)
                            .filter(number -> !manifest.needsLog(number))
                            .isPresent()
                    || (MANIFEST_OR_TEMPORARY
                                    .matcher(file.getFileName().toString())
                                    .matches()
                            && !file.equals(manifestFile))) {
                Files.delete(file);
            }
        }
    }
}
