// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** Passes all calls to another storage. A subclass overrides the methods that it wants to change. */
public abstract class ForwardingStorage implements Storage {
    private final Storage delegate;

    /** Creates a storage that passes all calls to {@code delegate}. */
    protected ForwardingStorage(Storage delegate) {
        this.delegate = delegate;
    }

    @Override
    public void write(Durability durability, WriteBatch batch) {
        delegate.write(durability, batch);
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        return delegate.get(keyspace, key);
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        return delegate.scan(keyspace, from, to);
    }

    @Override
    public StorageView view() {
        return delegate.view();
    }
}
