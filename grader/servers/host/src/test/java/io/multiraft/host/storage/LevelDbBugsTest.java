// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.VersionEdit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Builds the situations in which the libraries return old values (ADR 40). */
class LevelDbBugsTest {
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(10_000, 1);
    private static final ByteString KEY = Keys.ofText("key");
    private static final ByteString DELETED = Keys.ofText("deleted");
    private static final ByteString OLD = Keys.ofText("old");
    private static final ByteString NEW = Keys.ofText("new");

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void noOldValueReturnsFromTheTablesOfAnEarlierRelease(TestEngine engine) throws Exception {
        commit(
                engine,
                WriteBatch.builder()
                        .put("data", KEY, OLD)
                        .put("data", DELETED, OLD)
                        .build());
        commit(
                engine,
                WriteBatch.builder()
                        .put("data", KEY, NEW)
                        .delete("data", DELETED)
                        .build());
        assertThat(readDirectly(engine)).contains(NEW);
        moveNewestTableDown();
        assertThat(readDirectly(engine)).as("the fault").contains(OLD);
        new FormatFile(7, "test 1", 7).write(folder);

        for (TestEngine each : List.of(engine, TestEngine.NATIVE, TestEngine.JAVA)) {
            try (LevelDbStorage storage = each.open(folder, LIMITS)) {
                assertThat(storage.get("data", KEY)).contains(NEW);
                assertThat(storage.get("data", DELETED)).isEmpty();
            }
        }
    }

    /** Does what a faulty compaction has done. */
    private void moveNewestTableDown() throws IOException {
        Manifest.Table table = Iterables.getLast(TestEngine.manifestOf(folder).tables());
        VersionEdit edit = new VersionEdit();
        edit.deleteFile(table.level(), table.number());
        edit.addFile(
                2,
                table.number(),
                table.bytes(),
                new InternalKey(table.smallestKey().toByteArray()),
                new InternalKey(table.largestKey().toByteArray()));
        Path manifest = TestEngine.manifestFile(folder);
        int end = LogFile.read(manifest).lastRecordEnd();
        try (FileChannel file = FileChannel.open(manifest, StandardOpenOption.WRITE)) {
            file.write(LogFile.encode(edit.encode().getBytes(), end), end);
        }
    }

    @Test
    void aLogThatTheManifestDoesNotKnowYetIsReplayedOnlyOnce() throws Exception {
        commit(TestEngine.JAVA, WriteBatch.put("data", KEY, OLD));
        Path log = Iterables.getLast(TestEngine.filesOf(folder, ".log"));
        Files.move(log, log.resolveSibling("000050.log")); // as after a kill during a long compaction
        Files.createFile(log);

        commit(TestEngine.JAVA, WriteBatch.put("data", KEY, NEW));

        assertThat(readDirectly(TestEngine.JAVA)).contains(NEW);
    }

    /** Each start turns the log into a table of level 0, and the fourth table causes a compaction. */
    @Test
    void aCompactionLeavesNoOlderTableOnLevel0() throws Exception {
        for (String keys : List.of("key z", "c key", "b c", "a c")) {
            Map<PhysicalKey, Optional<ByteString>> batch = new HashMap<>();
            for (String key : keys.split(" ", -1)) {
                batch.put(PhysicalKey.of(2, Keys.ofText(key)), Optional.of(keys.endsWith("z") ? OLD : NEW));
            }
            try (LevelDb db = openDirectly(TestEngine.JAVA)) {
                db.write(batch);
            }
        }
        try (DB db = TestEngine.JAVA
                .factory()
                .open(folder.resolve("db").toFile(), new Options().compressionType(CompressionType.NONE))) {
            db.suspendCompactions(); // waits for the running one
            db.resumeCompactions();
        }
        assertThat(readDirectly(TestEngine.JAVA)).contains(NEW);
    }

    private void commit(TestEngine engine, WriteBatch batch) throws DataDirectoryException {
        try (LevelDbStorage storage = engine.open(folder, LIMITS)) {
            storage.write(Durability.DURABLE, batch);
            storage.commit();
        }
    }

    private LevelDb openDirectly(TestEngine engine) throws IOException {
        return LevelDb.open(engine.factory(), folder.resolve("db"), true, LevelDb.WRITE_BUFFER_BYTES);
    }

    private Optional<ByteString> readDirectly(TestEngine engine) throws IOException {
        try (LevelDb db = openDirectly(engine)) {
            return db.get(PhysicalKey.of(2, KEY));
        }
    }
}
