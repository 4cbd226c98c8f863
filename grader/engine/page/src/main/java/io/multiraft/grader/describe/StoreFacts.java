// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Labs 2 and 4: the values of the keys that clients have written. The student's own store finds and decodes them. */
final class StoreFacts {
    private static final String KEYSPACE = "copy";

    /** A store may put a prefix of up to this length before each key. */
    private static final int MAX_PREFIX_OF_STORE = 12;

    private final ShownState.OfStore server;
    private final RunNames names;
    private final List<ByteString> storedKeys = new ArrayList<>();
    private final MemoryStorage copy = new MemoryStorage(MemoryStorage.Image.EMPTY);

    StoreFacts(ShownState.OfStore server, List<StoredRecord> records, RunNames names) {
        this.server = server;
        this.names = names;
        for (StoredRecord record : records) {
            if (!TxnFacts.isLockOrRecord(record.key())) {
                storedKeys.add(record.key());
                copy.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, record.key(), record.value()));
            }
        }
    }

    /**
     * The value of a key.
     *
     * @param source the record from which a get has read it; empty if that is not known
     */
    record Value(ByteString bytes, Optional<StoredRecord> source) {

        /** If not, only the get of the code under test has said so, and it may be faulty. */
        boolean isStored() {
            return source.filter(stored -> stored.value().equals(bytes)).isPresent();
        }
    }

    Map<ByteString, Value> values(boolean hasBuckets) {
        Map<ByteString, Value> values = new LinkedHashMap<>();
        for (ByteString key : names.keys()) {
            (hasBuckets ? findInBucket(key) : get(ByteString.EMPTY, key)).ifPresent(value -> values.put(key, value));
        }
        return values;
    }

    /** The student chooses the prefix of a bucket, so each one is tried that precedes the key in a record. */
    private Optional<Value> findInBucket(ByteString key) {
        Set<ByteString> prefixes = new LinkedHashSet<>();
        for (ByteString stored : storedKeys) {
            prefixes.addAll(prefixesBefore(key, stored));
        }
        for (ByteString prefix : prefixes) {
            Optional<Value> value = get(prefix, key);
            if (value.isPresent() && names.couldBeValue(key, value.get().bytes())) {
                return value;
            }
        }
        return Optional.empty();
    }

    private List<ByteString> prefixesBefore(ByteString key, ByteString stored) {
        int end = stored.toString(StandardCharsets.ISO_8859_1).lastIndexOf(key.toString(StandardCharsets.ISO_8859_1));
        if (end < 0 || belongsToLongerKey(stored, key)) {
            return List.of();
        }
        List<ByteString> prefixes = new ArrayList<>();
        for (int ofStore = 0; ofStore <= Math.min(end, MAX_PREFIX_OF_STORE); ofStore++) {
            prefixes.add(stored.substring(0, end - ofStore));
        }
        return prefixes;
    }

    private boolean belongsToLongerKey(ByteString stored, ByteString key) {
        return names.keys().stream().anyMatch(other -> other.size() > key.size() && stored.endsWith(other));
    }

    /** A record that has nothing but what clients have written is the value, whatever the get makes of it. */
    private Optional<Value> get(ByteString prefix, ByteString key) {
        View view = new View(new PrefixedStorage(copy, KEYSPACE, prefix), new ArrayList<>());
        Optional<ByteString> returned = ServerFacts.callCodeUnderTest(
                        () -> server.get().apply(view, key))
                .flatMap(reply -> CommandText.parse(KvReply.parser(), reply))
                .filter(reply -> reply.getErrorValue() == 0)
                .map(KvReply::getValue);
        Optional<StoredRecord> source = Optional.of(view.found)
                .filter(found -> found.size() == 1)
                .map(found -> new StoredRecord(
                        prefix.concat(found.getFirst().key()), found.getFirst().value()));
        return source.map(StoredRecord::value)
                .filter(stored -> names.consistsOfWrites(key, stored))
                .or(() -> returned)
                .map(bytes -> new Value(bytes, source));
    }

    /** {@code found} collects the records that are read. */
    private record View(PrefixedStorage records, List<StoredRecord> found) implements StateReader {
        @Override
        public Optional<ByteString> get(ByteString key) {
            Optional<ByteString> value = records.get(key);
            value.map(bytes -> new StoredRecord(key, bytes))
                    .filter(stored -> !found.contains(stored))
                    .ifPresent(found::add);
            return value;
        }

        @Override
        public Cursor scan(ByteString from, ByteString to) {
            return records.scan(from, to);
        }

        @Override
        public Cursor sessions(long scope, ByteString from) {
            return MemoryStorage.Image.EMPTY.scan(KEYSPACE, from, ByteString.EMPTY);
        }
    }
}
