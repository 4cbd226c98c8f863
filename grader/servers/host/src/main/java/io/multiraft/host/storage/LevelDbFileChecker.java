// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.ValueType;

/**
 * Checks LevelDB's files before LevelDB opens them: no file may be missing, all checksums must be valid, and only the
 * last record of the newest log or of the manifest may be torn. Neither the native LevelDB nor the pure-Java one checks
 * all of this when it opens a database.
 */
final class LevelDbFileChecker {
    /**
     * When the pure-Java LevelDB compacts tables, it records a size that is too large by this many bytes. The native
     * LevelDB would not find the footer of such a table, so the size is corrected.
     */
    private static final int JAVA_TABLE_SIZE_EXCESS = 4;

    /** Tombstones are counted in one of so many blocks, because decoding all of them would delay the start. */
    private static final int BLOCKS_PER_SAMPLE = 8;

    private final DataDirectory directory;
    private final LevelDbFolder folder;
    private final NavigableMap<Long, Path> logs;
    private final NavigableMap<Long, Path> tables;
    private final EngineRecords engineRecords = new EngineRecords();
    private final HistoryCheck history = new HistoryCheck();

    /** The lengths that files have without the zeros or the torn record at their end. */
    private final Map<Path, Long> validLengths = new TreeMap<>();

    private final List<Path> tornLogs = new ArrayList<>();
    private final boolean isNew;
    private Manifest manifest = Manifest.empty();
    private Path manifestFile;
    private boolean hasLostManifest;
    private long tombstones;

    private LevelDbFileChecker(DataDirectory directory) throws IOException {
        this.directory = directory;
        this.folder = new LevelDbFolder(directory.databasePath());
        this.logs = folder.logs();
        this.tables = folder.tables();
        this.manifestFile = folder.currentManifest().orElse(folder.firstManifest());
        // The native LevelDB does not sync its first manifest. It is replaced before the first flush ends, and until
        // then the write-ahead log has all data.
        boolean hasFirstManifest = folder.currentManifest().equals(Optional.of(folder.firstManifest()));
        this.isNew = tables.isEmpty() && (hasFirstManifest || (logs.isEmpty() && !Files.exists(folder.current())));
    }

    /**
     * Checks all files. Changes none, except in a rescue.
     *
     * @param trustsManifest false in a rescue if the manifest may be that of a backup
     * @throws DataDirectoryException if a file is corrupt or missing, or belongs to another time
     */
    static LevelDbFileChecker check(DataDirectory directory, boolean trustsManifest)
            throws IOException, DataDirectoryException {
        SyncedFiles.createFolder(directory.databasePath());
        LevelDbFileChecker checker = new LevelDbFileChecker(directory);
        if (!checker.isNew) {
            if (trustsManifest) {
                checker.checkManifest();
            } else {
                checker.replaceManifest();
            }
            for (Manifest.Table table : checker.manifest.tables()) {
                checker.checkTable(table);
            }
            checker.checkLogs();
            checker.checkHistory();
        }
        return checker;
    }

    /** Whether there is no database yet. */
    boolean isNew() {
        return isNew;
    }

    EngineRecords engineRecords() {
        return engineRecords;
    }

    /** The approximate number of tombstones in the tables and logs. */
    long tombstones() {
        return tombstones;
    }

    private void checkManifest() throws IOException, DataDirectoryException {
        if (folder.currentManifest().isEmpty()) {
            reportLostManifest(
                    Files.exists(folder.current())
                            ? "db/CURRENT does not name an existing manifest"
                            : "db/CURRENT is missing");
            return;
        }
        LogFile.Content content = LogFile.readMemoryMapped(manifestFile);
        manifest = Manifest.ofExistingFiles(content.records(), tables.keySet(), logs.navigableKeySet());
        if (content.tail() == LogFile.Tail.CORRUPT) {
            reportLostManifest(nameOf(manifestFile) + " has an invalid checksum");
        } else if (!manifest.isComplete()) {
            reportLostManifest(nameOf(manifestFile) + " is incomplete");
        } else {
            recordEnd(manifestFile, content.lastRecordEnd(), content.tail());
        }
    }

    private void reportLostManifest(String problem) throws IOException, DataDirectoryException {
        directory.report(Damage.ofWrites(problem));
        replaceManifest();
    }

    /** A rescue goes on with all tables and logs. Their sequence numbers tell which version of a key is the newest. */
    private void replaceManifest() throws IOException {
        hasLostManifest = true;
        manifest = Manifest.empty();
        manifestFile = folder.firstManifest();
        manifest.markFileNumberUsed(1);
        for (long number : tables.keySet()) {
            manifest.put(
                    new Manifest.Table(0, number, Files.size(tables.get(number)), ByteString.EMPTY, ByteString.EMPTY));
            manifest.markFileNumberUsed(number);
        }
    }

    private void checkTable(Manifest.Table table) throws IOException, DataDirectoryException {
        Path path = tables.get(table.number());
        if (path == null) {
            directory.report(Damage.ofWrites("LevelDB's table " + table.number() + " is missing"));
            manifest.remove(table);
            return;
        }
        OptionalLong length = lengthIfIntact(table, path);
        if (length.isPresent()) {
            manifest.setSize(table, length.getAsLong());
            if (length.getAsLong() < Files.size(path)) {
                validLengths.put(path, length.getAsLong());
            }
        } else {
            DamagedTable damaged = new DamagedTable(folder, table);
            directory.report(new Damage(nameOf(path) + " has an invalid size or checksum", true, damaged.lostRanges()));
            damaged.keepIntactBlocks(manifest);
        }
        if (manifest.hasTable(table.number())) {
            engineRecords.addTable(path);
            sampleTombstones(path);
        }
    }

    private void sampleTombstones(Path table) throws IOException {
        try (TableFile file = new TableFile(table)) {
            for (int block = 0; block < file.blockCount(); block += BLOCKS_PER_SAMPLE) {
                tombstones +=
                        Math.min(BLOCKS_PER_SAMPLE, file.blockCount() - block) * countTombstones(file.entriesOf(block));
            }
        }
    }

    private static long countTombstones(List<InternalEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.getKey().getValueType() == ValueType.DELETION)
                .count();
    }

    private void readBatch(Path log, byte[] record) throws IOException {
        List<InternalEntry> entries = LevelDbBatch.decode(record);
        history.addBatch(log, entries);
        engineRecords.addBatch(entries);
        tombstones += countTombstones(entries);
    }

    private static OptionalLong lengthIfIntact(Manifest.Table table, Path path) throws IOException {
        try (TableFile file = new TableFile(path)) {
            long excess = table.bytes() - file.length();
            return (excess == 0 || excess == JAVA_TABLE_SIZE_EXCESS) && file.isIntact()
                    ? OptionalLong.of(file.length())
                    : OptionalLong.empty();
        }
    }

    private void checkLogs() throws IOException, DataDirectoryException {
        if (manifest.logNumber() != 0 && !logs.containsKey(manifest.logNumber())) {
            directory.report(Damage.ofWrites("LevelDB's log " + manifest.logNumber() + " is missing"));
        }
        boolean hasLaterRecords = false;
        for (Map.Entry<Long, Path> log : logs.descendingMap().entrySet()) {
            // The pure-Java LevelDB would start a log with a lower number, and replay the old one at its next start.
            manifest.markFileNumberUsed(log.getKey());
            if (manifest.needsLog(log.getKey())) {
                hasLaterRecords |= checkLog(log.getValue(), /* mayBeTorn= */ !hasLaterRecords);
            }
        }
    }

    /** Returns whether the log has records. */
    private boolean checkLog(Path path, boolean mayBeTorn) throws IOException, DataDirectoryException {
        try (LogReader reader = LogReader.openMemoryMapped(path)) {
            for (Optional<byte[]> next = reader.nextRecord(); next.isPresent(); next = reader.nextRecord()) {
                readBatch(path, next.get());
            }
            LogFile.Tail tail = reader.skipToTail();
            if (tail == LogFile.Tail.CLEAN || (tail == LogFile.Tail.TORN && mayBeTorn)) {
                recordEnd(path, reader.lastRecordEnd(), tail);
                return reader.lastRecordEnd() > 0;
            }
        }
        directory.report(Damage.ofWrites(nameOf(path) + " has an invalid checksum"));
        keepIntactRecords(path);
        return true;
    }

    private void checkHistory() throws IOException, DataDirectoryException {
        List<Path> unlistedTables = tables.values().stream()
                .filter(table -> LevelDbFolder.isUnlistedTable(table, manifest))
                .toList();
        Optional<String> evidence = history.findForeignWrites(manifest, unlistedTables);
        if (evidence.isPresent()) {
            directory.reportTwoHistories(evidence.get());
        }
    }

    private void keepIntactRecords(Path log) throws IOException {
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        try (LogReader reader = LogReader.openMemoryMapped(log)) {
            for (Optional<byte[]> next = reader.nextIntactRecord();
                    next.isPresent();
                    next = reader.nextIntactRecord()) {
                readBatch(log, next.get());
                ByteBuffer encoded = LogFile.encode(next.get(), kept.size());
                kept.write(encoded.array(), encoded.arrayOffset(), encoded.limit());
            }
        }
        SyncedFiles.replace(log, LevelDbFolder.TEMPORARY_NAME, ByteBuffer.wrap(kept.toByteArray()));
    }

    private void recordEnd(Path log, long lastRecordEnd, LogFile.Tail tail) {
        validLengths.put(log, lastRecordEnd);
        if (tail == LogFile.Tail.TORN) {
            tornLogs.add(log);
        }
    }

    private static String nameOf(Path file) {
        return DataDirectory.DATABASE + "/" + file.getFileName();
    }

    /**
     * Removes what a crash has left: torn records, zeros at the ends of files, and unlisted files. This needs no free
     * space. Afterwards, all that was checked is on disk, even if a killed process had not synced it.
     */
    void removeLeftovers(Consumer<String> warnings) throws IOException {
        for (Map.Entry<Path, Long> file : validLengths.entrySet()) {
            SyncedFiles.truncate(file.getKey(), file.getValue());
        }
        tornLogs.forEach(log -> warnings.accept("removed an incomplete batch at the end of " + log
                + ": it was being written when the machine or the process stopped"));
        if (isNew) {
            for (Path log : logs.values()) {
                Files.delete(log);
            }
            Files.deleteIfExists(folder.current());
        } else {
            SyncedFiles.syncFolder(folder.path());
            folder.removeLeftovers(manifest, manifestFile);
        }
    }

    /** Whether an old version of a key may hide the newest one until a {@link TableMerge} has run. */
    boolean needsMerge() {
        return !isNew && (hasLostManifest || directory.dataFormat() < Migrations.FIRST_FORMAT_WITH_ORDERED_TABLES);
    }

    /** Corrects the files where LevelDB would otherwise go wrong. Afterwards, both implementations can open them. */
    void prepare(LevelDbStorage.Limits limits, Consumer<String> notices) throws IOException {
        if (!isNew) {
            manifest.saveChanges(manifestFile);
            folder.setCurrentManifest(manifestFile);
        }
        if (needsMerge()) {
            new TableMerge(directory, manifest, manifestFile, limits, notices).run();
        }
    }
}
