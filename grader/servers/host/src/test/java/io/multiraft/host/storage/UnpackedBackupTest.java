// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One copy of a data directory is laid over another, as {@code tar -x} and {@code cp -a} do it. */
@ParameterizedClass
@EnumSource(TestEngine.class)
class UnpackedBackupTest {
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(20_000, 40_000, 2 << 10, 64 << 10);
    private static final int KEYS = 40;
    private static final String REFUSAL = "has files from two different times";

    @Parameter
    TestEngine engine;

    @TempDir
    Path folder;

    private int lastNumber;

    /** A copy of a directory, and what it contains. */
    private record State(Path path, Map<Long, ByteString> values, boolean wasStopped) {}

    private enum Overlay {
        ALL_FILES,
        /** A process that was killed may not have created its preallocated file yet. */
        WITHOUT_PREALLOCATED_FILE,
        /** As {@code cp -n} and {@code rsync -u} do it. */
        KEEPING_EXISTING_FILES
    }

    @Test
    void anEarlierCopyOverALaterStateGivesOneOfThemOrIsRefusedWithoutAChange() throws Exception {
        checkAllPairs(/* seed= */ 1, /* runs= */ 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4})
    @Tag("release")
    void theSameHoldsInLongerHistories(long seed) throws Exception {
        checkAllPairs(seed, /* runs= */ 4);
    }

    @Test
    void theBackupOfAStoppedServerIsRefusedAfterAnyFurtherStart() throws Exception {
        Path directory = newPath();
        engine.open(directory, LIMITS).close();
        Path backup = TestFiles.copy(directory, newPath());
        for (int start = 0; start < 3; start++) {
            engine.open(directory, LIMITS).close();
            for (Path mixed :
                    List.of(lay(backup, directory, Overlay.ALL_FILES), lay(directory, backup, Overlay.ALL_FILES))) {
                assertThatThrownBy(() -> LevelDbStorage.requireUsable(mixed))
                        .hasMessageContainingAll(REFUSAL, "To restore a backup");
                assertThatThrownBy(() -> engine.open(mixed, LIMITS)).hasMessageContaining(REFUSAL);
            }
        }
    }

    @Test
    void anOldPreallocatedFileWithoutItsSegmentIsHarmless() throws Exception {
        Path directory = newPath();
        for (int start = 0; start < 3; start++) {
            engine.open(directory, LIMITS).close();
        }
        Files.createFile(directory.resolve("log").resolve(WriteAheadLog.nextFileName(2)));
        try (LevelDbStorage storage = engine.open(directory, LIMITS)) {
            assertThat(storage.isEmpty()).isTrue();
        }
    }

    @Test
    void aBackupOfTheFirstReleaseIsNotMigratedTogetherWithLaterData() throws Exception {
        try (FileSystem archive = FileSystems.newFileSystem(Path.of("src/test/resources/format-3.zip"))) {
            Path backup = TestFiles.copy(archive.getPath("/"), newPath());
            Path directory = TestFiles.copy(backup, newPath());
            NodeIdentity owner = LevelDbStorage.ownerOf(directory).orElseThrow();
            LevelDbStorage.open(directory, owner, notice -> {}).close();

            Path mixed = lay(backup, directory, Overlay.ALL_FILES);
            assertThatThrownBy(() -> LevelDbStorage.requireUsable(mixed)).hasMessageContaining(REFUSAL);
        }
    }

    @Test
    void aRescueReportsTheMixtureAndFindsTheLaterValues() throws Exception {
        StoreModel model = new StoreModel(1);
        Path directory = newPath();
        List<Path> copies = new ArrayList<>();
        for (int run = 0; run < 4; run++) {
            try (LevelDbStorage storage = engine.open(directory, LIMITS)) {
                model.fill(storage, 10 * (run + 1), 100);
            }
            copies.add(TestFiles.copy(directory, newPath()));
        }
        Path mixed = lay(copies.getFirst(), directory, Overlay.ALL_FILES);

        List<Damage> damages = new ArrayList<>();
        try (LevelDbStorage rescued =
                DirectoryCopy.open(mixed, TestEngine.SELF, notice -> {}, ByteString.EMPTY, damages::add)) {
            model.assertIsIn(rescued);
        }
        assertThat(damages)
                .singleElement()
                .extracting(Damage::problem)
                .asString()
                .contains(REFUSAL);
    }

    private void checkAllPairs(long seed, int runs) throws Exception {
        List<State> states = recordHistory(seed, runs);
        for (int first = 0; first < states.size(); first++) {
            for (State later : states.subList(first + 1, states.size())) {
                for (Overlay overlay : Overlay.values()) {
                    check(states.get(first), later, overlay);
                }
            }
        }
    }

    /** Copies a directory after each commit and after each stop. The small limits cause flushes and compactions. */
    private List<State> recordHistory(long seed, int runs) throws Exception {
        StoreModel model = new StoreModel(seed);
        Random random = new Random(seed);
        Path directory = newPath();
        List<State> states = new ArrayList<>();
        for (int run = 0; run < runs; run++) {
            try (LevelDbStorage storage = engine.open(directory, LIMITS, TestEngine.RECLAIMING)) {
                for (int commit = 0; commit < 3; commit++) {
                    model.commitRandomChange(storage, KEYS);
                    if (random.nextInt(3) == 0) {
                        StoreModel.rest(storage);
                    }
                    states.add(new State(copyWhileRunning(directory), model.values(), /* wasStopped= */ false));
                }
            }
            states.add(new State(TestFiles.copy(directory, newPath()), model.values(), /* wasStopped= */ true));
        }
        return states;
    }

    /** LevelDB compacts in a thread of its own, so the copy is repeated until no file has changed meanwhile. */
    private Path copyWhileRunning(Path directory) throws IOException {
        while (true) {
            try {
                Map<Path, Integer> before = hashesOf(directory);
                Path copy = TestFiles.copy(directory, newPath());
                if (hashesOf(copy).equals(before) && hashesOf(directory).equals(before)) {
                    return copy;
                }
            } catch (NoSuchFileException | UncheckedIOException e) {
                // a compaction has removed a file
            }
        }
    }

    private void check(State earlier, State later, Overlay overlay) throws IOException {
        Path mixed = lay(earlier.path(), later.path(), overlay);
        String description = overlay + " of " + earlier.path().getFileName() + " over "
                + later.path().getFileName();
        Map<Path, Integer> before = hashesOf(mixed);
        try (LevelDbStorage storage = engine.open(mixed, LIMITS)) {
            Map<Long, ByteString> content = StoreModel.contentOf(storage);
            assertThat(content.equals(earlier.values()) || content.equals(later.values()))
                    .as(description)
                    .isTrue();
            assertThat(earlier.wasStopped() && overlay == Overlay.ALL_FILES)
                    .as("a backup is ignored: " + description)
                    .isFalse();
        } catch (DataDirectoryException e) {
            assertThat(hashesOf(mixed)).as(description).isEqualTo(before);
        }
    }

    /** A new directory with the files of {@code upper} over those of {@code lower}. */
    private Path lay(Path upper, Path lower, Overlay overlay) throws IOException {
        Path mixed = TestFiles.copy(lower, newPath());
        for (File file : TestFiles.filesIn(upper)) {
            Path target = mixed.resolve(upper.relativize(file.toPath()));
            boolean isSkipped = switch (overlay) {
                case ALL_FILES -> false;
                case WITHOUT_PREALLOCATED_FILE -> file.getName().endsWith(WriteAheadLog.NEXT_SUFFIX);
                case KEEPING_EXISTING_FILES -> Files.exists(target);
            };
            if (!isSkipped) {
                Files.copy(file.toPath(), target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return mixed;
    }

    /** Leaves out the lock files, which only name the last process. */
    private static Map<Path, Integer> hashesOf(Path directory) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        for (File file : TestFiles.filesIn(directory)) {
            if (!file.getName().equals("LOCK")) {
                hashes.put(directory.relativize(file.toPath()), Arrays.hashCode(Files.readAllBytes(file.toPath())));
            }
        }
        return hashes;
    }

    private Path newPath() {
        return folder.resolve("copy-" + ++lastNumber);
    }
}
