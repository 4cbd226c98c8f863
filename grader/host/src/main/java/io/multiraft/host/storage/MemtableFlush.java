// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes a memtable to LevelDB, in batches of limited size. A flush need not be atomic: during the flush, the memtable
 * still answers reads of the keys that it contains, and after a crash the memtable is rebuilt from the write-ahead log.
 */
final class MemtableFlush {
    /** The key of the checkpoint. The checkpoint is the number of the first write-ahead log segment that recovery replays. */
    static final PhysicalKey CHECKPOINT_KEY = PhysicalKey.of(PhysicalKey.ENGINE_KEYSPACE, Keys.ofText("c"));

    /** Batch size while the throttle is on. Large batches would delay the syncs of the write-ahead log. */
    private static final int THROTTLED_BATCH_BYTES = 32 << 10;

    /** Approximate size of the Java objects of a record in a batch, without its key and its value. */
    private static final int OVERHEAD_BYTES = 128;

    private final LevelDb db;
    private final DataDirectory directory;
    private final ValueFiles valueFiles;
    private final LevelDbStorage.Limits limits;
    private final Throttle throttle;
    private final SpaceReclaimer reclaimer;
    private final Map<PhysicalKey, Optional<ByteString>> batch = new LinkedHashMap<>();
    private long batchBytes;

    /** The records for the next value file, which all belong to one keyspace. */
    private final List<PhysicalRecord> largeRecords = new ArrayList<>();

    private long largeBytes;

    /** The files of LevelDB before the last sync of its directory. */
    private String[] syncedFiles;

    MemtableFlush(
            LevelDb db,
            ValueFiles valueFiles,
            DataDirectory directory,
            LevelDbStorage.Limits limits,
            Throttle throttle,
            SpaceReclaimer reclaimer) {
        this.db = db;
        this.directory = directory;
        this.valueFiles = valueFiles;
        this.limits = limits;
        this.throttle = throttle;
        this.reclaimer = reclaimer;
    }

    /**
     * Writes {@code memtable}, and collects value files. Afterwards, the segments of the write-ahead log with a number
     * lower than {@code checkpoint} are obsolete.
     *
     * @param knownEmpty ranges in which LevelDB has no record. Raft deletes its log from the beginning each time, and a
     *     search there would pass the tombstones of all earlier compactions.
     */
    void write(Memtable memtable, RangeSet<PhysicalKey> knownEmpty, long checkpoint, CollectionPolicy policy) {
        memtable.deletedRangesOutside(knownEmpty).forEach(this::deleteRange);
        memtable.forEachEntry((key, value) -> {
            if (value.isPresent()) {
                put(key, value.get());
            } else {
                db.get(key).ifPresent(stored -> delete(key, stored));
            }
        });
        addLargeRecords();
        writeBatchWithCheckpoint(checkpoint);
        List<ValueFileUsage> collected = policy.select(valueFiles.usages(), limits);
        if (!collected.isEmpty()) {
            collect(collected);
        }
        // The caller removes the obsolete segments next, so this flush must be completely durable. But when LevelDB is
        // opened after a crash, it can silently drop a damaged last batch. So the last batch must not
        // contain data: append one more batch that only repeats the checkpoint.
        writeBatchWithCheckpoint(checkpoint);
        valueFiles.removeObsoleteFiles();
        collected.forEach(file -> valueFiles.markObsolete(file.fileNumber()));
        if (policy == CollectionPolicy.AT_REST) {
            valueFiles.removeObsoleteFiles(); // under load, the next flush can reuse them
        }
    }

    /** Stores the live values of {@code files} anew, and then deletes the records of their usage. */
    private void collect(List<ValueFileUsage> files) {
        files.forEach(file -> valueFiles.forEachLiveValue(file, this::put));
        addLargeRecords();
        if (!batch.isEmpty()) {
            writeBatch();
        }
        files.forEach(file -> batch.put(file.key(), Optional.empty()));
        writeBatch();
    }

    private void put(PhysicalKey key, ByteString value) {
        if (value.size() < limits.largeValueBytes() && !ValuePointer.isPointer(value)) {
            add(key, Optional.of(value));
            return;
        }
        // The entries of Raft's log get files of their own, which soon contain only garbage.
        boolean isOtherKeyspace =
                !largeRecords.isEmpty() && largeRecords.get(0).key().keyspaceNumber() != key.keyspaceNumber();
        if (isOtherKeyspace || largeBytes >= limits.maxValueFileBytes()) {
            addLargeRecords();
        }
        largeRecords.add(new PhysicalRecord(key, value));
        largeBytes += value.size();
    }

    /** Adds pointers into a new value file to the batch, or the values themselves if they are not worth a file. */
    private void addLargeRecords() {
        List<PhysicalRecord> stored = largeRecords;
        if (largeBytes > limits.minValueFileBytes()
                || largeRecords.stream().anyMatch(record -> ValuePointer.isPointer(record.value()))) {
            stored = valueFiles.create(largeRecords);
            syncDirectoryIfChanged();
        }
        stored.forEach(record -> addToBatch(record.key(), Optional.of(record.value())));
        largeRecords.clear();
        largeBytes = 0;
        if (batchBytes >= limits.batchBytes()) {
            writeBatch();
        }
    }

    private void writeBatchWithCheckpoint(long checkpoint) {
        batch.put(CHECKPOINT_KEY, Optional.of(Keys.ofLong(checkpoint)));
        writeBatch();
    }

    /** Deletes the keys of the range one by one, because LevelDB has no range deletion. */
    private void deleteRange(KeyRange range) {
        try (LevelDb.RangeIterator stored = db.iterate(range)) {
            Stream.generate(stored::next)
                    .takeWhile(Optional::isPresent)
                    .map(Optional::orElseThrow)
                    .forEach(record -> delete(record.key(), record.value()));
        }
    }

    private void delete(PhysicalKey key, ByteString storedValue) {
        reclaimer.recordDeletion(key, storedValue);
        add(key, Optional.empty());
    }

    private void addToBatch(PhysicalKey key, Optional<ByteString> value) {
        batch.put(key, value);
        batchBytes += OVERHEAD_BYTES
                + key.bytes().length
                + value.orElse(ByteString.EMPTY).size();
    }

    private void add(PhysicalKey key, Optional<ByteString> value) {
        addToBatch(key, value);
        if (batchBytes >= (throttle.isOn() ? THROTTLED_BATCH_BYTES : limits.batchBytes())) {
            writeBatch();
            throttle.pause();
        }
    }

    private void writeBatch() {
        FreeSpace.require(directory.path());
        valueFiles.write(batch);
        syncDirectoryIfChanged();
        batch.clear();
        batchBytes = 0;
    }

    /** LevelDB may just have created a file, always with a new name. A needless sync would delay those of commits. */
    private void syncDirectoryIfChanged() {
        String[] files = directory.databasePath().toFile().list();
        if (files == null || !Arrays.equals(files, syncedFiles)) {
            directory.syncDatabaseDirectory();
            syncedFiles = files;
        }
    }
}
