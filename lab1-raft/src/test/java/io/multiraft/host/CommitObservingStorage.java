// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import com.google.protobuf.ByteString;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/** Delegates to another storage, and notifies a test when a commit starts and when it completes. */
final class CommitObservingStorage implements DurableStorage {

    /** Is notified of commits, on the node's thread. */
    interface CommitListener {
        /** Called before the commit. */
        void commitStarted();

        /** Called after the commit. */
        void commitCompleted();
    }

    private final DurableStorage engine;
    private final CommitListener listener;
    private boolean hasDurableWrites;

    CommitObservingStorage(DurableStorage engine, CommitListener listener) {
        this.engine = engine;
        this.listener = listener;
    }

    @Override
    public void write(Durability durability, WriteBatch batch) {
        hasDurableWrites |= durability == Durability.DURABLE;
        engine.write(durability, batch);
    }

    @Override
    public Uncommitted uncommitted() {
        Uncommitted uncommitted = engine.uncommitted();
        return new Uncommitted(hasDurableWrites || uncommitted.hasDurableWrites(), uncommitted.bytes());
    }

    @Override
    public void commit() {
        listener.commitStarted();
        engine.commit();
        hasDurableWrites = false;
        listener.commitCompleted();
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        return engine.get(keyspace, key);
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        return engine.scan(keyspace, from, to);
    }

    @Override
    public StorageView view() {
        return engine.view();
    }

    @Override
    public void close() {
        engine.close();
    }
}
