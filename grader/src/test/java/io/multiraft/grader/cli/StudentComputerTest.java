// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The real launcher in a student's clone, which Git has made with {@code core.autocrlf=true} in the folder {@code 实验 1}.
 * The locale is set, but not installed. The commands are scripts, so they do not depend on the locale of this process.
 */
@Tag("ci")
class StudentComputerTest {
    private static final String GRADE = "./lab grade aServerVotesForAtMostOneCandidateInATerm --json report.json";

    @TempDir
    private static Path folder;

    private record Result(int exitCode, String output) {}

    @BeforeAll
    static void cloneTheRepository() throws IOException {
        Path origin = folder.resolve("origin");
        outputOf("course new --labs 1-2", origin.toString());
        new SkeletonFolder(origin).write(Skeleton.upTo("1A", HOME, "lab1"));
        assertThat(sh("""
                cd origin && cp ../origin-reference/*.jar reference && git init -q && git add . &&
                git -c user.name=Instructor -c user.email=instructor@example.org commit -qm labs &&
                git clone -q -c core.autocrlf=true . '../实验 1'
                """).exitCode()).isZero();
    }

    private static Result sh(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("script.sh"), script);
        ProcessBuilder sh = new ProcessBuilder("sh", file.toString()).directory(folder.toFile());
        sh.environment().keySet().removeIf(name -> name.startsWith("LC_"));
        sh.environment().put("LANG", "zz_CN.UTF-8");
        sh.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = sh.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(
                process.onExit().join().exitValue(), output.replaceAll("(?m)^(SLF4J|lab: waiting up to).*\n", ""));
    }

    private static Result asStudent(String script) throws IOException {
        return sh("cd '实验 1' || exit 99\n" + script);
    }

    @Test
    void eachLauncherHasTheLineEndsThatItsShellNeeds() throws IOException {
        assertThat(asStudent("cat lab").output()).startsWith("#!/bin/sh\n").doesNotContain("\r");
        assertThat(asStudent("cat lab.cmd").output())
                .startsWith("@echo off\r\n")
                .doesNotContainPattern("[^\r]\n");
    }

    @Test
    @Tag("release")
    void leftoversEncodingsAndOptionsForOtherProgramsDoNotChangeTheReport() throws IOException {
        Result clean = asStudent(GRADE + " >/dev/null && cat report.json");
        assertThat(clean.exitCode()).as(clean.output()).isZero();
        assertThat(clean.output()).contains("traceHash");

        assertThat(asStudent("""
                cd lab1-raft/src/main/java/io/multiraft/lab1
                ln -s me@host.1:2 '.#RaftNode.java'
                printf '\\0\\5\\26\\7\\0\\2' >._RaftNode.java
                cp RaftNode.java 'RaftNode - 副本.java'
                { printf '\\357\\273\\277'; cat Quorum.java; } >new && mv new Quorum.java
                iconv -f UTF-8 -t UTF-16 RaftNode.java >new && mv new RaftNode.java
                cd - >/dev/null && rm report.json
                export JAVA_TOOL_OPTIONS='-XX:+UseG1GC -Dfile.encoding=GBK' _JAVA_OPTIONS=-Xmx256m JDK_JAVA_OPTIONS=--wrong
                """ + GRADE + " >/dev/null && cat report.json")).isEqualTo(clean);
    }

    @Test
    @Tag("release")
    void keysAndValuesKeepTheirCharacters() throws IOException {
        try (LabProcess server = LabProcess.start(
                "cluster up --impl=reference --groups=0 --replicas=1 --port=0", "--data=" + folder.resolve("data"))) {
            String address = server.awaitLine("ready: ").replaceFirst(".*?(127\\.0\\.0\\.1:\\d+).*", "$1");
            String kv = "kv() { ./lab kv \"$@\" --impl=reference --servers=" + address + "; }\n";
            assertThat(asStudent(kv + "kv put 北京 一 && kv get 上海")).isEqualTo(new Result(1, "lab: no such key: 上海\n"));
            assertThat(asStudent(kv + "export LC_ALL=C; kv append 北京 @README.md && kv get 北京"))
                    .isEqualTo(new Result(0, "一@README.md\n"));
            Result inGbk = asStudent(kv + "kv get \"$(printf '\\261\\261\\276\\251')\"");
            assertThat(inGbk.exitCode()).isEqualTo(2);
            assertThat(inGbk.output()).hasLineCount(1).contains("is not valid text");
        }
    }

    @Test
    @Tag("release")
    void theTableOfAClassShowsChineseNames() throws IOException {
        Result table = asStudent("""
                mkdir -p ../submissions/王小明
                ./lab class grade lab1 ../submissions --out=../results >/dev/null 2>&1
                ./lab class table --results=../results
                """);
        assertThat(table.exitCode()).as(table.output()).isZero();
        assertThat(table.output()).contains("王小明");
    }

    @Test
    @Tag("release")
    void theUsersOptionsReplaceThoseOfTheLauncherThatTheyConflictWith() throws IOException {
        Result result = asStudent("LAB_JAVA_OPTS='-XX:+UseParallelGC -Xmx200m' ./lab cluster --version");
        assertThat(result.exitCode()).isZero();
        assertThat(result.output())
                .containsSubsequence("lab: Java refuses the usual options", "Multi-Raft labs ")
                .hasLineCount(2);
    }

    @Test
    void aWarningOfJavaIsNotPartOfTheOutput() throws IOException {
        String version = "LAB_JAVA_OPTS='-Xmn300m -Xmx200m' ./lab --version";

        assertThat(asStudent(version + " 2>/dev/null").output())
                .startsWith("Multi-Raft labs ")
                .hasLineCount(1);
        assertThat(asStudent(version + " >/dev/null").output()).contains("[warning]");
    }

    @Test
    void ifJavaCannotStartTheExitCodeIs3() throws IOException {
        Result wrongOption = asStudent("LAB_JAVA_OPTS=-XX:+NoSuchOption ./lab todo");
        assertThat(wrongOption.exitCode()).isEqualTo(3);
        assertThat(wrongOption.output()).hasLineCount(1).contains("NoSuchOption", "LAB_JAVA_OPTS");

        String copy = "mkdir -p ../broken/grader && cp lab ../broken && cp grader/grader.jar ../broken/grader\n";
        Result noLibraries = asStudent(copy + "../broken/lab todo");
        assertThat(noLibraries.exitCode()).isEqualTo(3);
        assertThat(noLibraries.output()).hasLineCount(1).contains("missing or damaged");
        assertThat(asStudent("echo >../broken/grader/grader.jar; ../broken/lab todo")
                        .exitCode())
                .isEqualTo(3);
    }
}
