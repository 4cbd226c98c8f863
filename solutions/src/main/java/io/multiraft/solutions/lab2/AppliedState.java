// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/**
 * The state machine's keyspace: the application's records, the client sessions, and the applied index. All changes that
 * a command makes to them are written in one event, so they are atomic. After a crash the applied index always
 * matches the data, so no command takes effect twice.
 */
final class AppliedState implements State {
    private static final ByteString APPLIED_KEY = Keys.ofText("applied");
    private static final ByteString RECORD_PREFIX = Keys.ofText("record/");
    private static final ByteString SESSION_PREFIX = Keys.ofText("session/");

    private final Storage storage;
    private final PrefixedStorage records;
    private final Sessions sessions;

    private long appliedIndex;
    private long appliedBytes;

    /** Wraps the state that is kept in {@code storage}. The applied index is 0 until {@link #load} is called. */
    AppliedState(Storage storage) {
        this.storage = storage;
        this.records = new PrefixedStorage(storage, StateMachine.KEYSPACE, RECORD_PREFIX);
        this.sessions = new Sessions(new PrefixedStorage(storage, StateMachine.KEYSPACE, SESSION_PREFIX));
    }

    // ---- applied index ----------------------------------------------------------------------------------------------

    /** The index of the last applied entry. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** The total size of all entries up to the applied index. It determines when the log is compacted. */
    long appliedBytes() {
        return appliedBytes;
    }

    /** Records that the entry at {@code index} has been applied. */
    void markApplied(long index, int entryBytes) {
        // region 2A: advance the applied index and the number of applied bytes
        if (index != appliedIndex + 1) {
            throw new IllegalStateException("cannot apply index " + index + " after index " + appliedIndex);
        }
        appliedIndex = index;
        appliedBytes += entryBytes;
        save(); // 2C
        // endregion
    }

    /** Stores the applied index and the number of applied bytes. */
    void save() {
        // region 2C (empty in the skeleton)
        ByteString progress = Keys.ofLong(appliedIndex).concat(Keys.ofLong(appliedBytes));
        storage.write(Durability.RELAXED, WriteBatch.put(StateMachine.KEYSPACE, APPLIED_KEY, progress));
        // endregion
    }

    /**
     * Loads the applied index and the number of applied bytes from storage.
     *
     * @throws IllegalStateException if the stored data is invalid
     */
    void load() {
        // region 2C (empty in the skeleton)
        Optional<ByteString> progress = storage.get(StateMachine.KEYSPACE, APPLIED_KEY);
        if (progress.isPresent() && progress.get().size() != 2 * Long.BYTES) {
            throw new IllegalStateException("the stored applied index is invalid: " + progress.get());
        }
        appliedIndex = progress.map(stored -> Keys.toLong(stored, 0)).orElse(0L);
        appliedBytes = progress.map(stored -> Keys.toLong(stored, Long.BYTES)).orElse(0L);
        // endregion
    }

    /**
     * Replaces the whole state with a snapshot that was received from another server and is stored in
     * {@code snapshotKeyspace}.
     */
    void replaceWith(String snapshotKeyspace) {
        // region 2C: replace the state with the received snapshot
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder()
                        .replace(StateMachine.KEYSPACE, snapshotKeyspace)
                        .build());
        load();
        // endregion
    }

    // ---- sessions ---------------------------------------------------------------------------------------------------

    Sessions sessions() {
        return sessions;
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return sessions.scan(scope, from);
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        sessions.merge(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        sessions.drop(scope);
    }

    // ---- the application's records ----------------------------------------------------------------------------------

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
}
