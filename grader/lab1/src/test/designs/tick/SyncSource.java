// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.raft.*;
import io.multiraft.raft.rpc.*;
import io.multiraft.storage.*;
import java.util.*;

/** Cuts one snapshot into chunks. */
final class SyncSource {
    final Snapshot snapshot;
    private final long lastTerm;
    /** The key at which each known offset begins. */
    private final TreeMap<Long, ByteString> marks = new TreeMap<>(Map.of(0L, ByteString.EMPTY));

    long offset;

    SyncSource(Snapshot snapshot, long lastTerm) {
        this.snapshot = snapshot;
        this.lastTerm = lastTerm;
    }

    InstallSnapshotRequest.Builder chunk(int limit) {
        InstallSnapshotRequest.Builder chunk = InstallSnapshotRequest.newBuilder()
                .setLastIncludedIndex(snapshot.lastIncludedIndex())
                .setLastIncludedTerm(lastTerm)
                .setOffset(offset);
        Map.Entry<Long, ByteString> mark = marks.floorEntry(offset);
        int bytes = 0;
        try (Cursor cursor = snapshot.view().scan(StateMachine.KEYSPACE, mark.getValue(), ByteString.EMPTY)) {
            for (long position = mark.getKey(); cursor.hasNext(); position++) {
                StoredRecord stored = cursor.next();
                if (position < offset) {
                    continue;
                }
                SnapshotRecord record = SnapshotRecord.newBuilder()
                        .setKey(stored.key())
                        .setValue(stored.value())
                        .build();
                bytes += record.getSerializedSize() + 4;
                if (bytes > limit && chunk.getRecordsCount() > 0) {
                    marks.put(position, stored.key());
                    return chunk;
                }
                chunk.addRecords(record);
            }
        }
        return chunk.setDone(true);
    }
}
