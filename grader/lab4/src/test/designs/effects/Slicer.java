// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.*;
import io.multiraft.storage.*;

/** Cuts a frozen copy into chunks. A cursor is "r" or "s", followed by the first key of the chunk. */
final class Slicer {
    private static final ByteString RECORDS = Keys.ofText("r");
    private static final ByteString SESSIONS = Keys.ofText("s");

    static Chunk slice(StateReader state, PullRequest request, int limit) {
        ByteString cursor = request.getCursor();
        var chunk = Chunk.newBuilder()
                .setBucket(request.getBucket())
                .setVersion(request.getVersion())
                .setCursor(cursor);
        ByteString from = cursor.isEmpty() ? cursor : cursor.substring(1);
        int used = 0;
        if (!cursor.startsWith(SESSIONS)) {
            try (Cursor rows = new Window(state, request.getBucket()).scan(from, ByteString.EMPTY)) {
                while (rows.hasNext()) {
                    StoredRecord row = rows.next();
                    if (used > 0 && used + size(row) > limit)
                        return chunk.setNextCursor(RECORDS.concat(row.key())).build();
                    chunk.addRecords(pair(row));
                    used += size(row);
                }
            }
            from = ByteString.EMPTY;
        }
        try (Cursor rows = state.sessions(request.getBucket(), from)) {
            while (rows.hasNext()) {
                StoredRecord row = rows.next();
                if (used > 0 && used + size(row) > limit)
                    return chunk.setNextCursor(SESSIONS.concat(row.key())).build();
                chunk.addSessions(pair(row));
                used += size(row);
            }
        }
        return chunk.setDone(true).build();
    }

    private static int size(StoredRecord row) {
        return row.key().size() + row.value().size();
    }

    private static KeyValue pair(StoredRecord row) {
        return KeyValue.newBuilder().setKey(row.key()).setValue(row.value()).build();
    }
}
