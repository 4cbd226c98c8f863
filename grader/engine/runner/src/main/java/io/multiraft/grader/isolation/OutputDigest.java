// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.Arrays;

/** A digest of all messages that one incarnation of a server sends to the grader. */
final class OutputDigest {
    /**
     * Messages are hashed in blocks of about this size. Most have only a few bytes, and hashing them one by one would
     * be much slower.
     */
    private static final int BLOCK_BYTES = 1 << 10;

    private final Hasher hasher = Hashing.sha256().newHasher();
    private final MessageWriter block = new MessageWriter();

    /** Adds the message in these bytes. */
    void add(byte[] buffer, int offset, int length) {
        if (buffer[offset] == CallProtocol.THROW) {
            addException(new MessageReader(Arrays.copyOfRange(buffer, offset + 1, offset + length)));
        } else if (length >= BLOCK_BYTES) {
            block.writeNumber(length);
            hashBlock();
            hasher.putBytes(buffer, offset, length);
        } else {
            block.writeNumber(length);
            block.append(buffer, offset, length);
        }
        if (block.size() >= BLOCK_BYTES) {
            hashBlock();
        }
    }

    private void hashBlock() {
        hasher.putBytes(block.buffer(), 0, block.size());
        block.clear();
    }

    /**
     * Adds the type and message of an exception and of its causes, because tests examine them. Stack traces are
     * omitted: they differ between processes.
     */
    private void addException(MessageReader in) {
        block.writeNumber(0); // marks an exception; all other messages begin with their length, which is not 0
        for (Throwable each = Exceptions.read(in); each != null; each = each.getCause()) {
            block.writeText(each.toString());
        }
        block.writeText(""); // the end of the causes
    }

    /** The digest. No more messages can be added afterwards. */
    ByteString finish() {
        hashBlock();
        return ByteString.copyFrom(hasher.hash().asBytes());
    }
}
