// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.host.storage.DurableStorage;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.WriteBatch;

/** Delegates to another storage, and notifies a test when a commit starts and when it completes. */
final class CommitObservingStorage extends ForwardingStorage implements DurableStorage {
    private final DurableStorage engine;
    private final Runnable beforeCommit;
    private final Runnable afterCommit;
    private boolean hasDurableWrites;

    /** Both tasks run on the node's thread. */
    CommitObservingStorage(DurableStorage engine, Runnable beforeCommit, Runnable afterCommit) {
        super(engine);
        this.engine = engine;
        this.beforeCommit = beforeCommit;
        this.afterCommit = afterCommit;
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
        beforeCommit.run();
        engine.commit();
        hasDurableWrites = false;
        afterCommit.run();
    }

    @Override
    public void close() {
        engine.close();
    }
}
