// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

/**
 * A cache of ranges in which LevelDB has no record. Its iterators have no upper bound: the scan of an empty bucket passes
 * all tombstones up to the next record, and the scan of each following bucket would pass them again.
 *
 * <p>The cache is valid until the next flush begins. The running flush adds only keys of the immutable memtable, and
 * cursors find those there.
 */
final class EmptyRanges {
    private static final int MAX_RANGES = 1_000;

    private final RangeSet<PhysicalKey> ranges = TreeRangeSet.create();

    /** The end of the empty range that contains {@code key}; the key itself if no such range is known. */
    PhysicalKey skip(PhysicalKey key) {
        Range<PhysicalKey> empty = ranges.rangeContaining(key);
        return empty == null ? key : empty.upperEndpoint();
    }

    void add(PhysicalKey first, PhysicalKey endExclusive) {
        if (ranges.asRanges().size() >= MAX_RANGES) {
            ranges.clear();
        }
        ranges.add(Range.closedOpen(first, endExclusive));
    }
}
