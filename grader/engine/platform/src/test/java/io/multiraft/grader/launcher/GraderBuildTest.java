// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The script {@code lab} and the class that {@code lab.cmd} uses must agree on when the grader is built. */
class GraderBuildTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "pom.xml, true",
        "lab2-kv/src/main/proto/kv.proto, true",
        "grader/src/main/java/A.java, true",
        "grader/part/src/main/resources/a.txt, true",
        "lab1-raft/src/main/java/io/multiraft/lab1/A.java, false",
        "grader/src/main/java/.#A.java, false",
        "grader/src/test/java/A.java, false",
        "grader/target/pom.xml, false",
        "grader/points.properties, false",
        "docs/lab1-raft.md, true",
        "docs/zh/warm-up.md, true",
        "docs/running.md, false",
        "docs/adr/lab1.md, false"
    })
    void onlyAChangedSourceOfTheGraderStartsABuild(String changed, boolean builds) throws IOException {
        createBuiltRepositoryWith(changed);
        Files.writeString(home.resolve(changed), "changed");

        assertThatBuildIsNeeded(builds);
    }

    @ParameterizedTest
    @CsvSource({
        "grader/src/main/java/A.java, true",
        "lab2-kv/src/main/proto/kv.proto, true",
        "lab1-raft/src/main/java/io/multiraft/lab1/A.java, false",
        "grader/src/test/java/A.java, false"
    })
    void onlyARemovedSourceOfTheGraderStartsABuild(String removed, boolean builds) throws IOException {
        createBuiltRepositoryWith(removed);
        Files.delete(home.resolve(removed));

        assertThatBuildIsNeeded(builds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lab", "lab.cmd"})
    void theSourcesThatALauncherNamesExist(String launcher) {
        String script = FileAccess.read(SampleFiles.HOME.resolve(launcher)).replace('\\', '/');
        Stream<Path> sources = Pattern.compile("grader/[\\w/]*src/[\\w/.]+")
                .matcher(script)
                .results()
                .map(path -> SampleFiles.HOME.resolve(path.group()));

        assertThat(sources).isNotEmpty().allSatisfy(source -> assertThat(source).exists());
    }

    private void createBuiltRepositoryWith(String file) throws IOException {
        FileAccess.write(home.resolve("grader/pom.xml"), "");
        FileAccess.write(
                home.resolve(GraderBuild.HANDOUTS), FileAccess.read(SampleFiles.HOME.resolve(GraderBuild.HANDOUTS)));
        FileAccess.write(home.resolve(file), "");
        FileAccess.write(home.resolve(GraderBuild.JAR), "");
        try (Stream<Path> paths = Files.walk(home)) {
            for (Path path : paths.toList()) {
                Files.setLastModifiedTime(path, FileTime.fromMillis(1_000_000));
            }
        }
        Files.setLastModifiedTime(Files.createFile(home.resolve(GraderBuild.STAMP)), FileTime.fromMillis(2_000_000));
    }

    private void assertThatBuildIsNeeded(boolean builds) throws IOException {
        assertThat(GraderBuild.isFresh(home)).isEqualTo(!builds);
        assertThat(callsOfJava().contains("GraderBuild.java")).isEqualTo(builds);
    }

    /** Runs the script with a JDK whose {@code java} only prints its arguments. */
    private String callsOfJava() throws IOException {
        FileAccess.write(home.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        for (String program : new String[] {"jdk/bin/java", "jdk/bin/javac"}) {
            FileAccess.write(home.resolve(program), "#!/bin/sh\necho \"$@\"\n");
            assertThat(home.resolve(program).toFile().setExecutable(true)).isTrue();
        }
        Path script = Files.copy(Path.of(System.getProperty("lab.home"), "lab"), home.resolve("lab"));
        ProcessBuilder lab = new ProcessBuilder("sh", script.toString()).redirectErrorStream(true);
        lab.environment().put("JAVA_HOME", home.resolve("jdk").toString());
        return new String(lab.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
