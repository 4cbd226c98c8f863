// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The space of deleted records is freed without further writes, by both implementations of LevelDB. */
@ParameterizedClass
@EnumSource(TestEngine.class)
class SpaceReclaimerTest {
    private static final int RECORDS = 600;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[10_000]);
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(
            1 << 20, 1 << 20, /* largeValueBytes= */ Integer.MAX_VALUE, LevelDb.WRITE_BUFFER_BYTES);

    @Parameter
    TestEngine engine;

    @TempDir
    Path folder;

    private LevelDbStorage storage;

    @BeforeEach
    void fill() throws DataDirectoryException {
        storage = engine.open(folder, LIMITS, TestEngine.RECLAIMING);
        WriteBatch.Builder batch = WriteBatch.builder();
        LongStream.range(0, RECORDS).forEach(key -> batch.put("data", Keys.ofLong(key), VALUE));
        commit(batch);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void commit(WriteBatch.Builder batch) {
        storage.write(Durability.DURABLE, batch.build());
        storage.commit();
        storage.reclaimSpace();
    }

    private void assertOnlyTheseTakeSpace(LongPredicate isLeft) throws IOException {
        List<ByteString> left = LongStream.range(0, RECORDS)
                .filter(isLeft)
                .mapToObj(Keys::ofLong)
                .toList();
        assertThat(StoreModel.keys(storage, "data")).isEqualTo(left);
        long tableBytes = TestEngine.filesOf(folder, ".sst").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
        assertThat(tableBytes).isBetween((long) left.size() * VALUE.size(), (left.size() + 10L) * VALUE.size());
    }

    @Test
    void aDeletedRangeIsFreed() throws IOException {
        commit(WriteBatch.builder().deleteRange("data", Keys.ofLong(100), Keys.ofLong(300)));

        assertOnlyTheseTakeSpace(key -> key < 100 || key >= 300);
    }

    @Test
    void scatteredKeysAreFreed() throws IOException {
        WriteBatch.Builder batch = WriteBatch.builder();
        LongStream.range(0, RECORDS / 2).forEach(key -> batch.delete("data", Keys.ofLong(2 * key)));
        commit(batch);

        assertOnlyTheseTakeSpace(key -> key % 2 == 1);
    }

    @Test
    void aReplacedKeyspaceIsFreedWhenNoViewNeedsIt() throws IOException {
        try (StorageView view = storage.view()) {
            commit(WriteBatch.builder().put("incoming", Keys.ofLong(7), VALUE).replace("data", "incoming"));
            assertThat(StoreModel.keys(view, "data")).hasSize(RECORDS);
        }
        storage.reclaimSpace();

        assertOnlyTheseTakeSpace(key -> key == 7);
    }

    @Test
    void whatAnEarlierRunHasLeftIsFreedAfterTheStart() throws Exception {
        var _ = storage.view();
        commit(WriteBatch.builder().deleteRange("data", Keys.ofLong(1), ByteString.EMPTY));
        storage.close();
        storage = engine.open(folder, LIMITS, TestEngine.RECLAIMING);

        assertOnlyTheseTakeSpace(key -> key == 0);
    }

    /** Some versions of LevelDB bring back old values in a manual compaction, or remove tables that a cursor needs. */
    @Test
    @Tag("release")
    void readsDuringCompactionsSeeTheLatestValues() throws Exception {
        commit(WriteBatch.builder().clear("data"));
        storage.close();
        storage = engine.open(folder, LIMITS, Background.THREADS);
        Random random = new Random(1);
        NavigableMap<Long, Long> model = new TreeMap<>();
        for (long round = 0; round < 400; round++) {
            long from = random.nextInt(4_000);
            long to = from + random.nextInt(200);
            WriteBatch.Builder batch = WriteBatch.builder().deleteRange("data", Keys.ofLong(from), Keys.ofLong(to));
            model.subMap(from, to).clear();
            long first = random.nextInt(3_500);
            for (long key : random.longs(80, first, first + 500).toArray()) {
                batch.put("data", Keys.ofLong(key), Keys.ofLong(round).concat(VALUE));
                model.put(key, round);
            }
            commit(batch);

            Map<Long, Long> stored = new TreeMap<>();
            try (Cursor records = storage.scan("data")) {
                records.forEachRemaining(each -> stored.put(Keys.toLong(each.key(), 0), Keys.toLong(each.value(), 0)));
            }
            assertThat(stored).isEqualTo(model);
            for (long key : random.longs(100, 0, 4_000).toArray()) {
                assertThat(storage.get("data", Keys.ofLong(key)).map(value -> Keys.toLong(value, 0)))
                        .isEqualTo(Optional.ofNullable(model.get(key)));
            }
        }
    }
}
