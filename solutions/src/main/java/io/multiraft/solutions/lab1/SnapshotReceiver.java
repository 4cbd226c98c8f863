// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/**
 * The follower's side of InstallSnapshot (Figure 13, rules 2 to 5): saves the chunks of one snapshot in a separate
 * keyspace. After a restart of the follower, the leader must send the snapshot again from the first chunk.
 */
final class SnapshotReceiver {

    /** Holds the records of a partial snapshot. */
    static final String KEYSPACE = "incoming";

    /** Identifies a snapshot; the same in all of its chunks. */
    private record SnapshotId(String leader, long term, long lastIncludedIndex) {}

    private final Storage storage;
    private Optional<SnapshotId> currentSnapshot = Optional.empty();
    private long nextOffset;

    /** Creates a receiver, and discards any chunks that were stored before a restart. */
    SnapshotReceiver(Storage storage) {
        this.storage = storage;
        // region 1D (empty in the skeleton)
        try (Cursor leftovers = storage.scan(KEYSPACE)) {
            if (leftovers.hasNext()) {
                discard(); // a partial snapshot from before the restart
            }
        }
        // endregion
    }

    /**
     * Saves the chunk if it is the next one. A chunk of another snapshot, whatever its offset, discards the partial
     * snapshot. The writes need not be durable, because the leader can send chunks again.
     *
     * @return whether the snapshot is complete
     */
    boolean addChunkAndCheckComplete(InstallSnapshotRequest request) {
        // region 1D: save the chunk if it is the next one
        SnapshotId snapshot = new SnapshotId(request.getLeader(), request.getTerm(), request.getLastIncludedIndex());
        if (currentSnapshot.isEmpty() || !currentSnapshot.get().equals(snapshot)) {
            discard();
            currentSnapshot = Optional.of(snapshot);
        }
        if (request.getOffset() != nextOffset) {
            return false;
        }
        WriteBatch.Builder batch = WriteBatch.builder();
        request.getRecordsList().forEach(record -> batch.put(KEYSPACE, record.getKey(), record.getValue()));
        storage.write(Durability.RELAXED, batch.build());
        nextOffset += request.getRecordsCount();
        return request.getDone();
        // endregion
    }

    /** Offset of the next chunk: the number of records received so far. */
    long nextOffset() {
        // region 1D: return the offset of the next chunk
        return nextOffset;
        // endregion
    }

    /** Removes the partial snapshot. */
    void discard() {
        // region 1D: remove the partial snapshot
        storage.write(Durability.RELAXED, WriteBatch.builder().clear(KEYSPACE).build());
        currentSnapshot = Optional.empty();
        nextOffset = 0;
        // endregion
    }
}
