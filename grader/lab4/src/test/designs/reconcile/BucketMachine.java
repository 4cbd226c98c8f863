// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.*;
import io.multiraft.shard.rpc.*;
import io.multiraft.storage.*;

/** The state machine of one bucket. */
final class BucketMachine {
    final int id;
    BucketStatus status = BucketStatus.ABSENT;
    long version;
    /** While PULLING, or while the bucket is unassigned: who has the newest data, and since which version. */
    long sourceGid;

    long sourceVersion;
    long frozenVersion;
    ByteString cursor = ByteString.EMPTY;

    BucketMachine(int id) {
        this.id = id;
    }

    void load(ByteString v) {
        status = BucketStatus.forNumber((int) Keys.toLong(v, 0));
        version = Keys.toLong(v, 8);
        sourceGid = Keys.toLong(v, 16);
        sourceVersion = Keys.toLong(v, 24);
        frozenVersion = Keys.toLong(v, 32);
        cursor = v.substring(40);
    }

    private void save(State state) {
        ByteString key = Keys.ofText("m").concat(Keys.ofLong(id));
        if (status == BucketStatus.ABSENT && sourceGid == 0) {
            state.delete(key);
            return;
        }
        state.put(
                key,
                Keys.ofLong(status.getNumber())
                        .concat(Keys.ofLong(version))
                        .concat(Keys.ofLong(sourceGid))
                        .concat(Keys.ofLong(sourceVersion))
                        .concat(Keys.ofLong(frozenVersion))
                        .concat(cursor));
    }

    boolean serves() {
        return status == BucketStatus.SERVING;
    }

    void ownerChanged(State state, long me, long from, long to, long newVersion) {
        long holder = from;
        long since = newVersion;
        if (from == 0) {
            holder = sourceGid;
            since = sourceVersion;
        }
        sourceGid = 0;
        sourceVersion = 0;
        if (from == me) {
            status = BucketStatus.FROZEN;
            version = newVersion;
            frozenVersion = newVersion;
        }
        if (to == me) {
            version = newVersion;
            if (holder == 0 || holder == me) {
                status = BucketStatus.SERVING;
                frozenVersion = 0;
            } else {
                status = BucketStatus.PULLING;
                sourceGid = holder;
                sourceVersion = since;
            }
        }
        if (to == 0) {
            sourceGid = holder;
            sourceVersion = since;
        }
        save(state);
    }

    /** Sessions come first (cursor "s" + key), then records (cursor "r" + key). */
    Chunk chunk(StateReader state, ByteString from, int limit) {
        Chunk.Builder chunk =
                Chunk.newBuilder().setBucket(id).setVersion(frozenVersion).setCursor(from);
        boolean inRecords = from.startsWith(Keys.ofText("r"));
        ByteString start = from.isEmpty() ? from : from.substring(1);
        long used = 0;
        if (!inRecords) {
            try (Cursor sessions = state.sessions(id, start)) {
                while (sessions.hasNext()) {
                    KeyValue item = item(sessions.next());
                    if (used > 0 && used + cost(item) > limit) {
                        return chunk.setNextCursor(Keys.ofText("s").concat(item.getKey()))
                                .build();
                    }
                    used += cost(item);
                    chunk.addSessions(item);
                }
            }
            start = ByteString.EMPTY;
        }
        try (Cursor records = new View(state, id).scan(start, ByteString.EMPTY)) {
            while (records.hasNext()) {
                KeyValue item = item(records.next());
                if (used > 0 && used + cost(item) > limit) {
                    return chunk.setNextCursor(Keys.ofText("r").concat(item.getKey()))
                            .build();
                }
                used += cost(item);
                chunk.addRecords(item);
            }
        }
        return chunk.setDone(true).build();
    }

    private static KeyValue item(StoredRecord record) {
        return KeyValue.newBuilder()
                .setKey(record.key())
                .setValue(record.value())
                .build();
    }

    private static int cost(KeyValue item) {
        return item.getSerializedSize() + 4;
    }

    boolean install(State state, Chunk chunk) {
        if (status != BucketStatus.PULLING
                || chunk.getVersion() != sourceVersion
                || !chunk.getCursor().equals(cursor)) {
            return false;
        }
        if (cursor.isEmpty()) {
            wipe(state);
        }
        View view = new View(state, id);
        for (KeyValue record : chunk.getRecordsList()) {
            view.put(record.getKey(), record.getValue());
        }
        for (KeyValue session : chunk.getSessionsList()) {
            state.mergeSession(id, new StoredRecord(session.getKey(), session.getValue()));
        }
        cursor = chunk.getNextCursor();
        if (chunk.getDone()) {
            status = BucketStatus.SERVING;
            cursor = ByteString.EMPTY;
            sourceGid = 0;
            sourceVersion = 0;
        }
        save(state);
        return true;
    }

    private void wipe(State state) {
        new View(state, id).deleteRange(ByteString.EMPTY, ByteString.EMPTY);
        state.dropSessions(id);
        frozenVersion = 0;
    }

    void drop(State state, long handover) {
        if (frozenVersion == 0 || frozenVersion != handover) {
            return;
        }
        wipe(state);
        if (status == BucketStatus.FROZEN) {
            status = BucketStatus.ABSENT;
            version = 0;
        }
        save(state);
    }
}
