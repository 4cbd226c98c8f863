// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.*;
import io.multiraft.storage.*;

/** Collects the chunks of one snapshot. */
final class SyncSink {
    static final String SPACE = "state-sync";

    private final Storage storage;
    private long index;
    long expected;

    SyncSink(Storage storage) {
        this.storage = storage;
    }

    /** Takes a chunk; true if the snapshot is complete. The leftovers of a crash go when a first chunk arrives. */
    boolean offer(InstallSnapshotRequest chunk) {
        if (chunk.getLastIncludedIndex() != index) {
            index = chunk.getLastIncludedIndex();
            expected = 0;
        }
        if (chunk.getOffset() != expected) {
            return false;
        }
        WriteBatch.Builder batch = WriteBatch.builder();
        if (expected == 0) {
            batch.clear(SPACE);
        }
        for (SnapshotRecord record : chunk.getRecordsList()) {
            batch.put(SPACE, record.getKey(), record.getValue());
        }
        storage.write(Durability.RELAXED, batch.build());
        expected += chunk.getRecordsCount();
        if (chunk.getDone()) {
            index = 0;
        }
        return chunk.getDone();
    }
}
