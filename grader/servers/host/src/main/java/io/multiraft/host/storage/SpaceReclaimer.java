// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Frees the disk space of deleted and overwritten records. LevelDB drops them only in a compaction, and only further
 * writes make it start one. Until then, each deleted record also slows down scans, however small it is. Used by one
 * flush at a time.
 */
final class SpaceReclaimer {
    /** A compaction also rewrites the live records between the deleted ones, so it must free this part of the database. */
    private static final int MIN_PART = 32;

    /** When the writes have ended, garbage may take this part of the space of the live records. */
    private static final int TOLERATED_PART = 4;

    /** Approximate size of a record in a table, without its key and its value. */
    private static final int OVERHEAD_BYTES = 12;

    /** A scan passes fewer tombstones in a few milliseconds. */
    static final int MIN_TOMBSTONES = 5_000;

    /** A compaction that frees little space may rewrite this many bytes for each tombstone that it drops. */
    private static final int MAX_BYTES_PER_TOMBSTONE = 8 << 10;

    private final LevelDb db;
    private final DataDirectory directory;
    private final LevelDbStorage.Limits limits;
    private final Map<Integer, Garbage> garbageByKeyspace = new HashMap<>();
    private final RangeSet<PhysicalKey> toCompact = TreeRangeSet.create();
    private final long tombstonesAtStart;
    private boolean hasCheckedEarlierRuns;
    private boolean hasMeasured;
    private boolean isSettled;

    /** A write does not look up the record that it replaces, but that one is at most as large as the largest. */
    private long largestRecordBytes;

    private long writesSinceMeasurement;

    private record Garbage(Range<PhysicalKey> span, long bytes, long records) {
        Garbage plus(Garbage other) {
            return new Garbage(span.span(other.span), bytes + other.bytes, records + other.records);
        }
    }

    SpaceReclaimer(LevelDb db, DataDirectory directory, LevelDbStorage.Limits limits, long tombstonesAtStart) {
        this.db = db;
        this.directory = directory;
        this.limits = limits;
        this.tombstonesAtStart = tombstonesAtStart;
    }

    /** Counts a record that the current flush deletes from LevelDB. */
    void recordDeletion(PhysicalKey key, ByteString value) {
        garbageByKeyspace.merge(
                key.keyspaceNumber(),
                new Garbage(Range.closedOpen(key, key.successor()), sizeOf(key, value), 1),
                Garbage::plus);
    }

    /** Counts a put or a delete, which may turn an older record into garbage. */
    void recordWrite(PhysicalKey key, ByteString value) {
        largestRecordBytes = Math.max(largestRecordBytes, sizeOf(key, value));
        writesSinceMeasurement++;
        isSettled = false;
    }

    /** Whether {@link #settle} has run to its end since the last write. */
    boolean isSettled() {
        return isSettled;
    }

    /** Like {@link #run}, when the writes have ended. There is then also time to look for overwritten records. */
    void settle(Throttle throttle) {
        run(throttle);
        long databaseBytes = FreeSpace.databaseBytes(directory.path());
        if (!hasMeasured || writesSinceMeasurement * largestRecordBytes >= minGarbageBytes(databaseBytes)) {
            OptionalLong live = measureLiveBytes(throttle);
            if (live.isEmpty()) {
                return;
            } else if (databaseBytes - live.getAsLong()
                    > Math.max(limits.segmentBytes(), live.getAsLong() / TOLERATED_PART)) {
                selectAll();
                run(throttle);
            }
        }
        isSettled = db.closeRemovedTables();
    }

    /** Reads all records. Gives up if {@code throttle} is turned off. */
    private OptionalLong measureLiveBytes(Throttle throttle) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        try (LevelDb.RangeIterator records = db.iterate(KeyRange.ALL)) {
            for (Optional<PhysicalRecord> next = records.next(); next.isPresent(); next = records.next()) {
                if (!throttle.isOn()) {
                    return OptionalLong.empty();
                }
                sizes.accept(sizeOf(next.get().key(), next.get().value()));
            }
        }
        hasMeasured = true;
        largestRecordBytes = Math.max(0, sizes.getMax());
        writesSinceMeasurement = 0;
        return OptionalLong.of(sizes.getSum());
    }

    private static long sizeOf(PhysicalKey key, ByteString value) {
        return (long) OVERHEAD_BYTES + key.bytes().length + value.size();
    }

    /** Whether {@link #run} has left work for later. */
    boolean hasWork() {
        return !toCompact.isEmpty();
    }

    /**
     * Compacts the ranges in which much has been deleted, piece by piece. Stops early if {@code throttle} is off, because
     * the next flush is then needed soon, or if a reader still keeps the tables with the deleted records.
     */
    void run(Throttle throttle) {
        if (directory.freeSpace().isTight()) {
            db.closeRemovedTables();
        }
        selectRanges();
        while (hasWork() && throttle.isOn() && !db.hasReaders()) {
            Range<PhysicalKey> first = toCompact.asRanges().iterator().next();
            KeyRange piece = head(new KeyRange(first.lowerEndpoint(), first.upperEndpoint()), limits.flushBytes());
            directory.freeSpace().reclaim(() -> {
                directory.freeSpace().require();
                db.compact(piece);
            });
            directory.syncDatabaseDirectory();
            toCompact.remove(Range.closedOpen(piece.first(), piece.endExclusive()));
        }
    }

    private void selectRanges() {
        long databaseBytes = FreeSpace.databaseBytes(directory.path());
        long minBytes = minGarbageBytes(databaseBytes);
        Predicate<Garbage> isLarge =
                garbage -> garbage.bytes() >= minBytes || areTooMany(garbage.records(), databaseBytes);
        garbageByKeyspace.values().stream().filter(isLarge).forEach(garbage -> toCompact.add(garbage.span()));
        garbageByKeyspace.values().removeIf(isLarge);
        // Where earlier runs have deleted records is not stored.
        if (!hasCheckedEarlierRuns && (areTooMany(tombstonesAtStart, databaseBytes) || isHalfGarbage(databaseBytes))) {
            selectAll();
        }
        hasCheckedEarlierRuns = true;
    }

    private boolean areTooMany(long tombstones, long databaseBytes) {
        return tombstones >= Math.max(MIN_TOMBSTONES, databaseBytes / MAX_BYTES_PER_TOMBSTONE)
                && !directory.freeSpace().isTight();
    }

    private boolean isHalfGarbage(long databaseBytes) {
        return databaseBytes / 2 >= minGarbageBytes(databaseBytes)
                && head(KeyRange.ALL, databaseBytes / 2).equals(KeyRange.ALL);
    }

    private long minGarbageBytes(long databaseBytes) {
        return Math.max(limits.segmentBytes(), databaseBytes / MIN_PART);
    }

    private void selectAll() {
        toCompact.add(Range.closedOpen(KeyRange.ALL.first(), KeyRange.ALL.endExclusive()));
    }

    /** The first part of {@code range} that has {@code liveBytes} of records; the whole range if it has less. */
    private KeyRange head(KeyRange range, long liveBytes) {
        long bytes = 0;
        try (LevelDb.RangeIterator records = db.iterate(range)) {
            for (Optional<PhysicalRecord> next = records.next(); next.isPresent(); next = records.next()) {
                bytes += sizeOf(next.get().key(), next.get().value());
                if (bytes >= liveBytes) {
                    return new KeyRange(range.first(), next.get().key().successor());
                }
            }
        }
        return range;
    }
}
