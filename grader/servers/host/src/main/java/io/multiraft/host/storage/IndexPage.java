// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** The addresses of some consecutive entries of a {@link Memtable} in key order, like a leaf of a B+ tree. */
final class IndexPage {
    static final int CAPACITY = 128;

    private final Arena arena;
    private final long[] addresses = new long[CAPACITY];
    private int size;

    IndexPage(Arena arena) {
        this.arena = arena;
    }

    int size() {
        return size;
    }

    PhysicalKey key(int position) {
        return arena.key(addresses[position]);
    }

    /** The value at {@code position}; absent if the key is deleted. */
    Optional<ByteString> sharedValue(int position) {
        return arena.sharedValue(addresses[position]);
    }

    Optional<ByteString> value(int position) {
        return arena.value(addresses[position]);
    }

    boolean valueEndsWith(int position, ByteString suffix) {
        return arena.valueEndsWith(addresses[position], suffix);
    }

    /** The position of {@code key}. If it is missing, the complement ({@code ~}) of the position where it belongs. */
    int search(PhysicalKey key) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = arena.compare(key, addresses[middle]);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return ~low;
    }

    /** The number of keys that are lower than {@code key}. */
    int countBefore(PhysicalKey key) {
        int position = search(key);
        return position < 0 ? ~position : position;
    }

    /** Changes the value at {@code position}, and returns the address that the entry has now. */
    long replace(int position, Optional<ByteString> value) {
        if (!arena.tryOverwrite(addresses[position], value)) {
            addresses[position] = arena.add(key(position), value);
        }
        return addresses[position];
    }

    /** Adds an entry, and returns its address. The page must not be full. */
    long insert(int position, PhysicalKey key, Optional<ByteString> value) {
        System.arraycopy(addresses, position, addresses, position + 1, size - position);
        addresses[position] = arena.add(key, value);
        size++;
        return addresses[position];
    }

    /** Removes the entries whose keys are in {@code range}. */
    void remove(KeyRange range) {
        int from = countBefore(range.first());
        int to = countBefore(range.endExclusive());
        System.arraycopy(addresses, to, addresses, from, size - to);
        size -= to - from;
    }

    /** Moves the upper half of the entries to a new page. */
    IndexPage split() {
        IndexPage upper = copyFrom(size / 2, arena);
        size /= 2;
        return upper;
    }

    /** A page with the entries from {@code position} on, for this page's arena or a copy of it. */
    IndexPage copyFrom(int position, Arena target) {
        IndexPage copy = new IndexPage(target);
        copy.size = size - position;
        System.arraycopy(addresses, position, copy.addresses, 0, copy.size);
        return copy;
    }
}
