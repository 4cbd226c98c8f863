// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** A read-only view of one region, with the keys that clients use. */
class RegionReader implements StateReader {
    private final StateReader state;
    private final int regionId;
    private final ByteString prefix;

    RegionReader(StateReader state, int regionId) {
        this.state = state;
        this.regionId = regionId;
        this.prefix = StoreKeys.dataStart(regionId);
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return state.get(dataKey(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return new RegionIterator(state.scan(dataKey(from), upperBound(to)), prefix.size());
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return state.sessions(regionId, from);
    }

    final int regionId() {
        return regionId;
    }

    final ByteString dataKey(ByteString key) {
        return prefix.concat(key);
    }

    final ByteString upperBound(ByteString to) {
        return to.isEmpty() ? StoreKeys.dataEnd(regionId) : dataKey(to);
    }

    private record RegionIterator(Cursor inner, int prefixBytes) implements Cursor {
        @Override
        public boolean hasNext() {
            return inner.hasNext();
        }

        @Override
        public StoredRecord next() {
            StoredRecord stored = inner.next();
            return new StoredRecord(stored.key().substring(prefixBytes), stored.value());
        }

        @Override
        public void close() {
            inner.close();
        }
    }
}
