// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import io.multiraft.host.storage.DurableStorage;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A storage engine that delegates to another one and tracks which of the test's tokens have been synced to disk. */
final class SyncTrackingStorage extends ForwardingStorage implements DurableStorage {
    private static final Pattern TOKEN = Pattern.compile("<\\d+>");

    private final DurableStorage delegate;
    private final boolean ignoresDurability;
    private final Set<String> unsynced = new HashSet<>();
    private final Set<String> synced = ConcurrentHashMap.newKeySet();

    /**
     * Creates a wrapper around {@code delegate}.
     *
     * @param ignoresDurability whether durable writes are executed as relaxed ones, to simulate a faulty engine
     */
    SyncTrackingStorage(DurableStorage delegate, boolean ignoresDurability) {
        super(delegate);
        this.delegate = delegate;
        this.ignoresDurability = ignoresDurability;
    }

    /** The token with this number, which a test writes as part of a value. */
    static String token(long number) {
        return "<" + number + ">";
    }

    /** Whether a value that contains {@code token} has been synced to disk. Can be called by any thread. */
    boolean isSynced(String token) {
        return synced.contains(token);
    }

    @Override
    public void write(Durability durability, WriteBatch batch) {
        for (WriteBatch.Operation operation : batch.operations()) {
            if (operation instanceof WriteBatch.Put put) {
                String text = put.value().toString(StandardCharsets.ISO_8859_1);
                TOKEN.matcher(text).results().forEach(found -> unsynced.add(found.group()));
            }
        }
        delegate.write(ignoresDurability ? Durability.RELAXED : durability, batch);
    }

    @Override
    public Uncommitted uncommitted() {
        return delegate.uncommitted();
    }

    @Override
    public void commit() {
        delegate.commit();
        synced.addAll(unsynced);
        unsynced.clear();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
