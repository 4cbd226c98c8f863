// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.storage.StoredRecord;

/** A writable view of one region. */
final class RegionWriter extends RegionReader implements State {
    private final State state;

    RegionWriter(State state, int regionId) {
        super(state, regionId);
        this.state = state;
    }

    @Override
    public void put(ByteString key, ByteString value) {
        state.put(dataKey(key), value);
    }

    @Override
    public void delete(ByteString key) {
        state.delete(dataKey(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        state.deleteRange(dataKey(from), upperBound(to));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        state.mergeSession(regionId(), session);
    }

    @Override
    public void dropSessions(long scope) {
        state.dropSessions(regionId());
    }

    void clear() {
        deleteRange(ByteString.EMPTY, ByteString.EMPTY);
        dropSessions(regionId());
    }
}
