// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script that shares a grading among the machines of a cluster. */
@Tag("ci")
class SlurmScriptTest extends InstructorFixture {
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
        assertThat(you.shell("chmod +x lab; LAB=lab3 SUBMISSIONS=in SLURM_CPUS_PER_TASK=1 SLURM_ARRAY_TASK_ID=3"
                        + " SLURM_ARRAY_TASK_COUNT=%d SLURM_ARRAY_TASK_MIN=%d SLURM_ARRAY_TASK_MAX=%d PARTS=%s"
                                .formatted(count, min, max, parts)
                        + " bash job || test $? = 2"))
                .contains(output);
    }
}
