// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WrittenRecordsTest {
    private final TrackedKeys keys = new TrackedKeys(10);
    private final WrittenRecords records = new WrittenRecords(keys);
    private final Map<ByteString, ByteString> state = new HashMap<>();

    private record MapReader(Map<ByteString, ByteString> content) implements StateReader {
        @Override
        public Optional<ByteString> get(ByteString key) {
            throw new AssertionError("a server must not learn the keys that other servers have written");
        }

        @Override
        public Cursor scan(ByteString from, ByteString to) {
            MemoryStorage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);
            content.forEach((key, value) -> storage.write(Durability.RELAXED, WriteBatch.put("data", key, value)));
            return storage.scan("data", from, to);
        }

        @Override
        public Cursor sessions(long scope, ByteString from) {
            throw new UnsupportedOperationException();
        }
    }

    private void write(String clientKey, String stateKey, String value) {
        state.put(copyFromUtf8(stateKey), copyFromUtf8(value));
        records.add(copyFromUtf8(clientKey), copyFromUtf8(stateKey), copyFromUtf8(value));
    }

    private List<String> storedKeys() {
        return WrittenRecords.clientKeys(records.findIn(new MapReader(state))).stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }

    @Test
    void anEncodedRecordIsFoundUntilItIsDeletedOrOverwritten() {
        write("a", "1", "encoded");
        write("", "2", "also encoded");
        assertThat(storedKeys()).containsExactly("a", "");

        state.remove(copyFromUtf8("1"));
        state.put(copyFromUtf8("2"), copyFromUtf8("tombstone"));
        assertThat(storedKeys()).isEmpty();
    }

    @Test
    void aRecordThatSeveralBucketsShareIsIgnored() {
        assertThat(keys.bucketOf(copyFromUtf8("a"))).isNotEqualTo(keys.bucketOf(copyFromUtf8("b")));
        write("a", "counter", "1");
        write("b", "counter", "2");

        assertThat(storedKeys()).isEmpty();
    }
}
