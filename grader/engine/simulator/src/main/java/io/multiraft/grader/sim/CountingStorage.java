// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Counts the bytes that a node reads from its storage, also through views. */
final class CountingStorage extends ForwardingStorage {
    /** Each read counts as this many bytes more, so that the reads of missing and of empty records count, too. */
    private static final int BYTES_PER_READ = 8;

    private final LongConsumer onRead;

    CountingStorage(Storage storage, LongConsumer onRead) {
        super(storage);
        this.onRead = onRead;
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        return counted(super.get(keyspace, key));
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        return counted(super.scan(keyspace, from, to));
    }

    @Override
    public StorageView view() {
        StorageView view = super.view();
        return new StorageView() {
            @Override
            public Optional<ByteString> get(String keyspace, ByteString key) {
                return counted(view.get(keyspace, key));
            }

            @Override
            public Cursor scan(String keyspace, ByteString from, ByteString to) {
                return counted(view.scan(keyspace, from, to));
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    private Optional<ByteString> counted(Optional<ByteString> value) {
        onRead.accept(BYTES_PER_READ + (value.isPresent() ? value.get().size() : 0));
        return value;
    }

    private Cursor counted(Cursor cursor) {
        return new Cursor() {
            @Override
            public boolean hasNext() {
                return cursor.hasNext();
            }

            @Override
            public StoredRecord next() {
                StoredRecord next = cursor.next();
                onRead.accept(BYTES_PER_READ + next.key().size() + next.value().size());
                return next;
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }
}
