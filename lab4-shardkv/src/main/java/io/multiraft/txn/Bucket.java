// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import com.google.protobuf.ByteString;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnRecord;
import java.util.Optional;

/**
 * The replicated state of one bucket: values, locks and records. All three survive restarts and move with the bucket.
 * A lock or a record is limited to 690 KiB. Valid only during the call to which it is passed.
 */
public interface Bucket {
    /** The committed value of {@code key}, from the store of lab 2. It does not matter whether the key is locked. */
    Optional<ByteString> get(ByteString key);

    /**
     * Stores a committed value, which may have no bytes. {@code Optional.empty()} deletes the key.
     *
     * @throws IllegalArgumentException if the store refuses the value because of its size
     */
    void write(ByteString key, Optional<ByteString> value);

    /** The lock of {@code key}, if it has one. */
    Optional<Lock> getLock(ByteString key);

    /** Stores or replaces the lock of {@code key}. */
    void putLock(ByteString key, Lock lock);

    /** Removes the lock of {@code key}, if it has one. */
    void deleteLock(ByteString key);

    /** The record with this id, if there is one. */
    Optional<TxnRecord> getRecord(long id);

    /** Stores or replaces a record. If it stays, it is passed to {@link TxnCoordinator#recover}. */
    void putRecord(TxnRecord record);

    /** Removes the record with this id, if there is one. */
    void deleteRecord(long id);
}
