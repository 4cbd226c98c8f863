// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * LevelDB's checksum: a CRC-32C that is "masked", because computing the CRC of data that contains CRCs is problematic.
 */
final class Checksum {
    private static final int MASK_DELTA = 0xa282ead8;

    /** The polynomial of CRC-32C, with the bits in reverse order. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private Checksum() {}

    /** The masked checksum of {@code length} bytes, starting at {@code offset}. */
    static int masked(ByteBuffer bytes, int offset, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.slice(offset, length));
        return masked(sum);
    }

    static int masked(CRC32C sum) {
        return Integer.rotateRight((int) sum.getValue(), 15) + MASK_DELTA;
    }

    private static int unmasked(int masked) {
        return Integer.rotateLeft(masked - MASK_DELTA, 15);
    }

    /** Whether {@code expected} is the masked checksum of the bytes from {@code from} to any place up to {@code to}. */
    static boolean matchesAPrefix(ByteBuffer bytes, int from, int to, int expected) {
        CRC32C sum = new CRC32C();
        for (int i = from; i < to; i++) {
            sum.update(bytes.get(i));
            if ((int) sum.getValue() == unmasked(expected)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The position in {@code bytes}, in bits, of a single bit whose flip would give the range the masked checksum
     * {@code expected}. A CRC is linear: how a flip changes it depends only on the number of bits that follow.
     */
    static OptionalLong flippedBit(ByteBuffer bytes, int offset, int length, int expected) {
        int difference = unmasked(expected) ^ unmasked(masked(bytes, offset, length));
        int change = 1;
        for (long bit = 8L * (offset + length) - 1; bit >= 8L * offset; bit--) {
            change = (change >>> 1) ^ ((change & 1) == 0 ? 0 : POLYNOMIAL);
            if (change == difference) {
                return OptionalLong.of(bit);
            }
        }
        return OptionalLong.empty();
    }
}
