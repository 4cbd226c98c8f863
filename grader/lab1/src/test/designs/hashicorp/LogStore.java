// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/** The stored log, with a cache of all its entries. The base is the last entry that was compacted. */
final class LogStore {
    private static final String ENTRIES = "logs";
    private static final String META = "logs-meta";
    private static final ByteString BASE = Keys.ofText("base");

    private final Storage storage;
    private final List<LogEntry> cache = new ArrayList<>();
    private long baseIndex;
    private long baseTerm;

    LogStore(Storage storage) {
        this.storage = storage;
        storage.get(META, BASE).ifPresent(base -> {
            baseIndex = Keys.toLong(base, 0);
            baseTerm = Keys.toLong(base, Long.BYTES);
        });
        try (Cursor cursor = storage.scan(ENTRIES)) {
            while (cursor.hasNext()) {
                cache.add(LogEntry.parseFrom(cursor.next().value()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored log is damaged", e);
        }
    }

    long firstIndex() {
        return baseIndex + 1;
    }

    long lastIndex() {
        return baseIndex + cache.size();
    }

    long lastTerm() {
        return termAt(lastIndex());
    }

    boolean knowsTermAt(long index) {
        return index >= baseIndex && index <= lastIndex();
    }

    boolean contains(long index, long term) {
        return knowsTermAt(index) && termAt(index) == term;
    }

    long termAt(long index) {
        return index == baseIndex ? baseTerm : getLog(index).getTerm();
    }

    LogEntry getLog(long index) {
        return cache.get(position(index));
    }

    void storeLogs(List<LogEntry> entries) {
        WriteBatch.Builder batch = WriteBatch.builder();
        for (LogEntry entry : entries) {
            cache.add(entry);
            batch.put(ENTRIES, Keys.ofLong(lastIndex()), entry.toByteString());
        }
        storage.write(Durability.DURABLE, batch.build());
    }

    void deleteFrom(long index) {
        cache.subList(position(index), cache.size()).clear();
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder()
                        .deleteRange(ENTRIES, Keys.ofLong(index), ByteString.EMPTY)
                        .build());
    }

    /** Makes the given entry the base. Later entries remain only if the log contains that entry. */
    void rebase(long index, long term) {
        WriteBatch.Builder batch = WriteBatch.builder();
        if (contains(index, term)) {
            cache.subList(0, position(index + 1)).clear();
            batch.deleteRange(ENTRIES, ByteString.EMPTY, Keys.ofLong(index + 1));
        } else {
            cache.clear();
            batch.clear(ENTRIES);
        }
        baseIndex = index;
        baseTerm = term;
        batch.put(META, BASE, Keys.ofLong(index).concat(Keys.ofLong(term)));
        storage.write(Durability.DURABLE, batch.build());
    }

    private int position(long index) {
        return Math.toIntExact(index - firstIndex());
    }
}
