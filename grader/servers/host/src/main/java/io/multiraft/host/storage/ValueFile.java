// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * A file with large values of one keyspace, which never changes. The values are followed by
 * an index, which has the key and the {@link ValuePointer} of each. The file ends with a pointer to the index.
 */
record ValueFile(Path folder, long number) {
    static final String SUFFIX = ".values";

    Path path() {
        return folder.resolve(Strings.padStart(Long.toString(number), 10, '0') + SUFFIX);
    }

    /** Writes the file and syncs it. Returns its index: the same records, with pointers in place of their values. */
    List<PhysicalRecord> write(List<PhysicalRecord> records) {
        try (FileChannel file = FileChannel.open(path(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ValueFileWriter writer = new ValueFileWriter(file, number);
            List<PhysicalRecord> index = new ArrayList<>();
            for (PhysicalRecord record : records) {
                index.add(new PhysicalRecord(
                        record.key(), writer.append(record.value()).encode()));
            }
            ValuePointer toIndex = writer.append(encodeIndex(index));
            writer.append(toIndex.encode());
            writer.finish();
            return index;
        } catch (IOException e) {
            throw new StorageException("cannot write " + path(), e);
        }
    }

    private static int checksumOf(byte[] bytes) {
        return Checksum.masked(ByteBuffer.wrap(bytes), 0, bytes.length);
    }

    private static ByteString encodeIndex(List<PhysicalRecord> index) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (PhysicalRecord entry : index) {
            out.writeByteArrayNoTag(entry.key().bytes());
            out.writeBytesNoTag(entry.value());
        }
        out.flush();
        return bytes.toByteString();
    }

    /** Reads a value, and verifies its checksum. */
    ByteString read(ValuePointer pointer) {
        try (RandomAccessFile file = open()) {
            return read(file, pointer);
        } catch (IOException e) {
            throw new StorageException("cannot read " + path(), e);
        }
    }

    private ByteString read(RandomAccessFile file, ValuePointer pointer) throws IOException {
        byte[] bytes = new byte[pointer.length()];
        file.seek(pointer.offset());
        file.readFully(bytes);
        if (pointer.fileNumber() != number || checksumOf(bytes) != pointer.checksum()) {
            throw new IOException("the value at byte " + pointer.offset() + " has an invalid checksum");
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Visits the keys and values whose entries in the index are {@code selected}. */
    void forEachValue(Predicate<PhysicalRecord> selected, BiConsumer<PhysicalKey, ByteString> visitor) {
        try (RandomAccessFile file = open()) {
            for (PhysicalRecord entry : readIndex(file)) {
                if (selected.test(entry)) {
                    visitor.accept(entry.key(), read(file, ValuePointer.decode(entry.value())));
                }
            }
        } catch (IOException e) {
            throw new StorageException("cannot read " + path(), e);
        }
    }

    private List<PhysicalRecord> readIndex(RandomAccessFile file) throws IOException {
        byte[] footer = new byte[ValuePointer.ENCODED_BYTES];
        long indexEnd = file.length() - footer.length;
        file.seek(indexEnd);
        file.readFully(footer);
        ByteString encoded = ByteString.copyFrom(footer);
        ValuePointer pointer = ValuePointer.decode(encoded);
        if (!ValuePointer.isPointer(encoded)
                || pointer.offset() < 0
                || pointer.length() < 0
                || pointer.length() != indexEnd - pointer.offset()) {
            throw new IOException("the file does not end with a pointer to its index");
        }
        List<PhysicalRecord> index = new ArrayList<>();
        CodedInputStream in = read(file, pointer).newCodedInput();
        while (!in.isAtEnd()) {
            index.add(new PhysicalRecord(PhysicalKey.wrap(in.readByteArray()), in.readBytes()));
        }
        return index;
    }

    /**
     * Whether the index and all values can be read and have valid checksums.
     *
     * @throws IOException if the file cannot be opened
     */
    boolean isIntact() throws IOException {
        RandomAccessFile file = open();
        try (file) {
            for (PhysicalRecord entry : readIndex(file)) {
                read(file, ValuePointer.decode(entry.value()));
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private RandomAccessFile open() throws IOException {
        return new RandomAccessFile(path().toFile(), "r");
    }
}
