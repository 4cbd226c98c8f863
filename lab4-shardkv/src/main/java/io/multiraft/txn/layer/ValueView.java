// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.storage.StoredRecord;

/** A {@link ValueReader} that also writes. The store of lab 2 executes commands on it. */
final class ValueView extends ValueReader implements State {
    private final State state;

    ValueView(State state) {
        super(state);
        this.state = state;
    }

    @Override
    public void put(ByteString key, ByteString value) {
        state.put(escape(key), value);
    }

    @Override
    public void delete(ByteString key) {
        state.delete(escape(key));
    }

    @Override
    public void deleteRange(ByteString from, ByteString to) {
        if (isBeforeTables(from) && (to.isEmpty() || !isBeforeTables(to))) {
            state.deleteRange(from, TxnTables.RESERVED);
            state.deleteRange(TxnTables.ESCAPED, escape(to));
        } else {
            state.deleteRange(escape(from), escape(to));
        }
    }

    private static boolean isBeforeTables(ByteString name) {
        return ByteString.unsignedLexicographicalComparator().compare(name, TxnTables.RESERVED) < 0;
    }

    @Override
    public void mergeSession(long scope, StoredRecord session) {
        state.mergeSession(scope, session);
    }

    @Override
    public void dropSessions(long scope) {
        state.dropSessions(scope);
    }
}
