// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Reads what a {@link MessageWriter} has written in another process. Every length is checked. */
final class MessageReader {
    private static final byte[] NOTHING = {};

    private final Supplier<byte[]> source;
    private byte[] buffer;
    private int position;

    MessageReader(byte[] content) {
        this(() -> NOTHING);
        buffer = content;
    }

    /**
     * Creates a reader that gets its messages from {@code source}, whenever {@link #hasNext} needs more.
     *
     * @param source returns one or more whole messages; an empty array at the end
     */
    MessageReader(Supplier<byte[]> source) {
        this.source = source;
        this.buffer = NOTHING;
    }

    /** Whether there is another message. If the buffer is exhausted, refills it from the source. */
    boolean hasNext() {
        if (position == buffer.length) {
            buffer = source.get();
            position = 0;
        }
        return buffer.length > 0;
    }

    byte[] buffer() {
        return buffer;
    }

    int position() {
        return position;
    }

    int readByte() {
        require(1);
        return buffer[position++];
    }

    long readNumber() {
        return position < buffer.length && buffer[position] >= 0 ? buffer[position++] : readLongNumber();
    }

    private long readLongNumber() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = readByte();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new InvalidRecordException(Text.of("run.number-too-long"));
    }

    long readSigned() {
        long value = readNumber();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads a number from 0 to {@code max}. */
    int readNumber(int max) {
        long value = readNumber();
        if (value < 0 || value > max) {
            throw new InvalidRecordException(Text.of("run.number-out-of-range", value, max));
        }
        return (int) value;
    }

    private void require(int bytes) {
        if (buffer.length - position < bytes) {
            throw new InvalidRecordException(Text.of("run.message-ends-early"));
        }
    }

    /** Reads the number of bytes or elements that follow; each element takes at least one byte. */
    int readCount() {
        int count = readNumber(Integer.MAX_VALUE);
        require(count);
        return count;
    }

    String readText() {
        int length = readCount();
        String text = new String(buffer, position, length, StandardCharsets.UTF_8);
        position += length;
        return text;
    }

    ByteString readBytes() {
        int length = readCount();
        ByteString bytes = ByteString.copyFrom(buffer, position, length);
        position += length;
        return bytes;
    }

    MessageLite readMessage(MessageLite prototype) {
        int length = readCount();
        try {
            MessageLite message = prototype.getParserForType().parseFrom(buffer, position, length);
            position += length;
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidRecordException(
                    Text.of("run.cannot-parse", prototype.getClass().getSimpleName()));
        }
    }
}
