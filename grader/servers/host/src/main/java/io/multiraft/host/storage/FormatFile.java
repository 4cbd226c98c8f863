// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code FORMAT} of a data directory.
 *
 * <pre>
 * multi-raft data directory
 * version 8
 * node kv 1
 * migrating from 3
 * </pre>
 *
 * <p>The last line is only there during a migration. The version is then already the new one, so that an older program
 * refuses the directory instead of reading half-migrated data.
 *
 * @param version the format that a program must know to open the directory
 * @param owner the {@link NodeIdentity} of the node to which the directory belongs
 * @param dataVersion the format of the data; lower than {@code version} during a migration
 */
record FormatFile(int version, String owner, int dataVersion) {
    static final String NAME = "FORMAT";
    static final String TEMPORARY_NAME = "FORMAT.new";

    private static final String TITLE = "multi-raft data directory";
    private static final String VERSION = "version ";
    private static final String NODE = "node ";
    private static final String MIGRATING = "migrating from ";
    private static final String NUMBER = "\\d{1,9}";

    /**
     * Reads the file of {@code directory}; empty if there is none.
     *
     * @throws DataDirectoryException if the file is invalid, or if this program cannot open its format
     */
    static Optional<FormatFile> read(Path directory) throws IOException, DataDirectoryException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .toList();
        if (lines.size() < 2 || !lines.get(0).equals(TITLE) || !lines.get(1).matches(VERSION + NUMBER)) {
            throw new DataDirectoryException(
                    directory, "is not a data directory of the labs: its FORMAT file is not valid");
        }
        int version = Integer.parseInt(lines.get(1).substring(VERSION.length()));
        requireSupported(directory, version); // the other lines of a newer format may be different
        boolean migrating = lines.size() == 4 && lines.get(3).matches(MIGRATING + NUMBER);
        if ((lines.size() != 3 && !migrating) || !lines.get(2).startsWith(NODE)) {
            throw new DataDirectoryException(
                    directory, "is corrupt: its FORMAT file does not name the node that owns it");
        }
        int dataVersion = migrating ? Integer.parseInt(lines.get(3).substring(MIGRATING.length())) : version;
        requireSupported(directory, dataVersion);
        return Optional.of(new FormatFile(version, lines.get(2).substring(NODE.length()), dataVersion));
    }

    private static void requireSupported(Path directory, int version) throws DataDirectoryException {
        if (version > Migrations.CURRENT_FORMAT) {
            throw new DataDirectoryException(
                    directory,
                    "has format " + version + ", but this program supports formats up to " + Migrations.CURRENT_FORMAT
                            + ": start it with the newer version of the labs that has written it");
        } else if (!Migrations.canOpen(version)) {
            throw new DataDirectoryException(
                    directory,
                    "has format " + version + ", which no release of the labs has written: choose another directory");
        }
    }

    /** Replaces the file of {@code directory} atomically, and syncs it. */
    void write(Path directory) throws IOException {
        String text = TITLE + "\n" + VERSION + version + "\n" + NODE + owner + "\n"
                + (dataVersion == version ? "" : MIGRATING + dataVersion + "\n");
        SyncedFiles.replace(directory.resolve(NAME), TEMPORARY_NAME, StandardCharsets.UTF_8.encode(text));
    }
}
