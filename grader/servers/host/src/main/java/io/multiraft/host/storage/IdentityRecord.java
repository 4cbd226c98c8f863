// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.host.rpc.Identity;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The {@link Identity} of a data directory. It is a record in the node's own storage and not a file beside it, so that
 * it cannot outlive the data or be restored without it.
 */
public final class IdentityRecord {
    static final String KEYSPACE = "multiraft.host";
    private static final ByteString KEY = Keys.ofText("identity");
    private static final SecureRandom RANDOM = new SecureRandom();

    private IdentityRecord() {}

    /** The stored identity; that of a new directory if there is none. */
    public static Identity readOrCreate(DurableStorage storage) {
        Optional<ByteString> stored = storage.get(KEYSPACE, KEY);
        try {
            return stored.isPresent()
                    ? Identity.parseFrom(stored.get())
                    : Identity.newBuilder()
                            .setDirectory(HexFormat.of().toHexDigits(RANDOM.nextLong()))
                            .build();
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("cannot read the identity of the data directory", e);
        }
    }

    /** Stores {@code identity}, and commits. */
    public static void write(DurableStorage storage, Identity identity) {
        storage.write(Durability.DURABLE, WriteBatch.put(KEYSPACE, KEY, identity.toByteString()));
        storage.commit();
    }

    /**
     * The step from format 5 to format 6. A directory with data belongs to a member of its group, which does not know
     * the directories of the others yet. A directory without data has never voted, and is as good as a new one.
     */
    static void migrate(DataDirectory directory, LevelDbStorage storage) {
        if (!storage.isEmpty() && storage.get(KEYSPACE, KEY).isEmpty()) {
            Identity created = readOrCreate(storage);
            write(
                    storage,
                    created.toBuilder()
                            .setCluster(created.getDirectory())
                            .setMigrated(true)
                            .build());
        }
    }
}
