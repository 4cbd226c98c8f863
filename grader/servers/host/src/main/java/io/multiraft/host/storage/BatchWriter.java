// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes records to LevelDB in batches of limited size, and large values to {@link ValueFiles}. */
final class BatchWriter {
    /** Batch size while the throttle is on. Large batches would delay the syncs of the write-ahead log. */
    private static final int THROTTLED_BATCH_BYTES = 32 << 10;

    /** Approximate size of the Java objects of a record in a batch, without its key and its value. */
    private static final int OVERHEAD_BYTES = 128;

    private final ValueFiles valueFiles;
    private final DataDirectory directory;
    private final LevelDbStorage.Limits limits;
    private final Throttle throttle;
    private final SpaceReclaimer reclaimer;
    private final Map<PhysicalKey, Optional<ByteString>> batch = new LinkedHashMap<>();
    private long batchBytes;

    /** The files of LevelDB before the last sync of its directory. */
    private String[] syncedFiles;

    BatchWriter(
            ValueFiles valueFiles,
            DataDirectory directory,
            LevelDbStorage.Limits limits,
            Throttle throttle,
            SpaceReclaimer reclaimer) {
        this.valueFiles = valueFiles;
        this.directory = directory;
        this.limits = limits;
        this.throttle = throttle;
        this.reclaimer = reclaimer;
    }

    /** Adds a put, or a delete if {@code value} is absent. */
    void add(PhysicalKey key, Optional<ByteString> value) {
        batch.put(key, value);
        reclaimer.recordWrite(key, value.orElse(ByteString.EMPTY));
        batchBytes += OVERHEAD_BYTES
                + key.bytes().length
                + value.orElse(ByteString.EMPTY).size();
    }

    /** Adds pointers into a new value file, or the values themselves if they are not worth a file. All have one keyspace. */
    void addLarge(List<PhysicalRecord> records) {
        List<PhysicalRecord> stored = records;
        if (valueBytes(records) > limits.minValueFileBytes()
                || records.stream().anyMatch(record -> ValuePointer.isPointer(record.value()))) {
            stored = valueFiles.create(records);
            syncDirectoryIfChanged();
        }
        stored.forEach(record -> add(record.key(), Optional.of(record.value())));
    }

    static long valueBytes(List<PhysicalRecord> records) {
        return records.stream().mapToLong(record -> record.value().size()).sum();
    }

    void writeIfFull() {
        if (batchBytes >= (throttle.isOn() ? THROTTLED_BATCH_BYTES : limits.batchBytes())) {
            write();
            throttle.pause();
        }
    }

    /** Writes what was added since the last call, atomically and durably. */
    void write() {
        directory.freeSpace().require();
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
