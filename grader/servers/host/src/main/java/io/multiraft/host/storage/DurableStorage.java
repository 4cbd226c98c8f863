// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import io.multiraft.storage.Storage;

/**
 * A node's storage as its host sees it. The node's reads see its writes immediately, but until {@link #commit} the
 * writes are only in memory, and a crash loses them.
 *
 * <p>Used by the node's event loop; {@link #close} may be called from any thread at any time.
 */
public interface DurableStorage extends Storage, AutoCloseable {

    /**
     * Summary of the writes since the last {@link #commit}.
     *
     * @param hasDurableWrites whether they include a durable write
     * @param bytes their approximate size
     */
    record Uncommitted(boolean hasDurableWrites, long bytes) {
        /** No writes. */
        public static final Uncommitted NONE = new Uncommitted(false, 0);
    }

    /** Summary of the writes since the last {@link #commit}. */
    Uncommitted uncommitted();

    /**
     * Atomically writes all changes since the last commit to disk, and syncs them.
     *
     * @throws StorageException if this fails; the storage cannot be used any more
     */
    void commit();

    /**
     * Begins to free the disk space of deleted and overwritten records. Called every few seconds, because no further
     * commit may come.
     *
     * @throws StorageException like {@link #commit}
     */
    default void reclaimSpace() {}

    /**
     * Closes the storage with all its cursors and views, which must not be used any more. Uncommitted writes are lost.
     * Does nothing if the storage is already closed.
     */
    @Override
    void close();
}
