// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * The step from format 3 to format 5. The files of both formats have the same layout, so today's storage can read those
 * of format 3. What differs is how ranges are deleted, and two keys of the labs.
 *
 * <p>The keys are copied, not renamed: they belong to the code of the labs, and a student's code that has written format 3 still
 * reads the old ones.
 */
final class Format3Migration {
    /**
     * Format 3 deleted a large range lazily. Until it was done, a range tombstone in the engine's keyspace hid the
     * remaining keys. The key of a tombstone is this prefix and the first key of the range; its value is the end.
     */
    private static final ByteString TOMBSTONE_PREFIX = Keys.ofText("d");

    private static final ByteString TOMBSTONES_END = Keys.ofText("e");

    private static final String RAFT_KEYSPACE = "raft";
    private static final ByteString OLD_COMPACTED_KEY = Keys.ofText("base");
    private static final ByteString COMPACTED_KEY = Keys.ofText("compacted");

    private static final String STATE_MACHINE_KEYSPACE = "data";
    private static final ByteString OLD_DELETION_PREFIX = Keys.ofText("record/duty/");
    private static final ByteString OLD_DELETIONS_END = Keys.ofText("record/duty0"); // '0' == '/' + 1
    private static final ByteString DELETION_PREFIX = Keys.ofText("record/deletion/");

    private Format3Migration() {}

    static void apply(DataDirectory directory, LevelDbStorage storage) throws IOException {
        Files.deleteIfExists(directory.logPath().resolve("next")); // an incomplete segment without records
        applyRangeTombstones(storage);
        storage.get(RAFT_KEYSPACE, OLD_COMPACTED_KEY)
                .ifPresent(value -> putIfAbsent(storage, RAFT_KEYSPACE, COMPACTED_KEY, value));
        if (directory.identity().kind().equals("shard")) { // in a key-value server, these would be keys of clients
            copyPendingDeletions(storage);
        }
    }

    private static void applyRangeTombstones(LevelDbStorage storage) {
        KeyRange tombstones = KeyRange.of(PhysicalKey.ENGINE_KEYSPACE, TOMBSTONE_PREFIX, TOMBSTONES_END);
        for (StoredRecord tombstone : readAll(storage.scan(tombstones))) {
            ByteString first = tombstone.key().substring(TOMBSTONE_PREFIX.size());
            storage.deleteRange(new KeyRange(
                    PhysicalKey.wrap(first.toByteArray()),
                    PhysicalKey.wrap(tombstone.value().toByteArray())));
        }
        storage.deleteRange(tombstones);
    }

    private static void copyPendingDeletions(LevelDbStorage storage) {
        for (StoredRecord old : readAll(storage.scan(STATE_MACHINE_KEYSPACE, OLD_DELETION_PREFIX, OLD_DELETIONS_END))) {
            ByteString key = DELETION_PREFIX.concat(old.key().substring(OLD_DELETION_PREFIX.size()));
            putIfAbsent(storage, STATE_MACHINE_KEYSPACE, key, old.value());
        }
    }

    /** A student's code may already use the new key for something else. */
    private static void putIfAbsent(LevelDbStorage storage, String keyspace, ByteString key, ByteString value) {
        if (storage.get(keyspace, key).isEmpty()) {
            storage.write(Durability.DURABLE, WriteBatch.put(keyspace, key, value));
        }
    }

    private static List<StoredRecord> readAll(Cursor cursor) {
        try (cursor) {
            return ImmutableList.copyOf(cursor);
        }
    }
}
