// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;

/** Applies the changes of a memtable to older records. */
final class MergingIterator implements RecordIterator {
    private Memtable memtable;
    private final RecordIterator older;
    private final KeyRange range;

    /** The next entry of the memtable; null if there is none. */
    private Map.Entry<PhysicalKey, Optional<ByteString>> entry;

    /** The next older record that is not in a deleted range. */
    private Optional<PhysicalRecord> olderRecord;

    /** Creates an iterator over {@code range}; {@code older} must iterate over the same range. */
    MergingIterator(Memtable memtable, RecordIterator older, KeyRange range) {
        this.memtable = memtable;
        this.older = older;
        this.range = range;
        this.entry = memtable.firstEntry(range.first(), range.endExclusive());
        this.olderRecord = nextOlderRecord();
    }

    /** Continues with a copy of the memtable, so that the original can change. */
    void copyMemtable() {
        memtable = memtable.copy(range);
    }

    @Override
    public Optional<PhysicalRecord> next() {
        while (entry != null && !hasOlderRecordBefore(entry.getKey())) {
            PhysicalKey key = entry.getKey();
            Optional<ByteString> value = entry.getValue();
            entry = memtable.firstEntry(key.successor(), range.endExclusive());
            if (olderRecord.isPresent() && olderRecord.get().key().equals(key)) {
                olderRecord = nextOlderRecord();
            }
            if (value.isPresent()) {
                return Optional.of(new PhysicalRecord(key, value.get()));
            }
        }
        Optional<PhysicalRecord> record = olderRecord;
        olderRecord = nextOlderRecord();
        return record;
    }

    @Override
    public void seek(PhysicalKey key) {
        entry = memtable.firstEntry(key, range.endExclusive());
        if (hasOlderRecordBefore(key)) {
            older.seek(key);
            olderRecord = nextOlderRecord();
        }
    }

    private boolean hasOlderRecordBefore(PhysicalKey key) {
        return olderRecord.isPresent() && olderRecord.get().key().compareTo(key) < 0;
    }

    private Optional<PhysicalRecord> nextOlderRecord() {
        while (true) {
            Optional<PhysicalRecord> record = older.next();
            Optional<PhysicalKey> deletedUpTo = record.flatMap(found -> memtable.endOfDeletedRange(found.key()));
            if (deletedUpTo.isEmpty()) {
                return record;
            }
            older.seek(deletedUpTo.get()); // faster than visiting all deleted records
        }
    }
}
