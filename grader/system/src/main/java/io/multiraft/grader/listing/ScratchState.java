// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import com.google.protobuf.ByteString;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** A state in memory and without sessions, on which a store can run outside of a server. */
public final class ScratchState implements State {
    private final PrefixedStorage records =
            new PrefixedStorage(new MemoryStorage(MemoryStorage.Image.EMPTY), StateMachine.KEYSPACE, ByteString.EMPTY);

    @Override
    public Optional<ByteString> get(ByteString key) {
        return records.get(key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return records.scan(from, to);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        records.put(key, value);
    }

    @Override
    public void delete(ByteString key) {
        records.delete(key);
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        records.deleteRange(from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        throw noSessions();
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        throw noSessions();
    }

    @Override
    public void dropSessions(long scope) {
        throw noSessions();
    }

    private static UnsupportedOperationException noSessions() {
        return new UnsupportedOperationException("sessions belong to the replicated service, not to the store");
    }
}
