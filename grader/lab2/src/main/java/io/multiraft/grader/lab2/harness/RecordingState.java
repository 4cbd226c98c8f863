// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes all calls on to a state, and reports the writes of records. Only the service knows what merging or dropping
 * sessions changes, so the affected sessions are read before and afterwards.
 */
final class RecordingState implements State {
    private final State state;
    private final Consumer<WriteBatch.Operation> onWrite;
    private final Map<EntryChanges.SessionKey, Optional<ByteString>> sessionsBefore = new LinkedHashMap<>();

    RecordingState(State state, Consumer<WriteBatch.Operation> onWrite) {
        this.state = state;
        this.onWrite = onWrite;
    }

    @SuppressWarnings("ReferenceEquality") // equals would be code under test
    boolean wraps(State other) {
        return state == other;
    }

    /** Adds the sessions that have changed since the previous call to {@code changes}. */
    void moveSessionChangesTo(Map<EntryChanges.SessionKey, Optional<ByteString>> changes) {
        if (sessionsBefore.isEmpty()) {
            return;
        }
        CallRecorder.outsideOfEvents(() -> sessionsBefore.forEach((key, before) -> {
            Optional<ByteString> after = find(key);
            if (!after.equals(before)) {
                changes.put(key, after);
            }
        }));
        sessionsBefore.clear();
    }

    private Optional<ByteString> find(EntryChanges.SessionKey wanted) {
        try (Cursor sessions = state.sessions(wanted.scope(), wanted.key())) {
            Optional<StoredRecord> first = sessions.hasNext() ? Optional.of(sessions.next()) : Optional.empty();
            return first.filter(session -> session.key().equals(wanted.key())).map(StoredRecord::value);
        }
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        CallRecorder.outsideOfEvents(
                () -> sessionsBefore.computeIfAbsent(new EntryChanges.SessionKey(scope, session.key()), this::find));
        state.mergeSession(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        CallRecorder.outsideOfEvents(() -> rememberSessionsOf(scope));
        state.dropSessions(scope);
    }

    private void rememberSessionsOf(long scope) {
        try (Cursor sessions = state.sessions(scope, ByteString.EMPTY)) {
            while (sessions.hasNext()) {
                StoredRecord session = sessions.next();
                sessionsBefore.putIfAbsent(
                        new EntryChanges.SessionKey(scope, session.key()), Optional.of(session.value()));
            }
        }
    }

    @Override
    public void put(ByteString key, ByteString value) {
        state.put(key, value);
        onWrite.accept(new WriteBatch.Put(EntryChanges.RECORDS, key, value));
    }

    @Override
    public void delete(ByteString key) {
        state.delete(key);
        onWrite.accept(new WriteBatch.Delete(EntryChanges.RECORDS, key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        state.deleteRange(from, to);
        onWrite.accept(new WriteBatch.DeleteRange(EntryChanges.RECORDS, from, to));
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return state.get(key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return state.scan(from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return state.sessions(scope, from);
    }
}
