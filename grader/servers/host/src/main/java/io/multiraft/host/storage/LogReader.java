// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a {@link LogFile} block by block, because a file and even a single record can be larger than the heap. */
final class LogReader implements Closeable {
    private final InputStream file;
    private final boolean wasMemoryMapped;
    private LogBlock block;
    private int blockStart = -LogFile.BLOCK_BYTES;

    /** Where the next fragment begins in {@link #block}. */
    private int offset = LogFile.BLOCK_BYTES;

    private boolean isInsideRecord;
    private int lastRecordEnd;

    LogReader(InputStream file, boolean wasMemoryMapped) {
        this.file = file;
        this.wasMemoryMapped = wasMemoryMapped;
    }

    static LogReader open(Path path) throws IOException {
        return new LogReader(Files.newInputStream(path), /* wasMemoryMapped= */ false);
    }

    /**
     * Opens a file that LevelDB has written through a memory mapping. If the process was killed, the last record can be
     * torn at any byte, not only between two sectors.
     */
    static LogReader openMemoryMapped(Path path) throws IOException {
        return new LogReader(Files.newInputStream(path), /* wasMemoryMapped= */ true);
    }

    /** The offset in the file at which the last complete record so far ends. */
    int lastRecordEnd() {
        return lastRecordEnd;
    }

    /** The next record; empty at the end of the file, and at a record that is torn or damaged. */
    Optional<byte[]> nextRecord() throws IOException {
        ByteString record = ByteString.EMPTY;
        for (Optional<ByteString> next = nextFragment(); next.isPresent(); next = nextFragment()) {
            record = record.concat(next.get());
            if (!isInsideRecord) {
                return Optional.of(record.toByteArray());
            }
        }
        return Optional.empty();
    }

    /** Like {@link #nextRecord}, but skips the records that are damaged. */
    Optional<byte[]> nextIntactRecord() throws IOException {
        Optional<byte[]> record = nextRecord();
        while (record.isEmpty() && block.size() > 0) {
            isInsideRecord = false;
            offset = block.findRecord(offset).orElse(LogFile.BLOCK_BYTES);
            record = nextRecord();
        }
        return record;
    }

    /** The bytes of the next records, one after the other, up to the record that ends at the offset {@code end}. */
    InputStream recordsUpTo(int end) {
        return new InputStream() {
            private InputStream fragment = InputStream.nullInputStream();

            @Override
            public int read() throws IOException {
                return unreadFragment().read();
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                return unreadFragment().read(target, from, length);
            }

            private InputStream unreadFragment() throws IOException {
                while (fragment.available() == 0 && lastRecordEnd < end) {
                    fragment = nextFragment()
                            .orElseThrow(() -> new EOFException("a log has changed while it was read"))
                            .newInput();
                }
                return fragment;
            }
        };
    }

    /** Skips all complete records, and tells what follows them. Nothing can be read afterwards. */
    LogFile.Tail skipToTail() throws IOException {
        while (nextFragment().isPresent()) {
            // each call verifies a checksum
        }
        boolean isLastUsedBlock = true;
        for (LogBlock later = readBlock(); later.size() > 0; later = readBlock()) {
            if (later.hasRecord()) {
                return LogFile.Tail.CORRUPT;
            }
            isLastUsedBlock &= later.isZeroFrom(0);
        }
        if (isLastUsedBlock && block.isZeroFrom(offset)) {
            return isInsideRecord ? LogFile.Tail.TORN : LogFile.Tail.CLEAN;
        }
        return block.isTorn(offset, isLastUsedBlock) ? LogFile.Tail.TORN : LogFile.Tail.CORRUPT;
    }

    /** The data of the next fragment, if it is intact and can follow the previous one. */
    private Optional<ByteString> nextFragment() throws IOException {
        if (LogFile.skipTrailer(offset) == LogFile.BLOCK_BYTES) {
            block = readBlock();
            blockStart += LogFile.BLOCK_BYTES;
            offset = 0;
        }
        boolean isIntact = block.isIntact(offset) || block.restoreLoneBit(offset);
        if (!isIntact || block.startsRecord(offset) == isInsideRecord) {
            return Optional.empty();
        }
        ByteString data = block.data(offset);
        isInsideRecord = !block.endsRecord(offset);
        offset += LogFile.HEADER_BYTES + data.size();
        if (!isInsideRecord) {
            lastRecordEnd = blockStart + offset;
        }
        return Optional.of(data);
    }

    private LogBlock readBlock() throws IOException {
        return new LogBlock(file.readNBytes(LogFile.BLOCK_BYTES), wasMemoryMapped);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
