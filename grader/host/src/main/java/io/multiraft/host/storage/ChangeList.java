// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Encodes the changes of one storage commit, in order, as a record of the {@link WriteAheadLog}.
 *
 * <p>A change starts with its kind (one byte). Its operands follow, each as a length (varint) and that many bytes.
 * A put has a key and a value, a delete has a key, and a range deletion has a first key and an exclusive end.
 */
final class ChangeList {
    private static final byte PUT = 1;
    private static final byte DELETE = 2;
    private static final byte DELETE_RANGE = 3;

    private final ByteString.Output bytes = ByteString.newOutput();
    private final CodedOutputStream out = CodedOutputStream.newInstance(bytes);

    /** Adds a put, or a delete if {@code value} is absent. */
    void set(PhysicalKey key, Optional<ByteString> value) {
        add(value.isPresent() ? PUT : DELETE, key);
        value.ifPresent(each -> write(() -> out.writeBytesNoTag(each)));
    }

    /** Adds the deletion of a range. */
    void deleteRange(KeyRange range) {
        add(DELETE_RANGE, range.first());
        write(() -> out.writeByteArrayNoTag(range.endExclusive().bytes()));
    }

    private void add(byte kind, PhysicalKey key) {
        write(() -> {
            out.writeRawByte(kind);
            out.writeByteArrayNoTag(key.bytes());
        });
    }

    /** Size in bytes so far. */
    int size() {
        return out.getTotalBytesWritten();
    }

    /** The encoded list. */
    byte[] toBytes() {
        write(out::flush);
        return bytes.toByteString().toByteArray();
    }

    /**
     * Applies an encoded list to the memtable.
     *
     * @param encoded a list as returned by {@link #toBytes}
     * @throws IOException if {@code encoded} is not a valid list
     */
    static void replay(byte[] encoded, Memtable memtable) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        while (!in.isAtEnd()) {
            byte kind = in.readRawByte();
            PhysicalKey key = PhysicalKey.wrap(in.readByteArray());
            switch (kind) {
                case PUT -> memtable.set(key, Optional.of(UnsafeByteOperations.unsafeWrap(in.readByteArray())));
                case DELETE -> memtable.set(key, Optional.empty());
                case DELETE_RANGE -> memtable.deleteRange(new KeyRange(key, PhysicalKey.wrap(in.readByteArray())));
                default -> throw new IOException("the write-ahead log contains a change of unknown kind " + kind);
            }
        }
    }

    private interface Write {
        void run() throws IOException;
    }

    private static void write(Write write) {
        try {
            write.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen in memory
        }
    }
}
