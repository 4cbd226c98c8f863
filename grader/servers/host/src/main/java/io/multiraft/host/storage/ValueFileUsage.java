// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import io.multiraft.storage.Keys;
import java.nio.ByteBuffer;

/**
 * How much of a {@link ValueFile} is still needed. LevelDB has such a record for each file, and changes it in the same
 * batch as the pointers into the file.
 *
 * @param totalBytes the size of all values in the file
 * @param liveBytes the size of those to which LevelDB points
 */
record ValueFileUsage(long fileNumber, int keyspaceNumber, int totalBytes, int liveBytes) {
    private static final ByteString KEY_PREFIX = Keys.ofText("v");

    static final KeyRange KEYS = KeyRange.of(PhysicalKey.ENGINE_KEYSPACE, KEY_PREFIX, Keys.ofText("w"));

    static ValueFileUsage decode(PhysicalRecord record) {
        long fileNumber = Keys.toLong(record.key().logicalKey(), KEY_PREFIX.size());
        ByteBuffer fields = record.value().asReadOnlyByteBuffer();
        return new ValueFileUsage(fileNumber, fields.getInt(), fields.getInt(), fields.getInt());
    }

    PhysicalKey key() {
        return PhysicalKey.of(PhysicalKey.ENGINE_KEYSPACE, KEY_PREFIX.concat(Keys.ofLong(fileNumber)));
    }

    ByteString encode() {
        ByteBuffer fields = ByteBuffer.allocate(3 * Integer.BYTES);
        return ByteString.copyFrom(fields.putInt(keyspaceNumber)
                .putInt(totalBytes)
                .putInt(liveBytes)
                .flip());
    }

    ValueFileUsage plusLiveBytes(int bytes) {
        return new ValueFileUsage(fileNumber, keyspaceNumber, totalBytes, liveBytes + bytes);
    }

    int garbageBytes() {
        return totalBytes - liveBytes;
    }

    double garbageShare() {
        return (double) garbageBytes() / totalBytes;
    }
}
