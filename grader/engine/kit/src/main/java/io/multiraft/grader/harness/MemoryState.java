// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/** The state of an application that runs without a replicated service, and so has no sessions. */
public class MemoryState implements State {
    private static final String KEYSPACE = "data";

    private final Storage storage;

    /** An empty state in memory. */
    public MemoryState() {
        this(new MemoryStorage(MemoryStorage.Image.EMPTY));
    }

    /** A state that keeps its records in {@code storage}. */
    public MemoryState(Storage storage) {
        this.storage = storage;
    }

    @Override
    public void put(ByteString key, ByteString value) {
        storage.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, key, value));
    }

    @Override
    public void delete(ByteString key) {
        storage.write(
                Durability.RELAXED, WriteBatch.builder().delete(KEYSPACE, key).build());
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder().deleteRange(KEYSPACE, from, to).build());
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return storage.get(KEYSPACE, key);
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return storage.scan(KEYSPACE, from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return storage.scan("sessions", from, ByteString.EMPTY); // always empty
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        throw new IllegalStateException(Text.english("result.merged-sessions"));
    }

    @Override
    public void dropSessions(long scope) {
        throw new IllegalStateException(Text.english("result.dropped-sessions"));
    }
}
