// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Map;
import java.util.TreeMap;

/** A snapshot on its way to one follower, and the offset that the follower needs next. */
final class SnapshotTransfer {
    private static final int RECORD_FRAMING_BYTES = 4;

    private final Snapshot snapshot;
    private final long term;
    private final TreeMap<Long, ByteString> keysByOffset = new TreeMap<>();
    private long offset;

    SnapshotTransfer(Snapshot snapshot, long term) {
        this.snapshot = snapshot;
        this.term = term;
        keysByOffset.put(0L, ByteString.EMPTY);
    }

    long index() {
        return snapshot.lastIncludedIndex();
    }

    long offset() {
        return offset;
    }

    void offset(long newOffset) {
        offset = newOffset;
    }

    InstallSnapshotRequest.Builder readChunk(int maxBytes) {
        InstallSnapshotRequest.Builder chunk = InstallSnapshotRequest.newBuilder()
                .setLastIncludedIndex(index())
                .setLastIncludedTerm(term)
                .setOffset(offset);
        Map.Entry<Long, ByteString> start = keysByOffset.floorEntry(offset);
        long bytes = 0;
        try (Cursor cursor = snapshot.view().scan(StateMachine.KEYSPACE, start.getValue(), ByteString.EMPTY)) {
            for (long position = start.getKey(); cursor.hasNext(); position++) {
                StoredRecord stored = cursor.next();
                if (position < offset) {
                    continue;
                }
                SnapshotRecord record = SnapshotRecord.newBuilder()
                        .setKey(stored.key())
                        .setValue(stored.value())
                        .build();
                bytes += record.getSerializedSize() + RECORD_FRAMING_BYTES;
                if (bytes > maxBytes && position > offset) {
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
