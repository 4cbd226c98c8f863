// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.Map;
import java.util.Optional;

/**
 * An application's state in memory. Its {@link #content} serves as a snapshot from which another instance can start. A
 * session consists only of the sequence number of the client's last command.
 */
public final class MemoryState implements State {
    private static final String RECORDS = "records";
    private static final int MAX_RECORD_BYTES = 700 << 10;

    private final MemoryStorage storage;
    private int putCount;

    /** Creates a state that starts with {@code content}. */
    public MemoryState(MemoryStorage.Image content) {
        storage = new MemoryStorage(content);
    }

    /** Creates an empty state. */
    public MemoryState() {
        this(MemoryStorage.Image.EMPTY);
    }

    /** Records and sessions. */
    public MemoryStorage.Image content() {
        return storage.image();
    }

    /** The records. */
    public Map<ByteString, ByteString> records() {
        return content().toMap().getOrDefault(RECORDS, Map.of());
    }

    /** The number of calls to {@link #put}. */
    public int putCount() {
        return putCount;
    }

    /** Adds a session of {@code client} to {@code scope}, unless its session there has a higher sequence number. */
    public void addSession(long scope, String client, long sequence) {
        mergeSession(scope, new StoredRecord(Keys.ofText(client), Keys.ofLong(sequence)));
    }

    /** The sequence number in the client's session in {@code scope}. */
    public Optional<Long> session(long scope, String client) {
        return storage.get(sessionsOf(scope), Keys.ofText(client)).map(stored -> Keys.toLong(stored, 0));
    }

    @Override
    public void put(ByteString key, ByteString value) {
        if (key.size() + value.size() > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException("a record of " + (key.size() + value.size()) + " bytes is too long");
        }
        putCount++;
        storage.write(Durability.RELAXED, WriteBatch.put(RECORDS, key, value));
    }

    @Override
    public void delete(ByteString key) {
        storage.write(
                Durability.RELAXED, WriteBatch.builder().delete(RECORDS, key).build());
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder().deleteRange(RECORDS, from, to).build());
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return storage.get(RECORDS, key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return storage.scan(RECORDS, from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return storage.scan(sessionsOf(scope), from, ByteString.EMPTY);
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        Optional<ByteString> existing = storage.get(sessionsOf(scope), session.key());
        if (existing.isEmpty() || Keys.toLong(existing.get(), 0) < Keys.toLong(session.value(), 0)) {
            storage.write(Durability.RELAXED, WriteBatch.put(sessionsOf(scope), session.key(), session.value()));
        }
    }

    @Override
    public void dropSessions(long scope) {
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder().clear(sessionsOf(scope)).build());
    }

    private static String sessionsOf(long scope) {
        return "sessions/" + scope;
    }
}
