// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.util.Slice;

/**
 * Rewrites all tables and logs of a closed LevelDB, so that only the newest version of each key remains (ADR 40).
 *
 * <p>It works in key order, and removes an old table soon after it has passed its last key. Whenever the manifest is
 * saved, the version of a key with the highest sequence number in its files is the right one. So an interrupted merge
 * can begin again with the files that are there.
 */
final class TableMerge {
    /** The manifest is saved after so many new tables. Only then are old tables removed. */
    private static final int TABLES_PER_PIECE = 4;

    /** A merge with fewer tables is over before anybody wonders. */
    private static final int MIN_TABLES_FOR_PROGRESS = 32;

    private static final int PROGRESS_STEP_PERCENT = 10;

    /** LevelDB moves tables down when level 2 has this size. Each further level is ten times as large. */
    private static final long LEVEL_2_BYTES = 100 << 20;

    private static final int LAST_LEVEL = 6;

    /** Approximate size of an entry in a table, without its key and its value. */
    private static final int OVERHEAD_BYTES = 12;

    private final DataDirectory directory;
    private final LevelDbFolder folder;
    private final Manifest manifest;
    private final Path manifestFile;
    private final int tableBytes;
    private final Consumer<String> notices;

    /** The entries for the next table. */
    private final List<InternalEntry> entries = new ArrayList<>();

    private final List<Manifest.Table> tablesWithTombstones = new ArrayList<>();
    private long entryBytes;
    private int unsavedTables;
    private int level;
    private long totalBytes;
    private long mergedBytes;
    private long nextPercent;

    TableMerge(
            DataDirectory directory,
            Manifest manifest,
            Path manifestFile,
            LevelDbStorage.Limits limits,
            Consumer<String> notices) {
        this.directory = directory;
        this.folder = new LevelDbFolder(directory.databasePath());
        this.manifest = manifest;
        this.manifestFile = manifestFile;
        this.tableBytes = limits.segmentBytes() / 2;
        this.notices = notices;
    }

    void run() throws IOException {
        turnLogsIntoTables();
        tablesWithTombstones.clear();
        totalBytes = manifest.tables().stream().mapToLong(Manifest.Table::bytes).sum();
        level = 2;
        for (long capacity = LEVEL_2_BYTES; capacity < 2 * totalBytes && level < LAST_LEVEL; capacity *= 10) {
            level++;
        }
        reportProgress();
        merge(manifest.tables());
        // The old tables are gone, so the remaining tombstones hide nothing, and a second pass drops them.
        for (Manifest.Table table : List.copyOf(tablesWithTombstones)) {
            merge(List.of(table));
        }
    }

    private void turnLogsIntoTables() throws IOException {
        for (Path log : folder.logs().values()) {
            try (LogReader reader = LogReader.openMemoryMapped(log)) {
                for (Optional<byte[]> next = reader.nextRecord(); next.isPresent(); next = reader.nextRecord()) {
                    LevelDbBatch.decode(next.get()).forEach(this::add);
                    if (entryBytes >= (long) TABLES_PER_PIECE * tableBytes) { // few tables, because all may overlap
                        writeTable();
                    }
                }
            }
            writeTable();
        }
        long emptyLog = manifest.newFileNumber();
        SyncedFiles.create(folder.log(emptyLog)).close();
        manifest.setLogNumber(emptyLog);
        save();
    }

    private void merge(List<Manifest.Table> tables) throws IOException {
        try (MergedTables input = new MergedTables(folder, tables, this::finishInput)) {
            while (input.peek().isPresent()) {
                mergeNextKey(input);
                if (entryBytes >= tableBytes) {
                    writeTable();
                }
                if (unsavedTables >= TABLES_PER_PIECE) {
                    save();
                }
            }
        }
        writeTable();
        save();
    }

    /** A tombstone that hides a value must stay, because the table with the value may outlive the tombstone's own. */
    private void mergeNextKey(MergedTables input) throws IOException {
        InternalEntry newest = input.take();
        Slice key = newest.getKey().getUserKey();
        boolean hasValue = !isTombstone(newest);
        while (input.peek()
                .filter(next -> next.getKey().getUserKey().equals(key))
                .isPresent()) {
            hasValue |= !isTombstone(input.take());
        }
        if (hasValue) {
            add(newest);
        }
    }

    private static boolean isTombstone(InternalEntry entry) {
        return entry.getKey().getValueType() == ValueType.DELETION;
    }

    private void add(InternalEntry entry) {
        // Without the copy, a small value would keep its whole block in memory.
        entries.add(new InternalEntry(entry.getKey(), entry.getValue().copySlice()));
        entryBytes += OVERHEAD_BYTES
                + entry.getKey().getUserKey().length()
                + entry.getValue().length();
        manifest.markSequenceUsed(entry.getKey().getSequenceNumber());
    }

    private void writeTable() throws IOException {
        if (entries.isEmpty()) {
            return;
        }
        directory.freeSpace().requireWithoutReserve(entryBytes + tableBytes);
        entries.sort(Comparator.comparing(InternalEntry::getKey, TableFile.ORDER));
        Manifest.Table table = TableFile.write(folder, level, manifest.newFileNumber(), entries);
        manifest.put(table);
        if (entries.stream().anyMatch(TableMerge::isTombstone)) {
            tablesWithTombstones.add(table);
        }
        entries.clear();
        entryBytes = 0;
        unsavedTables++;
    }

    /** May only be called when all entries that were taken are in new tables. */
    private void save() throws IOException {
        SyncedFiles.syncFolder(folder.path());
        manifest.saveChanges(manifestFile);
        folder.removeLeftovers(manifest, manifestFile);
        unsavedTables = 0;
    }

    private void finishInput(Manifest.Table table) {
        manifest.remove(table);
        mergedBytes += table.bytes();
        reportProgress();
    }

    private void reportProgress() {
        if (totalBytes < (long) MIN_TABLES_FOR_PROGRESS * tableBytes || mergedBytes >= totalBytes) {
            return;
        }
        long percent = 100 * mergedBytes / totalBytes;
        if (percent >= nextPercent) {
            notices.accept("migrating " + directory.path() + ": " + percent + " % of " + (totalBytes >> 20) + " MiB");
            nextPercent = (percent / PROGRESS_STEP_PERCENT + 1) * PROGRESS_STEP_PERCENT;
        }
    }
}
