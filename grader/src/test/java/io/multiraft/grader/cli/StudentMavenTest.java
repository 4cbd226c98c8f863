// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.publish.RepositoryUpdate;
import io.multiraft.grader.publish.StudentRepository;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.Start;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Real Maven builds the students' repository without errors and warnings. */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StudentMavenTest {
    /** Takes the place of all repositories, and has nothing. Maven still uses what it has cached from the central one. */
    private static final String MIRROR = """
            <settings><mirrors><mirror>
              <id>central</id><mirrorOf>*</mirrorOf><url>%s</url>
            </mirror></mirrors></settings>
            """;

    @TempDir
    private Path folder;

    private static StudentRepository repository(Start start) {
        return new StudentRepository(HOME, Skeleton.labs(HOME), Language.ENGLISH, start);
    }

    private static String maven(Path labs, String... arguments) throws IOException {
        ProcessBuilder maven = new ProcessBuilder("mvn", "-B", "-ntp").directory(labs.toFile());
        maven.command().addAll(List.of(arguments));
        maven.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        String output = Programs.run(0, maven);
        assertThat(output.lines())
                .filteredOn(line -> !line.contains("/.meta/prefixes.txt")) // a mirror need not have this index
                .noneMatch(line -> line.contains("WARNING"));
        return output;
    }

    private static void addScenario(Path labs) throws IOException {
        Files.write(
                labs.resolve(SampleFiles.LAB1 + "WarmUpNode.java"),
                SampleFiles.solved("lab1").get("WarmUpNode.java"));
        Programs.run(0, labs, "./lab", "test", "new", "0A", "myScenario");
    }

    @Test
    @Order(1)
    void theSkeletonsCompileAndAScenarioRuns() throws IOException {
        Path labs = folder.resolve("my labs");
        repository(Start.SKELETON).write(labs);
        addScenario(labs);

        assertThat(maven(labs, "test")).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(labs.resolve("docs/examples/client/target/classes/Example.class"))
                .exists();
    }

    @Test
    @Order(2)
    void theEmptyStartCompiles() throws IOException {
        Path labs = folder.resolve("labs");
        repository(Start.EMPTY).write(labs);

        maven(labs, "compile");
        assertThat(labs.resolve("lab4-shardkv/target/classes/io/multiraft/lab4"))
                .isNotEmptyDirectory();
    }

    @Test
    @Order(3)
    void aRepositoryOfRelease3BuildsAfterAnUpdateAndBehindAMirror() throws IOException {
        Path labs = Releases.unpack("e960de5e", "students", folder);
        assertThat(RepositoryUpdate.apply(repository(Start.SKELETON), labs))
                .noneMatch(line -> line.contains("your version"));
        addScenario(labs);
        Path settings = folder.resolve("settings.xml");
        FileAccess.write(settings, MIRROR.formatted(folder.resolve("nothing").toUri()));

        assertThat(maven(labs, "--settings", settings.toString(), "test"))
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }
}
