// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Reads and writes files in LevelDB's log format. LevelDB's manifest and our {@link WriteAheadLog} use this format too.
 * Reading distinguishes a torn record, which is normal after a power failure, from corruption. LevelDB itself cannot:
 * with paranoid checks it rejects both, and without them it ignores both.
 *
 * <p>A file is a sequence of blocks of 32 KiB, and a block is a sequence of fragments: checksum (4 bytes), length (2),
 * type (1) and data. A record is either one {@code FULL} fragment, or a {@code FIRST} one, any number of {@code MIDDLE}
 * ones and a {@code LAST} one. The last record may be followed by zeros, if the file was preallocated.
 *
 * <p>Every record is synced before the next one is written. So a power failure can only tear the last record: the file
 * ends within it, or some of its sectors are still zeros. Everything else is corruption: an unreadable record with
 * another one after it, or a last record that was written completely but has an invalid checksum.
 *
 * <p>A flipped bit can make a complete record look torn: its length may then reach into unwritten space, or its data may
 * contain a sector of zeros anyway. The checksum tells the two apart, because it says which bit has flipped.
 */
final class LogFile {
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;
    private static final int SECTOR_BYTES = 512;

    private static final int FULL = 1;
    private static final int FIRST = 2;
    private static final int MIDDLE = 3;
    private static final int LAST = 4;

    /**
     * Content of a file.
     *
     * @param records all complete records in order
     * @param lastRecordEnd offset at which the last of them ends
     * @param tail what follows the last of them
     */
    record Content(List<byte[]> records, int lastRecordEnd, Tail tail) {}

    /** What follows the last complete record. */
    enum Tail {
        /** Nothing, or only zeros. */
        CLEAN,
        /** A record that was being written when the machine or the process stopped. */
        TORN,
        /** A record that was written completely and changed afterwards. */
        CORRUPT
    }

    private final ByteBuffer bytes;
    private final int size;
    private final boolean wasMemoryMapped;
    private final List<byte[]> records = new ArrayList<>();
    private final ByteArrayOutputStream record = new ByteArrayOutputStream();
    private boolean insideRecord;
    private int lastRecordEnd;

    private LogFile(byte[] content, boolean wasMemoryMapped) {
        this.wasMemoryMapped = wasMemoryMapped;
        this.bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        this.size = content.length;
    }

    /** Reads and checks a file. */
    static Content read(Path path) throws IOException {
        return new LogFile(Files.readAllBytes(path), false).read();
    }

    /** Reads and checks the content of a file. */
    static Content read(byte[] content) {
        return new LogFile(content.clone(), false).read();
    }

    /**
     * Reads and checks a file that LevelDB has written through a memory mapping. If the process was killed, the last
     * record can be torn at any byte, not only between two sectors.
     */
    static Content readMemoryMapped(Path path) throws IOException {
        return new LogFile(Files.readAllBytes(path), true).read();
    }

    /** Removes a torn record from the end of a file. */
    static void truncate(Path path, Content content) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.truncate(content.lastRecordEnd());
            file.force(true);
        }
    }

    /**
     * Encodes a record for a given position in the file. The record is split into fragments at block boundaries.
     *
     * @param offset offset at which the previous record ends
     */
    static ByteBuffer encode(byte[] record, int offset) {
        return encode(ByteBuffer.wrap(record), offset, ByteBuffer.allocate(0));
    }

    /** Encodes the bytes of {@code record} up to its limit. Overwrites and returns {@code buffer} if they fit into it. */
    static ByteBuffer encode(ByteBuffer record, int offset, ByteBuffer buffer) {
        int fragments = record.limit() / (BLOCK_BYTES - HEADER_BYTES) + 2;
        int maxBytes = record.limit() + (fragments + 1) * HEADER_BYTES;
        ByteBuffer out = maxBytes <= buffer.capacity() ? buffer.clear() : ByteBuffer.allocate(maxBytes);
        out.order(ByteOrder.LITTLE_ENDIAN);
        int from = 0;
        boolean first = true;
        do {
            out.put(new byte[skipTrailer(offset + out.position()) - offset - out.position()]);
            int space = BLOCK_BYTES - (offset + out.position()) % BLOCK_BYTES - HEADER_BYTES;
            int to = Math.min(from + space, record.limit());
            encodeFragment(out, typeOf(first, to == record.limit()), record, from, to);
            first = false; // even if only the header fitted into the block
            from = to;
        } while (from < record.limit());
        return out.flip();
    }

    private static int typeOf(boolean first, boolean last) {
        if (first) {
            return last ? FULL : FIRST;
        }
        return last ? LAST : MIDDLE;
    }

    private static void encodeFragment(ByteBuffer out, int type, ByteBuffer record, int from, int to) {
        int start = out.position();
        out.position(start + Integer.BYTES);
        out.putShort((short) (to - from)).put((byte) type).put(record.slice(from, to - from));
        out.putInt(start, Checksum.masked(out.duplicate().rewind(), start + HEADER_BYTES - 1, to - from + 1));
    }

    private Content read() {
        int offset = 0;
        while (isValidNextFragment(offset) || restoreLoneBit(offset)) {
            addFragment(offset);
            offset = nextFragment(offset);
        }
        return new Content(records, lastRecordEnd, tailFrom(offset));
    }

    private void addFragment(int offset) {
        int type = type(offset);
        if (type == FULL || type == FIRST) {
            record.reset();
        }
        record.write(bytes.array(), offset + HEADER_BYTES, length(offset));
        insideRecord = type != FULL && type != LAST;
        if (!insideRecord) {
            records.add(record.toByteArray());
            lastRecordEnd = offset + HEADER_BYTES + length(offset);
        }
    }

    /** Whether there is an intact fragment at {@code offset} that can follow the previous one. */
    private boolean isValidNextFragment(int offset) {
        return isIntact(offset) && startsRecord(offset) != insideRecord;
    }

    private boolean isIntact(int offset) {
        return offset + HEADER_BYTES <= size
                && type(offset) >= FULL
                && type(offset) <= LAST
                && offset % BLOCK_BYTES + HEADER_BYTES + length(offset) <= BLOCK_BYTES
                && offset + HEADER_BYTES + length(offset) <= size
                && bytes.getInt(offset) == Checksum.masked(bytes, offset + HEADER_BYTES - 1, length(offset) + 1);
    }

    private boolean startsRecord(int offset) {
        return type(offset) == FULL || type(offset) == FIRST;
    }

    private int length(int offset) {
        return bytes.getShort(offset + 4) & 0xffff;
    }

    private int type(int offset) {
        return bytes.get(offset + 6);
    }

    /** Offset of the fragment after the one at {@code offset}; a header never spans two blocks. */
    private int nextFragment(int offset) {
        return skipTrailer(offset + HEADER_BYTES + length(offset));
    }

    private static int skipTrailer(int offset) {
        int space = BLOCK_BYTES - offset % BLOCK_BYTES;
        return space < HEADER_BYTES ? offset + space : offset;
    }

    private Tail tailFrom(int offset) {
        if (isZero(offset, size)) {
            return insideRecord ? Tail.TORN : Tail.CLEAN;
        }
        boolean wasComplete = !wasMemoryMapped && (flippedBit(offset).isPresent() || isIntactWithOtherLength(offset));
        return !wasComplete && !isFollowedByRecord(offset) && isPartlyWritten(offset) ? Tail.TORN : Tail.CORRUPT;
    }

    /** The position in the file, in bits, of a bit that makes the fragment at {@code offset} intact when flipped. */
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
     * @return whether the fragment at {@code offset} was such a one, and is valid now
     */
    private boolean restoreLoneBit(int offset) {
        OptionalLong bit = wasMemoryMapped ? OptionalLong.empty() : flippedBit(offset);
        if (bit.isEmpty()) {
            return false;
        }
        int sector = (int) (bit.getAsLong() / 8 / SECTOR_BYTES * SECTOR_BYTES);
        if (!isZero(Math.max(offset, sector), Math.min(sector + SECTOR_BYTES, size))) {
            return false;
        }
        flip(bit.getAsLong());
        return isValidNextFragment(offset);
    }

    /** Whether only the length in the header at {@code offset} is damaged. */
    private boolean isIntactWithOtherLength(int offset) {
        int end = Math.min(nextBlock(offset), size);
        return offset + HEADER_BYTES <= end
                && Checksum.matchesAPrefix(bytes, offset + HEADER_BYTES - 1, end, bytes.getInt(offset));
    }

    /** Whether another record starts after the unreadable fragment at {@code offset}. */
    private boolean isFollowedByRecord(int offset) {
        // The length in a damaged header is unreliable, so try every offset in the rest of the block.
        int nextBlockStart = nextBlock(offset);
        for (int next = offset + 1; next < nextBlockStart; next++) {
            if (isIntact(next) && startsRecord(next)) {
                return true;
            }
        }
        return hasRecordAtOrAfter(nextBlockStart);
    }

    private boolean hasRecordAtOrAfter(int blockStart) {
        int next = blockStart;
        while (next + HEADER_BYTES <= size) {
            if (!isIntact(next)) {
                next = nextBlock(next);
            } else if (startsRecord(next)) {
                return true;
            } else {
                next = nextFragment(next);
            }
        }
        return false;
    }

    private static int nextBlock(int offset) {
        return (offset / BLOCK_BYTES + 1) * BLOCK_BYTES;
    }

    /** Whether the file ends within the fragment at {@code offset}, or one of its sectors was never written. */
    private boolean isPartlyWritten(int offset) {
        if (offset + HEADER_BYTES > size
                || (type(offset) == 0 && length(offset) == 0)
                || isHeaderPartlyWritten(offset)) {
            return true;
        }
        int end = offset + HEADER_BYTES + length(offset);
        if (offset % BLOCK_BYTES + HEADER_BYTES + length(offset) > BLOCK_BYTES) {
            return false;
        }
        for (int sector = (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
                sector < Math.min(end, size);
                sector += SECTOR_BYTES) {
            if (isZero(sector, Math.min(Math.min(sector + SECTOR_BYTES, end), size))) {
                return true;
            }
        }
        return end > size || (wasMemoryMapped && isZero(end - 1, size));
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
