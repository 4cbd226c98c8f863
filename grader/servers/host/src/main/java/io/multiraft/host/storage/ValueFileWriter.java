// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/** Writes a {@link ValueFile} from its beginning, and copies each byte only once on its way to the operating system. */
final class ValueFileWriter {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final ThreadLocal<ByteBuffer> BUFFERS =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BUFFER_BYTES));

    /** A commit waits for the disk while a piece is synced. A single sync of the whole file would stall it for long. */
    private static final int PIECE_BYTES = 4 * BUFFER_BYTES;

    private final ByteBuffer buffer = BUFFERS.get().clear();
    private final FileChannel file;
    private final long fileNumber;
    private int size;

    ValueFileWriter(FileChannel file, long fileNumber) {
        this.file = file;
        this.fileNumber = fileNumber;
    }

    ValuePointer append(ByteString value) throws IOException {
        CRC32C checksum = new CRC32C();
        int copied = 0;
        while (copied < value.size()) {
            int length = Math.min(value.size() - copied, buffer.remaining());
            value.substring(copied, copied + length).copyTo(buffer);
            checksum.update(buffer.slice(buffer.position() - length, length));
            copied += length;
            if (!buffer.hasRemaining()) {
                writeBuffer();
                if (file.position() % PIECE_BYTES == 0) {
                    file.force(false);
                }
            }
        }
        ValuePointer pointer = new ValuePointer(fileNumber, size, value.size(), Checksum.masked(checksum));
        size += value.size();
        return pointer;
    }

    /** Writes the rest, and syncs the file. */
    void finish() throws IOException {
        writeBuffer();
        file.force(true);
    }

    private void writeBuffer() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            file.write(buffer);
        }
        buffer.clear();
    }
}
