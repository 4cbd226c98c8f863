// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.*;
import java.util.Optional;

/** One bucket of the state, under the keys of the clients. */
record Window(StateReader state, int bucket) implements State {
    private static ByteString prefix(int bucket) {
        return Keys.ofText("d").concat(Keys.ofLong(bucket));
    }

    private ByteString inner(ByteString key) {
        return prefix(bucket).concat(key);
    }

    private ByteString upper(ByteString to) {
        return to.isEmpty() ? prefix(bucket + 1) : inner(to);
    }

    private State writable() {
        return (State) state;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return state.get(inner(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        Cursor all = state.scan(inner(from), upper(to));
        int skip = prefix(bucket).size();
        return new Cursor() {
            public boolean hasNext() {
                return all.hasNext();
            }

            public StoredRecord next() {
                StoredRecord record = all.next();
                return new StoredRecord(record.key().substring(skip), record.value());
            }

            public void close() {
                all.close();
            }
        };
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return state.sessions(bucket, from);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        writable().put(inner(key), value);
    }

    @Override
    public void delete(ByteString key) {
        writable().delete(inner(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        writable().deleteRange(inner(from), upper(to));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        writable().mergeSession(bucket, session);
    }

    @Override
    public void dropSessions(long scope) {
        writable().dropSessions(bucket);
    }
}
