// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import io.multiraft.grader.files.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GraderProgramTest {
    @TempDir
    Path folder;

    private Path classes(String module, String file, String content) {
        FileAccess.write(folder.resolve(module).resolve(file), content);
        return folder.resolve(module);
    }

    private Path jar(Path classes) throws IOException {
        return Files.write(Path.of(classes + ".jar"), Jar.ofFolder(classes).toBytes());
    }

    @Test
    void theHashCoversEachModuleInAnyOrderAndPackaging() throws IOException {
        Path kit = classes("kit", "io/multiraft/grader/Kit.class", "kit");
        Path lab = classes("lab", "io/multiraft/grader/lab.toml", "old");
        HashCode hash = GraderProgram.hash(List.of(kit, lab));
        assertThat(GraderProgram.hash(List.of(lab, kit))).isEqualTo(hash);
        assertThat(GraderProgram.hash(List.of(jar(lab), jar(kit)))).isEqualTo(hash);

        classes("kit", "io/multiraft/lab1/RaftNode.class", "the instructor's own attempt");
        assertThat(GraderProgram.hash(List.of(kit, lab))).isEqualTo(hash);

        classes("lab", "io/multiraft/grader/lab.toml", "new");
        assertThat(GraderProgram.hash(List.of(kit, lab))).isNotEqualTo(hash);
        assertThat(GraderProgram.hash(List.of(kit, jar(lab)))).isNotEqualTo(hash);
    }
}
