// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import io.multiraft.storage.MemoryStorage;

/** Keeps all records in memory only. For clients, which have no durable state, and for tests. */
public final class VolatileStorage extends MemoryStorage implements DurableStorage {

    /** Creates an empty storage. */
    public VolatileStorage() {
        super(Image.EMPTY);
    }

    @Override
    public Uncommitted uncommitted() {
        return Uncommitted.NONE;
    }

    @Override
    public void commit() {
        // nothing to sync
    }

    @Override
    public void close() {
        // nothing to release
    }
}
