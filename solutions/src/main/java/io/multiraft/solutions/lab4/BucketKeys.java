// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Keys;

/**
 * Maps a key that a client uses to a storage key: the prefix {@code bucket/}, the id of the bucket in eight bytes, a
 * separator, and the client's key. All ids have the same length, so two buckets never share a storage key, whatever
 * bytes the clients' keys contain. The keys of a bucket are contiguous, so it can be scanned and deleted as one range.
 */
final class BucketKeys {
    // region 4A
    private static final ByteString KEY_PREFIX = Keys.ofText("bucket/");
    private static final ByteString SEPARATOR = Keys.ofText("/");
    private static final ByteString AFTER_SEPARATOR = Keys.ofText("0"); // '0' == '/' + 1
    private static final int CLIENT_KEY_OFFSET = KEY_PREFIX.size() + Long.BYTES + SEPARATOR.size();
    // endregion

    private BucketKeys() {}

    /** The storage key of {@code key} in {@code bucket}. The empty key gives the lower bound of the bucket's keys. */
    static ByteString of(int bucket, ByteString key) {
        // region 4A: combine the bucket and the client's key into a storage key
        return KEY_PREFIX.concat(Keys.ofLong(bucket)).concat(SEPARATOR).concat(key);
        // endregion
    }

    /** The exclusive upper bound of the storage keys of {@code bucket}. */
    static ByteString end(int bucket) {
        // region 4A: return the exclusive upper bound of the keys
        return KEY_PREFIX.concat(Keys.ofLong(bucket)).concat(AFTER_SEPARATOR);
        // endregion
    }

    /** Extracts the client's key from {@code storageKey}; the inverse of {@link #of}. */
    static ByteString clientKey(ByteString storageKey) {
        // region 4A: extract the client's key from a storage key
        return storageKey.substring(CLIENT_KEY_OFFSET);
        // endregion
    }
}
