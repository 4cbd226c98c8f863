// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Collects the bytes of messages in memory. */
final class MessageWriter {
    private byte[] buffer = new byte[256];
    private int size;

    byte[] buffer() {
        return buffer;
    }

    int size() {
        return size;
    }

    void clear() {
        size = 0;
    }

    private void reserve(int bytes) {
        if (buffer.length - size < bytes) {
            buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, size + bytes));
        }
    }

    void writeByte(int value) {
        reserve(1);
        buffer[size++] = (byte) value;
    }

    /** Writes a number in 1 to 10 bytes; small positive numbers take the fewest. */
    void writeNumber(long value) {
        if (value >>> 7 == 0) {
            writeByte((int) value);
        } else {
            writeLongNumber(value);
        }
    }

    private void writeLongNumber(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
    }

    /** Writes a number that may be negative; numbers near 0 take the fewest bytes. */
    void writeSigned(long value) {
        writeNumber((value << 1) ^ (value >> 63));
    }

    void writeText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        writeNumber(bytes.length);
        append(bytes, 0, bytes.length);
    }

    /** Writes bytes without their length. */
    void append(byte[] bytes, int offset, int length) {
        reserve(length);
        System.arraycopy(bytes, offset, buffer, size, length);
        size += length;
    }

    void writeBytes(ByteString bytes) {
        writeNumber(bytes.size());
        reserve(bytes.size());
        bytes.copyTo(buffer, size);
        size += bytes.size();
    }

    void writeMessage(MessageLite message) {
        int length = message.getSerializedSize();
        writeNumber(length);
        reserve(length);
        try {
            message.writeTo(CodedOutputStream.newInstance(buffer, size, length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        size += length;
    }
}
