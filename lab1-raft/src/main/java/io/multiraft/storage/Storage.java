// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

/**
 * The storage of one node, which must only be used on the node's event loop. Reads see all earlier writes of the node
 * immediately.
 *
 * <p>All writes of one event are atomic: after a crash, either all or none of them are there.
 *
 * <p>The name of a keyspace has at most {@value #MAX_KEYSPACE_NAME_LENGTH} characters. Creating an operation of a
 * {@link WriteBatch} with a longer name throws an {@link IllegalArgumentException}.
 */
public interface Storage extends StorageReader {

    /** Maximum number of characters in the name of a keyspace. */
    int MAX_KEYSPACE_NAME_LENGTH = 64;

    /** Applies {@code batch}; {@code durability} says when it must be on disk. */
    void write(Durability durability, WriteBatch batch);

    /**
     * A consistent view of the current content; the caller must close it. Creating a view does not copy the records
     * on disk.
     */
    StorageView view();
}
