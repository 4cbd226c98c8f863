// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.State;
import io.multiraft.storage.*;
import java.util.Optional;

/** The replicated state: several trees in one keyspace, told apart by their first byte. */
final class Forest implements State {
    private static final String SPACE = StateMachine.KEYSPACE;
    private static final ByteString APPLIED = Keys.ofText("a");
    private static final ByteString OBJECTS = Keys.ofText("o");
    private static final ByteString OBJECTS_END = Keys.ofText("p");

    private final Storage storage;

    Forest(Storage storage) {
        this.storage = storage;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return storage.get(SPACE, OBJECTS.concat(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return strip(storage.scan(SPACE, OBJECTS.concat(from), end(to)), 1);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        write(WriteBatch.builder().put(SPACE, OBJECTS.concat(key), value));
    }

    @Override
    public void delete(ByteString key) {
        write(WriteBatch.builder().delete(SPACE, OBJECTS.concat(key)));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        write(WriteBatch.builder().deleteRange(SPACE, OBJECTS.concat(from), end(to)));
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return strip(storage.scan(SPACE, table(scope).concat(from), tableEnd(scope)), 9);
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        ByteString key = table(scope).concat(session.key());
        Optional<ByteString> old = storage.get(SPACE, key);
        if (old.isEmpty() || Keys.toLong(old.get(), 0) < Keys.toLong(session.value(), 0)) {
            write(WriteBatch.builder().put(SPACE, key, session.value()));
        }
    }

    @Override
    public void dropSessions(long scope) {
        write(WriteBatch.builder().deleteRange(SPACE, table(scope), tableEnd(scope)));
    }

    long applied() {
        return storage.get(SPACE, APPLIED).map(bytes -> Keys.toLong(bytes, 0)).orElse(0L);
    }

    void setApplied(long index) {
        write(WriteBatch.builder().put(SPACE, APPLIED, Keys.ofLong(index)));
    }

    /** The sequence number, followed by the reply. */
    Optional<ByteString> session(long scope, long client) {
        return storage.get(SPACE, table(scope).concat(Keys.ofLong(client)));
    }

    private static ByteString table(long scope) {
        return Keys.ofText("c").concat(Keys.ofLong(scope));
    }

    private static ByteString tableEnd(long scope) {
        return table(scope).concat(Keys.ofLong(-1)).concat(Keys.ofLong(-1));
    }

    private static ByteString end(ByteString to) {
        return to.isEmpty() ? OBJECTS_END : OBJECTS.concat(to);
    }

    private void write(WriteBatch.Builder batch) {
        storage.write(Durability.RELAXED, batch.build());
    }

    private static Cursor strip(Cursor inner, int prefix) {
        return new Cursor() {
            @Override
            public boolean hasNext() {
                return inner.hasNext();
            }

            @Override
            public StoredRecord next() {
                StoredRecord record = inner.next();
                return new StoredRecord(record.key().substring(prefix), record.value());
            }

            @Override
            public void close() {
                inner.close();
            }
        };
    }
}
