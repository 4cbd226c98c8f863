// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;

/**
 * Splits a bucket into chunks, and writes received chunks to the state. The chunks contain all records in key order,
 * followed by the sessions of the bucket's clients. The cursor of the first chunk is empty. Any other cursor consists
 * of a letter (r for records, s for sessions) and the key at which the chunk begins. A cursor does not depend on the
 * server that created it, and stays valid when that server restarts.
 */
final class Chunks {
    // region 4B
    private static final ByteString RECORDS = ByteString.copyFromUtf8("r");
    private static final ByteString SESSIONS = ByteString.copyFromUtf8("s");
    // endregion

    private Chunks() {}

    /**
     * Reads the chunk that begins at {@code cursor}.
     *
     * @param maxBytes maximum encoded size of the records and sessions; a longer record is returned in a chunk of its
     *     own
     */
    static Chunk read(Handover handover, ByteString cursor, StateReader state, int maxBytes) {
        // region 4B: read the chunk at the cursor: first records, then sessions
        Chunk.Builder chunk = Chunk.newBuilder()
                .setBucket(handover.bucket())
                .setVersion(handover.version())
                .setCursor(cursor);
        SizeBudget budget = new SizeBudget(maxBytes);
        if (!cursor.startsWith(SESSIONS)) {
            try (Cursor records = new BucketReader(state, handover.bucket()).scan(keyOf(cursor), ByteString.EMPTY)) {
                while (records.hasNext()) {
                    KeyValue next = toKeyValue(records.next());
                    if (!budget.tryAdd(next)) {
                        return chunk.setNextCursor(RECORDS.concat(next.getKey()))
                                .build();
                    }
                    chunk.addRecords(next);
                }
            }
        }
        // Rule 4B.8: the sessions move with the data.
        ByteString from = cursor.startsWith(SESSIONS) ? keyOf(cursor) : ByteString.EMPTY;
        try (Cursor sessions = state.sessions(handover.bucket(), from)) {
            while (sessions.hasNext()) {
                KeyValue next = toKeyValue(sessions.next());
                if (!budget.tryAdd(next)) {
                    return chunk.setNextCursor(SESSIONS.concat(next.getKey())).build();
                }
                chunk.addSessions(next);
            }
        }
        return chunk.setDone(true).build();
        // endregion
    }

    /**
     * Writes a chunk to the state. The first chunk of a bucket replaces all records and sessions that are stored for
     * this bucket.
     */
    static void write(Chunk chunk, State state) {
        // region 4B (empty in the skeleton)
        BucketView bucket = new BucketView(state, chunk.getBucket());
        // Rule 4B.11: old records would bring back keys that another owner has deleted.
        if (chunk.getCursor().isEmpty()) {
            bucket.clear();
        }
        chunk.getRecordsList().forEach(record -> bucket.put(record.getKey(), record.getValue()));
        chunk.getSessionsList()
                .forEach(session ->
                        state.mergeSession(chunk.getBucket(), new StoredRecord(session.getKey(), session.getValue())));
        // endregion
    }

    // region 4B
    private static ByteString keyOf(ByteString cursor) {
        return cursor.isEmpty() ? cursor : cursor.substring(RECORDS.size());
    }
    // endregion

    private static KeyValue toKeyValue(StoredRecord stored) {
        return KeyValue.newBuilder()
                .setKey(stored.key())
                .setValue(stored.value())
                .build();
    }

    /** Limits the size of a chunk. */
    private static final class SizeBudget {
        /** An upper bound for the field tag and the length of a record. */
        private static final int OVERHEAD_BYTES = 8;

        private final int maxBytes;
        private int usedBytes;

        SizeBudget(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        /**
         * Returns whether {@code record} still fits into the chunk, and counts it if so. The first record always fits.
         */
        boolean tryAdd(KeyValue record) {
            int bytes = record.getSerializedSize() + OVERHEAD_BYTES;
            if (usedBytes > 0 && usedBytes + bytes > maxBytes) {
                return false;
            }
            usedBytes += bytes;
            return true;
        }
    }
}
