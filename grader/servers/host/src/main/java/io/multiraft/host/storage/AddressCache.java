// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

/**
 * The addresses of recently written keys in an {@link Arena}, by the hash of the key. Most commands change records that
 * were written before, such as the client's session, and a search by order would compare about twenty keys for each.
 */
final class AddressCache {
    static final long UNKNOWN = -1;

    private static final int MIN_SLOTS = 64;
    private static final int MAX_SLOTS = 1 << 15;
    private static final int GROWTH = 8;

    private final Arena arena;

    /** Each slot has the complement of an address, so that a new one has {@link #UNKNOWN}. */
    private long[] slots = new long[MIN_SLOTS];

    private int puts;

    AddressCache(Arena arena) {
        this.arena = arena;
    }

    /** The address of the last {@link #put} of {@code key}, or {@link #UNKNOWN}. */
    long get(PhysicalKey key) {
        long address = ~slots[slotOf(key)];
        return address != UNKNOWN && arena.compare(key, address) == 0 ? address : UNKNOWN;
    }

    /** Remembers an address, and may forget those of other keys. */
    void put(PhysicalKey key, long address) {
        if (slots.length < MAX_SLOTS && ++puts > slots.length / 4) {
            slots = new long[GROWTH * slots.length];
        }
        slots[slotOf(key)] = ~address;
    }

    private int slotOf(PhysicalKey key) {
        return key.hashCode() & (slots.length - 1);
    }
}
