// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the two LevelDBs leave unsynced, and the damage that looks most like it. {@link PowerFailureTest} searches for more. */
@ParameterizedClass
@EnumSource(TestEngine.class)
class UnsyncedFilesTest {
    private static final LevelDbStorage.Limits LIMITS = new LevelDbStorage.Limits(10_000, 1);

    @Parameter
    TestEngine engine;

    @TempDir
    Path folder;

    private final StoreModel model = new StoreModel(1);

    @BeforeEach
    void fill() throws Exception {
        for (int start = 0; start < 2; start++) {
            try (LevelDbStorage storage = engine.open(folder, LIMITS)) {
                model.put(storage, start, 100);
                storage.commit();
            }
        }
    }

    private void assertWhole() throws DataDirectoryException {
        try (LevelDbStorage storage = engine.open(folder, LIMITS)) {
            model.assertIsIn(storage);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", "CURRENT"})
    void onlyZerosMayFollowTheContent(String suffix) throws Exception {
        Path file = TestEngine.filesOf(folder, suffix).get(0);
        byte[] padded = Arrays.copyOf(Files.readAllBytes(file), 64 << 10);
        padded[50_000] = 1;
        Files.write(file, padded);
        assertThatThrownBy(this::assertWhole).hasMessageContaining("is corrupt: db/" + file.getFileName());
        padded[50_000] = 0;
        Files.write(file, padded);
        assertWhole();
    }

    @Test
    void newTablesMayLackTheirNamesOnlyIfTheFilesThatTheyReplaceAreThere(@TempDir Path earlier) throws Exception {
        Path db = folder.resolve("db");
        try (LevelDb opened =
                LevelDb.open(engine.factory(), db, /* createIfMissing= */ false, LevelDb.WRITE_BUFFER_BYTES)) {
            opened.write(Map.of());
            TestFiles.link(db, earlier);
            opened.compact(KeyRange.ALL);
        }
        for (Path table : TestEngine.filesOf(folder, ".sst")) {
            Files.delete(table);
        }
        assertThatThrownBy(this::assertWhole).hasMessageMatching(".* table \\d+ is missing");
        TestFiles.filesIn(db).forEach(File::delete);
        TestFiles.link(earlier, db); // the earlier names, with the current content of the manifest
        assertWhole();
    }

    @Test
    void theFirstManifestMayBeEmpty(@TempDir Path created) throws Exception {
        Files.copy(folder.resolve("FORMAT"), created.resolve("FORMAT"));
        Files.createFile(Files.createDirectory(created.resolve("db")).resolve("MANIFEST-000001"));
        Files.writeString(created.resolve("db/CURRENT"), "MANIFEST-000001\n");
        try (LevelDbStorage storage = engine.open(created, LIMITS)) {
            assertThat(storage.isEmpty()).isTrue();
        }
    }
}
