// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbsentKeysTest {
    private static final ByteString KEY = Keys.ofText("key");
    private static final ByteString VALUE = Keys.ofText("value");
    private static final int FLUSH_BYTES = 4_000;

    /** Without value files, with which flushes would read, too. */
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(
            2 * FLUSH_BYTES, FLUSH_BYTES, /* largeValueBytes= */ Integer.MAX_VALUE, LevelDb.WRITE_BUFFER_BYTES);

    private final Multiset<String> calls = HashMultiset.create();
    private LevelDbStorage storage;

    @BeforeEach
    void open(@TempDir Path folder) throws DataDirectoryException {
        storage = TestEngine.openCounting(folder, LIMITS, calls);
        flush();
        calls.clear();
    }

    @AfterEach
    void close() {
        storage.close();
    }

    @Test
    void levelDbIsAskedOnlyOnceForEachAbsentKey() {
        for (int round = 0; round < 3; round++) {
            for (int key = 0; key < 1_000; key++) {
                assertThat(storage.get("data", Keys.ofLong(key))).isEmpty();
            }
            flush();
        }
        assertThat(calls.count("get")).isEqualTo(1_000);
    }

    @Test
    void aKeyIsFoundOnceItIsWritten() {
        assertThat(storage.get("data", KEY)).isEmpty();
        storage.write(Durability.RELAXED, WriteBatch.put("data", KEY, VALUE));
        for (int round = 0; round < 3; round++) {
            assertThat(storage.get("data", KEY)).contains(VALUE);
            flush();
        }
    }

    @Test
    void aKeyIsFoundOnceASnapshotBringsIt() {
        storage.write(Durability.RELAXED, WriteBatch.put("snapshot", KEY, VALUE));
        assertThat(storage.get("data", KEY)).isEmpty();
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder().replace("data", "snapshot").build());
        assertThat(storage.get("data", KEY)).contains(VALUE);
    }

    @Test
    void aFullCacheForgetsTheLeastRecentlyUsedKeys() {
        ByteString padding = ByteString.copyFrom(new byte[AbsentKeys.MAX_BYTES / 100]);
        for (int key = 0; key < 100; key++) {
            assertThat(storage.get("data", KEY)).isEmpty();
            assertThat(storage.get("data", Keys.ofLong(key).concat(padding))).isEmpty();
        }
        assertThat(storage.get("data", KEY)).isEmpty();
        assertThat(calls.count("get")).isEqualTo(101);
        assertThat(storage.get("data", Keys.ofLong(0).concat(padding))).isEmpty();
        assertThat(calls.count("get")).isEqualTo(102);
    }

    private void flush() {
        storage.write(
                Durability.DURABLE,
                WriteBatch.put("data", Keys.ofText("filler"), ByteString.copyFrom(new byte[FLUSH_BYTES])));
        storage.commit();
    }
}
