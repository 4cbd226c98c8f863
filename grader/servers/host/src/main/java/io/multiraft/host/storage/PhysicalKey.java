// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A key as stored in LevelDB: the number of the keyspace (four bytes, big-endian), followed by the logical key that the
 * node sees. Keys are ordered as unsigned bytes.
 */
final class PhysicalKey implements Comparable<PhysicalKey> {
    private static final int PREFIX_BYTES = Integer.BYTES;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** 2^64 divided by the golden ratio, which spreads similar keys evenly. */
    private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

    /** Number of the keyspace that contains the engine's own records. */
    static final int ENGINE_KEYSPACE = 0;

    private final byte[] bytes;

    private PhysicalKey(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The physical key for {@code key} in the keyspace with {@code number}. */
    static PhysicalKey of(int number, ByteString key) {
        byte[] bytes = new byte[PREFIX_BYTES + key.size()];
        bytes[0] = (byte) (number >>> 24);
        bytes[1] = (byte) (number >>> 16);
        bytes[2] = (byte) (number >>> 8);
        bytes[3] = (byte) number;
        key.copyTo(bytes, PREFIX_BYTES);
        return new PhysicalKey(bytes);
    }

    /** Lower than or equal to all keys of the keyspace with {@code number}. */
    static PhysicalKey startOf(int number) {
        return of(number, ByteString.EMPTY);
    }

    /** Greater than all keys of the keyspace with {@code number}. */
    static PhysicalKey endOf(int number) {
        return of(number + 1, ByteString.EMPTY);
    }

    /** Wraps a key that was read from LevelDB; {@code bytes} must not be changed afterwards. */
    static PhysicalKey wrap(byte[] bytes) {
        return new PhysicalKey(bytes);
    }

    /** The lowest key that is greater than this one. */
    PhysicalKey successor() {
        return new PhysicalKey(Arrays.copyOf(bytes, bytes.length + 1));
    }

    /** Number of the keyspace that contains this key. */
    int keyspaceNumber() {
        return (bytes[0] & 0xff) << 24 | (bytes[1] & 0xff) << 16 | (bytes[2] & 0xff) << 8 | (bytes[3] & 0xff);
    }

    /** The key without the number of its keyspace, as the node knows it. */
    ByteString logicalKey() {
        return UnsafeByteOperations.unsafeWrap(bytes, PREFIX_BYTES, bytes.length - PREFIX_BYTES);
    }

    /** The bytes of this key; must not be changed. */
    byte[] bytes() {
        return bytes;
    }

    @Override
    public int compareTo(PhysicalKey other) {
        return compareTo(other.bytes, 0, other.bytes.length);
    }

    /** Compares this key with the one that has {@code length} bytes at {@code offset} of {@code other}. */
    int compareTo(byte[] other, int offset, int length) {
        // The memtable compares short keys all the time, so avoid the fixed cost of Arrays.compareUnsigned.
        int lastWord = Math.min(bytes.length, length) - Long.BYTES;
        if (lastWord < 0) {
            return Arrays.compareUnsigned(bytes, 0, bytes.length, other, offset, offset + length);
        }
        for (int i = 0; ; i = Math.min(i + Long.BYTES, lastWord)) { // the last two words may overlap
            long word = (long) WORDS.get(bytes, i);
            long otherWord = (long) WORDS.get(other, offset + i);
            if (word != otherWord) {
                return Long.compareUnsigned(word, otherWord);
            } else if (i == lastWord) {
                return bytes.length - length;
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PhysicalKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        int lastWord = bytes.length - Long.BYTES;
        if (lastWord < 0) {
            return Arrays.hashCode(bytes);
        }
        long hash = 0;
        for (int i = 0; i < bytes.length; i += Long.BYTES) {
            hash = (hash + (long) WORDS.get(bytes, Math.min(i, lastWord))) * HASH_MULTIPLIER;
            hash ^= hash >>> Integer.SIZE;
        }
        return (int) hash;
    }

    @Override
    public String toString() {
        return keyspaceNumber() + "/" + logicalKey();
    }
}
