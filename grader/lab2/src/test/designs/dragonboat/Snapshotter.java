// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/** Decides when to compact the log. The latest entries, the compaction overhead, stay for slow followers. */
final class Snapshotter {
    // Each server compacts at its own moments, so this record is not part of the replicated state.
    private static final String KEYSPACE = "snapshotter";
    private static final ByteString LAST_SNAPSHOT_KEY = Keys.ofText("last");
    private static final int MAX_OVERHEAD_ENTRIES = 5_000;

    private final Storage storage;
    private final long snapshotBytes;
    private final long maxOverheadBytes;
    private final Deque<Position> overhead = new ArrayDeque<>();
    private Position lastSnapshot;

    Snapshotter(Storage storage, long snapshotBytes) {
        this.storage = storage;
        this.snapshotBytes = snapshotBytes;
        this.maxOverheadBytes = snapshotBytes / 2;
        this.lastSnapshot =
                storage.get(KEYSPACE, LAST_SNAPSHOT_KEY).map(Position::decode).orElse(Position.START);
    }

    /** Returns the index up to which the log is to be compacted, if a compaction is due. */
    OptionalLong applied(Position position) {
        overhead.addLast(position);
        while (position.index() - overhead.getFirst().index() > MAX_OVERHEAD_ENTRIES
                || position.bytes() - overhead.getFirst().bytes() > maxOverheadBytes) {
            overhead.removeFirst();
        }
        if (position.bytes() - lastSnapshot.bytes() < snapshotBytes) {
            return OptionalLong.empty();
        }
        commit(position);
        return OptionalLong.of(overhead.getFirst().index());
    }

    void restored(Position position) {
        overhead.clear();
        commit(position);
    }

    private void commit(Position position) {
        lastSnapshot = position;
        storage.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, LAST_SNAPSHOT_KEY, position.encode()));
    }
}
