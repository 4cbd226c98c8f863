// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * The keys and values of a {@link Memtable}, in a few large blocks of bytes. As objects of their own, they would live
 * just long enough for the garbage collector to copy them one by one, while the server is paused.
 *
 * <p>An entry consists of the length of its key, the length of its value, the key and the value. Its <i>address</i> has
 * the number of the block in the upper 32 bits, and the offset in the lower ones. Space is only freed with the arena.
 */
final class Arena {
    /** With its header, such an array fills one region of G1, which never copies objects of this size. */
    static final int MAX_BLOCK_BYTES = (1 << 20) - 64;

    private static final int MIN_BLOCK_BYTES = 4 << 10;
    private static final int BLOCK_GROWTH = 16;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** The length of the value of a deleted key. */
    private static final int TOMBSTONE = -1;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final List<byte[]> blocks = new ArrayList<>();
    private final Queue<byte[]> spareBlocks = new ArrayDeque<>();
    private long nextAddress;
    private int freeBytes;
    private long usedBytes;

    /** Entries with lower addresses are shared with a copy, and must not change. */
    private long firstUnsharedAddress;

    /** Adds an entry, which is a tombstone if {@code value} is absent, and returns its address. */
    long add(PhysicalKey key, Optional<ByteString> value) {
        byte[] keyBytes = key.bytes();
        long address = allocate(HEADER_BYTES + keyBytes.length + Math.max(0, lengthOf(value)));
        INTS.set(block(address), offset(address), keyBytes.length);
        System.arraycopy(keyBytes, 0, block(address), keyOffset(address), keyBytes.length);
        writeValue(address, value);
        return address;
    }

    /** Changes the value of an entry in place. Returns false if the new value is longer, or a copy shares the entry. */
    boolean tryOverwrite(long address, Optional<ByteString> value) {
        boolean isPossible = address >= firstUnsharedAddress && lengthOf(value) <= valueLength(address);
        if (isPossible) {
            writeValue(address, value);
        }
        return isPossible;
    }

    private void writeValue(long address, Optional<ByteString> value) {
        INTS.set(block(address), offset(address) + Integer.BYTES, lengthOf(value));
        if (value.isPresent()) {
            value.get().copyTo(block(address), valueOffset(address));
        }
    }

    private static int lengthOf(Optional<ByteString> value) {
        return value.isPresent() ? value.get().size() : TOMBSTONE;
    }

    private long allocate(int bytes) {
        if (bytes > freeBytes) {
            nextAddress = (long) blocks.size() << Integer.SIZE;
            blocks.add(newBlock(bytes));
            freeBytes = block(nextAddress).length;
        }
        long address = nextAddress;
        nextAddress += bytes;
        freeBytes -= bytes;
        usedBytes += bytes;
        return address;
    }

    private byte[] newBlock(int minBytes) {
        if (minBytes <= MAX_BLOCK_BYTES && !spareBlocks.isEmpty()) {
            return spareBlocks.remove();
        }
        // The first blocks are small, because an idle server should need little memory.
        int usualBytes = (int) Math.min(MAX_BLOCK_BYTES, MIN_BLOCK_BYTES + BLOCK_GROWTH * usedBytes);
        return new byte[Math.max(minBytes, usualBytes)];
    }

    /**
     * An empty arena that reuses the blocks of this one. Neither this arena nor its copies may be used afterwards. Left
     * to the garbage collector, the blocks would pile up in the old generation.
     */
    Arena recycle() {
        Arena empty = new Arena();
        blocks.stream().filter(block -> block.length == MAX_BLOCK_BYTES).forEach(empty.spareBlocks::add);
        blocks.clear();
        spareBlocks.clear();
        return empty;
    }

    PhysicalKey key(long address) {
        return PhysicalKey.wrap(Arrays.copyOfRange(block(address), keyOffset(address), valueOffset(address)));
    }

    /** A copy of the value of an entry; absent for a tombstone. */
    Optional<ByteString> value(long address) {
        int length = valueLength(address);
        return length == TOMBSTONE
                ? Optional.empty()
                : Optional.of(ByteString.copyFrom(block(address), valueOffset(address), length));
    }

    /** Like {@link #value}, but without a copy. Valid only until the entry is overwritten or the arena is recycled. */
    Optional<ByteString> sharedValue(long address) {
        int length = valueLength(address);
        return length == TOMBSTONE
                ? Optional.empty()
                : Optional.of(UnsafeByteOperations.unsafeWrap(block(address), valueOffset(address), length));
    }

    /** Compares the end of a value without copying it; false for a tombstone. */
    boolean valueEndsWith(long address, ByteString suffix) {
        int start = valueLength(address) - suffix.size();
        return start >= 0
                && ByteBuffer.wrap(block(address), valueOffset(address) + start, suffix.size())
                        .equals(suffix.asReadOnlyByteBuffer());
    }

    /** The same as {@code key.compareTo(key(address))}, without a copy. */
    int compare(PhysicalKey key, long address) {
        return key.compareTo(block(address), keyOffset(address), keyLength(address));
    }

    /** The size of all entries, including those that are no longer needed. */
    long usedBytes() {
        return usedBytes;
    }

    /** An arena with the same entries at the same addresses. The two share blocks, but do not affect each other. */
    Arena copy() {
        firstUnsharedAddress = nextAddress;
        Arena copy = new Arena();
        copy.blocks.addAll(blocks);
        copy.nextAddress = nextAddress;
        copy.firstUnsharedAddress = nextAddress;
        return copy;
    }

    private byte[] block(long address) {
        return blocks.get((int) (address >>> Integer.SIZE));
    }

    private static int offset(long address) {
        return (int) address;
    }

    private static int keyOffset(long address) {
        return offset(address) + HEADER_BYTES;
    }

    private int keyLength(long address) {
        return (int) INTS.get(block(address), offset(address));
    }

    private int valueOffset(long address) {
        return keyOffset(address) + keyLength(address);
    }

    private int valueLength(long address) {
        return (int) INTS.get(block(address), offset(address) + Integer.BYTES);
    }
}
