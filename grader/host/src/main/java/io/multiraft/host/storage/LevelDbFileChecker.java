// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks LevelDB's files before LevelDB opens them: no file may be missing, all checksums must be valid, and only the
 * last record of the newest log or of the manifest may be torn. Neither the native LevelDB nor the pure-Java one checks
 * all of this when it opens a database.
 */
final class LevelDbFileChecker {
    private static final Pattern NUMBERED = Pattern.compile("(\\d+)\\.(log|sst|ldb)");

    /**
     * When the pure-Java LevelDB compacts tables, it records a size that is too large by this many bytes. The native
     * LevelDB would not find the footer of such a table, so the size is corrected.
     */
    private static final int JAVA_TABLE_SIZE_EXCESS = 4;

    /** State of the database in a directory. */
    enum DatabaseState {
        /** There is no database yet. */
        ABSENT,
        /** Both implementations of LevelDB can open the database. */
        READY,
        /** The database is of an earlier release, and must not be read before {@link LevelDb#mergeLevel0}. */
        NEEDS_MERGE
    }

    private final DataDirectory directory;
    private final Path folder;
    private final Consumer<String> warnings;
    private final TreeMap<Long, Path> logs = new TreeMap<>();
    private final TreeMap<Long, Path> tables = new TreeMap<>();
    private final Map<Path, LogFile.Content> tornLogs = new TreeMap<>();

    private LevelDbFileChecker(DataDirectory directory, Consumer<String> warnings) {
        this.directory = directory;
        this.folder = directory.databasePath();
        this.warnings = warnings;
    }

    /**
     * Checks all files, and removes a torn record at the end of the newest log or of the manifest. Corrects the
     * manifest where LevelDB would otherwise go wrong.
     *
     * @throws DataDirectoryException if a file is corrupt or missing; no file is changed in this case
     */
    static DatabaseState prepare(DataDirectory directory, Consumer<String> warnings)
            throws IOException, DataDirectoryException {
        Files.createDirectories(directory.databasePath());
        LevelDbFileChecker checker = new LevelDbFileChecker(directory, warnings);
        checker.list();
        if (Files.exists(checker.folder.resolve("CURRENT"))) {
            checker.check();
            return checker.needsMerge() ? DatabaseState.NEEDS_MERGE : DatabaseState.READY;
        }
        if (!checker.logs.isEmpty() || !checker.tables.isEmpty()) {
            throw directory.corrupt("db/CURRENT is missing");
        }
        return DatabaseState.ABSENT;
    }

    private boolean needsMerge() {
        return directory.dataFormat() < Migrations.FIRST_FORMAT_WITH_ORDERED_TABLES;
    }

    private void list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Matcher numbered = NUMBERED.matcher(file.getFileName().toString());
                if (numbered.matches()) {
                    (numbered.group(2).equals("log") ? logs : tables).put(Long.parseLong(numbered.group(1)), file);
                }
            }
        }
    }

    private void check() throws IOException, DataDirectoryException {
        String name = Files.readString(folder.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                .strip();
        Path manifestFile = folder.resolve(name);
        if (!name.matches("MANIFEST-\\d+") || !Files.exists(manifestFile)) {
            throw directory.corrupt("db/CURRENT does not name an existing manifest");
        }
        Manifest manifest = Manifest.of(readLog(manifestFile, true));
        checkTables(manifest);
        checkLogs(manifest);
        if (needsMerge()) {
            FreeSpace.requireRoomForAllTables(directory.path());
            manifest.moveAllTablesToLevel0();
        }
        // The pure-Java LevelDB would start a log with a lower number, and replay the old one again at its next start.
        logs.keySet().forEach(manifest::markFileNumberUsed);
        // Change files only now that all checks have passed.
        for (Map.Entry<Path, LogFile.Content> log : tornLogs.entrySet()) {
            LogFile.truncate(log.getKey(), log.getValue());
            warnings.accept("removed an incomplete batch at the end of " + log.getKey()
                    + ": it was being written when the machine or the process stopped");
        }
        manifest.saveChanges(manifestFile);
    }

    private void checkTables(Manifest manifest) throws IOException, DataDirectoryException {
        for (Manifest.Table table : manifest.tables()) {
            Path path = tables.get(table.number());
            if (path == null) {
                throw directory.corrupt("LevelDB's table " + table.number() + " is missing");
            }
            long excess = table.bytes() - Files.size(path);
            if ((excess != 0 && excess != JAVA_TABLE_SIZE_EXCESS) || !TableFile.isIntact(path)) {
                throw directory.corrupt("db/" + path.getFileName() + " has an invalid size or checksum");
            }
            manifest.setSize(table, Files.size(path));
        }
    }

    private void checkLogs(Manifest manifest) throws IOException, DataDirectoryException {
        if (manifest.logNumber() != 0 && !logs.containsKey(manifest.logNumber())) {
            throw directory.corrupt("LevelDB's log " + manifest.logNumber() + " is missing");
        }
        for (Map.Entry<Long, Path> log : logs.entrySet()) {
            if (manifest.needsLog(log.getKey())) {
                readLog(log.getValue(), log.getKey().equals(logs.lastKey()));
            }
        }
    }

    private List<byte[]> readLog(Path path, boolean mayBeTorn) throws IOException, DataDirectoryException {
        LogFile.Content content = LogFile.readMemoryMapped(path);
        if (content.tail() == LogFile.Tail.TORN && mayBeTorn) {
            tornLogs.put(path, content);
        } else if (content.tail() != LogFile.Tail.CLEAN) {
            throw directory.corrupt("db/" + path.getFileName() + " has an invalid checksum");
        }
        return content.records();
    }
}
