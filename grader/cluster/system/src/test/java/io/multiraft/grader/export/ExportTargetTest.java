// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ExportTargetTest {
    @TempDir
    Path folder;

    private static void exportTo(Path name) throws IOException {
        try (ExportTarget target = ExportTarget.open(name)) {
            target.write(new byte[] {'+'});
            target.finish(true);
        }
    }

    private static Path descriptorOf(Path file) throws IOException {
        File real = file.toFile().getCanonicalFile();
        return FileAccess.list(Path.of("/dev/fd")).stream()
                .filter(link ->
                        FileAccess.unchecked(link.toFile()::getCanonicalFile).equals(real))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aDescriptorKeepsItsContentUnderEveryName() throws IOException {
        Path file = folder.resolve("all");
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write('a');
            Path descriptor = descriptorOf(file);
            exportTo(descriptor);
            exportTo(Path.of("/proc/self/fd").resolve(descriptor.getFileName()));
            exportTo(Files.createSymbolicLink(folder.resolve("link"), descriptor));
        }
        assertThat(file).hasContent("a+++");
    }

    @Test
    void aDescriptorThatIsOpenForReadingIsRefused() throws IOException {
        Path file = Files.writeString(folder.resolve("input"), "a");
        try (InputStream in = Files.newInputStream(file)) {
            assertThatThrownBy(() -> exportTo(descriptorOf(file))).hasMessageContaining("not open for writing");
            assertThat(in).hasContent("a");
        }
    }

    @Test
    void anExportWithoutKeysReplacesNoFileWithContent() throws IOException {
        Path backup = folder.resolve("backup");
        for (Path file : List.of(backup, folder.resolve("backup.incomplete"))) {
            Files.writeString(file, "keys");
            try (ExportTarget target = ExportTarget.open(backup)) {
                assertThatThrownBy(() -> target.finish(file.equals(backup))).hasMessageContaining("keeps its content");
            }
            assertThat(file).hasContent("keys");
        }
        assertThat(FileAccess.list(folder)).hasSize(2);
    }

    @Test
    void aLinkToAMissingFileStaysALink() throws IOException {
        exportTo(Files.createSymbolicLink(folder.resolve("latest"), Path.of("today")));
        assertThat(folder.resolve("today")).hasContent("+");
    }
}
