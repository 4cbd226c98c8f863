// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** The server side of the client sessions. */
final class SessionManager {

    /** The last recorded command of a client. */
    record Session(long seriesId, ByteString response) {
        static Session decode(ByteString bytes) {
            return new Session(Keys.toLong(bytes, 0), bytes.substring(Long.BYTES));
        }

        ByteString encode() {
            return Keys.ofLong(seriesId).concat(response);
        }
    }

    private final PrefixedStorage records;

    SessionManager(PrefixedStorage records) {
        this.records = records;
    }

    Optional<Session> find(long scope, long clientId) {
        return inScope(scope).get(Keys.ofLong(clientId)).map(Session::decode);
    }

    void addResponse(long scope, Entry entry, ByteString response) {
        inScope(scope).put(Keys.ofLong(entry.clientId()), new Session(entry.seriesId(), response).encode());
    }

    Cursor export(long scope, ByteString from) {
        return inScope(scope).scan(from, ByteString.EMPTY);
    }

    void merge(long scope, StoredRecord imported) {
        long seriesId = Session.decode(imported.value()).seriesId();
        Optional<Session> known = find(scope, Keys.toLong(imported.key(), 0));
        if (known.isEmpty() || known.get().seriesId() < seriesId) {
            inScope(scope).put(imported.key(), imported.value());
        }
    }

    void drop(long scope) {
        inScope(scope).deleteRange(ByteString.EMPTY, ByteString.EMPTY);
    }

    private PrefixedStorage inScope(long scope) {
        return records.withSubPrefix(Keys.ofLong(scope));
    }
}
