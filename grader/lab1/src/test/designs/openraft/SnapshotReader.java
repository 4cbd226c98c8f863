// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Cuts an open snapshot into chunks. */
final class SnapshotReader implements AutoCloseable {
    private final Snapshot snapshot;
    private final LogId last;
    private final NavigableMap<Long, ByteString> keysByOffset = new TreeMap<>(Map.of(0L, ByteString.EMPTY));

    SnapshotReader(Snapshot snapshot, LogId last) {
        this.snapshot = snapshot;
        this.last = last;
    }

    LogId last() {
        return last;
    }

    InstallSnapshotRequest.Builder chunkAt(long offset, int maxBytes) {
        InstallSnapshotRequest.Builder chunk = InstallSnapshotRequest.newBuilder()
                .setLastIncludedIndex(last.index())
                .setLastIncludedTerm(last.term())
                .setOffset(offset);
        Map.Entry<Long, ByteString> start = keysByOffset.floorEntry(offset);
        long bytes = 0;
        try (Cursor cursor = snapshot.view().scan(StateMachine.KEYSPACE, start.getValue(), ByteString.EMPTY)) {
            for (long position = start.getKey(); cursor.hasNext(); position++) {
                StoredRecord stored = cursor.next();
                if (position < offset) {
                    continue;
                }
                SnapshotRecord item = SnapshotRecord.newBuilder()
                        .setKey(stored.key())
                        .setValue(stored.value())
                        .build();
                bytes += CodedOutputStream.computeMessageSize(InstallSnapshotRequest.RECORDS_FIELD_NUMBER, item);
                if (bytes > maxBytes && position > offset) {
                    keysByOffset.put(position, stored.key());
                    return chunk;
                }
                chunk.addRecords(item);
            }
        }
        return chunk.setDone(true);
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
