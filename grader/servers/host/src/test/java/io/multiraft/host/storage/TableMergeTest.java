// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Migrates a store with many tables, overwritten values and tombstones. */
@ParameterizedClass
@EnumSource(TestEngine.class)
class TableMergeTest {
    private static final int KEYS = 300;
    private static final LevelDbStorage.Limits LIMITS =
            new LevelDbStorage.Limits(64 << 10, 1, Integer.MAX_VALUE, 4 << 20);

    @Parameter
    TestEngine engine;

    @TempDir
    Path folder;

    @TempDir
    Path copies;

    private final StoreModel model = new StoreModel(1);
    private final List<String> notices = new ArrayList<>();

    @BeforeEach
    void writeFormat7() throws Exception {
        try (LevelDbStorage storage = engine.open(folder, LIMITS)) {
            model.fill(storage, KEYS, 5_000);
        }
        try (LevelDbStorage storage = engine.open(folder, LIMITS)) { // turns all values into a single table
            LongStream.range(0, 20).forEach(key -> model.delete(storage, 2 * key));
            LongStream.range(40, 80).forEach(key -> model.put(storage, key, 2_500));
            storage.commit();
        }
        markAsFormat7();
    }

    private void markAsFormat7() throws IOException {
        new FormatFile(7, "test 1", 7).write(folder);
    }

    private void assertWhole(Path directory, LongSupplier freeBytes) throws DataDirectoryException {
        try (LevelDbStorage storage = engine.open(directory, LIMITS, freeBytes, notices::add)) {
            model.assertIsIn(storage);
        }
    }

    /** The free space is checked before each new table. */
    @Test
    @Tag("ci")
    void aKilledMergeIsMarkedAndLosesNothing() throws Exception {
        List<Path> killed = new ArrayList<>();
        AtomicInteger checks = new AtomicInteger();
        assertWhole(folder, () -> {
            if (checks.incrementAndGet() % 7 == 3 && checks.get() < 40) {
                killed.add(TestFiles.copy(folder, copies.resolve("killed-" + checks)));
            }
            return Long.MAX_VALUE;
        });
        assertThat(killed).hasSize(6);
        for (Path copy : killed) {
            assertThat(Files.readAllLines(copy.resolve("FORMAT"))).contains("version 8", "migrating from 7");
            assertWhole(copy, () -> Long.MAX_VALUE);
        }
    }

    @Test
    void aFailureIsReportedAndTheNextStartCompletesTheMerge() throws Exception {
        AtomicInteger checks = new AtomicInteger();
        assertThatThrownBy(() -> assertWhole(folder, () -> checks.incrementAndGet() < 20 ? Long.MAX_VALUE : 0))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("cannot be migrated: the disk is full");
        assertThat(Files.readAllLines(folder.resolve("FORMAT"))).contains("version 8", "migrating from 7");
        assertWhole(folder, () -> Long.MAX_VALUE);
    }

    @Test
    @Tag("ci")
    void manyTablesNeedLittleRoomAndShowTheirProgress() throws Exception {
        assertWhole(folder, () -> Long.MAX_VALUE); // splits the large table
        markAsFormat7();
        notices.clear();
        long before = TestFiles.bytesIn(folder);
        assertWhole(folder, () -> {
            assertThat(TestFiles.bytesIn(folder)).isLessThan(before + before / 4);
            return Long.MAX_VALUE;
        });
        assertThat(notices).hasSize(11).startsWith("migrating " + folder + ": 0 % of 1 MiB");
    }
}
