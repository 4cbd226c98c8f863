// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses the archive that {@code mvn package} has written, through its launcher and away from this repository. */
@DisabledOnOs(OS.WINDOWS)
@Tag("ci")
class PackageTest {
    private static final String TEST = "aServerVotesForAtMostOneCandidateInATerm";

    @Test
    void thePackageGradesTheReferenceAndCreatesAStudentsRepository(@TempDir Path temporary) throws Exception {
        Path archive = Path.of(System.getProperty("lab.package"));
        Path home = unpack(archive, temporary.resolve("my labs"));

        String version = run(home, 0, "--version");
        assertThat(version).containsPattern("^Multi-Raft labs \\d+\\.\\d+\\.\\d+ \\(commit \\w+\\)");
        assertThat(run(home, 0, "grade", TEST, "--impl", "reference")).containsPattern("total +1/1");

        assertThat(run(home, 0, "mutants", "cs-05-leave-all-keeps-owner", "--jobs=1"))
                .contains("killed 1/1");

        Path students = temporary.resolve("for students");
        run(home, 0, "course", "new", students.toString());
        assertThat(run(students, 0, "--version")).isEqualTo(version);
        assertThat(run(students, 1, "grade", TEST)).contains("not started");
        assertThat(home.resolve(".lab/build.log"))
                .as("the log of a Maven build")
                .doesNotExist();
    }

    private static Path unpack(Path archive, Path folder) throws IOException {
        try (ZipFile zip = ZipFile.builder().setPath(archive).get()) {
            for (ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
                if (!entry.isDirectory()) {
                    Path file = entry.resolveIn(folder);
                    Files.createDirectories(file.getParent());
                    Files.copy(zip.getInputStream(entry), file);
                    assertThat(file.toFile().setExecutable((entry.getUnixMode() & 0100) != 0))
                            .isTrue();
                }
            }
        }
        return folder.resolve(archive.getFileName().toString().replace(".zip", ""));
    }

    private static String run(Path home, int exitCode, String... arguments) throws IOException {
        return Programs.run(exitCode, home, ObjectArrays.concat("./lab", arguments));
    }
}
