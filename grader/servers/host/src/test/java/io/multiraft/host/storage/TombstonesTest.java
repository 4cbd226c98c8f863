// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleted records do not slow down scans, even if they take too little space to be worth a compaction. */
class TombstonesTest {
    private static final int KEYS = 2 * SpaceReclaimer.MIN_TOMBSTONES;
    private static final ByteString VALUE = Keys.ofText("v");

    /** Every commit is flushed. */
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(1 << 20, 1);

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void manySmallRecordsAreCompactedWhenTheyAreDeleted(TestEngine engine) throws Exception {
        try (LevelDbStorage storage = openReclaiming(engine)) {
            writeAndDelete(storage);
        }

        assertThat(storedTombstones()).isLessThan(10);
    }

    @ParameterizedTest
    @CsvSource({"NATIVE, false", "NATIVE, true", "JAVA, false", "JAVA, true"})
    void theTombstonesOfAnEarlierRunAreCompactedAfterTheStart(TestEngine engine, boolean areInTables) throws Exception {
        try (LevelDbStorage storage = engine.open(folder, LIMITS)) {
            writeAndDelete(storage);
        }
        if (areInTables) {
            engine.open(folder, LIMITS).close();
        }
        assertThat(storedTombstones()).isBetween(KEYS * 9L / 10, KEYS * 11L / 10);

        openReclaiming(engine).close();

        assertThat(storedTombstones()).isLessThan(10);
    }

    @Test
    void scansOfAdjacentEmptyRangesPassTheTombstonesOnceAndSeeLaterWrites() throws Exception {
        Multiset<String> calls = HashMultiset.create();
        try (LevelDbStorage storage = TestEngine.openCounting(folder, LIMITS, calls)) {
            writeAndDelete(storage);
            calls.clear();
            assertThat(countRangesWithRecords(storage)).isZero();
            assertThat(calls.count("seek")).isEqualTo(1);

            for (int written = 1; written <= 3; written++) {
                commit(storage, WriteBatch.builder().put("data", Keys.ofLong(1_000L * written), VALUE));
                assertThat(countRangesWithRecords(storage)).isEqualTo(written);
            }
        }
    }

    @Test
    void aCursorReadsOnlyTheLargeValuesThatItReturns() throws Exception {
        try (LevelDbStorage storage = TestEngine.JAVA.open(folder, LIMITS)) {
            ByteString large = ByteString.copyFrom(new byte[100_000]);
            commit(
                    storage,
                    WriteBatch.builder().put("data", Keys.ofLong(1), large).put("data", Keys.ofLong(3), large));
            commit(storage, WriteBatch.builder().put("data", Keys.ofLong(2), VALUE));
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder().delete("data", Keys.ofLong(1)).build());
            Files.delete(TestEngine.filesOf(folder, ValueFile.SUFFIX).get(0));

            try (Cursor records = storage.scan("data")) {
                assertThat(records.next().value()).isEqualTo(VALUE);
                assertThatThrownBy(records::next).isInstanceOf(StorageException.class);
            }
        }
    }

    private static int countRangesWithRecords(LevelDbStorage storage) {
        int count = 0;
        for (long first = 0; first < KEYS; first += 100) {
            try (Cursor records = storage.scan("data", Keys.ofLong(first), Keys.ofLong(first + 100))) {
                count += records.hasNext() ? 1 : 0;
            }
        }
        return count;
    }

    private LevelDbStorage openReclaiming(TestEngine engine) throws DataDirectoryException {
        return engine.open(folder, LIMITS, () -> 1L << 40, notice -> {});
    }

    private static void writeAndDelete(LevelDbStorage storage) {
        WriteBatch.Builder puts = WriteBatch.builder();
        WriteBatch.Builder deletes = WriteBatch.builder();
        for (long key = 0; key < KEYS; key++) {
            puts.put("data", Keys.ofLong(key), VALUE);
            deletes.delete("data", Keys.ofLong(key));
        }
        commit(storage, puts);
        commit(storage, deletes);
    }

    private static void commit(LevelDbStorage storage, WriteBatch.Builder batch) {
        storage.write(Durability.DURABLE, batch.build());
        storage.commit();
    }

    private long storedTombstones() throws Exception {
        try (DataDirectory directory = DataDirectory.open(folder, TestEngine.SELF)) {
            return LevelDbFileChecker.check(directory, /* trustsManifest= */ true)
                    .tombstones();
        }
    }
}
