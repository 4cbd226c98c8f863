// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;

/**
 * The place in which group {@code gid} keeps a shard that it lost in {@code version}. Values and sessions are ordinary
 * records there, which the first letter of the key tells apart. So a cursor is simply a key of the outbox.
 */
record Outbox(long gid, long version, int shard) implements Comparable<Outbox> {
    private static final ByteString VALUE = Keys.ofText("k");
    private static final ByteString SESSION = Keys.ofText("s");

    /** Limits the encoded size of a page, so that it stays below 512 KiB with its cursors. */
    private static final int MAX_ENCODED_BYTES = 400 << 10;

    private static final int FRAMING_BYTES = 12;

    static Outbox parse(String text) {
        String[] parts = text.split(":");
        return new Outbox(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
    }

    @Override
    public String toString() {
        return gid + ":" + version + ":" + shard;
    }

    /** Only one group can lose a shard in a version, so the gid need not be compared. */
    @Override
    public int compareTo(Outbox other) {
        return version != other.version ? Long.compare(version, other.version) : Integer.compare(shard, other.shard);
    }

    Folder folder(StateReader state) {
        return new Folder(state, "outbox/" + version + "/" + shard);
    }

    /** Moves the live shard into this outbox. */
    void pack(State state) {
        Folder box = folder(state);
        Folder live = Folder.live(state, shard);
        live.forEach((key, value) -> box.put(VALUE.concat(key), value));
        try (Cursor sessions = state.sessions(shard, ByteString.EMPTY)) {
            sessions.forEachRemaining(session -> box.put(SESSION.concat(session.key()), session.value()));
        }
        live.clear();
        state.dropSessions(shard);
    }

    /** Copies the content back to the live shard. */
    void unpack(State state) {
        folder(state).forEach((key, value) -> {
            if (key.startsWith(VALUE)) {
                Folder.live(state, shard).put(key.substring(1), value);
            } else {
                state.mergeSession(shard, new StoredRecord(key.substring(1), value));
            }
        });
    }

    Chunk page(StateReader state, ByteString from, int maxBytes) {
        Chunk.Builder page =
                Chunk.newBuilder().setBucket(shard).setVersion(version).setCursor(from);
        long bytes = 0;
        try (Cursor rest = folder(state).scan(from, ByteString.EMPTY)) {
            for (int count = 0; rest.hasNext(); count++) {
                StoredRecord next = rest.next();
                KeyValue item = KeyValue.newBuilder()
                        .setKey(next.key().substring(1))
                        .setValue(next.value())
                        .build();
                bytes += item.getKey().size() + item.getValue().size();
                if (count > 0 && (bytes > maxBytes || bytes + count * FRAMING_BYTES > MAX_ENCODED_BYTES)) {
                    return page.setNextCursor(next.key()).build();
                }
                if (next.key().startsWith(VALUE)) {
                    page.addRecords(item);
                } else {
                    page.addSessions(item);
                }
            }
        }
        return page.setDone(true).build();
    }
}
