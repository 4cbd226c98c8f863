// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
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

    /** {@code Optional.empty()} marks a deleted key. */
    private final NavigableMap<PhysicalKey, Optional<ByteString>> entries = new TreeMap<>();

    private final RangeSet<PhysicalKey> deletedRanges = TreeRangeSet.create();
    private long memoryBytes;
    private boolean hasDeletedKeys;

    /** Adds a put, or a delete if {@code value} is empty. */
    void set(PhysicalKey key, Optional<ByteString> value) {
        Optional<ByteString> replaced = entries.put(key, value);
        hasDeletedKeys |= value.isEmpty();
        memoryBytes += sizeOf(key, value) - (replaced == null ? 0 : sizeOf(key, replaced));
    }

    /** Deletes {@code range}, which must not be empty. Entries in it are dropped, so they never reach LevelDB. */
    void deleteRange(KeyRange range) {
        range.subMapOf(entries).entrySet().removeIf(entry -> {
            memoryBytes -= sizeOf(entry.getKey(), entry.getValue());
            return true;
        });
        deletedRanges.add(Range.closedOpen(range.first(), range.endExclusive()));
        memoryBytes += OVERHEAD_BYTES;
    }

    /** Approximate number of bytes that an entry occupies on the heap. */
    static int sizeOf(PhysicalKey key, Optional<ByteString> value) {
        return OVERHEAD_BYTES
                + key.bytes().length
                + value.orElse(ByteString.EMPTY).size();
    }

    /** Approximate number of bytes that the changes occupy on the heap. */
    long memoryBytes() {
        return memoryBytes;
    }

    /** The value of {@code key}; read from {@code older} if this memtable does not change it. */
    Optional<ByteString> get(PhysicalKey key, Function<PhysicalKey, Optional<ByteString>> older) {
        Optional<ByteString> value = entries.get(key);
        if (value != null) {
            return value;
        }
        return deletedRanges.contains(key) ? Optional.empty() : older.apply(key);
    }

    /** The end of the deleted range that contains {@code key}; empty if there is none. */
    Optional<PhysicalKey> endOfDeletedRange(PhysicalKey key) {
        return Optional.ofNullable(deletedRanges.rangeContaining(key)).map(Range::upperEndpoint);
    }

    boolean hasDeletions() {
        return hasDeletedKeys || hasDeletedRanges();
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
        return Collections.unmodifiableNavigableMap(entries);
    }

    /** A copy for reading the keys in {@code range}. Later changes do not affect the copy. */
    Memtable copy(KeyRange range) {
        Memtable copy = new Memtable();
        copy.entries.putAll(range.subMapOf(entries));
        copy.deletedRanges.addAll(deletedRanges);
        return copy;
    }
}
