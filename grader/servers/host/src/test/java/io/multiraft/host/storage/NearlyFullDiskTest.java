// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk has a fixed size, and only this storage uses it. */
@ParameterizedClass
@EnumSource(TestEngine.class)
@Tag("ci")
class NearlyFullDiskTest {
    private static final int KEYS = 400;
    private static final int VALUE_BYTES = 100_000;

    @Parameter
    TestEngine engine;

    @TempDir
    Path folder;

    private final StoreModel model = new StoreModel(1);
    private long capacity = 1L << 40;

    private LevelDbStorage open() throws DataDirectoryException {
        return engine.open(folder, LevelDbStorage.Limits.DEFAULT, this::freeBytes, notice -> {});
    }

    private long freeBytes() {
        long free = capacity - TestFiles.bytesIn(folder);
        assertThat(free).as("free space").isNotNegative();
        return free;
    }

    private void leaveFree(long mebibytes) {
        capacity = TestFiles.bytesIn(folder) + (mebibytes << 20);
    }

    private void fill() throws DataDirectoryException {
        try (LevelDbStorage storage = open()) {
            model.fill(storage, KEYS, VALUE_BYTES);
            StoreModel.rest(storage);
        }
    }

    private void deleteAThird(LevelDbStorage storage) {
        LongStream.range(0, KEYS / 3).forEach(key -> model.delete(storage, 3 * key));
        storage.commit();
    }

    @Test
    void deletingKeysMakesRoomEvenIfNoFileFitsBesideTheReserve() throws Exception {
        fill();
        leaveFree(18);
        try (LevelDbStorage storage = open()) {
            deleteAThird(storage);
            StoreModel.rest(storage);
            model.assertIsIn(storage);
        }
        assertThat(freeBytes()).isGreaterThan(26 << 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0000000099.values", "000099.sst"})
    void leftoversAreRemovedBeforeTheFreeSpaceIsChecked(String name) throws Exception {
        try (LevelDbStorage storage = open()) {
            model.fill(storage, 10, VALUE_BYTES);
        }
        Path leftover = Files.write(folder.resolve("db").resolve(name), new byte[20 << 20]);
        leaveFree(0);
        try (LevelDbStorage storage = open()) {
            model.assertIsIn(storage);
        }
        assertThat(leftover).doesNotExist();
    }

    @Test
    void overwritesGoOnWithoutRoomForTheUsualGarbage() throws Exception {
        fill();
        leaveFree(45);
        try (LevelDbStorage storage = open()) {
            for (int i = 0; i < 2 * KEYS; i++) {
                model.put(storage, i * 7L % KEYS, VALUE_BYTES);
                if (i % 10 == 9) {
                    storage.commit();
                }
            }
            model.assertIsIn(storage);
        }
    }

    @Test
    void theTablesOfARunningCompactionAreNoShortage() throws Exception {
        try (LevelDbStorage storage = open()) {
            leaveFree(14);
            Files.write(folder.resolve("db/000099.sst"), new byte[6 << 20]);
            model.fill(storage, 10, 10);
            model.assertIsIn(storage);
        }
    }

    @Test
    void aFullDiskWithoutGarbageIsRefusedAndLosesNothing() throws Exception {
        try (LevelDbStorage storage = open()) {
            model.fill(storage, 10, VALUE_BYTES);
        }
        leaveFree(8);
        assertThatThrownBy(this::open).hasMessageContaining("the disk is full: 8 MiB are free");
        leaveFree(20);
        try (LevelDbStorage storage = open()) {
            model.assertIsIn(storage);
        }
    }
}
