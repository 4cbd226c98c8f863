// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;

/**
 * A range of keys; {@code first <= endExclusive}.
 *
 * @param first first key of the range
 * @param endExclusive end of the range
 */
record KeyRange(PhysicalKey first, PhysicalKey endExclusive) {
    static final KeyRange EMPTY = new KeyRange(PhysicalKey.startOf(0), PhysicalKey.startOf(0));
    static final KeyRange ALL = new KeyRange(PhysicalKey.startOf(0), PhysicalKey.endOf(Integer.MAX_VALUE));

    /**
     * The keys from {@code from} (inclusive) to {@code to} (exclusive). An empty {@code to} means the end of the
     * keyspace.
     */
    static KeyRange of(int keyspaceNumber, ByteString from, ByteString to) {
        KeyRange range = new KeyRange(
                PhysicalKey.of(keyspaceNumber, from),
                to.isEmpty() ? PhysicalKey.endOf(keyspaceNumber) : PhysicalKey.of(keyspaceNumber, to));
        return range.isEmpty() ? EMPTY : range;
    }

    boolean isEmpty() {
        return first.compareTo(endExclusive) >= 0;
    }

    boolean contains(PhysicalKey key) {
        return first.compareTo(key) <= 0 && key.compareTo(endExclusive) < 0;
    }
}
