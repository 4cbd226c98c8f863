// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.NoSuchElementException;
import java.util.Optional;

/** A cursor over a range of one keyspace, whose records are in two memtables and in LevelDB. */
final class MergingCursor implements Cursor {
    private final LevelDb.RangeIterator stored;
    private final MergingIterator merged;
    private final ValueFiles valueFiles;
    private boolean closed;
    private Optional<RecordIterator.PhysicalRecord> nextRecord;

    /** Creates a cursor. {@code stored} is closed together with the cursor. */
    MergingCursor(Memtable newer, Memtable older, LevelDb.RangeIterator stored, ValueFiles valueFiles, KeyRange range) {
        this.stored = stored;
        this.valueFiles = valueFiles;
        this.merged = new MergingIterator(newer, new MergingIterator(older, stored, range), range);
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
        // A large value is read only now, and not for a record that is deleted or that the caller never asks for.
        ByteString value = record.isUnresolved() ? valueFiles.resolve(record.value()) : record.value();
        return new StoredRecord(record.key().logicalKey(), value);
    }

    @Override
    public void close() {
        closed = true;
        stored.close();
    }
}
