// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static io.multiraft.host.storage.LogFile.BLOCK_BYTES;
import static io.multiraft.host.storage.LogFile.FIRST;
import static io.multiraft.host.storage.LogFile.FULL;
import static io.multiraft.host.storage.LogFile.HEADER_BYTES;
import static io.multiraft.host.storage.LogFile.LAST;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** One block of a {@link LogFile}; only the last one can be shorter than 32 KiB. Offsets count from its beginning. */
final class LogBlock {
    private static final int SECTOR_BYTES = 512;

    private final ByteBuffer bytes;
    private final int size;
    private final boolean wasMemoryMapped;

    LogBlock(byte[] content, boolean wasMemoryMapped) {
        this.bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        this.size = content.length;
        this.wasMemoryMapped = wasMemoryMapped;
    }

    int size() {
        return size;
    }

    boolean isIntact(int offset) {
        return offset + HEADER_BYTES <= size
                && type(offset) >= FULL
                && type(offset) <= LAST
                && offset + HEADER_BYTES + length(offset) <= size
                && bytes.getInt(offset) == Checksum.masked(bytes, offset + HEADER_BYTES - 1, length(offset) + 1);
    }

    boolean startsRecord(int offset) {
        return type(offset) == FULL || type(offset) == FIRST;
    }

    int length(int offset) {
        return bytes.getShort(offset + 4) & 0xffff;
    }

    private int type(int offset) {
        return bytes.get(offset + 6);
    }

    boolean endsRecord(int offset) {
        return type(offset) == FULL || type(offset) == LAST;
    }

    /** The data of the intact fragment at {@code offset}. */
    ByteString data(int offset) {
        return UnsafeByteOperations.unsafeWrap(bytes.array(), offset + HEADER_BYTES, length(offset));
    }

    /** Where the next record starts. The length in a damaged header is unreliable, so every offset is tried. */
    OptionalInt findRecord(int from) {
        return IntStream.range(from, size)
                .filter(offset -> isIntact(offset) && startsRecord(offset))
                .findFirst();
    }

    /** Whether one of the intact fragments at the beginning of this block starts a record. */
    boolean hasRecord() {
        for (int offset = 0; isIntact(offset); offset += HEADER_BYTES + length(offset)) {
            if (startsRecord(offset)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the unreadable fragment at {@code offset} was never complete, and no record follows it in this block.
     *
     * @param isLastUsedBlock whether all later blocks are zeros
     */
    boolean isTorn(int offset, boolean isLastUsedBlock) {
        boolean wasComplete = !wasMemoryMapped && (flippedBit(offset).isPresent() || isIntactWithOtherLength(offset));
        return !wasComplete && findRecord(offset + 1).isEmpty() && isPartlyWritten(offset, isLastUsedBlock);
    }

    boolean isZeroFrom(int offset) {
        return isZero(offset, size);
    }

    /** The position in the block, in bits, of a bit that makes the fragment at {@code offset} intact when flipped. */
    private OptionalLong flippedBit(int offset) {
        if (offset + HEADER_BYTES > size) {
            return OptionalLong.empty();
        }
        for (long bit = 8L * offset; bit < 8L * (offset + HEADER_BYTES); bit++) {
            flip(bit);
            boolean isIntact = isIntact(offset);
            flip(bit);
            if (isIntact) {
                return OptionalLong.of(bit);
            }
        }
        return offset + HEADER_BYTES + length(offset) > size || length(offset) == 0
                ? OptionalLong.empty()
                : Checksum.flippedBit(bytes, offset + HEADER_BYTES - 1, length(offset) + 1, bytes.getInt(offset));
    }

    private void flip(long bit) {
        int index = (int) (bit / 8);
        bytes.put(index, (byte) (bytes.get(index) ^ (1 << (bit % 8))));
    }

    /**
     * If a fragment has a single set bit in some sector, the loss of that bit may be a tear as well as a flip. In both
     * cases it is right to read the fragment as it was written.
     *
     * @return whether the fragment at {@code offset} was such a one, and is intact now
     */
    boolean restoreLoneBit(int offset) {
        OptionalLong bit = wasMemoryMapped ? OptionalLong.empty() : flippedBit(offset);
        if (bit.isEmpty()) {
            return false;
        }
        int sector = (int) (bit.getAsLong() / 8 / SECTOR_BYTES * SECTOR_BYTES);
        if (!isZero(Math.max(offset, sector), Math.min(sector + SECTOR_BYTES, size))) {
            return false;
        }
        flip(bit.getAsLong());
        return isIntact(offset);
    }

    /** Whether only the length in the header at {@code offset} is damaged. */
    private boolean isIntactWithOtherLength(int offset) {
        return offset + HEADER_BYTES <= size
                && Checksum.matchesAPrefix(bytes, offset + HEADER_BYTES - 1, size, bytes.getInt(offset));
    }

    /** Whether the file ends within the fragment at {@code offset}, or one of its sectors was never written. */
    private boolean isPartlyWritten(int offset, boolean isLastUsedBlock) {
        if (offset + HEADER_BYTES > size
                || (type(offset) == 0 && length(offset) == 0)
                || isHeaderPartlyWritten(offset)) {
            return true;
        }
        int end = offset + HEADER_BYTES + length(offset);
        if (end > BLOCK_BYTES) {
            return false;
        }
        for (int sector = (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
                sector < Math.min(end, size);
                sector += SECTOR_BYTES) {
            if (isZero(sector, Math.min(Math.min(sector + SECTOR_BYTES, end), size))) {
                return true;
            }
        }
        return end > size || (wasMemoryMapped && isLastUsedBlock && isZero(end - 1, size));
    }

    /** Whether the header at {@code offset} spans two sectors, of which one was never written. */
    private boolean isHeaderPartlyWritten(int offset) {
        int boundary = (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
        return boundary < offset + HEADER_BYTES
                && (isZero(offset, boundary) || isZero(boundary, offset + HEADER_BYTES));
    }

    private boolean isZero(int from, int to) {
        byte[] content = bytes.array();
        for (int i = from; i < to; i++) {
            if (content[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
