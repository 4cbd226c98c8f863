// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** Iterates over the records of a {@link KeyRange} in key order. */
interface RecordIterator {
    /**
     * A record as stored in LevelDB.
     *
     * @param isUnresolved whether a cursor must still {@linkplain ValueFiles#resolve resolve} the value
     */
    record PhysicalRecord(PhysicalKey key, ByteString value, boolean isUnresolved) {
        public PhysicalRecord(PhysicalKey key, ByteString value) {
            this(key, value, false);
        }
    }

    /** Returns the next record and advances; empty if there are no more. */
    Optional<PhysicalRecord> next();

    /** Skips all records whose keys are lower than {@code key}, which must be greater than all returned keys. */
    void seek(PhysicalKey key);
}
