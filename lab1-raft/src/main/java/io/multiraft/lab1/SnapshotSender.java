// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.rpc.InstallSnapshotRequest;

/**
 * The leader's side of InstallSnapshot (Figure 13): splits one snapshot for one follower into chunks. There is one
 * chunk in flight at a time. The snapshot is not affected by later writes of the state machine.
 */
final class SnapshotSender implements AutoCloseable {
    /**
     * Creates a sender whose current chunk is the first one.
     *
     * @param snapshot the snapshot to send; {@link #close} closes it
     * @param log the leader's log, which provides the term of the snapshot's last included entry
     * @param term the leader's term
     * @param leader the leader's address
     * @param maxChunkBytes maximum size of the records in a chunk; a single record may be larger
     */
    SnapshotSender(Snapshot snapshot, RaftLog log, long term, Address leader, int maxChunkBytes) {
        throw new TodoException("1D", "prepare the first chunk of a snapshot");
    }

    /** Returns the current chunk, and records that the caller sends it at {@code nowMicros}. */
    InstallSnapshotRequest chunkToSend(long nowMicros) {
        throw new TodoException("1D", "return the current chunk and record the time");
    }

    /** Whether the current chunk must be sent again, because no reply has arrived in time (for example in 200 ms). */
    boolean isOverdue(long nowMicros) {
        throw new TodoException("1D", "decide whether the current chunk must be sent again");
    }

    /** Whether {@code request} is the current chunk. A reply to any other chunk is stale. */
    boolean isCurrentChunk(InstallSnapshotRequest request) {
        throw new TodoException("1D", "tell whether this is the current chunk");
    }

    /** Continues with the chunk at {@code offset}: usually the next one, or the first one if the follower restarted. */
    void moveTo(long offset) {
        throw new TodoException("1D", "continue with the chunk at this offset");
    }

    @Override
    public void close() {
        throw new TodoException("1D", "close the snapshot");
    }
}
