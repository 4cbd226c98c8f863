// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** A state that ignores all writes. The harness uses it to execute queries without changing the state. */
public record ReadOnlyState(StateReader reader) implements State {

    @Override
    public Optional<ByteString> get(ByteString key) {
        return reader.get(key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return reader.scan(from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return reader.sessions(scope, from);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        // ignored
    }

    @Override
    public void delete(ByteString key) {
        // ignored
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        // ignored
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        // ignored
    }

    @Override
    public void dropSessions(long scope) {
        // ignored
    }
}
