// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class HuntFolderTest {
    @Test
    void theCopyIsAMavenProjectWithTheGivenCodeOfItsLabs(@TempDir Path folder) {
        String file = "lab2-kv/src/main/java/io/multiraft/lab2/Store.java";
        new HuntFolder(folder)
                .write(
                        new TreeMap<>(),
                        new PlantedBug("2A", "", file, 1, "", "", List.of(), null, null, List.of(), null, null));
        new HuntFolder(folder).updateProject();

        assertThat(FileAccess.readAll(folder).keySet())
                .contains(
                        "pom.xml",
                        "lab1-raft/pom.xml",
                        "lab1-raft/src/main/java/io/multiraft/raft/Raft.java",
                        "lab2-kv/src/main/java/io/multiraft/kv/rpc/KvRequest.java")
                .noneMatch(name -> name.startsWith("lab3"))
                .filteredOn(name -> name.contains("/multiraft/lab"))
                .containsExactly(file);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void allFilesLookAlikeAndTheLauncherFindsTheRepository(@TempDir Path root) throws IOException {
        Path folder = root.toRealPath().resolve("a b/$c");
        new HuntFolder(folder)
                .write(
                        new TreeMap<>(Map.of("A.java", new byte[1])),
                        new PlantedBug("1A", "", "B.java", 1, "", "", List.of(), null, null, List.of(), null, null));
        assertThat(FileAccess.filesIn(folder).stream()
                        .map(file -> file.toFile().lastModified())
                        .distinct())
                .hasSize(1);
        ProcessBuilder launcher = new ProcessBuilder(folder + "/lab", "x y").redirectErrorStream(true);
        assertThat(launcher.start().inputReader(UTF_8).readLine()).contains("move it into a repository");
        FileAccess.write(root.resolve("lab"), "echo \"$LAB_HUNT:$1\"");
        Files.createDirectory(root.resolve("grader"));
        assertThat(launcher.start().inputReader(UTF_8).readLine()).isEqualTo(folder + ":x y");
    }
}
