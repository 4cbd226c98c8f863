// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import static io.multiraft.txn.layer.TxnTables.ESCAPED;
import static io.multiraft.txn.layer.TxnTables.RESERVED;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.NoSuchElementException;
import java.util.Optional;

/** The state of a bucket without the {@link TxnTables}. Every name is legal, and names keep their order. */
class ValueReader implements StateReader {
    private final StateReader state;

    ValueReader(StateReader state) {
        this.state = state;
    }

    static ByteString escape(ByteString name) {
        return name.startsWith(RESERVED) ? ESCAPED.concat(name.substring(RESERVED.size())) : name;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return state.get(escape(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return new ValueCursor(state.scan(escape(from), escape(to)));
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return state.sessions(scope, from);
    }

    private static final class ValueCursor implements Cursor {
        private final Cursor all;
        private Optional<StoredRecord> upcoming = Optional.empty();

        ValueCursor(Cursor all) {
            this.all = all;
        }

        @Override
        public boolean hasNext() {
            while (upcoming.isEmpty() && all.hasNext()) {
                StoredRecord next = all.next();
                if (!next.key().startsWith(RESERVED)) {
                    upcoming = Optional.of(next);
                } else if (next.key().startsWith(ESCAPED)) {
                    upcoming = Optional.of(
                            new StoredRecord(RESERVED.concat(next.key().substring(ESCAPED.size())), next.value()));
                }
            }
            return upcoming.isPresent();
        }

        @Override
        public StoredRecord next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            StoredRecord next = upcoming.orElseThrow();
            upcoming = Optional.empty();
            return next;
        }

        @Override
        public void close() {
            all.close();
        }
    }
}
