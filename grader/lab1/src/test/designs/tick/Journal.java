// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.*;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.*;
import java.util.*;

/** The log: a cache of entries, and an index of the runs of equal terms. */
final class Journal {
    private static final String SPACE = "wal";
    private static final String META = "wal-meta";
    private static final ByteString BASE = Keys.ofText("base");
    private static final int CACHE_ENTRIES = 32;

    private Storage storage;
    /** The newest entries; older ones are read from the disk. */
    private final TreeMap<Long, LogEntry> cache = new TreeMap<>();
    /** First index of each run, to its term. */
    private final TreeMap<Long, Long> runs = new TreeMap<>();

    long base;
    long baseTerm;
    long head;

    long termAt(long index) {
        if (index == 0) {
            return 0;
        }
        return index == base ? baseTerm : runs.floorEntry(index).getValue();
    }

    long headTerm() {
        return termAt(head);
    }

    LogEntry get(long index) {
        LogEntry entry = cache.get(index);
        return entry != null
                ? entry
                : parse(storage.get(SPACE, Keys.ofLong(index)).orElseThrow());
    }

    private static LogEntry parse(ByteString bytes) {
        try {
            return LogEntry.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    void open(Storage disk) {
        storage = disk;
        storage.get(META, BASE).ifPresent(bytes -> {
            base = Keys.toLong(bytes, 0);
            baseTerm = Keys.toLong(bytes, 8);
        });
        head = base;
        try (Cursor cursor = storage.scan(SPACE)) {
            while (cursor.hasNext()) {
                remember(parse(cursor.next().value()));
            }
        }
    }

    void append(LogEntry entry) {
        remember(entry);
        storage.write(Durability.DURABLE, WriteBatch.put(SPACE, Keys.ofLong(head), entry.toByteString()));
    }

    private void remember(LogEntry entry) {
        if (runs.isEmpty() || headTerm() != entry.getTerm()) {
            runs.put(head + 1, entry.getTerm());
        }
        head++;
        cache.put(head, entry);
        if (cache.size() > CACHE_ENTRIES) {
            cache.pollFirstEntry();
        }
    }

    /** The first index of the run that contains {@code index}. */
    long runStart(long index) {
        return Math.max(base + 1, runs.floorKey(index));
    }

    void truncateFrom(long index) {
        if (index > head) {
            return;
        }
        cache.tailMap(index, true).clear();
        runs.tailMap(index, true).clear();
        head = index - 1;
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder()
                        .deleteRange(SPACE, Keys.ofLong(index), ByteString.EMPTY)
                        .build());
    }

    /** The last index with this term; 0 if there is none. */
    long lastIndexOfTerm(long term) {
        long end = head;
        for (Map.Entry<Long, Long> run : runs.descendingMap().entrySet()) {
            if (run.getValue() == term) {
                return end;
            }
            end = run.getKey() - 1;
        }
        return 0;
    }

    /** Lets the log begin after {@code index}. Later entries stay if the log has that entry. */
    void rebase(long index, long term, Durability durability) {
        boolean keep = index < head && termAt(index) == term;
        WriteBatch.Builder batch = WriteBatch.builder();
        if (keep) {
            runs.put(index + 1, termAt(index + 1));
            runs.headMap(index, true).clear();
            cache.headMap(index, true).clear();
            batch.deleteRange(SPACE, Keys.ofLong(0), Keys.ofLong(index + 1));
        } else {
            runs.clear();
            cache.clear();
            head = index;
            batch.clear(SPACE);
        }
        base = index;
        baseTerm = term;
        storage.write(
                durability,
                batch.put(META, BASE, Keys.ofLong(base).concat(Keys.ofLong(baseTerm)))
                        .build());
    }
}
