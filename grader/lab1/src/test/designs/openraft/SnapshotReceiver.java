// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;

/** Collects the chunks of one snapshot. */
final class SnapshotReceiver {
    static final String KEYSPACE = "raft-incoming";

    private final Storage storage;
    private long index;
    private long nextOffset;

    SnapshotReceiver(Storage storage) {
        this.storage = storage;
        discard();
    }

    long nextOffset() {
        return nextOffset;
    }

    /** Returns whether the snapshot is complete. */
    boolean receive(InstallSnapshotRequest chunk) {
        keepOnly(chunk.getLastIncludedIndex());
        if (chunk.getOffset() != nextOffset) {
            return false;
        }
        WriteBatch.Builder batch = WriteBatch.builder();
        chunk.getRecordsList().forEach(item -> batch.put(KEYSPACE, item.getKey(), item.getValue()));
        storage.write(Durability.RELAXED, batch.build());
        index = chunk.getLastIncludedIndex();
        nextOffset += chunk.getRecordsCount();
        return chunk.getDone();
    }

    void keepOnly(long snapshotIndex) {
        if (index != 0 && index != snapshotIndex) {
            discard();
        }
    }

    void discardUpTo(long applied) {
        if (index != 0 && index <= applied) {
            discard();
        }
    }

    private void discard() {
        index = 0;
        nextOffset = 0;
        try (Cursor cursor = storage.scan(KEYSPACE)) {
            if (cursor.hasNext()) {
                storage.write(
                        Durability.RELAXED, WriteBatch.builder().clear(KEYSPACE).build());
            }
        }
    }
}
