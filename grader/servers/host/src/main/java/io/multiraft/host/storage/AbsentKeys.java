// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A cache of keys that have no record. A memtable only knows the keys that were written, so a node that looks for the
 * same absent record with every command would otherwise search all levels of LevelDB each time.
 */
final class AbsentKeys {
    /** Room for about 8,000 short keys. */
    static final int MAX_BYTES = 1 << 20;

    /** Approximate size of the Java objects of a key, without its bytes. */
    private static final int OVERHEAD_BYTES = 96;

    /** The size of each key; the least recently used key is the first. */
    private final Map<PhysicalKey, Integer> sizes = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private long bytes;

    boolean contains(PhysicalKey key) {
        return sizes.get(key) != null; // containsKey would not count as a use
    }

    /** Adds a key that is not in the cache. If the cache is full, it forgets the least recently used keys. */
    void add(PhysicalKey key) {
        int size = OVERHEAD_BYTES + key.bytes().length;
        sizes.put(key, size);
        bytes += size;
        while (bytes > MAX_BYTES) {
            remove(sizes.keySet().iterator().next());
        }
    }

    /** Must be called whenever {@code key} is written. */
    void remove(PhysicalKey key) {
        Integer size = sizes.remove(key);
        if (size != null) {
            bytes -= size;
        }
    }
}
