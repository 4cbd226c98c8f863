// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/** Counts the bytes of the keys and values that are read from a storage and written to it. */
public final class MeteredStorage extends ForwardingStorage {
    private long bytesRead;
    private long bytesWritten;

    /** Passes all calls on to {@code storage}. */
    public MeteredStorage(Storage storage) {
        super(storage);
    }

    /** Total size of all records that were read, and of the keys that were not found. */
    public long bytesRead() {
        return bytesRead;
    }

    /** Total size of all records that were written, including overwritten ones, and of the deleted keys. */
    public long bytesWritten() {
        return bytesWritten;
    }

    @Override
    public void write(Durability durability, WriteBatch batch) {
        for (WriteBatch.Operation operation : batch.operations()) {
            if (operation instanceof WriteBatch.Put put) {
                bytesWritten += put.key().size() + put.value().size();
            } else if (operation instanceof WriteBatch.Delete delete) {
                bytesWritten += delete.key().size();
            }
        }
        super.write(durability, batch);
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        return counted(key, super.get(keyspace, key));
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        return new MeteredCursor(super.scan(keyspace, from, to));
    }

    @Override
    public StorageView view() {
        StorageView view = super.view();
        return new StorageView() {
            @Override
            public Optional<ByteString> get(String keyspace, ByteString key) {
                return counted(key, view.get(keyspace, key));
            }

            @Override
            public Cursor scan(String keyspace, ByteString from, ByteString to) {
                return new MeteredCursor(view.scan(keyspace, from, to));
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    private Optional<ByteString> counted(ByteString key, Optional<ByteString> value) {
        bytesRead += key.size() + value.map(ByteString::size).orElse(0);
        return value;
    }

    private final class MeteredCursor implements Cursor {
        private final Cursor cursor;

        MeteredCursor(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean hasNext() {
            return cursor.hasNext();
        }

        @Override
        public StoredRecord next() {
            StoredRecord record = cursor.next();
            bytesRead += record.key().size() + record.value().size();
            return record;
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
