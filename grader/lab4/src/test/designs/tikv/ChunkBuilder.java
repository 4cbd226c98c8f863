// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.function.Consumer;

/** Cuts one chunk out of a snapshot. A cursor is the tag of a column, followed by the next key in that column. */
final class ChunkBuilder {
    private static final ByteString DATA_COLUMN = ByteString.copyFromUtf8("D");
    private static final ByteString SESSION_COLUMN = ByteString.copyFromUtf8("S");
    private static final int MAX_ENCODED_BYTES = 512 << 10;
    private static final int HEADER_BYTES = 64;
    private static final int PAIR_FRAME_BYTES = 4;

    private final Chunk.Builder chunk = Chunk.newBuilder();
    private int payloadLeft;
    private int encodedLeft;

    private ChunkBuilder(SnapKey key, ByteString cursor, ShardOptions options) {
        chunk.setBucket(key.regionId()).setVersion(key.version()).setCursor(cursor);
        payloadLeft = options.chunkBytes();
        encodedLeft = MAX_ENCODED_BYTES
                - HEADER_BYTES
                - cursor.size()
                - options.limits().maxKeyBytes();
    }

    static Chunk build(StateReader state, SnapKey key, ByteString cursor, ShardOptions options) {
        return new ChunkBuilder(key, cursor, options).read(new RegionReader(state, key.regionId()), cursor);
    }

    private Chunk read(RegionReader region, ByteString cursor) {
        ByteString from = cursor.isEmpty() ? cursor : cursor.substring(1);
        if (!cursor.startsWith(SESSION_COLUMN)) {
            if (!fill(region.scan(from, ByteString.EMPTY), DATA_COLUMN, chunk::addRecords)) {
                return chunk.build();
            }
            from = ByteString.EMPTY;
        }
        boolean done = fill(region.sessions(region.regionId(), from), SESSION_COLUMN, chunk::addSessions);
        return chunk.setDone(done).build();
    }

    /** Returns whether the rest of the column has fitted into the chunk. */
    private boolean fill(Cursor scan, ByteString column, Consumer<KeyValue> sink) {
        try (scan) {
            while (scan.hasNext()) {
                StoredRecord stored = scan.next();
                KeyValue pair = KeyValue.newBuilder()
                        .setKey(stored.key())
                        .setValue(stored.value())
                        .build();
                payloadLeft -= stored.key().size() + stored.value().size();
                encodedLeft -= pair.getSerializedSize() + PAIR_FRAME_BYTES;
                if ((payloadLeft < 0 || encodedLeft < 0) && chunk.getRecordsCount() + chunk.getSessionsCount() > 0) {
                    chunk.setNextCursor(column.concat(stored.key()));
                    return false;
                }
                sink.accept(pair);
            }
            return true;
        }
    }
}
