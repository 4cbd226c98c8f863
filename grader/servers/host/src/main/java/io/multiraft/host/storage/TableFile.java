// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.InternalKeyComparator;
import org.iq80.leveldb.impl.InternalUserComparator;
import org.iq80.leveldb.table.Block;
import org.iq80.leveldb.table.BytewiseComparator;
import org.iq80.leveldb.table.TableBuilder;
import org.iq80.leveldb.util.Slice;

/**
 * A table file of LevelDB (SSTable). It consists of blocks with checksums, an index block that contains the positions
 * of the data blocks, and a footer that contains the position of the index. LevelDB verifies the checksum of a block
 * at most when it reads that block.
 */
final class TableFile implements Closeable {
    /** The order of the entries in a table: by key, and the newest version of a key first. */
    static final InternalKeyComparator ORDER = new InternalKeyComparator(new BytewiseComparator());

    private static final int FOOTER_BYTES = 48;
    private static final int BLOCK_TRAILER_BYTES = 5;
    private static final long MAGIC = 0xdb4775248b80fb57L;

    private final Path path;
    private final RandomAccessFile file;
    private final List<Slice> index = new ArrayList<>();
    private long length;
    private boolean hasIndex;
    private int nextBlock;
    private Iterator<InternalEntry> restOfBlock = Collections.emptyIterator();

    /** Opens a table. If its footer or its index is damaged, it has no blocks. */
    TableFile(Path path) throws IOException {
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), "r");
        try {
            length = lengthWithoutZeros();
            hasIndex = readIndex();
        } catch (InvalidProtocolBufferException e) {
            hasIndex = false; // a position in the footer is malformed
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** The native LevelDB syncs a table with zeros at its end, and cuts them off without another sync. */
    private long lengthWithoutZeros() throws IOException {
        long end = file.length();
        while (end > 0) {
            int count = (int) Math.min(end, 4 << 10);
            ByteBuffer bytes = read(end - count, count);
            for (int i = count - 1; i >= 0; i--, end--) {
                if (bytes.get(i) != 0) {
                    return end;
                }
            }
        }
        return 0;
    }

    private boolean readIndex() throws IOException {
        if (length < FOOTER_BYTES || read(length - Long.BYTES, Long.BYTES).getLong() != MAGIC) {
            return false;
        }
        CodedInputStream footer = CodedInputStream.newInstance(read(length - FOOTER_BYTES, FOOTER_BYTES));
        boolean hasMetaIndex = readBlock(footer).isPresent();
        Optional<Block> block = readBlock(footer);
        block.ifPresent(entries -> entries.forEach(entry -> index.add(entry.getValue())));
        return hasMetaIndex && block.isPresent();
    }

    /** The length of the table, without the zeros that may follow it in the file. */
    long length() {
        return length;
    }

    /** Whether all blocks have valid checksums. */
    boolean isIntact() throws IOException {
        for (int number = 0; number < blockCount(); number++) {
            if (dataBlock(number).isEmpty()) {
                return false;
            }
        }
        return hasIndex;
    }

    int blockCount() {
        return index.size();
    }

    /** The entries of a data block; none if it is damaged. Their keys are copies, so they do not keep the block in memory. */
    List<InternalEntry> entriesOf(int number) throws IOException {
        List<InternalEntry> entries = new ArrayList<>();
        dataBlock(number)
                .ifPresent(block -> block.forEach(entry -> entries.add(
                        new InternalEntry(new InternalKey(entry.getKey().copySlice()), entry.getValue()))));
        return entries;
    }

    /**
     * The next entry, beginning with the first; empty after the last.
     *
     * @throws IOException if it is damaged
     */
    Optional<InternalEntry> next() throws IOException {
        if (!restOfBlock.hasNext() && nextBlock < blockCount()) {
            restOfBlock = entriesOf(nextBlock++).iterator();
        } else if (!restOfBlock.hasNext() && hasIndex) {
            return Optional.empty();
        }
        if (!restOfBlock.hasNext()) {
            throw new IOException(path + " has an invalid checksum");
        }
        return Optional.of(restOfBlock.next());
    }

    private Optional<Block> dataBlock(int number) throws IOException {
        return readBlock(CodedInputStream.newInstance(index.get(number).getBytes()));
    }

    /** The block whose offset and size come next in {@code position}; empty if it is damaged. */
    private Optional<Block> readBlock(CodedInputStream position) throws IOException {
        long offset = position.readRawVarint64();
        int size = position.readRawVarint32();
        if (offset < 0 || size < Integer.BYTES || offset > length - size - BLOCK_TRAILER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer bytes = read(offset, size + BLOCK_TRAILER_BYTES);
        return bytes.getInt(size + 1) == Checksum.masked(bytes, 0, size + 1)
                ? Optional.of(new Block(
                        new Slice(bytes.array(), bytes.arrayOffset(), size), new InternalUserComparator(ORDER)))
                : Optional.empty();
    }

    private ByteBuffer read(long offset, int count) throws IOException {
        byte[] bytes = new byte[count];
        file.seek(offset);
        file.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Writes a table and syncs it. There must be at least one entry, and all must be in {@link #ORDER}. */
    static Manifest.Table write(LevelDbFolder folder, int level, long number, List<InternalEntry> entries)
            throws IOException {
        Path path = folder.table(number);
        try (FileChannel out = SyncedFiles.create(path)) {
            TableBuilder builder = new TableBuilder(
                    new Options().compressionType(CompressionType.NONE), out, new InternalUserComparator(ORDER));
            for (InternalEntry entry : entries) {
                builder.add(entry.getKey().encode(), entry.getValue());
            }
            builder.finish();
            out.force(true);
        }
        try (TableFile written = new TableFile(path)) {
            if (!written.isIntact()) { // the builder does not notice a partial write
                throw new IOException(path + " was not written completely");
            }
            return new Manifest.Table(
                    level, number, written.length(), encodeKey(entries.get(0)), encodeKey(entries.getLast()));
        }
    }

    private static ByteString encodeKey(InternalEntry entry) {
        return ByteString.copyFrom(entry.getKey().encode().getBytes());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
