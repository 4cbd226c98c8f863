// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A table file of LevelDB (SSTable). It consists of blocks with checksums, an index block that contains the positions
 * of the data blocks, and a footer that contains the position of the index. LevelDB verifies the checksum of a block
 * only when it reads that block.
 */
final class TableFile {
    private static final int FOOTER_BYTES = 48;
    private static final int BLOCK_TRAILER_BYTES = 5;
    private static final long MAGIC = 0xdb4775248b80fb57L;

    private final ByteBuffer bytes;

    private TableFile(byte[] content) {
        this.bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Whether all blocks of the table have valid checksums. */
    static boolean isIntact(Path path) throws IOException {
        return isIntact(Files.readAllBytes(path));
    }

    /** Whether all blocks of the table have valid checksums. */
    static boolean isIntact(byte[] content) {
        try {
            return content.length >= FOOTER_BYTES && new TableFile(content).areAllBlocksIntact();
        } catch (IOException | IndexOutOfBoundsException e) {
            return false; // a position is malformed or outside the file
        }
    }

    private record Block(int offset, int size) {
        static Block read(CodedInputStream in) throws IOException {
            long offset = in.readRawVarint64();
            long size = in.readRawVarint64();
            if (offset < 0 || size < 0 || offset + size > Integer.MAX_VALUE - BLOCK_TRAILER_BYTES) {
                throw new IOException("the position of a block is outside the table");
            }
            return new Block((int) offset, (int) size);
        }
    }

    private boolean areAllBlocksIntact() throws IOException {
        int footer = bytes.capacity() - FOOTER_BYTES;
        if (bytes.getLong(bytes.capacity() - Long.BYTES) != MAGIC) {
            return false;
        }
        CodedInputStream in = CodedInputStream.newInstance(bytes.array(), footer, FOOTER_BYTES);
        Block metaIndex = Block.read(in);
        Block index = Block.read(in);
        return isIntact(metaIndex) && isIntact(index) && areDataBlocksIntact(index);
    }

    private boolean isIntact(Block block) {
        int typeOffset = block.offset() + block.size();
        return bytes.getInt(typeOffset + 1) == Checksum.masked(bytes, block.offset(), block.size() + 1);
    }

    /**
     * Checks the data blocks to which {@code index} refers. An index entry starts with three lengths: of the prefix
     * that its key shares with the previous key, of the key's suffix, and of the value. Suffix and value follow.
     */
    private boolean areDataBlocksIntact(Block index) throws IOException {
        int restartPoints = bytes.getInt(index.offset() + index.size() - Integer.BYTES);
        int length = index.size() - (restartPoints + 1) * Integer.BYTES;
        CodedInputStream entries = CodedInputStream.newInstance(bytes.array(), index.offset(), length);
        while (!entries.isAtEnd()) {
            entries.readRawVarint32();
            int keySuffixLength = entries.readRawVarint32();
            int valueLength = entries.readRawVarint32();
            entries.skipRawBytes(keySuffixLength);
            // The value is the position of a data block. The pure-Java LevelDB appends superfluous bytes to it.
            if (!isIntact(Block.read(CodedInputStream.newInstance(entries.readRawBytes(valueLength))))) {
                return false;
            }
        }
        return true;
    }
}
