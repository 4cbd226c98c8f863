// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableWriteTest {
    @TempDir
    private Path folder;

    @Test
    void theOldFileIsReplacedAndNeverOverwritten() throws IOException {
        Path file = folder.resolve("new/cluster.json");
        FileAccess.writeDurably(file, "old");
        Path oldFile = Files.createLink(folder.resolve("link"), file);
        FileAccess.writeDurably(file, "new");
        assertThat(oldFile).hasContent("old");
        assertThat(file).hasContent("new");
        assertThat(FileAccess.list(file.getParent())).containsExactly(file);
    }

    @Test
    void aFailureLeavesNoTemporaryFile() {
        Path occupied = folder.resolve("cluster.json");
        FileAccess.write(occupied.resolve("content"), "");
        assertThatThrownBy(() -> FileAccess.writeDurably(occupied, "new")).isInstanceOf(UncheckedIOException.class);
        assertThat(FileAccess.list(folder)).containsExactly(occupied);
    }
}
