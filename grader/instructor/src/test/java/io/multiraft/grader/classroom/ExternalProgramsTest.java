// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parts of a semester that need Git or a shell. */
@Tag("ci")
class ExternalProgramsTest {
    private Instructor you;

    @BeforeEach
    void begin(@TempDir Path folder) {
        you = new Instructor(folder);
    }

    private String shell(String script) throws Exception {
        Process process = new ProcessBuilder("bash", "-ec", script)
                .directory(you.path("").toFile())
                .redirectErrorStream(true)
                .start();
        String output = SampleFiles.text(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @CsvSource({
        "8, 1, 8, '', --part 3/8",
        "4, 0, 3, '', --part 4/4",
        "1, 3, 3, 4, --part 3/4",
        "2, 2, 3, 4, --part 3/4",
        "1, 3, 3, '', --part 1/1",
        "2, 2, 3, '', Set PARTS"
    })
    void noTwoTasksOfSlurmGradeTheSamePart(int count, int min, int max, String parts, String output) throws Exception {
        you.write("lab", "#!/bin/sh", "echo \"$@\"");
        Files.copy(SampleFiles.HOME.resolve("docs/examples/slurm/grade.sbatch"), you.path("job"));
        assertThat(shell("chmod +x lab; LAB=lab3 SUBMISSIONS=in SLURM_CPUS_PER_TASK=1 SLURM_ARRAY_TASK_ID=3"
                        + " SLURM_ARRAY_TASK_COUNT=%d SLURM_ARRAY_TASK_MIN=%d SLURM_ARRAY_TASK_MAX=%d PARTS=%s"
                                .formatted(count, min, max, parts)
                        + " bash job || test $? = 2"))
                .contains(output);
    }

    @Test
    void workOnAnotherBranchGetsARemark() throws Exception {
        you.put("w", 0);
        shell("""
                commit() { git -c user.name=A -c user.email=a@example.org -c commit.gpgsign=false commit -qam x; }
                cd w; git init -qb main; git add .; commit; git branch merged
                git checkout -qb work; echo >>A.java; commit; git checkout -q main
                git clone -q --bare . ../in/bare.git; git clone -q . ../in/clone
                """);
        you.run("grade lab3 in");
        assertThat(you.run("table")).contains("were not graded: work\n", "were not graded: origin/work\n");
    }

    /** Commits the folder {@code in/ada}, whose code earns these {@code points}, on this day of March. */
    private void commit(int points, int day) throws Exception {
        you.put("in/ada", points);
        shell("cd in/ada; git init -q; date >>README; git add -A; GIT_COMMITTER_DATE=2027-03-%02dT12:00:00Z"
                        .formatted(day)
                + " git -c user.name=A -c user.email=a@example.org -c commit.gpgsign=false commit -qm x");
        you.rules("deadlines.lab3 = '2027-03-08 UTC'", "late = { percent-per-day = 10, max-days = 3 }");
    }

    @ParameterizedTest
    @CsvSource({"80, 14, 80", "90, 10, 72", "90, 14, ''"})
    void theLastCommitThatChangesTheCodeGivesTheTime(int points, int day, String grade) throws Exception {
        commit(80, 7);
        commit(points, day);
        shell("git clone -q --bare in/ada in/bare.git; git clone -q --depth 2 file://$PWD/in/ada in/shallow");
        you.run("grade lab3 in");

        assertThat(you.grades("lab3").split(",", -1)).hasSize(3).containsOnly(grade);
    }

    @Test
    void aCommitThatIsTooLateReplacesNothing() throws Exception {
        commit(80, 7);
        you.run("grade lab3 in");
        commit(0, 14);

        you.run("grade lab3 in");
        assertThat(you.run("table")).contains("came too late");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void workOnTheNextAssignmentDoesNotMakeThisOneLateWhenADeadlineIsEntered() throws Exception {
        commit(80, 7);
        you.run("grade lab3 in");
        you.write("in/ada/B.java", "package io.multiraft.lab3; class B {}");
        commit(80, 10);
        you.rules("");

        you.run("grade lab3 in");
        you.rules("deadlines.lab3 = '2027-03-08 UTC'", "late.percent-per-day = 10");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void codeThatIsNotCommittedHasNoTime() throws Exception {
        commit(80, 7);
        you.put("in/ada", 90);

        assertThat(you.run("grade lab3 in")).contains("the time of submission is unknown");
    }

    @Test
    void deletingAFileChangesTheCodeToo() throws Exception {
        you.write("in/ada/Oops.java", "package io.multiraft.lab3; oops");
        commit(80, 7);
        shell("rm in/ada/Oops.java; cp -r in/ada in/uncommitted");
        commit(80, 10);
        you.run("grade lab3 in");

        assertThat(you.grades("lab3")).isEqualTo("64,");
    }
}
