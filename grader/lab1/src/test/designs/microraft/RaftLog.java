// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** The entries after the snapshot index. Every change is written to the store. */
final class RaftLog {
    private static final int ENTRY_FRAMING_BYTES = 4;

    private final RaftStore store;
    private final List<LogEntry> entries;
    private long snapshotIndex;
    private long snapshotTerm;

    RaftLog(RaftStore store, RestoredRaftState restored) {
        this.store = store;
        this.entries = new ArrayList<>(restored.entries());
        this.snapshotIndex = restored.snapshotIndex();
        this.snapshotTerm = restored.snapshotTerm();
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    long lastIndex() {
        return snapshotIndex + entries.size();
    }

    long lastTerm() {
        return termAt(lastIndex());
    }

    LogEntry entryAt(long index) {
        return entries.get(position(index));
    }

    long termAt(long index) {
        return index == snapshotIndex ? snapshotTerm : entryAt(index).getTerm();
    }

    boolean contains(long index, long term) {
        return index >= snapshotIndex && index <= lastIndex() && termAt(index) == term;
    }

    /** The last index whose term is at most {@code term}; the snapshot index if no entry has such a term. */
    long lastIndexUpToTerm(long term) {
        long low = snapshotIndex;
        long high = lastIndex();
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (termAt(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The entries from {@code firstIndex} on that fit the limits; the first one is included whatever its size. */
    List<LogEntry> batchFrom(long firstIndex, int maxCount, int maxBytes) {
        List<LogEntry> batch = new ArrayList<>();
        long bytes = 0;
        for (long index = firstIndex; index <= lastIndex() && batch.size() < maxCount; index++) {
            LogEntry entry = entryAt(index);
            bytes += entry.getSerializedSize() + ENTRY_FRAMING_BYTES;
            if (bytes > maxBytes && !batch.isEmpty()) {
                break;
            }
            batch.add(entry);
        }
        return batch;
    }

    void append(List<LogEntry> newEntries) {
        store.persistEntries(lastIndex() + 1, newEntries);
        entries.addAll(newEntries);
    }

    void truncateFrom(long index) {
        store.truncateFrom(index);
        entries.subList(position(index), entries.size()).clear();
    }

    /** Lets the log begin after the given entry. Later entries are kept only if the log contains that entry. */
    void setSnapshot(long index, long term) {
        if (contains(index, term)) {
            entries.subList(0, position(index) + 1).clear();
        } else {
            truncateFrom(snapshotIndex + 1);
        }
        snapshotIndex = index;
        snapshotTerm = term;
        store.persistSnapshotPosition(index, term);
    }

    private int position(long index) {
        return Math.toIntExact(index - snapshotIndex - 1);
    }
}
