// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes a memtable to LevelDB, in batches of limited size. A flush need not be atomic: during the flush, the memtable
 * still answers reads of the keys that it contains, and after a crash the memtable is rebuilt from the write-ahead log.
 */
final class MemtableFlush {
    /** The key of the checkpoint. The checkpoint is the number of the first write-ahead log segment that recovery replays. */
    static final PhysicalKey CHECKPOINT_KEY = PhysicalKey.of(PhysicalKey.ENGINE_KEYSPACE, Keys.ofText("c"));

    private final LevelDb db;
    private final FreeSpace freeSpace;
    private final LevelDbStorage.Limits limits;
    private final SpaceReclaimer reclaimer;
    private final BatchWriter batch;
    private final ValueCollector collector;

    MemtableFlush(
            LevelDb db,
            ValueFiles valueFiles,
            DataDirectory directory,
            LevelDbStorage.Limits limits,
            Throttle throttle,
            SpaceReclaimer reclaimer) {
        this.db = db;
        this.freeSpace = directory.freeSpace();
        this.limits = limits;
        this.reclaimer = reclaimer;
        this.batch = new BatchWriter(valueFiles, directory, limits, throttle, reclaimer);
        this.collector = new ValueCollector(db, valueFiles, freeSpace, limits);
    }

    /**
     * Writes {@code memtable}. Afterwards, the segments of the write-ahead log with a number lower than
     * {@code checkpoint} are obsolete.
     *
     * @param knownEmpty ranges in which LevelDB has no record. Raft deletes its log from the beginning each time, and a
     *     search there would pass the tombstones of all earlier compactions.
     */
    void write(Memtable memtable, RangeSet<PhysicalKey> knownEmpty, long checkpoint) {
        memtable.deletedRangesOutside(knownEmpty).forEach(this::deleteRange);
        // Large values come last, so that they can use the space of deleted ones.
        List<PhysicalRecord> largeRecords = new ArrayList<>();
        memtable.forEachEntry((key, value) -> {
            if (value.isEmpty()) {
                db.get(key).ifPresent(stored -> delete(key, stored));
            } else if (value.get().size() >= limits.largeValueBytes() || ValuePointer.isPointer(value.get())) {
                largeRecords.add(new PhysicalRecord(key, value.get()));
            } else {
                batch.add(key, value);
                batch.writeIfFull();
            }
        });
        writeLarge(largeRecords);
        batch.add(CHECKPOINT_KEY, Optional.of(Keys.ofLong(checkpoint)));
        batch.write();
        // The caller removes the obsolete segments next. But when LevelDB is opened, a damaged last batch can pass for
        // a torn one and be dropped. So the last batch only repeats the checkpoint.
        batch.add(CHECKPOINT_KEY, Optional.of(Keys.ofLong(checkpoint)));
        batch.write();
    }

    /** Collects the value files that {@code policy} selects. */
    void collect(CollectionPolicy policy) {
        collector.collect(policy, batch);
    }

    private void writeLarge(List<PhysicalRecord> records) {
        int written = 0;
        while (written < records.size()) {
            List<PhysicalRecord> rest = records.subList(written, records.size());
            List<PhysicalRecord> file = recordsOfNextFile(rest);
            long bytes = BatchWriter.valueBytes(file);
            if (!freeSpace.hasRoomFor(bytes)) {
                batch.write();
                collect(CollectionPolicy.AT_REST);
                if (!freeSpace.hasRoomFor(bytes)) {
                    throw freeSpace.shortageOf(BatchWriter.valueBytes(rest) + limits.maxValueFileBytes());
                }
            }
            batch.addLarge(file);
            batch.writeIfFull();
            written += file.size();
        }
    }

    /** Each keyspace gets files of its own, because those with the entries of Raft's log soon contain only garbage. */
    private List<PhysicalRecord> recordsOfNextFile(List<PhysicalRecord> records) {
        int keyspace = records.get(0).key().keyspaceNumber();
        int count = 0;
        long bytes = 0;
        while (count < records.size()
                && bytes < limits.maxValueFileBytes()
                && records.get(count).key().keyspaceNumber() == keyspace) {
            bytes += records.get(count++).value().size();
        }
        return records.subList(0, count);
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
        batch.add(key, Optional.empty());
        batch.writeIfFull();
    }
}
