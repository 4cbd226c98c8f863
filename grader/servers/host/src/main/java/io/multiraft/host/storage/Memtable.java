// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Recent changes, in memory. They override older data: the deleted ranges hide older records, and the entries (puts and
 * deletes of single keys) override both. A memtable that no longer changes can be read by several threads.
 *
 * <p>The entries are in an {@link Arena}, and pages of their addresses keep them in order. So there are only a few Java
 * objects for a hundred entries.
 */
final class Memtable {
    /** Approximate size of the Java objects of a deleted range. */
    private static final int RANGE_BYTES = 128;

    private static final PhysicalKey LOWEST_KEY = PhysicalKey.wrap(new byte[0]);

    private final Arena arena;

    /**
     * The pages by their lower bounds: a key belongs to the last page whose bound is not greater. The first page has the
     * bound {@link #LOWEST_KEY}, and is the only one that may be empty.
     */
    private final NavigableMap<PhysicalKey, IndexPage> pages = new TreeMap<>();

    private final RangeSet<PhysicalKey> deletedRanges = TreeRangeSet.create();
    private AddressCache addresses;

    /** The gap after the key that was added last, where the next entry of Raft's log belongs; null if unknown. */
    private Gap gap;

    private long rangeBytes;
    private boolean hasDeletedKeys;

    /**
     * There is no key between {@code after} and {@code before}, and a new one belongs at {@code position} of
     * {@code page}. {@code before} is null at the end of the memtable.
     */
    private record Gap(PhysicalKey after, PhysicalKey before, IndexPage page, int position) {
        boolean contains(PhysicalKey key) {
            return key.compareTo(after) > 0 && (before == null || key.compareTo(before) < 0);
        }
    }

    Memtable() {
        this(new Arena());
    }

    private Memtable(Arena arena) {
        this.arena = arena;
        this.addresses = new AddressCache(arena);
        pages.put(LOWEST_KEY, new IndexPage(arena));
    }

    /** Adds a put, or a delete if there is no {@code value}. */
    void set(PhysicalKey key, Optional<ByteString> value) {
        hasDeletedKeys |= value.isEmpty();
        if (gap != null && gap.contains(key)) {
            insert(gap.page(), gap.position(), gap.before(), key, value);
            return;
        }
        long address = addresses.get(key);
        if (address == AddressCache.UNKNOWN || !arena.tryOverwrite(address, value)) {
            addresses.put(key, searchAndSet(key, value));
        }
    }

    /** Returns the address of the entry. */
    private long searchAndSet(PhysicalKey key, Optional<ByteString> value) {
        IndexPage page = pageOf(key);
        int found = page.search(key);
        if (found >= 0) {
            return page.replace(found, value);
        }
        int position = ~found;
        return insert(page, position, position < page.size() ? page.key(position) : pages.higherKey(key), key, value);
    }

    private long insert(IndexPage page, int position, PhysicalKey gapEnd, PhysicalKey key, Optional<ByteString> value) {
        long address = page.insert(position, key, value);
        gap = new Gap(key, gapEnd, page, position + 1);
        if (page.size() == IndexPage.CAPACITY) {
            IndexPage upper = page.split();
            pages.put(upper.key(0), upper);
            gap = null;
        }
        return address;
    }

    private IndexPage pageOf(PhysicalKey key) {
        return pages.floorEntry(key).getValue();
    }

    /** A view of the pages that may have keys of {@code range}. */
    private NavigableMap<PhysicalKey, IndexPage> pagesOf(KeyRange range) {
        return pages.subMap(pages.floorKey(range.first()), true, range.endExclusive(), false);
    }

    /** Deletes {@code range}, which must not be empty. Entries in it are dropped, so they never reach LevelDB. */
    void deleteRange(KeyRange range) {
        NavigableMap<PhysicalKey, IndexPage> affected = pagesOf(range);
        Map.Entry<PhysicalKey, IndexPage> first = affected.firstEntry();
        Map.Entry<PhysicalKey, IndexPage> last = affected.lastEntry();
        affected.clear();
        for (Map.Entry<PhysicalKey, IndexPage> edge : List.of(first, last)) {
            edge.getValue().remove(range);
            if (edge.getValue().size() > 0 || edge.getKey().equals(LOWEST_KEY)) {
                pages.put(edge.getKey(), edge.getValue());
            }
        }
        addresses = new AddressCache(arena);
        gap = null;
        deletedRanges.add(Range.closedOpen(range.first(), range.endExclusive()));
        rangeBytes += RANGE_BYTES;
    }

    /** Approximate number of bytes that the changes occupy on the heap. */
    long memoryBytes() {
        return arena.usedBytes() + (long) pages.size() * IndexPage.CAPACITY * Long.BYTES + rangeBytes;
    }

    /** The value of {@code key}; read from {@code older} if this memtable does not change it. */
    Optional<ByteString> get(PhysicalKey key, Function<PhysicalKey, Optional<ByteString>> older) {
        long address = addresses.get(key);
        if (address != AddressCache.UNKNOWN) {
            return arena.value(address);
        }
        IndexPage page = pageOf(key);
        int position = page.search(key);
        if (position >= 0) {
            return page.value(position);
        }
        return deletedRanges.contains(key) ? Optional.empty() : older.apply(key);
    }

    /** Whether this memtable itself has a value for {@code key} that ends with {@code suffix}. */
    boolean valueEndsWith(PhysicalKey key, ByteString suffix) {
        IndexPage page = pageOf(key);
        int position = page.search(key);
        return position >= 0 && page.valueEndsWith(position, suffix);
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

    /** The deleted ranges in which nothing was written afterwards. A flush leaves them empty in LevelDB. */
    RangeSet<PhysicalKey> emptyRanges() {
        RangeSet<PhysicalKey> empty = TreeRangeSet.create();
        for (Range<PhysicalKey> range : deletedRanges.asRanges()) {
            if (firstEntry(range.lowerEndpoint(), range.upperEndpoint()) == null) {
                empty.add(range);
            }
        }
        return empty;
    }

    List<KeyRange> deletedRangesOutside(RangeSet<PhysicalKey> excluded) {
        RangeSet<PhysicalKey> remaining = TreeRangeSet.create(deletedRanges);
        remaining.removeAll(excluded);
        return remaining.asRanges().stream()
                .map(range -> new KeyRange(range.lowerEndpoint(), range.upperEndpoint()))
                .toList();
    }

    /** The first entry from {@code key} up to, but not including, {@code end}, or null. An absent value marks a deleted key. */
    Map.Entry<PhysicalKey, Optional<ByteString>> firstEntry(PhysicalKey key, PhysicalKey end) {
        IndexPage page = pageOf(key);
        int position = page.countBefore(key);
        if (position < page.size()) {
            PhysicalKey found = page.key(position);
            return found.compareTo(end) < 0 ? Map.entry(found, page.value(position)) : null;
        }
        PhysicalKey nextBound = pages.higherKey(key);
        return nextBound == null ? null : firstEntry(nextBound, end);
    }

    /**
     * Visits the entries in key order. An absent value marks a deleted key. The values are not copied, so they are valid
     * only until this memtable changes or is recycled.
     */
    void forEachEntry(BiConsumer<PhysicalKey, Optional<ByteString>> visitor) {
        for (IndexPage page : pages.values()) {
            for (int position = 0; position < page.size(); position++) {
                visitor.accept(page.key(position), page.sharedValue(position));
            }
        }
    }

    /** An empty memtable that reuses the memory of this one. Neither this one nor its copies may be used afterwards. */
    Memtable recycle() {
        return new Memtable(arena.recycle());
    }

    /** A copy for reading the keys in {@code range}. Later changes do not affect the copy. */
    Memtable copy(KeyRange range) {
        Memtable copy = new Memtable(arena.copy());
        pagesOf(range).forEach((bound, page) -> copy.pages.put(bound, page.copyFrom(0, copy.arena)));
        copy.deletedRanges.addAll(deletedRanges);
        return copy;
    }
}
