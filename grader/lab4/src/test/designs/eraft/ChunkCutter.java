// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.function.Consumer;

/** Cuts one chunk out of a frozen copy. A cursor is the tag of a section, followed by the first key to send. */
final class ChunkCutter {
    private static final ByteString RECORDS = Keys.ofText("r");
    private static final ByteString SESSIONS = Keys.ofText("s");
    private static final int MAX_ENCODED_BYTES = 500 << 10;
    private static final int FRAMING_BYTES = 12;

    private final Chunk.Builder chunk;
    private final int chunkBytes;
    private long payload;
    private long count;

    ChunkCutter(PullRequest request, int chunkBytes) {
        this.chunkBytes = chunkBytes;
        chunk = Chunk.newBuilder()
                .setBucket(request.getBucket())
                .setVersion(request.getVersion())
                .setCursor(request.getCursor());
    }

    Chunk cut(BucketReader copy) {
        ByteString cursor = chunk.getCursor();
        ByteString from = cursor.isEmpty() ? cursor : cursor.substring(1);
        if (!cursor.startsWith(SESSIONS)) {
            if (!drain(copy.scan(from, ByteString.EMPTY), RECORDS, chunk::addRecords)) {
                return chunk.build();
            }
            from = ByteString.EMPTY;
        }
        boolean done = drain(copy.sessions(copy.id, from), SESSIONS, chunk::addSessions);
        return chunk.setDone(done).build();
    }

    /** Returns whether the rest of the section has fitted into the chunk. */
    private boolean drain(Cursor section, ByteString tag, Consumer<KeyValue> sink) {
        try (section) {
            while (section.hasNext()) {
                StoredRecord next = section.next();
                payload += next.key().size() + next.value().size();
                count++;
                if (count > 1 && (payload > chunkBytes || payload + count * FRAMING_BYTES > MAX_ENCODED_BYTES)) {
                    chunk.setNextCursor(tag.concat(next.key()));
                    return false;
                }
                sink.accept(KeyValue.newBuilder()
                        .setKey(next.key())
                        .setValue(next.value())
                        .build());
            }
            return true;
        }
    }
}
