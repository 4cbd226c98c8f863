// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.TodoException;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.storage.Storage;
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
        // TODO 1D
    }

    /**
     * Saves the chunk if it is the next one. A chunk of another snapshot, whatever its offset, discards the partial
     * snapshot. The writes need not be durable, because the leader can send chunks again.
     *
     * @return whether the snapshot is complete
     */
    boolean addChunkAndCheckComplete(InstallSnapshotRequest request) {
        throw new TodoException("1D", "save the chunk if it is the next one");
    }

    /** Offset of the next chunk: the number of records received so far. */
    long nextOffset() {
        throw new TodoException("1D", "return the offset of the next chunk");
    }

    /** Removes the partial snapshot. */
    void discard() {
        throw new TodoException("1D", "remove the partial snapshot");
    }
}
