// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.storage.StoredRecord;

/** Changes the records of one bucket under the keys that clients use. */
final class BucketWriter extends BucketReader implements State {
    private final State state;

    BucketWriter(int id, State state) {
        super(id, state);
        this.state = state;
    }

    @Override
    public void put(ByteString key, ByteString value) {
        state.put(storedKey(key), value);
    }

    @Override
    public void delete(ByteString key) {
        state.delete(storedKey(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        state.deleteRange(storedKey(from), storedEnd(to));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        state.mergeSession(id, session);
    }

    @Override
    public void dropSessions(long scope) {
        state.dropSessions(id);
    }

    void clear() {
        deleteRange(ByteString.EMPTY, ByteString.EMPTY);
        dropSessions(id);
    }
}
