// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the storage with a map, with so much data that LevelDB compacts tables and value files are collected. */
class CompactionModelTest {
    private static final String KEYSPACE = "data";
    private static final int KEYS = 1_500;
    private static final int HOT_KEYS = 12;
    private static final int LARGE_VALUE_BYTES = 30_000;

    /** Every commit is flushed, and about every third one fills LevelDB's write buffer. */
    private static final LevelDbStorage.Limits LIMITS =
            new LevelDbStorage.Limits(1 << 19, 1 << 16, LARGE_VALUE_BYTES, 1 << 20);

    private static final ByteString FILLER = ByteString.copyFrom(new byte[2 * LARGE_VALUE_BYTES]);

    @TempDir
    Path folder;

    private final NavigableMap<Long, Version> model = new TreeMap<>();
    private final Deque<OpenView> views = new ArrayDeque<>();
    private final Set<Integer> seenLevels = new TreeSet<>();
    private LevelDbStorage storage;
    private Random random;

    private record Version(long round, int bytes) {
        static Version of(ByteString value) {
            return new Version(Keys.toLong(value, 0), value.size());
        }

        ByteString toValue() {
            return Keys.ofLong(round).concat(FILLER.substring(Long.BYTES, bytes));
        }
    }

    private record OpenView(StorageView view, NavigableMap<Long, Version> model) {}

    @AfterEach
    void close() {
        storage.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void readsAndViewsAgreeWithAMap(TestEngine engine) throws Exception {
        run(List.of(engine), 1, 300);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4})
    @Tag("release")
    void theEnginesCanTakeTurns(long seed) throws Exception {
        run(List.of(TestEngine.values()), seed, 1_000);
    }

    private void run(List<TestEngine> engines, long seed, int rounds) throws Exception {
        random = new Random(seed);
        storage = engines.get(0).open(folder, LIMITS);
        for (int round = 0; round < rounds; round++) {
            if (round % 50 == 5) {
                views.add(new OpenView(storage.view(), new TreeMap<>(model)));
            }
            write(round);
            if (round % 5 == 0) {
                compareGets(storage, model, 1);
                views.forEach(open -> compareGets(open.view(), open.model(), 37));
            }
            if (round % 50 == 49) {
                compareScans(storage, model);
                views.forEach(open -> compareScans(open.view(), open.model()));
            }
            if (round % 150 == 149) {
                views.clear();
                storage.close();
                TestEngine.manifestOf(folder).tables().forEach(table -> seenLevels.add(table.level()));
                storage = engines.get((round / 150 + 1) % engines.size()).open(folder, LIMITS);
            }
        }
        compareGets(storage, model, 1);
        compareScans(storage, model);
        assertThat(seenLevels).as("levels with tables").hasSizeGreaterThan(1);
    }

    /** A few keys get many versions, and are then left alone, so that no later write repairs a stale value. */
    private void write(int round) {
        WriteBatch.Builder batch = WriteBatch.builder();
        for (long hot : new Random(round / 6).longs(HOT_KEYS, 0, KEYS).toArray()) {
            put(batch, hot, new Version(round, LARGE_VALUE_BYTES - 1));
        }
        for (long key : random.longs(3, 0, KEYS).toArray()) {
            put(batch, key, new Version(round, random.nextInt(Long.BYTES, FILLER.size())));
        }
        long deleted = random.nextInt(KEYS);
        batch.delete(KEYSPACE, Keys.ofLong(deleted));
        model.remove(deleted);
        if (random.nextInt(10) == 0) {
            long end = deleted + random.nextInt(30);
            batch.deleteRange(KEYSPACE, Keys.ofLong(deleted), Keys.ofLong(end));
            model.subMap(deleted, end).clear();
        }
        storage.write(Durability.DURABLE, batch.build());
        storage.commit();
    }

    private void put(WriteBatch.Builder batch, long key, Version version) {
        batch.put(KEYSPACE, Keys.ofLong(key), version.toValue());
        model.put(key, version);
    }

    private void compareGets(StorageReader reader, Map<Long, Version> expected, int step) {
        for (long key = random.nextInt(step); key < KEYS; key += step) {
            Version found =
                    reader.get(KEYSPACE, Keys.ofLong(key)).map(Version::of).orElse(null);
            assertThat(found).as("key %d", key).isEqualTo(expected.get(key));
        }
    }

    /** Two cursors take turns, because those of a view share an iterator. */
    private void compareScans(StorageReader reader, Map<Long, Version> expected) {
        ByteString middle = Keys.ofLong(random.nextInt(KEYS));
        Map<Long, Version> found = new TreeMap<>();
        try (Cursor lower = reader.scan(KEYSPACE, ByteString.EMPTY, middle);
                Cursor upper = reader.scan(KEYSPACE, middle, ByteString.EMPTY)) {
            while (lower.hasNext() || upper.hasNext()) {
                Cursor cursor = random.nextBoolean() ? lower : upper;
                if (cursor.hasNext()) {
                    StoredRecord record = cursor.next();
                    assertThat(found.put(Keys.toLong(record.key(), 0), Version.of(record.value())))
                            .isNull();
                }
            }
        }
        assertThat(found).isEqualTo(expected);
    }
}
