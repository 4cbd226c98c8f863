// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/** The stored form of the term, the vote and the log. */
final class RaftStore {
    private static final String META = "raft-meta";
    private static final String LOG = "raft-log";
    private static final ByteString TERM = Keys.ofText("term");
    private static final ByteString VOTE = Keys.ofText("vote");
    private static final ByteString SNAPSHOT_INDEX = Keys.ofText("snapshot-index");
    private static final ByteString SNAPSHOT_TERM = Keys.ofText("snapshot-term");

    private final Storage storage;

    RaftStore(Storage storage) {
        this.storage = storage;
    }

    RestoredRaftState restore() {
        Address votedFor = storage.get(META, VOTE)
                .map(stored -> new Address(stored.toStringUtf8()))
                .orElse(null);
        return new RestoredRaftState(
                readLong(TERM), votedFor, readLong(SNAPSHOT_INDEX), readLong(SNAPSHOT_TERM), readEntries());
    }

    void persistTerm(long term, Address votedFor) {
        WriteBatch.Builder batch = WriteBatch.builder().put(META, TERM, Keys.ofLong(term));
        if (votedFor == null) {
            batch.delete(META, VOTE);
        } else {
            batch.put(META, VOTE, Keys.ofText(votedFor.text()));
        }
        write(batch);
    }

    void persistEntries(long firstIndex, List<LogEntry> entries) {
        WriteBatch.Builder batch = WriteBatch.builder();
        long index = firstIndex;
        for (LogEntry entry : entries) {
            batch.put(LOG, Keys.ofLong(index++), entry.toByteString());
        }
        write(batch);
    }

    void truncateFrom(long index) {
        write(WriteBatch.builder().deleteRange(LOG, Keys.ofLong(index), ByteString.EMPTY));
    }

    void persistSnapshotPosition(long index, long term) {
        write(WriteBatch.builder()
                .put(META, SNAPSHOT_INDEX, Keys.ofLong(index))
                .put(META, SNAPSHOT_TERM, Keys.ofLong(term))
                .deleteRange(LOG, Keys.ofLong(0), Keys.ofLong(index + 1)));
    }

    private void write(WriteBatch.Builder batch) {
        storage.write(Durability.DURABLE, batch.build());
    }

    private long readLong(ByteString key) {
        return storage.get(META, key).map(stored -> Keys.toLong(stored, 0)).orElse(0L);
    }

    private List<LogEntry> readEntries() {
        List<LogEntry> entries = new ArrayList<>();
        try (Cursor cursor = storage.scan(LOG)) {
            while (cursor.hasNext()) {
                entries.add(LogEntry.parseFrom(cursor.next().value()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored log is corrupt", e);
        }
        return entries;
    }
}
