// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** Reads the records of one bucket under the keys that clients use. */
class BucketReader implements StateReader {
    final int id;
    private final StateReader state;
    private final ByteString prefix;
    private final ByteString limit;

    BucketReader(int id, StateReader state) {
        this.id = id;
        this.state = state;
        prefix = Keys.ofText("data/" + id + "/");
        limit = Keys.ofText("data/" + id + "0"); // '0' follows '/'
    }

    final ByteString storedKey(ByteString key) {
        return prefix.concat(key);
    }

    final ByteString storedEnd(ByteString to) {
        return to.isEmpty() ? limit : storedKey(to);
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return state.get(storedKey(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        Cursor stored = state.scan(storedKey(from), storedEnd(to));
        return new Cursor() {
            @Override
            public boolean hasNext() {
                return stored.hasNext();
            }

            @Override
            public StoredRecord next() {
                StoredRecord next = stored.next();
                return new StoredRecord(next.key().substring(prefix.size()), next.value());
            }

            @Override
            public void close() {
                stored.close();
            }
        };
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return state.sessions(id, from);
    }
}
