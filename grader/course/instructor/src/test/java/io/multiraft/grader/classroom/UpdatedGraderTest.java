// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ada has got 80 points. Then the instructor updates to a grader that gives 10 points less. */
class UpdatedGraderTest extends InstructorFixture {
    @BeforeEach
    void gradeAndUpdate() {
        you.write("roster.csv", "ID,Name", "1001,Ada", "1002,Ben");
        you.put("in/1001.zip", 80);
        you.run("grade lab3 in --roster roster.csv");
        you.strictness = 10;
        you.gradings.clear();
    }

    @Test
    void aLateSubmissionChangesNoOtherGrade() {
        you.put("in/1002.zip", 70);
        for (String command : List.of("grade lab3 in --dry-run", "grade lab3 in")) {
            assertThat(you.run(command))
                    .contains(
                            "Another version of the grader",
                            "grade lab3 --change-settings",
                            "as the others were graded",
                            "release 2.0.0 (commit c0ffee0)")
                    .doesNotContain("80 ->");
        }
        assertThat(you.grades("lab3")).isEqualTo("80,60");
        assertThat(you.run("explain 1002")).contains("versions of the grader");
    }

    @Test
    void theSameCodeKeepsItsResultUnderAnotherName() {
        you.put("late/1001-again.zip", 80);
        you.put("late/1002.zip", 80);
        you.run("grade lab3 late");
        assertThat(you.grades("lab3")).isEqualTo("80,80");
        assertThat(you.gradings).isEmpty();
    }

    @Test
    void theEarlierGraderGradesALateStudentAsItHasGradedTheOthers() {
        you.put("in/1002.zip", 70);
        you.run("grade lab3 in");
        you.strictness = 0;
        assertThat(you.run("grade lab3 in --change-settings")).doesNotContain("Another");
        assertThat(you.grades("lab3")).isEqualTo("80,70");
        assertThat(you.gradings).containsOnly(List.of(70, 1));
    }

    @Test
    void explainShowsEachReplacedGradeAndTheReason() {
        you.run("grade lab3 in --change-settings");
        you.run("grade lab3 in --change-settings --seed 6");
        assertThat(you.run("explain 1001"))
                .containsSubsequence(
                        "65/100", "before: 70/100", "with another seed\n", "before: 80/100", "version of the grader");
    }

    @Test
    void explainNamesTheReleaseOfEachResultAlsoAfterAMerge() {
        you.run("grade lab3 --change-settings");
        assertThat(you.run("explain 1001"))
                .containsSubsequence(
                        "70/100",
                        "graded by release 2.10.0 (commit c0ffee10)",
                        "80/100 (), by release 2.0.0 (commit c0ffee0)");
        you.run("merge results --results all");
        assertThat(you.run("explain 1001 --results all")).contains("graded by release 2.10.0");
    }

    @Test
    void aStudentIsToldIfTheSameCodeHadPassedWithAnotherGrader() {
        you.pointsToPass = 65;
        you.put("in/1002.zip", 90);
        you.run("grade lab3 in --change-settings");
        you.strictness = 20;
        you.run("grade lab3 --change-settings");
        you.run("feedback --no-diagrams");
        you.run("export --format gradescope");

        String note = "with another version, the same code passed 1 test that it does not pass now";
        assertThat(you.path("results/feedback/1001.html")).content().containsOnlyOnce(note);
        assertThat(you.path("results/exports/gradescope/lab3/1001.json"))
                .content()
                .contains(note);
        assertThat(you.path("results/feedback/1002.html")).content().doesNotContain("another version");

        you.put("late/1001.zip", 79);
        you.run("grade lab3 late --accept-changes");
        you.run("grade lab3 --change-settings --seed 11 --accept-changes");
        you.run("feedback --no-diagrams");
        assertThat(you.path("results/feedback/1001.html"))
                .content()
                .as("other code")
                .doesNotContain(note);
    }

    @Test
    void aRegradeSaysThatItUsesAnotherGrader() {
        you.returnGrades();
        assertThat(you.run("regrade 1001 --why appeal")).contains("the regrade uses today's", "80 -> 70");
    }
}
