// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.harness.ExecutedWrite.StoredValue;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The records that shard servers have put into the state of their group while the store executed a Put or an Append.
 * By these records the grader recognises the data of a bucket, however a server encodes its keys and values.
 */
public final class WrittenRecords {

    /** Name of the task that asks a server which of the records it stores; see {@link #clientKeys}. */
    public static final String TASK = "storedRecords";

    /** The values that were written under one key of the state. */
    private static final class Versions {
        private final Map<Long, ByteString> clientKeyByValueHash = new HashMap<>();
        private final Set<Integer> buckets = new HashSet<>();
    }

    private final TrackedKeys keys;
    private final Map<ByteString, Versions> byStateKey = new HashMap<>();

    /** Creates an object without records; {@code keys} maps the keys of clients to buckets. */
    public WrittenRecords(TrackedKeys keys) {
        this.keys = keys;
    }

    /** Adds a record that was put during a write to {@code clientKey}. An empty value may be a tombstone. */
    void add(ByteString clientKey, ByteString stateKey, ByteString value) {
        Versions versions = byStateKey.computeIfAbsent(stateKey, key -> new Versions());
        versions.buckets.add(keys.bucketOf(clientKey));
        if (!value.isEmpty()) {
            versions.clientKeyByValueHash.put(StoredValue.of(value).hash(), clientKey);
        }
    }

    /**
     * The result of {@link #TASK} on a server with the given state. A record that writes to several buckets have
     * changed, such as a counter, belongs to no bucket and is left out.
     */
    ByteString findIn(StateReader state) {
        List<ByteString> result = new ArrayList<>();
        // asking for each key would tell the server what other servers have written
        try (Cursor records = state.scan(ByteString.EMPTY, ByteString.EMPTY)) {
            while (records.hasNext()) {
                StoredRecord record = records.next();
                Optional.ofNullable(byStateKey.get(record.key()))
                        .filter(versions -> versions.buckets.size() == 1)
                        .map(versions -> versions.clientKeyByValueHash.get(
                                StoredValue.of(record.value()).hash()))
                        .ifPresent(key -> result.add(Keys.ofLong(key.size()).concat(key)));
            }
        }
        return ByteString.copyFrom(result);
    }

    /** Decodes the result of {@link #TASK}: for each record that the server stores, the key that the client wrote. */
    public static List<ByteString> clientKeys(ByteString result) {
        List<ByteString> clientKeys = new ArrayList<>();
        int offset = 0;
        while (offset < result.size()) {
            int start = offset + Long.BYTES;
            offset = start + (int) Keys.toLong(result, offset);
            clientKeys.add(result.substring(start, offset));
        }
        return clientKeys;
    }
}
