// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/** What LevelDB stores in place of a value that is in a {@link ValueFile}. */
record ValuePointer(long fileNumber, int offset, int length, int checksum) {
    /**
     * Begins an encoded pointer. It is random, so that no value from before format 8 looks like a pointer. A new value
     * that does is always stored in a value file.
     */
    private static final ByteString MARKER = ByteString.fromHex("f7c1589e02ab6d34e98b17d04c65a3be");

    static final int ENCODED_BYTES = MARKER.size() + Long.BYTES + 3 * Integer.BYTES;

    static boolean isPointer(ByteString stored) {
        return stored.size() == ENCODED_BYTES && stored.startsWith(MARKER);
    }

    static ValuePointer decode(ByteString stored) {
        ByteBuffer fields = stored.substring(MARKER.size()).asReadOnlyByteBuffer();
        return new ValuePointer(fields.getLong(), fields.getInt(), fields.getInt(), fields.getInt());
    }

    ByteString encode() {
        ByteBuffer bytes = ByteBuffer.allocate(ENCODED_BYTES);
        MARKER.copyTo(bytes);
        bytes.putLong(fileNumber).putInt(offset).putInt(length).putInt(checksum);
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }
}
