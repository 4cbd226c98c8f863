// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StorageView;
import java.util.Map;
import java.util.Optional;

/** A consistent view of a {@link LevelDbStorage}: two memtables that no longer change, and a snapshot of LevelDB. */
record LevelDbView(
        Map<String, Integer> keyspaceNumbers,
        Memtable newer,
        Memtable older,
        LevelDb.ReadSnapshot snapshot,
        ValueFiles valueFiles)
        implements StorageView {
    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        snapshot.requireOpen();
        Integer number = keyspaceNumbers.get(keyspace);
        return number == null
                ? Optional.empty()
                : newer.get(PhysicalKey.of(number, key), physical -> older.get(physical, this::getStored));
    }

    private Optional<ByteString> getStored(PhysicalKey key) {
        return snapshot.get(key).map(valueFiles::resolve);
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        Integer number = keyspaceNumbers.get(keyspace);
        KeyRange range = number == null ? KeyRange.EMPTY : KeyRange.of(number, from, to);
        return new MergingCursor(newer, older, snapshot.iterate(range), valueFiles, range);
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
