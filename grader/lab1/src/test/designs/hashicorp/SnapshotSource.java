// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.TreeMap;

/** An open snapshot that is read in chunks. */
final class SnapshotSource {
    private final Snapshot snapshot;
    private final long lastTerm;
    private final int chunkBytes;
    private final TreeMap<Long, ByteString> keysByOffset = new TreeMap<>();
    private long offset;

    SnapshotSource(Snapshot snapshot, LogStore logs, int chunkBytes) {
        this.snapshot = snapshot;
        this.chunkBytes = chunkBytes;
        lastTerm = logs.termAt(snapshot.lastIncludedIndex());
        keysByOffset.put(0L, ByteString.EMPTY);
    }

    long lastIndex() {
        return snapshot.lastIncludedIndex();
    }

    boolean isAt(long index, long chunkOffset) {
        return index == lastIndex() && chunkOffset == offset;
    }

    void seek(long newOffset) {
        offset = newOffset;
    }

    InstallSnapshotRequest.Builder readChunk() {
        InstallSnapshotRequest.Builder chunk = InstallSnapshotRequest.newBuilder()
                .setLastIncludedIndex(lastIndex())
                .setLastIncludedTerm(lastTerm)
                .setOffset(offset);
        long start = keysByOffset.floorKey(offset);
        int bytes = 0;
        try (Cursor cursor = snapshot.view().scan(StateMachine.KEYSPACE, keysByOffset.get(start), ByteString.EMPTY)) {
            for (long position = start; cursor.hasNext(); position++) {
                StoredRecord stored = cursor.next();
                if (position < offset) {
                    continue;
                }
                SnapshotRecord record = SnapshotRecord.newBuilder()
                        .setKey(stored.key())
                        .setValue(stored.value())
                        .build();
                bytes += Payload.size(record);
                if (position > offset && bytes > chunkBytes) {
                    keysByOffset.put(position, stored.key());
                    return chunk;
                }
                chunk.addRecords(record);
            }
        }
        return chunk.setDone(true);
    }

    void close() {
        snapshot.close();
    }
}
