// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts in {@code .ci}, in a repository whose {@code ./lab} only notes its arguments. */
@Tag("ci")
class ScriptsTest {
    @TempDir
    Path folder;

    @BeforeEach
    void createRepository() throws Exception {
        run(0, """
                git init -q . && echo '/calls*\n/broken\n/.lab' >.gitignore
                mkdir -p .ci target/surefire-reports grader/lab1/src/test/mutants grader/lab1/src/test/variants
                cp "$0/.ci/release" "$0/.ci/no-skips" .ci
                touch grader/lab1/src/test/mutants/m{10..39}.patch grader/lab1/src/test/variants/v.patch
                echo '30 [mutants](docs/mutants.md) and 1 variant' | tee README.md README.zh-CN.md
                echo 'printf "%s\\n" "$@" >>calls; [ ! -e broken ]' >lab && chmod +x lab
                """);
    }

    @Test
    void thePartsHaveEachJobOnceAndTheJobsEachPatch() throws Exception {
        assertThat(run(0, ".ci/release --list --part 1/2; .ci/release --list --part 2/2")
                        .lines())
                .containsExactlyInAnyOrder("counts", "tests", "mutants-1", "mutants-2", "variants-1", "hints-lab1");
        run(0, ".ci/release mutants-1 mutants-2");
        assertThat(Files.readAllLines(folder.resolve("calls")))
                .filteredOn(word -> word.matches("m\\d+"))
                .hasSize(30)
                .doesNotHaveDuplicates();
        assertThat(run(2, ".ci/release --part 3/2")).hasLineCount(1);
        assertThat(run(2, ".ci/release mutants-3")).hasLineCount(1);
    }

    @Test
    void aJobIsRepeatedOnlyAfterAFailureOrAChange() throws Exception {
        run(0, ".ci/release mutants-1");
        assertThat(run(1, "touch broken; .ci/release mutants-1 variants-1"))
                .contains("mutants-1: has passed before", "failed: variants-1;");
        assertThat(run(0, "rm broken; .ci/release variants-1")).contains("variants-1: passed");
        assertThat(run(0, "echo >>README.md; .ci/release mutants-1")).contains("mutants-1: passed");
    }

    @Test
    void aWrongCountInTheReadmeFails() throws Exception {
        run(0, ".ci/release counts");
        FileAccess.write(folder.resolve("grader/src/test/mutants/lab1/new.patch"), "");
        assertThat(run(1, ".ci/release counts")).contains("there are 31 mutants");
    }

    @Test
    void aSkippedTestFailsAndSoDoesARunWithoutTests() throws Exception {
        String writeReport = ".ci/no-skips tee target/surefire-reports/TEST-a.xml <<<";
        assertThat(run(1, writeReport + "'<testcase><skipped/></testcase>'"))
                .contains("tests were skipped", "TEST-a.xml");
        run(0, writeReport + "'<testcase/>'");
        assertThat(run(1, ".ci/no-skips true")).contains("no test has run");
    }

    private String run(int exitCode, String script) throws Exception {
        Process shell = new ProcessBuilder("bash", "-ec", script, System.getProperty("lab.home"))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
