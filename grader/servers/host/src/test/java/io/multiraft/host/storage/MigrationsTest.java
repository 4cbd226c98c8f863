// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import io.multiraft.host.rpc.Identity;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The storage of the release ebe42e8 has written {@code format-3.zip}. It stored log entries 1 to 1001, compacted those
 * up to 300, replaced those from 501 on by a single one, and dropped a keyspace. It was killed before it had removed
 * the deleted keys, so that only range tombstones hide them: some in LevelDB, one in the write-ahead log.
 */
class MigrationsTest {
    private static final NodeIdentity SELF = new NodeIdentity("shard", "1-1");

    @TempDir
    Path parent;

    private Path folder;
    private final List<String> notices = new ArrayList<>();
    private final List<Path> killed = new ArrayList<>();

    @BeforeEach
    void unpack() throws Exception {
        folder = parent.resolve("data");
        Path archive = Path.of(MigrationsTest.class.getResource("/format-3.zip").toURI());
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
            TestFiles.copy(zip.getPath("/"), folder);
        }
    }

    @Test
    void theStepsLeadFromTheFirstReleaseToTheCurrentFormat() {
        int format = 3;
        for (Migrations.Step step : Migrations.STEPS) {
            assertThat(step.from()).isEqualTo(format).isLessThan(step.to());
            format = step.to();
        }
        assertThat(format).isEqualTo(Migrations.CURRENT_FORMAT);
    }

    @Test
    void aDirectoryIsMigratedOnceWithOneLine() throws Exception {
        assertWhole(folder);
        assertWhole(folder);
        assertThat(notices)
                .singleElement()
                .asString()
                .startsWith("migrated " + folder + " from format 3 to format " + Migrations.CURRENT_FORMAT);
    }

    @Test
    void aKillAtAnyStepOfTheMigrationLosesNothing() throws Exception {
        Executor killedAround = task -> {
            kill();
            task.run();
            kill();
        };
        List<Migrations.Step> steps = Migrations.STEPS.stream()
                .map(step -> new Migrations.Step(step.from(), step.to(), (directory, storage) -> {
                    kill();
                    step.change().apply(directory, storage);
                    kill();
                    storage.commit();
                    kill();
                    Files.writeString(folder.resolve(FormatFile.TEMPORARY_NAME), "multi-raft da");
                    kill();
                }))
                .toList();
        LevelDbStorage.open(
                        DataDirectory.open(folder, SELF),
                        steps,
                        notice -> kill(),
                        LevelDb.chooseFactory(notices::add),
                        LevelDbStorage.Limits.DEFAULT,
                        new Background(killedAround, killedAround, Duration.ZERO))
                .close();

        assertThat(killed).hasSizeGreaterThan(4 * steps.size() + 4);
        for (Path copy : killed) {
            assertThat(Files.readAllLines(copy.resolve("FORMAT")))
                    .as("older programs must refuse a directory that has been written to")
                    .contains("version " + Migrations.CURRENT_FORMAT);
            assertWhole(copy);
        }
    }

    @Test
    void aMigratedDirectoryIsAMemberAndKeepsItsIdentity() throws Exception {
        Identity first = identityOf(folder);
        assertThat(first.getMigrated()).isTrue();
        assertThat(first.getCluster()).isNotEmpty();
        assertThat(identityOf(folder)).isEqualTo(first);
    }

    @Test
    void anOldDirectoryWithoutDataIsNoMember() throws Exception {
        Path empty = Files.createDirectory(parent.resolve("empty"));
        Files.writeString(empty.resolve("FORMAT"), "multi-raft data directory\nversion 5\nnode shard 1-1\n");
        assertThat(identityOf(empty).getCluster()).isEmpty();
    }

    private Identity identityOf(Path directory) throws DataDirectoryException {
        try (LevelDbStorage storage = LevelDbStorage.open(directory, SELF, notices::add)) {
            return IdentityRecord.readOrCreate(storage);
        }
    }

    @Test
    void keysOfClientsAreNotTakenForPendingDeletions() throws Exception {
        Files.writeString(folder.resolve("FORMAT"), "multi-raft data directory\nversion 3\nnode kv 1\n");
        try (LevelDbStorage storage = LevelDbStorage.open(folder, new NodeIdentity("kv", "1"), notices::add)) {
            assertThat(values(storage, "data", "")).containsExactly("config", "owner");
        }
    }

    @Test
    void aCorruptDirectoryKeepsItsFormat() throws Exception {
        Files.delete(folder.resolve("log/0000000005.log"));
        assertThatThrownBy(() -> assertWhole(folder)).hasMessageEndingWith("log/0000000005.log is missing");
        assertThat(Files.readAllLines(folder.resolve("FORMAT"))).contains("version 3");
    }

    private void assertWhole(Path directory) throws DataDirectoryException {
        try (LevelDbStorage storage = LevelDbStorage.open(directory, SELF, notices::add)) {
            List<String> entries = new ArrayList<>();
            IntStream.rangeClosed(301, 500).forEach(index -> entries.add("entry " + index));
            entries.add("new entry 501");
            assertThat(values(storage, "raft", "entry/")).isEqualTo(entries);
            assertThat(values(storage, "raft", "compacted")).containsExactly("300");
            assertThat(values(storage, "data", "record/deletion/7")).containsExactly("owner");
            assertThat(values(storage, "data", "filler")).isEmpty();
            assertThat(values(storage, "incoming", "")).isEmpty();
            // for students' code of that release
            assertThat(values(storage, "raft", "base")).containsExactly("300");
            assertThat(values(storage, "data", "record/duty/7")).containsExactly("owner");
        }
    }

    private static List<String> values(LevelDbStorage storage, String keyspace, String prefix) {
        try (Cursor records = storage.scan(keyspace)) {
            return Streams.stream(records)
                    .filter(record -> record.key().startsWith(Keys.ofText(prefix)))
                    .map(record -> record.value().toStringUtf8())
                    .toList();
        }
    }

    /** Keeps the files as a kill at this moment would leave them. */
    private void kill() {
        killed.add(TestFiles.copy(folder, parent.resolve("killed-" + killed.size())));
    }
}
