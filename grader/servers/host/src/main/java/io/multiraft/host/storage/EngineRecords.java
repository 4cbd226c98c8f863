// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.ValueType;

/**
 * The records of {@link PhysicalKey#ENGINE_KEYSPACE}, read from the files of a closed LevelDB. They tell which other
 * files must exist, and which are leftovers. Opening LevelDB for this would change its files, and would need free space.
 */
final class EngineRecords {
    private final Map<PhysicalKey, InternalEntry> newest = new TreeMap<>();

    void addTable(Path path) throws IOException {
        try (TableFile table = new TableFile(path)) {
            Optional<InternalEntry> next = table.next();
            while (next.isPresent() && add(next.get())) {
                next = table.next();
            }
        }
    }

    void addBatch(List<InternalEntry> entries) {
        entries.forEach(this::add);
    }

    /** Returns false if the entry belongs to a later keyspace. */
    private boolean add(InternalEntry entry) {
        PhysicalKey key = PhysicalKey.wrap(entry.getKey().getUserKey().copyBytes());
        if (key.compareTo(PhysicalKey.endOf(PhysicalKey.ENGINE_KEYSPACE)) >= 0) {
            return false;
        }
        newest.merge(
                key, entry, (one, other) -> TableFile.ORDER.compare(one.getKey(), other.getKey()) <= 0 ? one : other);
        return true;
    }

    /** The first segment of the write-ahead log whose writes may not be in LevelDB; empty before the first flush. */
    Optional<Long> checkpoint() {
        return get(MemtableFlush.CHECKPOINT_KEY).map(record -> Keys.toLong(record.value(), 0));
    }

    List<ValueFileUsage> valueFiles() {
        return newest.keySet().stream()
                .filter(ValueFileUsage.KEYS::contains)
                .flatMap(key -> get(key).stream())
                .map(ValueFileUsage::decode)
                .toList();
    }

    private Optional<PhysicalRecord> get(PhysicalKey key) {
        return Optional.ofNullable(newest.get(key))
                .filter(entry -> entry.getKey().getValueType() == ValueType.VALUE)
                .map(entry -> new PhysicalRecord(
                        key, ByteString.copyFrom(entry.getValue().copyBytes())));
    }
}
