// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.testing.Programs;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process opens a directory whose data is much larger than its heap. */
@Tag("ci")
class SmallHeapTest {
    private static final int KEYS = 200;
    private static final int VALUE_BYTES = 500_000;
    private static final int HEAP_MEBIBYTES = 48;
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(1 << 19, 2 << 20);

    @TempDir
    Path folder;

    /** Opens the directory. */
    public static void main(String[] arguments) throws DataDirectoryException {
        TestEngine.JAVA.open(Path.of(arguments[0]), LIMITS).close();
    }

    private static ByteString value(int key) {
        return Keys.ofText(Character.toString('a' + key % 26).repeat(VALUE_BYTES))
                .concat(Keys.ofLong(key));
    }

    private static void putAll(LevelDbStorage storage, String keyspace) {
        for (int key = 0; key < KEYS; key++) {
            storage.write(Durability.DURABLE, WriteBatch.put(keyspace, Keys.ofLong(key), value(key)));
        }
    }

    @Test
    void aSingleCommitIsReplayedInPieces() throws Exception {
        try (LevelDbStorage storage = TestEngine.NATIVE.open(folder, new LevelDbStorage.Limits(1 << 20, 1 << 30))) {
            putAll(storage, "data");
            storage.write(Durability.DURABLE, WriteBatch.put("copy", Keys.ofLong(1), value(1))); // refers to its source
            storage.commit();
        }
        assertOpensWhole();
        try (LevelDbStorage storage = TestEngine.NATIVE.open(folder, LIMITS)) {
            assertThat(storage.get("copy", Keys.ofLong(1))).contains(value(1));
        }
    }

    @Test
    @Tag("release")
    void aMigrationReadsFewTablesAtATime() throws Exception {
        try (LevelDbStorage storage =
                TestEngine.NATIVE.open(folder, new LevelDbStorage.Limits(1 << 20, 1, Integer.MAX_VALUE, 32 << 20))) {
            putAll(storage, "data");
            storage.commit();
        }
        for (int round = 0; round < 2; round++) { // first a few large tables, then one for each value
            new FormatFile(7, "test 1", 7).write(folder);
            assertOpensWhole();
        }
    }

    private void assertOpensWhole() throws Exception {
        Programs.run(0, TestProcess.of(SmallHeapTest.class, HEAP_MEBIBYTES, folder));
        try (LevelDbStorage storage = TestEngine.NATIVE.open(folder, LIMITS)) {
            for (int key = 0; key < KEYS; key++) {
                assertThat(storage.get("data", Keys.ofLong(key))).contains(value(key));
            }
        }
    }
}
