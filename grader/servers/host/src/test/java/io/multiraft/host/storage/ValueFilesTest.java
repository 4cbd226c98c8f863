// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValueFilesTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 3_000;
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(20_000, 20_000);

    @TempDir
    Path folder;

    private LevelDbStorage storage;

    @BeforeEach
    void fill() throws DataDirectoryException {
        storage = TestEngine.NATIVE.open(folder, LIMITS);
        put(LongStream.range(0, KEYS), 0);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void reopen() throws DataDirectoryException {
        storage.close();
        storage = TestEngine.NATIVE.open(folder, LIMITS);
    }

    private static ByteString value(long key, long version) {
        return Keys.ofText(Strings.padEnd(key + "/" + version, VALUE_BYTES, '.'));
    }

    private void put(LongStream keys, long version) {
        keys.forEach(key ->
                storage.write(Durability.DURABLE, WriteBatch.put("data", Keys.ofLong(key), value(key, version))));
        storage.commit();
    }

    private static void assertHasVersion(StorageReader reader, long version) {
        for (long key = 0; key < KEYS; key++) {
            assertThat(reader.get("data", Keys.ofLong(key))).contains(value(key, version));
        }
    }

    private long storedValues() throws IOException {
        return TestEngine.filesOf(folder, ValueFile.SUFFIX).stream()
                .mapToLong(file -> file.toFile().length() / VALUE_BYTES)
                .sum();
    }

    private void rest() {
        for (int i = 0; i < 10; i++) {
            storage.reclaimSpace();
        }
    }

    @Test
    void overwritesTakeAboutTwiceTheSpaceAndAViewKeepsOnlyItsOwnFiles() throws Exception {
        reopen();
        Random random = new Random(1);
        try (StorageView view = storage.view()) {
            for (int version = 1; version < 80; version++) {
                put(random.longs(15, 0, KEYS), version);
                // the files of the view, twice the live values, and the files of the latest flush
                assertThat(storedValues()).isLessThanOrEqualTo(KEYS + 2 * KEYS + KEYS / 2);
            }
            assertHasVersion(view, 0);
        }
        rest();
        assertThat(storedValues()).isBetween((long) KEYS, KEYS * 4L / 3);
    }

    @Test
    void deletedValuesAndThoseThatBecomeSmallAreFreedWithoutFurtherWrites() throws Exception {
        WriteBatch.Builder batch = WriteBatch.builder().deleteRange("data", Keys.ofLong(50), ByteString.EMPTY);
        LongStream.range(1, 50).forEach(key -> batch.put("data", Keys.ofLong(key), ByteString.EMPTY));
        storage.write(Durability.DURABLE, batch.build());
        storage.commit();
        rest();

        assertThat(storedValues()).isOne();
        assertThat(storage.get("data", Keys.ofLong(0))).contains(value(0, 0));
    }

    @Test
    void aCopyOfHardLinksAndItsOriginalLeaveEachOtherWhole(@TempDir Path copy) throws Exception {
        storage.close();
        TestFiles.link(folder, copy);
        reopen();
        for (int version = 1; version <= 6; version++) {
            put(LongStream.range(0, KEYS), version);
        }
        storage.close();
        try (LevelDbStorage copied = TestEngine.NATIVE.open(copy, LIMITS)) {
            assertHasVersion(copied, 0);
        }
        reopen();
        assertHasVersion(storage, 6);
    }

    @Test
    void aCopyOfHardLinksDoesNotShareTheNextSegmentOfTheLog(@TempDir Path copy) throws Exception {
        storage.close();
        TestFiles.link(folder, copy);
        reopen();
        put(LongStream.of(0), 1);
        storage.close();
        TestEngine.NATIVE.open(copy, LIMITS).close();
        reopen();
        assertThat(storage.get("data", Keys.ofLong(0))).contains(value(0, 1));
    }

    @Test
    void aRangeIsDeletedAgainIfItWasWrittenAfterItsLastDeletion() throws Exception {
        WriteBatch deletion = StoreModel.deletion("data", 0, 50);
        storage.write(Durability.DURABLE, deletion);
        put(LongStream.range(20, 40), 1);
        storage.write(Durability.DURABLE, deletion);
        put(LongStream.range(60, 80), 1);
        reopen();
        assertThat(storage.get("data", Keys.ofLong(30))).isEmpty();
    }

    @Test
    void aValueThatLooksLikeAPointerIsReturnedAsItWasWritten() throws Exception {
        ByteString value = new ValuePointer(1, 0, VALUE_BYTES, 0).encode();
        storage.write(Durability.DURABLE, WriteBatch.put("other", value, value));
        storage.commit();
        reopen();
        reopen();
        assertThat(storage.get("other", value)).contains(value);
    }

    @Test
    void aFileThatACrashHasLeftIsRemoved() throws Exception {
        Path incomplete = Files.writeString(new ValueFile(folder.resolve("db"), 77).path(), "incomp");
        reopen();
        assertThat(incomplete).doesNotExist();
        assertThat(storedValues()).isEqualTo(KEYS);
    }

    @Test
    void aDamagedOrMissingFileIsNoticed() throws Exception {
        reopen();
        Path file = TestEngine.filesOf(folder, ValueFile.SUFFIX).get(0);
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, new byte[intact.length]);
        assertThatThrownBy(() -> storage.get("data", Keys.ofLong(0))).isInstanceOf(StorageException.class);
        for (int fromEnd : List.of(1, 8, 12, 20, 30, 100, 5_000)) {
            byte[] damaged = intact.clone();
            damaged[damaged.length - fromEnd] ^= (byte) 0x80;
            Files.write(file, damaged);
            assertThatThrownBy(this::reopen).hasMessageEndingWith(".values has an invalid size or checksum");
        }
        Files.delete(file);
        assertThatThrownBy(this::reopen).hasMessageEndingWith(".values is missing");
    }
}
