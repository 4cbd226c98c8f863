// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.List;

/** Collects the chunks of one snapshot in a keyspace of their own. */
final class SnapshotChunkCollector {
    private static final String KEYSPACE = "raft-chunks";

    private final Storage storage;
    private long snapshotIndex;
    private long recordCount;

    SnapshotChunkCollector(Storage storage) {
        this.storage = storage;
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    long nextOffset() {
        return recordCount;
    }

    /** Discards what was collected, and expects the snapshot with the given index; 0 stands for none. */
    void reset(long newSnapshotIndex) {
        snapshotIndex = newSnapshotIndex;
        recordCount = 0;
        if (hasStoredRecords()) {
            storage.write(
                    Durability.RELAXED, WriteBatch.builder().clear(KEYSPACE).build());
        }
    }

    void add(List<SnapshotRecord> records) {
        WriteBatch.Builder batch = WriteBatch.builder();
        for (SnapshotRecord record : records) {
            batch.put(KEYSPACE, record.getKey(), record.getValue());
        }
        storage.write(Durability.RELAXED, batch.build());
        recordCount += records.size();
    }

    void installInto(StateMachine stateMachine) {
        stateMachine.install(snapshotIndex, KEYSPACE);
        reset(0);
    }

    private boolean hasStoredRecords() {
        try (Cursor cursor = storage.scan(KEYSPACE)) {
            return cursor.hasNext();
        }
    }
}
