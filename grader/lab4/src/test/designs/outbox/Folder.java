// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The records whose keys begin with {@code path} and a slash. It is writable if {@code root} is a {@link State}. */
record Folder(StateReader root, String path) implements State {
    /** The keys and values of a shard that the group owns. */
    static Folder live(StateReader root, int shard) {
        return new Folder(root, "live/" + shard);
    }

    private ByteString absolute(ByteString key) {
        return Keys.ofText(path + "/").concat(key);
    }

    /** The digit 0 follows the slash in ASCII. */
    private ByteString bound(ByteString to) {
        return to.isEmpty() ? Keys.ofText(path + "0") : absolute(to);
    }

    private State writable() {
        return (State) root;
    }

    void clear() {
        deleteRange(ByteString.EMPTY, ByteString.EMPTY);
    }

    void forEach(BiConsumer<ByteString, ByteString> action) {
        try (Cursor all = scan(ByteString.EMPTY, ByteString.EMPTY)) {
            all.forEachRemaining(record -> action.accept(record.key(), record.value()));
        }
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return root.get(absolute(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return new RelativeCursor(root.scan(absolute(from), bound(to)), path.length() + 1);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return root.sessions(scope, from);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        writable().put(absolute(key), value);
    }

    @Override
    public void delete(ByteString key) {
        writable().delete(absolute(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        writable().deleteRange(absolute(from), bound(to));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        writable().mergeSession(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        writable().dropSessions(scope);
    }

    private record RelativeCursor(Cursor inner, int pathBytes) implements Cursor {
        @Override
        public boolean hasNext() {
            return inner.hasNext();
        }

        @Override
        public StoredRecord next() {
            StoredRecord next = inner.next();
            return new StoredRecord(next.key().substring(pathBytes), next.value());
        }

        @Override
        public void close() {
            inner.close();
        }
    }
}
