// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.List;

/** Collects the records of one incoming snapshot. */
final class SnapshotSink {
    static final String KEYSPACE = "snapshot-sink";

    private final Storage storage;
    private long index;
    private long size;

    SnapshotSink(Storage storage) {
        this.storage = storage;
        cancel();
    }

    long size() {
        return size;
    }

    /** Discards the records of any other snapshot. */
    void select(long snapshotIndex) {
        if (snapshotIndex != index && size > 0) {
            cancel();
        }
        index = snapshotIndex;
    }

    void write(List<SnapshotRecord> records) {
        WriteBatch.Builder batch = WriteBatch.builder();
        records.forEach(record -> batch.put(KEYSPACE, record.getKey(), record.getValue()));
        storage.write(Durability.RELAXED, batch.build());
        size += records.size();
    }

    /** Discards the records if the snapshot has nothing beyond the commit index. */
    void cancelIfCovered(long commitIndex) {
        if (size > 0 && index <= commitIndex) {
            cancel();
        }
    }

    /** Begins anew after the state machine has taken the records. */
    void finish() {
        size = 0;
    }

    private void cancel() {
        storage.write(Durability.RELAXED, WriteBatch.builder().clear(KEYSPACE).build());
        size = 0;
    }
}
