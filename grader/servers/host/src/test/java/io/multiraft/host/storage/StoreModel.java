// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Writes random values to a storage, and remembers what it must contain. */
final class StoreModel {
    private static final String KEYSPACE = "data";

    private final NavigableMap<Long, ByteString> values = new TreeMap<>();
    private final Random random;
    private final ByteString randomBytes;

    StoreModel(long seed) {
        random = new Random(seed);
        byte[] bytes = new byte[200_000];
        random.nextBytes(bytes);
        randomBytes = ByteString.copyFrom(bytes);
    }

    void put(Storage storage, long key, int bytes) {
        int start = random.nextInt(randomBytes.size() - bytes);
        values.put(key, randomBytes.substring(start, start + bytes));
        storage.write(Durability.DURABLE, WriteBatch.put(KEYSPACE, Keys.ofLong(key), values.get(key)));
    }

    void delete(Storage storage, long key) {
        values.remove(key);
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder().delete(KEYSPACE, Keys.ofLong(key)).build());
    }

    /** Puts the keys from 0 to {@code keys - 1}, in ten commits. */
    void fill(DurableStorage storage, int keys, int bytes) {
        for (int key = 0; key < keys; key++) {
            put(storage, key, bytes);
            if (key % (keys / 10) == 0) {
                storage.commit();
            }
        }
        storage.commit();
    }

    /** Commits one kind of change to a random part of the keys: puts of one size, deletes, or a range deletion. */
    void commitRandomChange(DurableStorage storage, int keys) {
        long from = random.nextInt(keys / 2);
        long to = random.nextLong(from + 1, keys + 1);
        int step = 1 + random.nextInt(3);
        LongStream chosen = LongStream.iterate(from, key -> key < to, key -> key + step);
        switch (random.nextInt(7)) {
            case 0 -> {
                values.subMap(from, to).clear();
                storage.write(Durability.DURABLE, deletion(KEYSPACE, from, to));
            }
            case 1 -> chosen.forEach(key -> delete(storage, key));
            case 2 -> chosen.forEach(key -> put(storage, key, 10));
            case 3, 4 -> chosen.forEach(key -> put(storage, key, 1_900));
            default -> chosen.forEach(key -> put(storage, key, 5_000));
        }
        storage.commit();
    }

    long liveBytes() {
        return values.values().stream().mapToLong(ByteString::size).sum();
    }

    Map<Long, ByteString> values() {
        return new TreeMap<>(values);
    }

    void assertIsIn(Storage storage) {
        assertThat(contentOf(storage)).isEqualTo(values);
        values.forEach((key, value) ->
                assertThat(storage.get(KEYSPACE, Keys.ofLong(key))).contains(value));
    }

    static Map<Long, ByteString> contentOf(Storage storage) {
        Map<Long, ByteString> content = new TreeMap<>();
        try (Cursor records = storage.scan(KEYSPACE)) {
            records.forEachRemaining(record -> content.put(Keys.toLong(record.key(), 0), record.value()));
        }
        return content;
    }

    static List<ByteString> keys(StorageReader reader, String keyspace) {
        try (Cursor records = reader.scan(keyspace)) {
            return Streams.stream(records).map(StoredRecord::key).toList();
        }
    }

    static WriteBatch deletion(String keyspace, long from, long to) {
        return WriteBatch.builder()
                .deleteRange(keyspace, Keys.ofLong(from), Keys.ofLong(to))
                .build();
    }

    /** Does what the host does when the writes have ended. */
    static void rest(DurableStorage storage) {
        for (int i = 0; i < 30; i++) {
            storage.reclaimSpace();
        }
        storage.commit();
    }
}
