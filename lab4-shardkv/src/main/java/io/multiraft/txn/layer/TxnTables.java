// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnRecord;
import java.util.Optional;

/** Reads the locks and records in the state of a bucket. Their names are part of the format on disk. */
record TxnTables(StateReader state) {
    /** Begins all names that {@link ValueView} hides. Its random part keeps it apart from the keys of clients. */
    static final ByteString RESERVED = Keys.ofText("\0txn/x7Kq2Vd9RbM4hZ1c/");

    /** The number of locks, if there are any. Plain commands read this one name, which the storage can cache. */
    static final ByteString LOCK_COUNT = RESERVED.concat(Keys.ofText("count"));

    static final ByteString LOCKS = RESERVED.concat(Keys.ofText("lock/"));
    static final ByteString RECORDS = RESERVED.concat(Keys.ofText("record/"));

    /** Replaces {@link #RESERVED} in a name of the store. It sorts after all tables. */
    static final ByteString ESCAPED = RESERVED.concat(Keys.ofText("value/"));

    private static final int PAGE_BYTES = 128 << 10;

    static ByteString nameOfRecord(long id) {
        return RECORDS.concat(Keys.ofLong(id));
    }

    long lockCount() {
        return state.get(LOCK_COUNT).map(count -> Keys.toLong(count, 0)).orElse(0L);
    }

    Optional<Lock> lock(ByteString key) {
        return lockCount() == 0
                ? Optional.empty()
                : state.get(LOCKS.concat(key)).map(lock -> TxnCommands.decode(Lock.parser(), lock));
    }

    Optional<TxnRecord> record(long id) {
        return state.get(nameOfRecord(id)).map(record -> TxnCommands.decode(TxnRecord.parser(), record));
    }

    Leftovers page(ByteString cursor) {
        Leftovers.Builder page = Leftovers.newBuilder();
        try (Cursor stored =
                state.scan(cursor.startsWith(LOCKS) || cursor.startsWith(RECORDS) ? cursor : LOCKS, ESCAPED)) {
            for (int bytes = 0; stored.hasNext(); ) {
                StoredRecord next = stored.next();
                if (bytes > PAGE_BYTES) {
                    return page.setNextCursor(next.key()).build();
                } else if (next.key().startsWith(LOCKS)) {
                    page.addLockedKeys(next.key().substring(LOCKS.size()));
                } else if (next.key().startsWith(RECORDS)) {
                    page.addRecords(TxnCommands.decode(TxnRecord.parser(), next.value()));
                }
                bytes += next.key().size() + next.value().size();
            }
        }
        return page.build();
    }
}
