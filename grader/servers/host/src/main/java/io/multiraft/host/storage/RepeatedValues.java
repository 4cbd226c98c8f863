// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Finds out whether a large value is the end of one that the memtable already has in another keyspace. This is usual for
 * a Put, whose value ends an entry of Raft's log. The write-ahead log then need not contain the bytes twice.
 */
final class RepeatedValues {
    private static final int SLOTS = 4_096;

    private final int minBytes;

    /** Recently written keys, by the checksum of the last {@link #minBytes} of their values. */
    private final PhysicalKey[] keys = new PhysicalKey[SLOTS];

    RepeatedValues(int minBytes) {
        this.minBytes = minBytes;
    }

    /** A key whose value in {@code memtable} ends with {@code value}. If none is known, {@code key} is remembered. */
    Optional<PhysicalKey> findSource(PhysicalKey key, ByteString value, Memtable memtable) {
        if (value.size() < minBytes) {
            return Optional.empty();
        }
        CRC32C checksum = new CRC32C();
        checksum.update(value.substring(value.size() - minBytes).toByteArray());
        int slot = (int) (checksum.getValue() % SLOTS);
        PhysicalKey source = keys[slot];
        if (source != null
                && source.keyspaceNumber() != key.keyspaceNumber()
                && memtable.valueEndsWith(source, value)) {
            return Optional.of(source);
        }
        keys[slot] = key;
        return Optional.empty();
    }
}
