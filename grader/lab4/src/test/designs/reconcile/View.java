// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.*;
import io.multiraft.storage.*;
import java.util.Optional;

/** One bucket as a State of its own. */
final class View implements State {
    private final StateReader reader;
    private final ByteString prefix;
    private final ByteString end;

    View(StateReader reader, int bucket) {
        this.reader = reader;
        prefix = prefixOf(bucket);
        end = prefixOf(bucket + 1);
    }

    private static ByteString prefixOf(int bucket) {
        return Keys.ofText("d").concat(Keys.ofLong(bucket).substring(5));
    }

    private ByteString upper(ByteString to) {
        return to.isEmpty() ? end : prefix.concat(to);
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return reader.get(prefix.concat(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        Cursor inner = reader.scan(prefix.concat(from), upper(to));
        return new Cursor() {
            @Override
            public boolean hasNext() {
                return inner.hasNext();
            }

            @Override
            public StoredRecord next() {
                StoredRecord record = inner.next();
                return new StoredRecord(record.key().substring(prefix.size()), record.value());
            }

            @Override
            public void close() {
                inner.close();
            }
        };
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return reader.sessions(scope, from);
    }

    @Override
    public void put(ByteString key, ByteString value) {
        ((State) reader).put(prefix.concat(key), value);
    }

    @Override
    public void delete(ByteString key) {
        ((State) reader).delete(prefix.concat(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        ((State) reader).deleteRange(prefix.concat(from), upper(to));
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        ((State) reader).mergeSession(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        ((State) reader).dropSessions(scope);
    }
}
