// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits a copy of this repository. The launcher builds little, and yet ends with the jars of a clean build. */
@Tag("release")
class IncrementalBuildTest {
    private static final String MESSAGES = "grader/cluster/system/src/main/proto/listing.proto";

    @TempDir
    private static Path home;

    private static Map<String, String> cleanJars;

    @BeforeAll
    static void build() throws Exception {
        run("tar -C \"$0\" --exclude target --exclude node_modules --exclude .git --exclude .lab -c . | tar -x");
        run("./lab --version");
        cleanJars = jars();
        assertThat(cleanJars).containsKey("grader.jar").hasSizeGreaterThan(20);
    }

    @Test
    void aCommentCompilesOneModuleAndWaitsForNoArchive() throws Exception {
        run("./lab --version");
        run("echo '// a comment' >>grader/src/main/java/io/multiraft/grader/cli/GradeCommand.java; ./lab --version");

        assertThat(home.resolve(".lab/build.log")).content().containsOnlyOnce("] Compiling ");
        assertThat(ClassList.beside(home.resolve(GraderBuild.JAR))).doesNotExist();
        assertThat(run("touch grader/src/main/java/.swap; ./lab --version")).doesNotContain("building");
    }

    @Test
    void removedMessagesClassesAndResourcesDisappear() throws Exception {
        String added = "grader/cluster/bench/src/main/java/Extra.java grader/src/main/resources/extra.txt";
        run("cp -p " + MESSAGES + " original; echo 'message Extra {}' >>" + MESSAGES);
        run("echo 'class Extra {}' | tee " + added + "; ./lab --version");
        assertThat(jars()).isNotEqualTo(cleanJars);

        run("mv original " + MESSAGES + "; rm " + added + "; ./lab --version");

        assertThat(jars()).isEqualTo(cleanJars);
    }

    @Test
    void mavenAloneForgetsARemovedMessage() throws Exception {
        String compile = "; mvn -B -q compile -pl lab1-raft -am; find lab1-raft/target/classes -name 'Extra*'";
        String file = "lab1-raft/src/main/proto/extra.proto";
        assertThat(run("echo 'syntax = \"proto3\"; message Extra {}' >" + file + compile))
                .contains("Extra");
        assertThat(run("rm " + file + compile)).doesNotContain("Extra");
    }

    @Test
    void anInterruptedBuildLeavesNoDamage() throws Exception {
        FileAccess.write(home.resolve("fake/mvn"), """
                #!/bin/sh
                find grader/cluster/bench/target/lab -name '*.class' -exec truncate -s 9 {} +
                kill -9 $$
                """);
        run("chmod +x fake/mvn; touch grader/pom.xml; ! PATH=$PWD/fake:$PATH ./lab --version");

        run("./lab --version");

        assertThat(jars()).isEqualTo(cleanJars);
    }

    @Test
    void aJarThatStaysInUseGetsItsArchive() throws Exception {
        run("touch grader/pom.xml; rm -f .lab/options-*");
        run("until grep -qs SharedArchiveFile .lab/options-*; do ./lab --version; sleep 1; done");

        assertThat(run("LAB_JAVA_OPTS=-Xlog:class+load ./lab --version")).contains("cli.Lab source: shared");
    }

    @Test
    void studentsGetTheListOfClassesDirectlyAfterABuild(@TempDir Path folder) throws Exception {
        run("touch grader/pom.xml; ./lab course new --labs 1-1 '" + folder.resolve("labs") + "'");

        assertThat(folder.resolve("labs/grader/classes.txt")).content().contains("io/multiraft/grader/run/Grading");
    }

    /** The jars are reproducible, so equal classes and resources give equal bytes. */
    private static Map<String, String> jars() {
        Map<String, String> hashes = new TreeMap<>();
        for (Path file : FileAccess.filesIn(home.resolve(GraderBuild.JAR).getParent())) {
            if (file.toString().endsWith(".jar")) {
                hashes.put(
                        file.getFileName().toString(),
                        Hashing.sha256().hashBytes(FileAccess.readBytes(file)).toString());
            }
        }
        return hashes;
    }

    private static String run(String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("bash", "-ec", script, SampleFiles.HOME.toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as("%s%n%s", script, output).isZero();
        return output;
    }
}
