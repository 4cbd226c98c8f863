// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.host.storage.DurableStorage;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.WriteBatch;

/** Delegates to another storage, and notifies a test when a commit starts and when it completes. */
final class CommitObservingStorage extends ForwardingStorage implements DurableStorage {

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
        super(engine);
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
    public void close() {
        engine.close();
    }
}
