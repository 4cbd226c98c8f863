// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** The part of the replicated state that the application sees. */
final class ManagedState implements State {
    private final PrefixedStorage data;
    private final SessionManager sessions;

    ManagedState(PrefixedStorage data, SessionManager sessions) {
        this.data = data;
        this.sessions = sessions;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return data.get(key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return data.scan(from, to);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        data.put(key, value);
    }

    @Override
    public void delete(ByteString key) {
        data.delete(key);
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        data.deleteRange(from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return sessions.export(scope, from);
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        sessions.merge(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        sessions.drop(scope);
    }
}
