// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.NoSuchElementException;
import java.util.Optional;

/** A cursor over a range of one keyspace, whose records are in two memtables and in LevelDB. */
final class MergingCursor implements Cursor {
    private final LevelDb.RangeIterator stored;
    private final MergingIterator merged;
    private boolean closed;
    private Optional<RecordIterator.PhysicalRecord> nextRecord;

    /** Creates a cursor. {@code stored} is closed together with the cursor. */
    MergingCursor(Memtable newer, Memtable older, LevelDb.RangeIterator stored, ValueFiles valueFiles, KeyRange range) {
        this.stored = stored;
        this.merged =
                new MergingIterator(newer, new MergingIterator(older, valueFiles.resolveAll(stored), range), range);
        this.nextRecord = merged.next();
    }

    /** Must be called before the newer memtable changes, because the cursor must not see later writes. */
    void copyMemtableIfOpen() {
        if (!closed) {
            merged.copyMemtable();
        }
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public boolean hasNext() {
        return nextRecord.isPresent();
    }

    @Override
    public StoredRecord next() {
        stored.requireOpen(); // throw even if the next record comes from memory
        RecordIterator.PhysicalRecord record =
                nextRecord.orElseThrow(() -> new NoSuchElementException("there are no more records"));
        nextRecord = merged.next();
        return new StoredRecord(record.key().logicalKey(), record.value());
    }

    @Override
    public void close() {
        closed = true;
        stored.close();
    }
}
