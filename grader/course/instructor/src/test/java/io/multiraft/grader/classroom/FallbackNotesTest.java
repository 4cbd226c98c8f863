// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Text;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FallbackNotesTest extends InstructorFixture {
    @BeforeEach
    void handIn() {
        you.put("in/ada", 80);
    }

    @Test
    void theInstructorLearnsOfPointsThatWereEarnedOnTheReference() {
        you.notes = List.of(
                Text.of("run.difference-repeats", "a", "raft"), Text.of("run.fault-in-lower-layer", "b", "raft"));
        for (String command : List.of("grade lab3 in", "table", "explain ada", "regrade ada --why appeal")) {
            assertThat(you.run(command))
                    .as(command)
                    .contains("2 tests pass only on the reference's lower layers (cause: raft)");
        }
    }

    @Test
    void aResultOfTheWiderFallbackKeepsItsRowAndIsExplained() {
        you.notes = List.of(Text.of("run.passes-on-reference", "lab3", 1, "a", "raft", "lab1"));
        you.run("grade lab3 in");
        you.run("table --csv table.csv");

        assertThat(you.run("explain ada")).contains("was graded on the reference's lower layers");
        assertThat(you.lines("table.csv")).contains("ada,80,80,");
    }

    @Test
    void noPageAndNoExportHasTheSeedOfTheClass() {
        you.notes = List.of(Text.of("run.see-own-layers", "./lab grade a --raft mine --seed 55510123 --schedules 4"));
        you.run("grade lab3 in --seed 55510123");
        you.run("feedback --to out");
        for (String format : List.of("gradescope", "prairielearn", "junit", "csv")) {
            you.run("export --format " + format + " --to out/" + format);
        }
        assertThat(you.files("out").toString())
                .contains("./lab grade a --raft mine")
                .doesNotContain("55510123");
    }
}
