// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnusualDirectoriesTest {
    private static final ByteString KEY = Keys.ofText("key");

    @TempDir
    Path folder;

    private static void assertKeepsData(Path directory) throws DataDirectoryException {
        try (LevelDbStorage storage = LevelDbStorage.open(directory, TestEngine.SELF, warning -> {})) {
            storage.write(Durability.DURABLE, WriteBatch.put("data", KEY, KEY));
            storage.commit();
        }
        try (LevelDbStorage storage = LevelDbStorage.open(directory, TestEngine.SELF, warning -> {})) {
            assertThat(storage.get("data", KEY)).contains(KEY);
        }
    }

    @Test
    void filesOfTheOperatingSystemAreIgnoredAndKept() throws Exception {
        List<String> names = List.of(
                "lost+found", ".DS_Store", ".gitkeep", "System Volume Information", "$Recycle.Bin", "desktop.ini");
        for (String name : names) {
            Files.createDirectory(folder.resolve(name));
        }

        assertKeepsData(folder);

        names.forEach(name -> assertThat(folder.resolve(name)).exists());
    }

    /** Needs a locale with UTF-8, and symbolic links. */
    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"𠮷📁", "数据 é%20#"})
    void aPathMayContainAnyCharacterAlsoBehindALink(String name) throws Exception {
        assertKeepsData(folder.resolve(name).resolve("a"));
        assertKeepsData(Files.createSymbolicLink(folder.resolve("link"), folder.resolve(name))
                .resolve("b"));
    }
}
