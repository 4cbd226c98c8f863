// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.CodedOutputStream;
import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/**
 * The leader's side of InstallSnapshot (Figure 13): splits one snapshot for one follower into chunks. There is one
 * chunk in flight at a time. The snapshot is not affected by later writes of the state machine.
 */
final class SnapshotSender implements AutoCloseable {
    /** After this time without a reply, a chunk is considered lost. */
    private static final long CHUNK_TIMEOUT_MICROS = 200_000;

    private final Snapshot snapshot;

    /** The fields that are the same in all chunks. */
    private final InstallSnapshotRequest header;

    private final int maxChunkBytes;

    private Cursor cursor;
    private Optional<SnapshotRecord> nextRecord;
    private InstallSnapshotRequest currentChunk;
    private long sentAtMicros;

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
        this.snapshot = snapshot;
        this.header = InstallSnapshotRequest.newBuilder()
                .setTerm(term)
                .setLeader(leader.text())
                .setLastIncludedIndex(snapshot.lastIncludedIndex())
                .setLastIncludedTerm(log.term(snapshot.lastIncludedIndex()))
                .build();
        this.maxChunkBytes = maxChunkBytes;
        this.cursor = snapshot.view().scan(StateMachine.KEYSPACE);
        this.nextRecord = readRecord();
        this.currentChunk = readChunk(0);
    }

    /** Returns the current chunk, and records that the caller sends it at {@code nowMicros}. */
    InstallSnapshotRequest chunkToSend(long nowMicros) {
        sentAtMicros = nowMicros;
        return currentChunk;
    }

    /** Index of the last entry that the snapshot includes. */
    long lastIncludedIndex() {
        return header.getLastIncludedIndex();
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

    /** Builds a chunk from {@link #header} and the records from {@link #nextRecord} on, as many as fit. */
    private InstallSnapshotRequest readChunk(long offset) {
        throw new TodoException("1D", "collect the records for one chunk");
    }

    private Optional<SnapshotRecord> readRecord() {
        if (!cursor.hasNext()) {
            return Optional.empty();
        }
        StoredRecord stored = cursor.next();
        return Optional.of(SnapshotRecord.newBuilder()
                .setKey(stored.key())
                .setValue(stored.value())
                .build());
    }

    private static int sizeInMessage(SnapshotRecord record) {
        return CodedOutputStream.computeMessageSize(InstallSnapshotRequest.RECORDS_FIELD_NUMBER, record);
    }
}
