// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.load.HostileSubmission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./lab grade --isolated} gives the same report as grading without this option. */
@Tag("ci")
class IsolatedGradingTest {
    private static final List<String> TESTS = List.of(
            "aServerVotesForAtMostOneCandidateInATerm",
            "electionsUnderRandomFaults",
            "aGroupServesEachBucketThatItHas");

    @TempDir
    private Path folder;

    private String grade(String reportFile, String... options) {
        Path json = folder.resolve(reportFile);
        lab("grade --schedules 4 --jobs 1 " + String.join(" ", TESTS), ObjectArrays.concat("--json=" + json, options));
        return FileAccess.read(json);
    }

    @Test
    void theReferenceGetsTheSameReport() throws IOException {
        assertThat(grade("isolated.json", "--impl", "reference", "--seed", "1", "--isolated"))
                .isEqualTo(grade("normal.json", "--impl", "reference", "--seed", "1"))
                .contains("\"status\" : \"passed\"");
    }

    @Test
    @Tag("release")
    void theSkeletonGetsTheSameReport() throws IOException {
        assertThat(grade("isolated.json", "--seed", "1", "--isolated")).isEqualTo(grade("normal.json", "--seed", "1"));
    }

    @Test
    @Tag("release")
    void theSameSecretGivesTheSameReport() throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "the secret of a course");
        String first = grade("first.json", "--impl", "reference", "--isolated", "--seed-file", secret.toString());
        assertThat(grade("second.json", "--impl", "reference", "--isolated", "--seed-file", secret.toString()))
                .isEqualTo(first);
    }

    @Test
    @Tag("release")
    void aServerCanUseAllKindsOfRandomNumbers() throws IOException {
        Path repository = folder.resolve("repo");
        String code =
                "var random = context.random(); random.nextFloat(); random.nextGaussian(); random.nextBytes(new byte[9]);";
        new HostileSubmission("honest", Map.of(), Map.of("start", code)).writeTo(repository, folder);
        lab("grade --isolated " + TESTS.get(0), "--impl=" + repository).expect(ExitCode.OK);
    }

    @Test
    void codeThatDoesNotCompileIsReported() throws IOException {
        Path sources = Files.createDirectories(folder.resolve("repo/lab1-raft/src/main/java/io/multiraft/lab1"));
        Files.writeString(
                sources.resolve("Raft.java"), "package io.multiraft.lab1; class Raft { nothing \u001b[2J here }");
        String repository = folder.resolve("repo").toString();
        LabCommand isolated = LabCommand.run("grade", "1A", "--impl", repository, "--isolated");
        assertThat(isolated).isEqualTo(LabCommand.run("grade", "1A", "--impl", repository, "--no-isolated"));
        assertThat(isolated.exitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(isolated.err()).contains("the code does not compile").doesNotContain("\u001b");
    }

    @Test
    void symbolicLinksAreRefused() throws IOException {
        Path sources = Files.createDirectories(folder.resolve("repo/lab1-raft/src/main/java/io/multiraft/lab1"));
        Path other = Files.writeString(folder.resolve("Other.java"), "package io.multiraft.lab1; class Other {}");
        Files.createSymbolicLink(sources.resolve("Other.java"), other);
        LabCommand result = lab("grade 1A --isolated", "--impl=" + folder.resolve("repo"));
        assertThat(result.expect(ExitCode.FAILURE).err())
                .contains("lab1-raft/src/main/java/io/multiraft/lab1/Other.java is a symbolic link");
    }

    @Test
    void aSecretThatIsTooShortIsRejected() throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "short");
        LabCommand result = lab("grade 1A --isolated", "--seed-file=" + secret);
        assertThat(result.expect(ExitCode.CANNOT_START).err()).contains("has 5 bytes, but a secret needs at least 16");
    }

    @Test
    void codeFromOutsideOfTheRepositoryIsIsolatedUnlessTheUserObjects() throws IOException {
        Path repository = folder.resolve("repo");
        new HostileSubmission("honest", Map.of(), Map.of()).writeTo(repository, folder);
        String[] needsIsolation = {"grade", "1A", "--raft", repository.toString(), "--time-limit", "0"};

        assertThat(LabCommand.run(needsIsolation).err()).contains("--time-limit must be positive");
        assertThat(LabCommand.run(ObjectArrays.concat(needsIsolation, "--no-isolated"))
                        .err())
                .contains("needs --isolated");
    }

    private LabCommand gradeWith(String name, Map<String, String> header, String section, String code)
            throws IOException {
        Path repository = folder.resolve(name);
        new HostileSubmission(name, header, Map.of(section, code)).writeTo(repository, folder);
        return lab("grade --isolated --brief --time-limit 4 " + TESTS.get(0), "--impl=" + repository);
    }

    @Test
    void longErrorMessagesDoNotBlockTheCompiler() throws IOException {
        String code = "class B { void f() {" + "x++;".repeat(100) + " ".repeat(30_000) + "}}";
        assertThat(gradeWith("eve", Map.of(), "B.java", code).err()).contains("cannot find symbol");
    }

    @Test
    @Tag("release")
    void codeThatReadsTooMuchIsToldTheLimit() throws IOException {
        String code = HostileSubmission.named("reads-its-storage-again-and-again")
                .sections()
                .get("start");
        assertThat(gradeWith("eve", Map.of(), "start", code).out()).contains("SIZE_BUDGET", "read more than 100 MB");
    }

    @Test
    @Tag("release")
    void largeClassesAreRefused() throws IOException {
        String code = "package io.multiraft.lab1; class B { static final String S = \"" + "x".repeat(60_000)
                + "\"; void f() {" + "new Object() { String s = S; };".repeat(400) + "}}";
        assertThat(gradeWith("eve", Map.of(), "B.java", code).err()).contains("at most 16 MB are allowed");
    }

    @Test
    @Tag("release")
    void longListsOfUnwrittenMethodsAreShortened() throws IOException {
        LabCommand result = gradeWith("eve", Map.of("base", "skeleton"), "B.java", "// TODO 1A\n".repeat(500));
        assertThat(result.out().lines().count()).isBetween(100L, 150L);
    }

    @Test
    @Tag("release")
    void theReplayCommandQuotesTheFolder() throws IOException {
        LabCommand result = gradeWith("$(eve)\033", Map.of(), "start", "throw new IllegalStateException();");
        assertThat(result.out()).contains("'" + folder.resolve("$(eve)")).doesNotContain("\033");
    }
}
