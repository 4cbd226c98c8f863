// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/** A 64-bit hash over everything that happens in a run. Identical runs have the same hash. */
final class TraceHash {
    private static final long PRIME = 0x9FB21C651E98DF25L;

    private long value = 0x2545F4914F6CDD1DL;
    private ByteBuffer buffer = ByteBuffer.allocate(256);

    void add(long number) {
        value = (Long.rotateLeft(value, 23) ^ number) * PRIME;
        value ^= value >>> 32;
    }

    void add(ByteString bytes) {
        int size = bytes.size();
        add(size);
        if (buffer.capacity() < size) {
            buffer = ByteBuffer.allocate(Math.max(size, 2 * buffer.capacity()));
        }
        bytes.copyTo(buffer.array(), 0);
        int i = 0;
        for (; i <= size - Long.BYTES; i += Long.BYTES) {
            add(buffer.getLong(i));
        }
        long rest = 0;
        for (; i < size; i++) {
            rest = (rest << 8) | (buffer.get(i) & 0xff);
        }
        add(rest);
    }

    void add(String text) {
        add(text.length());
        for (int i = 0; i < text.length(); i++) {
            add(text.charAt(i));
        }
    }

    long value() {
        return value;
    }
}
