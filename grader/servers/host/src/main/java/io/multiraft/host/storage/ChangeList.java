// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes the changes of one storage commit, in order, as a record of the {@link WriteAheadLog}.
 *
 * <p>A change starts with its kind (one byte). Its operands follow, each as a length (varint) and that many bytes.
 * A put has a key and a value, a delete has a key, and a range deletion has a first key and an exclusive end.
 * A copy has a key, the key of its source, and the number of bytes that it takes from the end of the source's value.
 */
final class ChangeList {
    private static final byte PUT = 1;
    private static final byte DELETE = 2;
    private static final byte DELETE_RANGE = 3;
    private static final byte COPY = 4;

    private static final int MAX_VARINT_BYTES = 5;
    private static final int INITIAL_BYTES = 4 << 10;

    /** A buffer up to this size is reused for the next commit. */
    private static final int MAX_REUSED_BYTES = 4 << 20;

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int size;

    /** Adds a put, or a delete if {@code value} is absent. */
    void set(PhysicalKey key, Optional<ByteString> value) {
        add(value.isPresent() ? PUT : DELETE, key);
        if (value.isPresent()) {
            add(value.get());
        }
    }

    /**
     * Adds a put of the last {@code length} bytes of the value of {@code source}. That value must be in the current
     * memtable: recovery begins where some memtable began, so it has then replayed the source, too.
     */
    void copy(PhysicalKey key, PhysicalKey source, int length) {
        add(COPY, key);
        add(source);
        add(Keys.ofLong(length));
    }

    /** Adds the deletion of a range. */
    void deleteRange(KeyRange range) {
        add(DELETE_RANGE, range.first());
        add(range.endExclusive());
    }

    private void add(byte kind, PhysicalKey key) {
        reserve(1);
        bytes[size++] = kind;
        add(key);
    }

    private void add(PhysicalKey key) {
        int offset = addOperand(key.bytes().length);
        System.arraycopy(key.bytes(), 0, bytes, offset, key.bytes().length);
    }

    private void add(ByteString operand) {
        int offset = addOperand(operand.size());
        operand.copyTo(bytes, offset);
    }

    /** Adds the length of an operand and room for its bytes, and returns the offset of that room. */
    private int addOperand(int length) {
        reserve(MAX_VARINT_BYTES + length);
        int rest = length;
        for (; rest >= 0x80; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
        size += length;
        return size - length;
    }

    private void reserve(int count) {
        if (count > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, count)));
        }
    }

    /** Size in bytes so far. */
    int size() {
        return size;
    }

    /** The encoded list; valid until the list changes. */
    ByteBuffer encoded() {
        return ByteBuffer.wrap(bytes, 0, size);
    }

    /** Removes all changes. */
    void clear() {
        size = 0;
        if (bytes.length > MAX_REUSED_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
    }

    /** Receives the changes of a list. */
    interface Target {
        void set(PhysicalKey key, Optional<ByteString> value);

        void copy(PhysicalKey key, PhysicalKey source, int length) throws IOException;

        void deleteRange(KeyRange range);
    }

    /**
     * Passes changes to {@code target}, one at a time.
     *
     * @param encoded any number of lists as returned by {@link #encoded}
     * @throws IOException if one of them is not valid
     */
    static void replay(InputStream encoded, Target target) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        while (!in.isAtEnd()) {
            byte kind = in.readRawByte();
            PhysicalKey key = PhysicalKey.wrap(in.readByteArray());
            switch (kind) {
                case PUT -> target.set(key, Optional.of(UnsafeByteOperations.unsafeWrap(in.readByteArray())));
                case COPY ->
                    target.copy(key, PhysicalKey.wrap(in.readByteArray()), (int) Keys.toLong(in.readBytes(), 0));
                case DELETE -> target.set(key, Optional.empty());
                case DELETE_RANGE -> target.deleteRange(new KeyRange(key, PhysicalKey.wrap(in.readByteArray())));
                default -> throw new IOException("the write-ahead log contains a change of unknown kind " + kind);
            }
        }
    }
}
