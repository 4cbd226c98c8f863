// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.node.TodoException;

/**
 * Maps a key that a client uses to a storage key: the prefix {@code bucket/}, the id of the bucket in eight bytes, a
 * separator, and the client's key. All ids have the same length, so two buckets never share a storage key, whatever
 * bytes the clients' keys contain. The keys of a bucket are contiguous, so it can be scanned and deleted as one range.
 */
final class BucketKeys {
    private BucketKeys() {}

    /** The storage key of {@code key} in {@code bucket}. The empty key gives the lower bound of the bucket's keys. */
    static ByteString of(int bucket, ByteString key) {
        throw new TodoException("4A", "combine the bucket and the client's key into a storage key");
    }

    /** The exclusive upper bound of the storage keys of {@code bucket}. */
    static ByteString end(int bucket) {
        throw new TodoException("4A", "return the exclusive upper bound of the keys");
    }

    /** Extracts the client's key from {@code storageKey}; the inverse of {@link #of}. */
    static ByteString clientKey(ByteString storageKey) {
        throw new TodoException("4A", "extract the client's key from a storage key");
    }
}
