// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Keys;
import java.util.Arrays;
import java.util.LinkedHashMap;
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
    private final int maxBatchBytes;
    private final Throttle throttle;
    private final SpaceReclaimer reclaimer;
    private final Map<PhysicalKey, Optional<ByteString>> batch = new LinkedHashMap<>();
    private long batchBytes;

    /** The files of LevelDB before the last sync of its directory. */
    private String[] syncedFiles;

    MemtableFlush(LevelDb db, DataDirectory directory, int maxBatchBytes, Throttle throttle, SpaceReclaimer reclaimer) {
        this.db = db;
        this.directory = directory;
        this.maxBatchBytes = maxBatchBytes;
        this.throttle = throttle;
        this.reclaimer = reclaimer;
    }

    /**
     * Writes {@code memtable}. Afterwards, the segments of the write-ahead log with a number lower than
     * {@code checkpoint} are obsolete.
     */
    void write(Memtable memtable, long checkpoint) {
        memtable.deletedRanges().forEach(this::deleteRange);
        memtable.forEachEntry((key, value) -> {
            if (value.isPresent()) {
                add(key, value);
            } else {
                db.get(key).ifPresent(stored -> delete(key, stored));
            }
        });
        writeBatchWithCheckpoint(checkpoint);
        // The caller removes the obsolete segments next, so this flush must be completely durable. But when LevelDB is
        // opened after a crash, it can silently drop a damaged last batch. So the last batch must not
        // contain data: append one more batch that only repeats the checkpoint.
        writeBatchWithCheckpoint(checkpoint);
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

    private void add(PhysicalKey key, Optional<ByteString> value) {
        batch.put(key, value);
        batchBytes += OVERHEAD_BYTES
                + key.bytes().length
                + value.orElse(ByteString.EMPTY).size();
        if (batchBytes >= (throttle.isOn() ? THROTTLED_BATCH_BYTES : maxBatchBytes)) {
            writeBatch();
            throttle.pause();
        }
    }

    private void writeBatch() {
        FreeSpace.require(directory.path());
        db.write(batch);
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
