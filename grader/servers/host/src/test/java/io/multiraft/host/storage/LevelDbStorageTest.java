// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static io.multiraft.host.storage.StoreModel.deletion;
import static io.multiraft.host.storage.StoreModel.keys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.raft.RaftOptions;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LevelDbStorageTest {
    private static final ByteString A = Keys.ofText("a");
    private static final ByteString B = Keys.ofText("b");

    @TempDir
    Path folder;

    private LevelDbStorage storage;

    @AfterEach
    void close() {
        if (storage != null) {
            storage.close();
        }
    }

    @Test
    void readsSeeUncommittedWrites() throws Exception {
        open();
        storage.write(Durability.RELAXED, WriteBatch.put("data", A, B));
        assertThat(storage.get("data", A)).contains(B);
        assertThat(storage.get("raft", A)).isEmpty();
        assertThat(keys(storage, "data")).containsExactly(A);
        assertThat(storage.uncommitted().hasDurableWrites()).isFalse();
        assertThat(storage.uncommitted().bytes()).isPositive();
    }

    @Test
    void onlyCommittedWritesSurviveARestart() throws Exception {
        open();
        storage.write(Durability.DURABLE, WriteBatch.put("data", A, A));
        assertThat(storage.uncommitted().hasDurableWrites()).isTrue();
        storage.commit();
        assertThat(storage.uncommitted()).isEqualTo(DurableStorage.Uncommitted.NONE);
        storage.write(Durability.DURABLE, WriteBatch.put("data", B, B));
        open();
        assertThat(keys(storage, "data")).containsExactly(A);
    }

    @Test
    void aValueThatEndsALogEntryIsLoggedOnceAndOutlivesTheEntry() throws Exception {
        ByteString filler = Keys.ofText("x".repeat(5_000));
        open();
        commit(WriteBatch.put("raft", A, B.concat(A).concat(filler)));
        storage.write(Durability.RELAXED, WriteBatch.put("data", A, A.concat(filler)));
        assertThat(storage.uncommitted().bytes()).isLessThan(100);
        commit(WriteBatch.builder()
                .put("data", B, B.concat(filler))
                .clear("raft")
                .build());
        open();
        assertThat(storage.get("data", A)).contains(A.concat(filler));
        assertThat(storage.get("data", B)).contains(B.concat(filler));
    }

    @Test
    void aViewIsASnapshotThatIncludesUncommittedWrites() throws Exception {
        open();
        commit(WriteBatch.put("data", A, A));
        storage.write(Durability.DURABLE, WriteBatch.put("data", B, A));
        try (StorageView view = storage.view()) {
            commit(WriteBatch.builder().put("data", A, B).clear("data").build());
            assertThat(view.get("data", A)).contains(A);
            assertThat(keys(view, "data")).containsExactly(A, B);
        }
        assertThat(keys(storage, "data")).isEmpty();
    }

    @Test
    void theMemoryOfAMemtableIsNotReusedWhileACursorOrAViewReadsIt() throws Exception {
        open(new LevelDbStorage.Limits(10_000, 1), Runnable::run);
        fill(0, 10);
        try (Cursor cursor = storage.scan("raft")) {
            storage.commit();
            storage.commit();
            assertThat(cursor).toIterable().hasSize(10);
        }
        fill(10, 20);
        storage.commit();
        try (StorageView view = storage.view()) {
            storage.commit();
            assertThat(keys(view, "raft")).hasSize(20);
        }
    }

    @Test
    void aDeletedRangeIsRemovedFromLevelDbByTheNextFlush() throws Exception {
        int entries = 20_000;
        open();
        storage.write(Durability.DURABLE, WriteBatch.put("raft", A, A));
        fill(0, entries);
        storage.commit();
        open(); // opening flushes all records to LevelDB
        storage.write(Durability.DURABLE, deletion("raft", 0, entries));
        assertThat(storage.uncommitted().bytes()).isLessThan(1_000);
        assertThat(keys(storage, "raft")).containsExactly(A);
        storage.commit();
        assertThat(keysInLevelDb()).containsExactly("2/a", "3/", "3/\0");
    }

    @Test
    void compactedEntriesAreNeverWrittenToLevelDbAndTheWriteAheadLogStaysSmall() throws Exception {
        open(new LevelDbStorage.Limits(10_000, 1 << 20), Runnable::run);
        for (long end = 1_000; end <= 20_000; end += 1_000) {
            fill(end - 1_000, end);
            storage.commit();
            commit(deletion("raft", 0, end - 1));
        }
        assertThat(keys(storage, "raft")).hasSize(1);
        storage.close();
        assertThat(TestFiles.bytesIn(folder.resolve("deep/down/db"))).isLessThan(20_000);
        assertThat(TestFiles.bytesIn(folder.resolve("deep/down/log"))).isEqualTo(20_000);
    }

    @Test
    void commitsWaitForAFlushOnlyIfTheMemtableIsTooLarge() throws Exception {
        Queue<Runnable> flushes = new ConcurrentLinkedQueue<>();
        open(new LevelDbStorage.Limits(100_000, 30_000), flushes::add);
        fill(0, 1_000);
        storage.commit();
        fill(1_000, 2_000);
        Thread commit = new Thread(storage::commit);
        commit.start();
        while (commit.isAlive() && commit.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        assertThat(commit.isAlive()).isTrue();
        flushes.remove().run();
        commit.join();
        assertThat(flushes).hasSize(1);
        assertThat(keys(storage, "raft")).hasSize(2_000);
    }

    @Test
    void aFailedFlushFailsTheNextCommitAndLosesNothing() throws Exception {
        Path database = folder.resolve("deep/down/db");
        open(new LevelDbStorage.Limits(10_000, 10_000), Runnable::run);
        Files.move(database, folder.resolve("aside"));
        fill(0, 1_000);
        storage.commit();
        assertThatThrownBy(storage::commit).isInstanceOf(StorageException.class);
        Files.move(folder.resolve("aside"), database);
        open();
        assertThat(keys(storage, "raft")).hasSize(1_000);
    }

    @Test
    void aCommitLargerThanASegmentGetsASegmentOfItsOwn() throws Exception {
        ByteString big = ByteString.copyFrom(new byte[3 * WriteAheadLog.SEGMENT_BYTES]);
        open();
        commit(WriteBatch.put("data", A, A));
        commit(WriteBatch.put("data", B, big));
        commit(WriteBatch.put("data", A, B));
        open();
        assertThat(storage.get("data", A)).contains(B);
        assertThat(storage.get("data", B)).contains(big);
    }

    @Test
    void deletedRecordsStayDeletedAfterLevelDbLosesABatch() throws Exception {
        open();
        fill(1, 2);
        storage.commit();
        open(); // LevelDB contains entry 1
        commit(deletion("raft", 1, 2));
        open(); // LevelDB contains no entries
        fill(2, 3);
        commit(deletion("raft", 1, 3));
        storage.close();
        LevelDbModelTest.loseLastBatch(folder.resolve("deep/down"));
        open();
        assertThat(keys(storage, "raft")).isEmpty();
    }

    @Test
    void aNewKeyspaceDoesNotInheritTheRecordsOfAClearedOne() throws Exception {
        open();
        storage.write(Durability.DURABLE, WriteBatch.put("first", A, A));
        fill(0, 10);
        storage.commit();
        open();
        WriteBatch.Builder batch = WriteBatch.builder();
        batch.deleteRange("raft", ByteString.EMPTY, Keys.ofLong(5));
        commit(batch.clear("raft").build());
        open();
        storage.write(Durability.DURABLE, WriteBatch.put("next", A, A));
        assertThat(keys(storage, "next")).containsExactly(A);
    }

    @Test
    void everyKeyspaceIsFollowedBySentinelRecordsUntilItIsDropped() throws Exception {
        open();
        storage.write(Durability.DURABLE, WriteBatch.put("first", A, A));
        storage.write(Durability.DURABLE, WriteBatch.put("second", A, A));
        commit(WriteBatch.put("third", A, A));
        assertThat(keysInLevelDb()).containsExactly("2/a", "3/", "3/\0", "4/a", "5/", "5/\0", "6/a", "7/", "7/\0");
        open();
        WriteBatch.Builder batch = WriteBatch.builder();
        commit(batch.clear("third").replace("first", "second").build());
        assertThat(keys(storage, "first")).containsExactly(A);
        assertThat(keysInLevelDb()).containsExactly("4/a", "5/", "5/\0");
    }

    /**
     * Flushes everything and returns the keys in LevelDB as {@code keyspaceNumber/key}, except those of the engine's
     * keyspace. Keys with an odd keyspace number belong to sentinel records.
     */
    private List<String> keysInLevelDb() throws Exception {
        open();
        storage.close();
        List<String> records = new ArrayList<>();
        Path database = folder.resolve("deep/down/db");
        try (LevelDb db = LevelDb.open(TestEngine.NATIVE.factory(), database, false, LevelDb.WRITE_BUFFER_BYTES);
                LevelDb.RangeIterator iterator =
                        db.iterate(new KeyRange(PhysicalKey.startOf(1), KeyRange.ALL.endExclusive()))) {
            for (Optional<RecordIterator.PhysicalRecord> record = iterator.next();
                    record.isPresent();
                    record = iterator.next()) {
                PhysicalKey key = record.get().key();
                records.add(key.keyspaceNumber() + "/" + key.logicalKey().toStringUtf8());
            }
        }
        return records;
    }

    @Test
    void deletedKeysCanBeWrittenAgain() throws Exception {
        open();
        fill(0, 1_000);
        storage.commit();
        storage.write(Durability.DURABLE, deletion("raft", 100, 2_000));
        fill(100, 150);
        storage.commit();
        open();
        assertThat(keys(storage, "raft")).hasSize(150);
        open();
        assertThat(keys(storage, "raft")).hasSize(150);
    }

    @Test
    void theCostOfReplacingAKeyspaceDoesNotDependOnItsSize() throws Exception {
        open();
        fill(0, 10_000);
        storage.write(Durability.RELAXED, WriteBatch.put("aside", A, B));
        storage.commit();
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder().replace("raft", "aside").build());
        assertThat(storage.uncommitted().bytes()).isLessThan(1_000);
        assertThat(keys(storage, "raft")).containsExactly(A);
        assertThat(keys(storage, "aside")).isEmpty();
        storage.commit();
        open();

        assertThat(keys(storage, "raft")).containsExactly(A);
    }

    @Test
    void openCursorsAndViewsFailCleanlyAfterTheStorageIsClosed() throws Exception {
        open();
        fill(0, 10);
        storage.commit();
        Cursor cursor = storage.scan("raft");
        StorageView view = storage.view();
        Cursor viewCursor = view.scan("raft");
        storage.close();
        storage.close();
        assertThatThrownBy(() -> cursor.forEachRemaining(each -> {})).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> viewCursor.forEachRemaining(each -> {})).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> view.get("raft", A)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> storage.get("raft", A)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> storage.get("none", A)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(storage::commit).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(storage::view).isInstanceOf(IllegalStateException.class);
        cursor.close();
        viewCursor.close();
        view.close();
    }

    @Test
    void closingTheStorageDuringAReadIsSafe() throws Exception {
        for (int round = 0; round < 20; round++) {
            open();
            fill(0, 100);
            storage.commit();
            Thread closer = new Thread(storage::close);
            assertThatThrownBy(() -> {
                        closer.start();
                        while (true) {
                            keys(storage, "raft");
                        }
                    })
                    .isInstanceOf(IllegalStateException.class);
            closer.join();
        }
    }

    private void open() throws DataDirectoryException {
        open(LevelDbStorage.Limits.DEFAULT, Runnable::run);
    }

    /** Closes the previous storage first, which loses its uncommitted writes. */
    private void open(LevelDbStorage.Limits limits, Executor flushExecutor) throws DataDirectoryException {
        close();
        Background background = new Background(flushExecutor, Runnable::run, Duration.ZERO);
        storage = TestEngine.NATIVE.open(folder.resolve("deep/down"), limits, background);
    }

    private void commit(WriteBatch batch) {
        storage.write(Durability.DURABLE, batch);
        storage.commit();
    }

    private void fill(long from, long to) {
        WriteBatch.Builder batch = WriteBatch.builder();
        for (long i = from; i < to; i++) {
            batch.put("raft", Keys.ofLong(i), A);
        }
        storage.write(Durability.DURABLE, batch.build());
    }

    @Test
    void aSlowFlushDelaysCommitsGraduallyAndByLessThanAnElectionTimeout() {
        LevelDbStorage.Limits limits = LevelDbStorage.Limits.DEFAULT;
        assertThat(Stream.of(14, 20, 28, 55).map(mebibytes -> limits.slowdownNanos(mebibytes << 20, 500_000)))
                .startsWith(0L)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(limits.slowdownNanos(55 << 20, 4 << 20))
                .isLessThan(RaftOptions.DEFAULT.electionTimeoutMin().toNanos());
    }
}
