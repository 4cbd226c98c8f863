// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A range of keys. A key begins with the number of its bucket in four bytes, and one byte for the kind of record. */
record Region(int bucket, int kind) {
    private static final int PREFIX_BYTES = 5;
    private static final int NO_BUCKET = -1;

    static final Region CONFIG = new Region(NO_BUCKET, 0);
    static final Region SLOTS = new Region(NO_BUCKET, 1);
    static final Region ADDRESSES = new Region(NO_BUCKET, 2);

    /** The keys and values of clients. */
    static Region data(int bucket) {
        return new Region(bucket, 0);
    }

    /** The cursors of the chunks that have been installed while the bucket is incomplete. */
    static Region receipts(int bucket) {
        return new Region(bucket, 1);
    }

    ByteString start() {
        return ByteString.copyFrom(ByteBuffer.allocate(PREFIX_BYTES)
                .putInt(bucket)
                .put((byte) kind)
                .array());
    }

    ByteString key(ByteString suffix) {
        return start().concat(suffix);
    }

    /** The key before which a range ends; an empty {@code suffix} stands for the end of the region. */
    ByteString limit(ByteString suffix) {
        return suffix.isEmpty() ? new Region(bucket, kind + 1).start() : key(suffix);
    }

    void erase(State state) {
        state.deleteRange(start(), limit(ByteString.EMPTY));
    }

    void forEach(StateReader state, Consumer<StoredRecord> action) {
        try (Cursor records = scan(state, ByteString.EMPTY, ByteString.EMPTY)) {
            records.forEachRemaining(action);
        }
    }

    /** Takes and returns keys without the prefix. */
    Cursor scan(StateReader state, ByteString from, ByteString to) {
        Cursor records = state.scan(key(from), limit(to));
        return new Cursor() {
            @Override
            public boolean hasNext() {
                return records.hasNext();
            }

            @Override
            public StoredRecord next() {
                StoredRecord record = records.next();
                return new StoredRecord(record.key().substring(PREFIX_BYTES), record.value());
            }

            @Override
            public void close() {
                records.close();
            }
        };
    }
}
