// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Recent changes, in memory. They override older data: the deleted ranges hide older records, and the entries (puts and
 * deletes of single keys) override both. A memtable that no longer changes can be read by several threads.
 */
final class Memtable {
    /** Approximate size of the Java objects of an entry or range, without keys and values. */
    private static final int OVERHEAD_BYTES = 128;

    /** Marks a deleted key, by its identity. */
    private static final byte[] DELETED = new byte[0];

    /** The values are bare arrays, because a collection's pause grows with the number of objects that it copies. */
    private NavigableMap<PhysicalKey, byte[]> entries = new TreeMap<>();

    private final RangeSet<PhysicalKey> deletedRanges = TreeRangeSet.create();
    private long entryBytes;
    private long rangeBytes;

    /** Adds a put, or a delete if {@code value} is empty. */
    void set(PhysicalKey key, Optional<ByteString> value) {
        byte[] replaced = entries.put(key, value.map(ByteString::toByteArray).orElse(DELETED));
        entryBytes += sizeOf(key, value) - (replaced == null ? 0 : sizeOf(key, replaced.length));
    }

    /** Deletes {@code range}, which must not be empty. Entries in it are dropped, so they never reach LevelDB. */
    void deleteRange(KeyRange range) {
        NavigableMap<PhysicalKey, byte[]> deleted = range.subMapOf(entries);
        if (deleted.size() > entries.size() / 2) {
            // After a compaction of Raft's log, copying the rest is much faster than removing entries one by one.
            NavigableMap<PhysicalKey, byte[]> rest = new TreeMap<>(entries.headMap(range.first()));
            rest.putAll(entries.tailMap(range.endExclusive()));
            entries = rest;
            entryBytes = sizeOf(rest);
        } else {
            entryBytes -= sizeOf(deleted);
            deleted.clear();
        }
        deletedRanges.add(Range.closedOpen(range.first(), range.endExclusive()));
        rangeBytes += OVERHEAD_BYTES;
    }

    /** Approximate number of bytes that an entry occupies on the heap. */
    static int sizeOf(PhysicalKey key, Optional<ByteString> value) {
        return sizeOf(key, value.orElse(ByteString.EMPTY).size());
    }

    private static int sizeOf(PhysicalKey key, int valueBytes) {
        return OVERHEAD_BYTES + key.bytes().length + valueBytes;
    }

    private static long sizeOf(Map<PhysicalKey, byte[]> entries) {
        return entries.entrySet().stream()
                .mapToLong(entry -> sizeOf(entry.getKey(), entry.getValue().length))
                .sum();
    }

    /** Approximate number of bytes that the changes occupy on the heap. */
    long memoryBytes() {
        return entryBytes + rangeBytes;
    }

    /** The value of {@code key}; read from {@code older} if this memtable does not change it. */
    Optional<ByteString> get(PhysicalKey key, Function<PhysicalKey, Optional<ByteString>> older) {
        byte[] value = entries.get(key);
        if (value != null) {
            return wrap(value);
        }
        return deletedRanges.contains(key) ? Optional.empty() : older.apply(key);
    }

    private static Optional<ByteString> wrap(byte[] value) {
        return value == DELETED ? Optional.empty() : Optional.of(UnsafeByteOperations.unsafeWrap(value));
    }

    /** The end of the deleted range that contains {@code key}; empty if there is none. */
    Optional<PhysicalKey> endOfDeletedRange(PhysicalKey key) {
        return Optional.ofNullable(deletedRanges.rangeContaining(key)).map(Range::upperEndpoint);
    }

    boolean hasDeletedRanges() {
        return !deletedRanges.isEmpty();
    }

    List<KeyRange> deletedRanges() {
        return deletedRanges.asRanges().stream()
                .map(range -> new KeyRange(range.lowerEndpoint(), range.upperEndpoint()))
                .toList();
    }

    /** The puts and the deletes of single keys; {@code Optional.empty()} marks a deleted key. */
    NavigableMap<PhysicalKey, Optional<ByteString>> entries() {
        return Maps.transformValues(Collections.unmodifiableNavigableMap(entries), Memtable::wrap);
    }

    /** A copy for reading the keys in {@code range}. Later changes do not affect the copy. */
    Memtable copy(KeyRange range) {
        Memtable copy = new Memtable();
        copy.entries.putAll(range.subMapOf(entries));
        copy.deletedRanges.addAll(deletedRanges);
        return copy;
    }
}
