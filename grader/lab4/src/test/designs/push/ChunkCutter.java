// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.function.Consumer;

/** Cuts one chunk out of a frozen copy. The sessions come first. A cursor is a section's letter followed by a key. */
final class ChunkCutter {
    private static final ByteString SESSIONS = Keys.ofText("S");
    private static final ByteString VALUES = Keys.ofText("V");

    /** Together, these leave room for protobuf's framing and the cursors within the 512 KiB of a chunk. */
    private static final int MAX_BYTES = 384 << 10;

    private static final int MAX_ITEMS = 4096;

    private final Chunk.Builder chunk;
    private long room;

    ChunkCutter(int bucket, long version, ByteString cursor, int chunkBytes) {
        chunk = Chunk.newBuilder().setBucket(bucket).setVersion(version).setCursor(cursor);
        room = Math.min(chunkBytes, MAX_BYTES);
    }

    Chunk cut(StateReader state) {
        ByteString cursor = chunk.getCursor();
        ByteString from = cursor.isEmpty() ? cursor : cursor.substring(1);
        if (!cursor.startsWith(VALUES)) {
            if (!fill(SESSIONS, state.sessions(chunk.getBucket(), from), chunk::addSessions)) {
                return chunk.build();
            }
            from = ByteString.EMPTY;
        }
        Cursor values = Region.data(chunk.getBucket()).scan(state, from, ByteString.EMPTY);
        return chunk.setDone(fill(VALUES, values, chunk::addRecords)).build();
    }

    /** Returns whether all items have fitted. Closes {@code items}. */
    private boolean fill(ByteString section, Cursor items, Consumer<KeyValue> add) {
        try (items) {
            while (items.hasNext()) {
                StoredRecord item = items.next();
                int count = chunk.getRecordsCount() + chunk.getSessionsCount();
                room -= item.key().size() + item.value().size();
                if ((room < 0 && count > 0) || count == MAX_ITEMS) {
                    chunk.setNextCursor(section.concat(item.key()));
                    return false;
                }
                add.accept(KeyValue.newBuilder()
                        .setKey(item.key())
                        .setValue(item.value())
                        .build());
            }
            return true;
        }
    }
}
