// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever was written, the files shrink to about a third more than the live values when the writes end. */
@ParameterizedClass
@EnumSource(TestEngine.class)
class SpaceAtRestTest {
    private static final int KEYS = 400;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(SEGMENT_BYTES, 7 * SEGMENT_BYTES);

    /** Two segments, the tolerated garbage in tables and in value files, and LevelDB's log and manifest. */
    private static final long FIXED_BYTES = 7 * SEGMENT_BYTES;

    @Parameter
    TestEngine engine;

    @TempDir
    Path folder;

    private LevelDbStorage open(Path directory) throws DataDirectoryException {
        return engine.open(directory, LIMITS, () -> Long.MAX_VALUE, notice -> {});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void valuesThatBecomeSmallFreeTheirSpace(boolean isMigrated) throws Exception {
        StoreModel model = createStore(folder, 1, isMigrated);
        try (LevelDbStorage storage = open(folder)) {
            StoreModel.rest(storage);
            model.fill(storage, KEYS, 10);
            assertShrinks(folder, storage, model);
        }
    }

    @Test
    @Tag("ci")
    void spaceReturnsAfterRandomSequencesOfWrites() throws Exception {
        runSequences(0, 2);
    }

    @Test
    @Tag("release")
    void spaceReturnsAfterManyMoreSequences() throws Exception {
        runSequences(2, 16);
    }

    private void runSequences(int firstSeed, int endSeed) throws Exception {
        for (int seed = firstSeed; seed < endSeed; seed++) {
            Path directory = folder.resolve("seed-" + seed);
            StoreModel model = createStore(directory, seed, /* isMigrated= */ seed % 2 == 1);
            for (int start = 0; start < 2; start++) {
                try (LevelDbStorage storage = open(directory)) {
                    for (int changes = 0; changes < 4; changes++) {
                        assertShrinks(directory, storage, model);
                        IntStream.rangeClosed(0, changes).forEach(each -> model.commitRandomChange(storage, KEYS));
                    }
                }
            }
        }
    }

    private StoreModel createStore(Path directory, long seed, boolean isMigrated) throws Exception {
        StoreModel model = new StoreModel(seed);
        LevelDbStorage.Limits withoutValueFiles =
                new LevelDbStorage.Limits(SEGMENT_BYTES, 1, Integer.MAX_VALUE, 1 << 20);
        try (LevelDbStorage storage = engine.open(directory, isMigrated ? withoutValueFiles : LIMITS)) {
            model.fill(storage, KEYS, 8_000);
        }
        if (isMigrated) {
            new FormatFile(7, "test 1", 7).write(directory);
        }
        return model;
    }

    private static void assertShrinks(Path directory, LevelDbStorage storage, StoreModel model) {
        StoreModel.rest(storage);
        assertThat(TestFiles.bytesIn(directory))
                .as("%s", TestFiles.filesIn(directory))
                .isLessThan(model.liveBytes() * 4 / 3 + FIXED_BYTES);
        model.assertIsIn(storage);
    }
}
