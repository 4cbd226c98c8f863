// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the vote and the entries in storage. */
final class LogStore {
    private static final String META = "raft-meta";
    private static final String LOG = "raft-log";
    private static final ByteString VOTE = Keys.ofText("vote");
    private static final ByteString PURGED = Keys.ofText("purged");

    private final Storage storage;

    LogStore(Storage storage) {
        this.storage = storage;
    }

    RaftState loadState(long applied) {
        Vote vote = storage.get(META, VOTE).map(LogStore::decodeVote).orElse(Vote.nobody(0));
        LogIdList logIds = new LogIdList(storage.get(META, PURGED)
                .map(bytes -> new LogId(Keys.toLong(bytes, 0), Keys.toLong(bytes, Long.BYTES)))
                .orElse(LogId.NONE));
        try (Cursor cursor = storage.scan(LOG)) {
            cursor.forEachRemaining(
                    stored -> logIds.append(decodeEntry(stored.value()).getTerm()));
        }
        return new RaftState(vote, logIds, applied);
    }

    void saveVote(Vote vote) {
        ByteString bytes = Keys.ofLong(vote.term())
                .concat(Keys.ofLong(vote.committed() ? 1 : 0))
                .concat(Keys.ofText(vote.node().map(Address::text).orElse("")));
        storage.write(Durability.DURABLE, WriteBatch.put(META, VOTE, bytes));
    }

    void append(long firstIndex, List<LogEntry> entries) {
        WriteBatch.Builder batch = WriteBatch.builder();
        for (int i = 0; i < entries.size(); i++) {
            batch.put(LOG, Keys.ofLong(firstIndex + i), entries.get(i).toByteString());
        }
        storage.write(Durability.DURABLE, batch.build());
    }

    void truncate(long since) {
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder()
                        .deleteRange(LOG, Keys.ofLong(since), ByteString.EMPTY)
                        .build());
    }

    void purge(LogId upTo) {
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder()
                        .put(META, PURGED, Keys.ofLong(upTo.term()).concat(Keys.ofLong(upTo.index())))
                        .deleteRange(LOG, Keys.ofLong(0), Keys.ofLong(upTo.index() + 1))
                        .build());
    }

    LogEntry read(long index) {
        return decodeEntry(storage.get(LOG, Keys.ofLong(index)).orElseThrow());
    }

    /** Returns the longest prefix of the range that fits, but at least one entry. */
    List<LogEntry> readLimited(long first, long last, int maxBytes) {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = first; index <= last; index++) {
            LogEntry entry = read(index);
            bytes += CodedOutputStream.computeMessageSize(AppendEntriesRequest.ENTRIES_FIELD_NUMBER, entry);
            if (bytes > maxBytes && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private static Vote decodeVote(ByteString bytes) {
        String node = bytes.substring(2 * Long.BYTES).toStringUtf8();
        return new Vote(
                Keys.toLong(bytes, 0),
                node.isEmpty() ? Optional.empty() : Optional.of(new Address(node)),
                Keys.toLong(bytes, Long.BYTES) == 1);
    }

    private static LogEntry decodeEntry(ByteString bytes) {
        try {
            return LogEntry.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored log is corrupt", e);
        }
    }
}
