// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/** The state of a {@link ScriptedReplica}. A session consists of a sequence number and the reply to that command. */
final class ScriptedState implements State {
    private static final String RECORDS = "records";
    private static final String SESSIONS = "sessions/";

    private MemoryStorage storage;
    private int openCursors;

    /** The number of records that have been read, written or deleted one by one. */
    private long accesses;

    ScriptedState(MemoryStorage.Image image) {
        replace(image);
    }

    /** Replaces the whole content. */
    void replace(MemoryStorage.Image image) {
        storage = new MemoryStorage(image);
    }

    /** An immutable image of the current content. */
    MemoryStorage.Image image() {
        return storage.image();
    }

    // ---- sessions ---------------------------------------------------------------------------------------------------

    /** The last recorded command of a client in {@code scope}. */
    record Session(long sequence, ByteString reply) {
        static Session decode(ByteString stored) {
            return new Session(Keys.toLong(stored, 0), stored.substring(Long.BYTES));
        }

        ByteString encode() {
            return Keys.ofLong(sequence).concat(reply);
        }
    }

    Optional<Session> session(long scope, long clientId) {
        return storage.get(keyspace(scope), Keys.ofLong(clientId)).map(Session::decode);
    }

    void record(long scope, long clientId, Session session) {
        write(WriteBatch.put(keyspace(scope), Keys.ofLong(clientId), session.encode()));
    }

    private static String keyspace(long scope) {
        return SESSIONS + scope;
    }

    /** Whether a keyspace of {@link #image} contains sessions of clients. */
    static boolean containsSessions(String keyspace) {
        return keyspace.startsWith(SESSIONS);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return new CountedCursor(storage.scan(keyspace(scope), from, ByteString.EMPTY));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        Optional<Session> existing = storage.get(keyspace(scope), session.key()).map(Session::decode);
        if (existing.isEmpty()
                || existing.get().sequence() < Session.decode(session.value()).sequence()) {
            write(WriteBatch.put(keyspace(scope), session.key(), session.value()));
        }
    }

    @Override
    public void dropSessions(long scope) {
        write(WriteBatch.builder().clear(keyspace(scope)).build());
    }

    // ---- records ----------------------------------------------------------------------------------------------------

    @Override
    public Optional<ByteString> get(ByteString key) {
        accesses++;
        return storage.get(RECORDS, key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return new CountedCursor(storage.scan(RECORDS, from, to));
    }

    /** The number of cursors that the application has not closed. */
    int openCursors() {
        return openCursors;
    }

    long accesses() {
        return accesses;
    }

    /** Runs {@code action} without counting its {@link #accesses}. */
    void runUncounted(Runnable action) {
        long before = accesses;
        action.run();
        accesses = before;
    }

    private final class CountedCursor implements Cursor {
        private final Cursor records;
        private boolean isOpen = true;

        CountedCursor(Cursor records) {
            this.records = records;
            openCursors++;
        }

        @Override
        public boolean hasNext() {
            return records.hasNext();
        }

        @Override
        public StoredRecord next() {
            accesses++;
            return records.next();
        }

        @Override
        public void close() {
            openCursors -= isOpen ? 1 : 0;
            isOpen = false;
            records.close();
        }
    }

    @Override
    public void put(ByteString key, ByteString value) {
        write(WriteBatch.put(RECORDS, key, value));
    }

    @Override
    public void delete(ByteString key) {
        write(WriteBatch.builder().delete(RECORDS, key).build());
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        write(WriteBatch.builder().deleteRange(RECORDS, from, to).build());
    }

    private void write(WriteBatch batch) {
        accesses++;
        storage.write(Durability.RELAXED, batch);
    }
}
