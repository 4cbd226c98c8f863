// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.storage.StoredRecord;

/** Lets the store change one region. */
final class RegionWriter extends RegionReader implements State {
    private final State whole;

    RegionWriter(State whole, Region region) {
        super(whole, region);
        this.whole = whole;
    }

    @Override
    public void put(ByteString key, ByteString value) {
        whole.put(region.key(key), value);
    }

    @Override
    public void delete(ByteString key) {
        whole.delete(region.key(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        whole.deleteRange(region.key(from), region.limit(to));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        whole.mergeSession(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        whole.dropSessions(scope);
    }
}
