// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.fusesource.leveldbjni.JniDBFactory;

/** Compares {@link LevelDbStorage} with the in-memory engine after random operations. */
class LevelDbModelTest {
    private static final List<String> KEYSPACES = List.of("x", "y", "z");

    /** So small that a few commits cause a flush to LevelDB, and that longer runs of puts get value files. */
    private static final LevelDbStorage.Limits LIMITS =
            new LevelDbStorage.Limits(6_000, 1 << 20, Long.BYTES, LevelDb.WRITE_BUFFER_BYTES);

    /** A random operation. */
    private interface Step {
        void applyTo(EnginePair engines) throws Exception;
    }

    @Property(tries = 100, seed = "20261125")
    void itBehavesLikeTheInMemoryEngine(@ForAll("steps") List<Step> steps) throws Exception {
        Path folder = Files.createTempDirectory("leveldb");
        try (EnginePair engines = new EnginePair(folder)) {
            for (Step step : steps) {
                step.applyTo(engines);
                engines.compare();
            }
        } finally {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** The tested storage and its model, with a view of each that was taken at the same time. */
    private static final class EnginePair implements AutoCloseable {
        private final Path folder;
        private final Queue<Runnable> pendingFlushes = new ArrayDeque<>();
        private LevelDbStorage tested;
        private boolean isNative = true;
        private MemoryStorage model = new MemoryStorage(MemoryStorage.Image.EMPTY);
        private MemoryStorage.Image committed = model.image();
        private Optional<StorageView> testedView = Optional.empty();
        private Optional<StorageView> modelView = Optional.empty();

        EnginePair(Path folder) throws DataDirectoryException {
            this.folder = folder;
            open();
        }

        private void open() throws DataDirectoryException {
            tested = LevelDbStorage.open(
                    folder,
                    TestEngine.SELF,
                    warning -> {},
                    isNative ? JniDBFactory.factory : LevelDb.pureJavaFactory(),
                    LIMITS,
                    new Background(pendingFlushes::add, Runnable::run, Duration.ZERO));
        }

        void finishFlush() {
            while (!pendingFlushes.isEmpty()) {
                pendingFlushes.remove().run();
            }
        }

        /** Restarts as if the process had crashed before it wrote the last {@code lostBatches} batches of a flush. */
        void restartDuringFlush(int lostBatches) throws IOException, DataDirectoryException {
            Map<Path, byte[]> segments = new HashMap<>();
            for (Path file : TestFiles.filesIn(folder.resolve("log"), ".log")) {
                segments.put(file, Files.readAllBytes(file));
            }
            for (Path file : TestEngine.filesOf(folder, ValueFile.SUFFIX)) {
                segments.put(file, Files.readAllBytes(file)); // removed only after the last batch, like a segment
            }
            int earlierBatches = batchCount();
            finishFlush();
            crash();
            for (int i = 0; i < lostBatches && batchCount() > earlierBatches; i++) {
                loseLastBatch(folder);
            }
            for (Map.Entry<Path, byte[]> segment : segments.entrySet()) {
                Files.write(segment.getKey(), segment.getValue());
            }
            open();
        }

        private int batchCount() throws IOException {
            return LogFile.read(newestLog(folder)).records().size();
        }

        void write(WriteBatch batch) {
            Cursor openedBefore = tested.scan("x");
            List<StoredRecord> before = records(model.scan("x"));
            tested.write(Durability.RELAXED, batch);
            model.write(Durability.RELAXED, batch);
            assertThat(records(openedBefore)).isEqualTo(before);
        }

        void commit() {
            tested.commit();
            committed = model.image();
        }

        /** Restarts with the other implementation of LevelDB, as both must be able to read the same files. */
        void restart() throws DataDirectoryException {
            crash();
            isNative = !isNative;
            open();
        }

        /** Restarts after LevelDB has lost its last batch. */
        void restartWithoutLastBatch() throws IOException, DataDirectoryException {
            crash();
            loseLastBatch(folder);
            open();
        }

        private void crash() {
            pendingFlushes.clear();
            testedView = Optional.empty();
            modelView = Optional.empty();
            tested.close();
            model = new MemoryStorage(committed);
        }

        void takeView() {
            testedView.ifPresent(StorageView::close);
            testedView = Optional.of(tested.view());
            modelView = Optional.of(model.view());
        }

        void compare() {
            compare(tested, model);
            testedView.ifPresent(view -> compare(view, modelView.orElseThrow()));
        }

        private static void compare(StorageReader tested, StorageReader model) {
            for (String keyspace : KEYSPACES) {
                List<StoredRecord> expected = records(model.scan(keyspace));
                assertThat(records(tested.scan(keyspace))).isEqualTo(expected);
                ByteString from = Keys.ofLong(70);
                ByteString to = Keys.ofLong(140);
                assertThat(records(tested.scan(keyspace, from, to))).isEqualTo(records(model.scan(keyspace, from, to)));
                for (long key = 0; key < 200; key += 9) {
                    assertThat(tested.get(keyspace, Keys.ofLong(key))).isEqualTo(model.get(keyspace, Keys.ofLong(key)));
                }
            }
        }

        @Override
        public void close() {
            tested.close();
        }
    }

    /** Removes the last batch from LevelDB's newest log. */
    static void loseLastBatch(Path folder) throws IOException {
        Path log = newestLog(folder);
        byte[] content = Files.readAllBytes(log);
        int end = LogFile.read(content).lastRecordEnd();
        byte[] torn = Arrays.copyOf(content, Math.max(0, end - 1));
        Files.write(log, Arrays.copyOf(content, LogFile.read(torn).lastRecordEnd()));
    }

    private static Path newestLog(Path folder) throws IOException {
        return TestEngine.filesOf(folder, ".log").getLast();
    }

    private static List<StoredRecord> records(Cursor cursor) {
        try (cursor) {
            return Streams.stream(cursor).toList();
        }
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Step> write = batch().map(batch -> engines -> engines.write(batch));
        Arbitrary<Step> commit = Arbitraries.just(EnginePair::commit);
        Arbitrary<Step> flush = Arbitraries.just(EnginePair::finishFlush);
        Arbitrary<Step> partialFlush =
                Arbitraries.integers().between(2, 30).map(batches -> engines -> engines.restartDuringFlush(batches));
        Arbitrary<Step> restart = Arbitraries.just(EnginePair::restart);
        Arbitrary<Step> view = Arbitraries.just(EnginePair::takeView);
        Arbitrary<Step> loss = Arbitraries.just(EnginePair::restartWithoutLastBatch);
        return Arbitraries.oneOf(
                        write,
                        write,
                        write,
                        write,
                        commit,
                        commit,
                        flush,
                        flush,
                        view,
                        Arbitraries.oneOf(restart, loss, partialFlush))
                .list()
                .ofMinSize(20)
                .ofMaxSize(60);
    }

    private static Arbitrary<WriteBatch> batch() {
        Arbitrary<String> keyspace = Arbitraries.of(KEYSPACES);
        Arbitrary<Long> key = Arbitraries.longs().between(0, 199);
        Arbitrary<WriteBatch.Operation> put = Combinators.combine(keyspace, key, Arbitraries.longs())
                .as((name, each, value) -> new WriteBatch.Put(name, Keys.ofLong(each), Keys.ofLong(value)));
        Arbitrary<WriteBatch.Operation> delete =
                Combinators.combine(keyspace, key).as((name, each) -> new WriteBatch.Delete(name, Keys.ofLong(each)));
        Arbitrary<WriteBatch.Operation> deleteRange = Combinators.combine(keyspace, key, key)
                .as((name, from, to) -> new WriteBatch.DeleteRange(name, Keys.ofLong(from), Keys.ofLong(to)));
        Arbitrary<WriteBatch.Operation> deleteSuffix = Combinators.combine(keyspace, key)
                .as((name, from) -> new WriteBatch.DeleteRange(name, Keys.ofLong(from), ByteString.EMPTY));
        Arbitrary<WriteBatch.Operation> deletePrefix = Combinators.combine(keyspace, key)
                .as((name, to) -> new WriteBatch.DeleteRange(name, ByteString.EMPTY, Keys.ofLong(to)));
        Arbitrary<WriteBatch.Operation> clearKeyspace =
                keyspace.map(name -> new WriteBatch.DeleteRange(name, ByteString.EMPTY, ByteString.EMPTY));
        Arbitrary<WriteBatch.Operation> replace =
                Combinators.combine(keyspace, keyspace).as(WriteBatch.Replace::new);
        Arbitrary<List<WriteBatch.Operation>> shortBatch = Arbitraries.frequencyOf(
                        net.jqwik.api.Tuple.of(6, put),
                        net.jqwik.api.Tuple.of(2, delete),
                        net.jqwik.api.Tuple.of(3, deleteRange),
                        net.jqwik.api.Tuple.of(1, deleteSuffix),
                        net.jqwik.api.Tuple.of(1, deletePrefix),
                        net.jqwik.api.Tuple.of(1, clearKeyspace),
                        net.jqwik.api.Tuple.of(1, replace))
                .list()
                .ofMaxSize(6);
        // So many records that a flush needs several batches.
        Arbitrary<List<WriteBatch.Operation>> consecutivePuts = Combinators.combine(keyspace, key)
                .as((name, from) -> Stream.iterate(from, each -> each + 1)
                        .limit(90)
                        .<WriteBatch.Operation>map(
                                each -> new WriteBatch.Put(name, Keys.ofLong(each % 200), Keys.ofLong(each)))
                        .toList());
        return Arbitraries.oneOf(shortBatch, shortBatch, consecutivePuts).map(WriteBatch::new);
    }
}
