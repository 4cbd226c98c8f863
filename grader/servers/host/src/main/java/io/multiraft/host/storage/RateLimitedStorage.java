// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import io.multiraft.storage.ForwardingStorage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** A storage on a slow disk: each commit also waits as long as the disk would need for the bytes of its changes. */
public final class RateLimitedStorage extends ForwardingStorage implements DurableStorage {
    private final DurableStorage storage;
    private final long bytesPerSecond;
    private final LongConsumer sleepNanos;

    /** Limits the commits of {@code storage} to a positive number of bytes per second. */
    public RateLimitedStorage(DurableStorage storage, long bytesPerSecond) {
        this(storage, bytesPerSecond, RateLimitedStorage::sleep);
    }

    RateLimitedStorage(DurableStorage storage, long bytesPerSecond, LongConsumer sleepNanos) {
        super(storage);
        this.storage = storage;
        this.bytesPerSecond = bytesPerSecond;
        this.sleepNanos = sleepNanos;
    }

    @Override
    public Uncommitted uncommitted() {
        return storage.uncommitted();
    }

    @Override
    public void commit() {
        long bytes = storage.uncommitted().bytes();
        storage.commit();
        sleepNanos.accept(TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond);
    }

    /** {@link Thread#sleep} would round up to whole milliseconds. */
    private static void sleep(long nanos) {
        long endNanos = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    @Override
    public void reclaimSpace() {
        storage.reclaimSpace();
    }

    @Override
    public void close() {
        storage.close();
    }
}
