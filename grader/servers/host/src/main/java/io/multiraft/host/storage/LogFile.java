// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    static final int BLOCK_BYTES = 32 << 10;
    static final int HEADER_BYTES = 7;

    static final int FULL = 1;
    static final int FIRST = 2;
    static final int MIDDLE = 3;
    static final int LAST = 4;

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

    private LogFile() {}

    /** Reads and checks a file that fits into memory. */
    static Content read(Path path) throws IOException {
        return readAll(LogReader.open(path));
    }

    /** Reads and checks the content of a file. */
    static Content read(byte[] content) {
        try {
            return readAll(new LogReader(new ByteArrayInputStream(content), /* wasMemoryMapped= */ false));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen in memory
        }
    }

    /** Reads and checks a file of LevelDB that fits into memory. */
    static Content readMemoryMapped(Path path) throws IOException {
        return readAll(LogReader.openMemoryMapped(path));
    }

    private static Content readAll(LogReader reader) throws IOException {
        try (reader) {
            List<byte[]> records = new ArrayList<>();
            for (Optional<byte[]> next = reader.nextRecord(); next.isPresent(); next = reader.nextRecord()) {
                records.add(next.get());
            }
            return new Content(records, reader.lastRecordEnd(), reader.skipToTail());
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

    /** The first offset from {@code offset} on at which a fragment can begin; a header never spans two blocks. */
    static int skipTrailer(int offset) {
        int space = BLOCK_BYTES - offset % BLOCK_BYTES;
        return space < HEADER_BYTES ? offset + space : offset;
    }
}
