// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Frees the disk space of deleted records. LevelDB drops them only in a compaction, and only further writes make it
 * start one. Used by one flush at a time.
 */
final class SpaceReclaimer {
    /** A compaction also rewrites the live records between the deleted ones, so it must free this part of the database. */
    private static final int MIN_PART = 32;

    /** Approximate size of a record in a table, without its key and its value. */
    private static final int OVERHEAD_BYTES = 12;

    private final LevelDb db;
    private final DataDirectory directory;
    private final LevelDbStorage.Limits limits;
    private final Map<Integer, Garbage> garbageByKeyspace = new HashMap<>();
    private final RangeSet<PhysicalKey> toCompact = TreeRangeSet.create();
    private boolean hasCheckedEarlierRuns;

    private record Garbage(Range<PhysicalKey> span, long bytes) {
        Garbage plus(Garbage other) {
            return new Garbage(span.span(other.span), bytes + other.bytes);
        }
    }

    SpaceReclaimer(LevelDb db, DataDirectory directory, LevelDbStorage.Limits limits) {
        this.db = db;
        this.directory = directory;
        this.limits = limits;
    }

    /** Counts a record that the current flush deletes from LevelDB. */
    void recordDeletion(PhysicalKey key, ByteString value) {
        garbageByKeyspace.merge(
                key.keyspaceNumber(),
                new Garbage(Range.closedOpen(key, key.successor()), sizeOf(key, value)),
                Garbage::plus);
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
        selectRanges();
        while (hasWork() && throttle.isOn() && !db.hasReaders()) {
            Range<PhysicalKey> first = toCompact.asRanges().iterator().next();
            KeyRange piece = head(new KeyRange(first.lowerEndpoint(), first.upperEndpoint()), limits.flushBytes());
            FreeSpace.require(directory.path());
            db.compact(piece);
            directory.syncDatabaseDirectory();
            toCompact.remove(Range.closedOpen(piece.first(), piece.endExclusive()));
        }
    }

    private void selectRanges() {
        long databaseBytes = FreeSpace.databaseBytes(directory.path());
        long minBytes = Math.max(limits.segmentBytes(), databaseBytes / MIN_PART);
        Predicate<Garbage> isLarge = garbage -> garbage.bytes() >= minBytes;
        garbageByKeyspace.values().stream().filter(isLarge).forEach(garbage -> toCompact.add(garbage.span()));
        garbageByKeyspace.values().removeIf(isLarge);
        // The counts are not stored. After a start, all is compacted if the live records fill less than half of the
        // files.
        if (!hasCheckedEarlierRuns
                && databaseBytes / 2 >= minBytes
                && head(KeyRange.ALL, databaseBytes / 2).equals(KeyRange.ALL)) {
            toCompact.add(Range.closedOpen(KeyRange.ALL.first(), KeyRange.ALL.endExclusive()));
        }
        hasCheckedEarlierRuns = true;
    }

    /** The first part of {@code range} that has {@code liveBytes} of records; the whole range if it has less. */
    private KeyRange head(KeyRange range, long liveBytes) {
        long bytes = 0;
        try (LevelDb.RangeIterator records = db.iterate(range)) {
            for (Optional<RecordIterator.PhysicalRecord> next = records.next();
                    next.isPresent();
                    next = records.next()) {
                bytes += sizeOf(next.get().key(), next.get().value());
                if (bytes >= liveBytes) {
                    return new KeyRange(range.first(), next.get().key().successor());
                }
            }
        }
        return range;
    }
}
