// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts in {@code .ci}, in a repository whose {@code ./lab} only notes its arguments. */
@Tag("ci")
class ScriptsTest {
    private static final String FAKE_MAVEN = """
            echo 'mvn() { ./lab "$@"; }' >.ci/install && cp lab .ci/no-skips
            """;

    @TempDir
    Path folder;

    @BeforeEach
    void createRepository() throws Exception {
        run(0, """
                git init -q . && echo '/calls*\n/broken\ntarget\n/jdk\n/.lab' >.gitignore
                mkdir -p .ci target/surefire-reports grader/lab1/src/test/mutants grader/lab1/src/test/variants
                cp "$0/.ci/release" "$0/.ci/no-skips" "$0/.ci/slowest" .ci
                mkdir -p docs grader/{engine/kit,lab2,cluster/system}/src/main
                cp "$0/grader/engine/kit/src/main/handouts.txt" grader/engine/kit/src/main
                for n in 1 2; do
                  course=grader/lab$n/src/main/resources/io/multiraft/grader/course
                  mkdir -p $course && echo "classSchedules = ${n}00" >$course/lab.toml
                done
                touch grader/lab1/src/test/mutants/m{10..39}.patch grader/lab1/src/test/variants/v{10..29}.patch
                echo '  <version>2.13.4</version>' >pom.xml
                echo 'printf "%s\\n" "$@" >>calls; [ ! -e broken ]' >lab && chmod +x lab
                """);
    }

    @Test
    void theCommandThatTheSlurmExampleAdvisesPassesItsVariablesOnAtEverySite() throws Exception {
        run(0, "grep -q '^#   LAB=.* sbatch --export=ALL ' \"$0/docs/examples/slurm/grade.sbatch\"");
    }

    @Test
    void mutantsAreGradedWithTheRunsOfAClassAndTheSeedOfTheVersion() throws Exception {
        run(0, ".ci/release mutants-lab2");
        assertThat(Files.readAllLines(folder.resolve("calls")))
                .containsSequence("--seed", "21304", "--schedules", "200");
    }

    @Test
    void theChecksOfTheTasksMustKillTheirShareOfMutants() throws Exception {
        String withResult = "echo 'echo killed RESULT; exit 1' >lab; .ci/release tasks";
        assertThat(run(0, withResult.replace("RESULT", "99/100"))).contains("tasks: passed");
        assertThat(run(1, withResult.replace("RESULT", "1/100"))).contains("the checks of lab4 must kill");
    }

    @Test
    void thePartsHaveEachJobOnceAndTheJobsEachPatch() throws Exception {
        assertThat(run(0, ".ci/release --list --part 1/2; .ci/release --list --part 2/2")
                        .lines())
                .contains("arm", "tests", "mutants-lab1", "mutants-lab2", "variants-1", "variants-6")
                .hasSize(16)
                .doesNotHaveDuplicates();
        run(0, ".ci/release mutants-lab{1,2} variants-{1..6}");
        assertThat(Files.readAllLines(folder.resolve("calls")))
                .filteredOn(word -> word.matches("v\\d+|lab\\d"))
                .hasSize(22)
                .doesNotHaveDuplicates();
        assertThat(run(2, ".ci/release --part 3/2")).hasLineCount(1);
        assertThat(run(2, ".ci/release mutants-3")).hasLineCount(1);
    }

    @Test
    void aJobIsRepeatedOnlyAfterAFailureOrAChangeOfItsInputs() throws Exception {
        String both = "; .ci/release mutants-lab1 mutants-lab2";
        assertThat(run(0, ".ci/release mutants-lab1")).containsPattern("mutants-lab1: passed in \\d+ s");
        assertThat(run(1, "touch broken" + both)).contains("mutants-lab1: has passed before", "failed: mutants-lab2;");
        assertThat(run(0, "rm broken" + both)).contains("mutants-lab2: passed");

        assertThat(run(0, "touch docs/a.md grader/cluster/system/src/main/A.java; git add ." + both))
                .contains("lab1: has passed before", "lab2: has passed before");
        assertThat(run(0, "touch grader/lab2/src/main/A.java" + both))
                .contains("lab1: has passed before", "lab2: passed");
        assertThat(run(0, "echo >grader/lab1/src/test/mutants/m10.patch" + both))
                .contains("lab1: passed", "lab2: has passed before");
        assertThat(run(0, "touch grader/engine/kit/src/main/A.java" + both)).contains("lab1: passed", "lab2: passed");
        assertThat(run(0, "touch docs/warm-up.md" + both)).contains("lab1: passed", "lab2: passed");
    }

    @Test
    void aNewVariantRepeatsOneJob() throws Exception {
        run(0, ".ci/release variants-{1..6}");
        assertThat(run(0, "touch grader/lab1/src/test/variants/new.patch; .ci/release variants-{1..6}"))
                .containsOnlyOnce(": passed");
    }

    @Test
    void aChangedTestRepeatsOnlyTheJobThatRunsIt() throws Exception {
        run(0, FAKE_MAVEN + "mkdir -p grader/src/test/resources/transcripts");
        String all = "; .ci/release tests terms isolation servers | sed -n 's/: passed.*//p' | xargs";
        assertThat(run(0, "true" + all)).isEqualTo("tests terms isolation servers\n");
        assertThat(Files.readString(folder.resolve("calls")))
                .contains("-Dtest=*Test,!", "!TranscriptsTest", "-Dtest=TranscriptsTest\n", "-Dtest=LiveTest,");

        assertThat(run(0, "touch grader/src/test/resources/transcripts/a.txt" + all))
                .isEqualTo("terms\n");
        assertThat(run(0, "touch grader/src/test/LiveTest.java" + all)).isEqualTo("servers\n");
        assertThat(run(0, "touch grader/src/test/NewTest.java" + all)).isEqualTo("tests\n");
        assertThat(run(0, "touch grader/src/test/Fixture.java" + all)).isEqualTo("tests terms isolation servers\n");
    }

    @Test
    void anEditOfCodeUnderTestOutdatesTheJobIsolation() throws Exception {
        String file = run(0, "cd \"$0\" && find grader/engine/*/src/main -name CodeUnderTest.java")
                .strip();
        FileAccess.write(folder.resolve(file), "");
        run(0, FAKE_MAVEN + ".ci/release isolation");
        assertThat(run(0, ".ci/release isolation")).contains("isolation: has passed before");

        FileAccess.write(folder.resolve(file), "// edited");

        assertThat(run(0, ".ci/release isolation")).contains("isolation: passed");
    }

    @Test
    void anotherJdkOutdatesAJob() throws Exception {
        String withVersion = """
                mkdir -p jdk/bin && echo 'echo VERSION' >jdk/bin/java && chmod +x jdk/bin/java
                JAVA_HOME=$PWD/jdk .ci/release mutants-lab1
                """;
        run(0, withVersion.replace("VERSION", "17.0.1"));
        assertThat(run(0, withVersion.replace("VERSION", "17.0.1"))).contains("has passed before");
        assertThat(run(0, withVersion.replace("VERSION", "17.0.2"))).contains("lab1: passed");
    }

    @Test
    void theJobsShareOneBuildUntilAFileChanges() throws Exception {
        String builds = "; grep -c skipTests calls";
        assertThat(run(0, FAKE_MAVEN + ".ci/release tests terms; .ci/release servers" + builds))
                .endsWith("\n1\n");
        assertThat(run(0, "touch grader/engine/kit/src/main/A.java; .ci/release terms servers" + builds))
                .endsWith("\n2\n");
    }

    @Test
    void theSlowestClassesAreListedFirst() throws Exception {
        String write =
                "echo '<testsuite name=\"%s\" time=\"%s\" tests=\"1\">' >target/surefire-reports/TEST-%1$s.xml; ";
        assertThat(run(0, write.formatted("a.ATest", "9.2") + write.formatted("a.BTest", "10.1") + ".ci/slowest"))
                .containsSubsequence("10 s  a.BTest", "9 s  a.ATest");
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
        return Programs.run(exitCode, folder, "bash", "-ec", script, System.getProperty("lab.home"));
    }
}
