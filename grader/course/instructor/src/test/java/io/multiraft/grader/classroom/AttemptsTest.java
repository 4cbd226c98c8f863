// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.testing.SampleFiles;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The right attempt counts, whatever the order of the commands is. */
class AttemptsTest extends InstructorFixture {
    private static final String DEADLINE = "deadlines = { lab3 = '2027-03-01 23:59 UTC' }";

    @BeforeEach
    void begin() {
        you.write("roster.csv", "ID,Name", "1001,Ada Voss", "1002,Ben Okoro");
    }

    @Test
    void aPartThatNeverRunsLeavesAnEmptyCell() {
        you.put("first/1001.zip", 0);
        you.put("first/1002.zip", 0);
        you.put("second/1001.zip", 0);
        you.put("second/1002.zip", 100);
        you.run("grade lab3 first --roster roster.csv");
        you.run("grade lab3 second --part 1/2");
        assertThat(you.run(1, "merge")).contains("no result: lab3: 1002");
        assertThat(you.run("table --gradebook book.csv")).contains("lab3 is open for 1002");
        assertThat(you.lines("book.csv"))
                .containsExactly("ID,Name,lab3,total", "1001,Ada Voss,0,0", "1002,Ben Okoro,,");
        assertThat(you.path("results/lab3/results/1002.json")).doesNotExist();
        you.run("grade lab3 first");
        assertThat(you.grades("lab3")).isEqualTo("0,100");
        assertThat(you.path("results/lab3/replaced/1002/1.json")).content().contains("\"score\" : 0");
    }

    @Test
    void anAssignmentBelongsToOneFile() {
        you.put("mail1/lab3-submission.zip", 100);
        you.put("mail2/lab3-submission.zip", 10);
        you.run("grade lab3 mail1 --roster roster.csv --assign lab3-submission.zip=1001");
        assertThat(you.run(2, "grade lab3 mail2")).contains("--assign FILE=ID");
        assertThat(you.grades("lab3")).isEqualTo("100,0");
        you.run("grade lab3 mail2 --assign lab3-submission.zip=1002");
        you.run("grade lab3 mail1");
        assertThat(you.grades("lab3")).isEqualTo("100,10");
    }

    @Test
    void twoStudentsCanMailEqualFiles() {
        you.put("mail/a/x.zip", 100);
        you.put("mail/b/x.zip", 100);
        assertThat(you.run(2, "grade lab3 mail --roster roster.csv --assign x.zip=1001"))
                .contains("a/x.zip, b/x.zip");
        you.run("grade lab3 mail/a --roster roster.csv --assign x.zip=1001");
        assertThat(you.run("grade lab3 mail/b --assign x.zip=1002")).contains("stays assigned");
        you.run("grade lab3 mail/a");
        assertThat(you.grades("lab3")).isEqualTo("100,100");
        you.run("grade lab3 mail");
        assertThat(you.grades("lab3")).isEqualTo("100,100");
    }

    @Test
    void aWrongAssignmentCanBeCorrectedAndTakenBack() {
        you.put("in/1001.zip", 40);
        you.put("mail/x.zip", 100);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab3 mail --assign x.zip=1001 --accept-changes");
        you.returnGrades();
        assertThat(you.run("grade lab3 mail --assign x.zip=1002 --dry-run"))
                .contains("100 -> 40 (1001.zip counts instead of x.zip)");
        assertThat(you.grades("lab3")).isEqualTo("100,0");
        you.run("grade lab3 mail --assign x.zip=1002 --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("40,100");
        you.run("grade lab3 mail --assign x.zip=nobody --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("40,0");
    }

    @Test
    void leavingAFileOutDoesNotHideItsNextVersion() {
        you.put("in/1001.zip", 40);
        you.run("grade lab3 in --roster roster.csv --assign 1001.zip=nobody");
        you.put("in/1001.zip", 90);
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("90,0");
    }

    @Test
    void anOlderDownloadDoesNotReplaceANewerOne() {
        you.put("new/vossada_1001_50009_lab3-1.zip", 100);
        you.put("new/1002.zip", 90);
        you.put("old/vossada_1001_50001_lab3.zip", 0);
        you.put("lab3", "old/1002.zip", 10, 3);
        you.run("grade lab3 new --roster roster.csv");
        assertThat(you.run("grade lab3 old")).contains("an attempt from another download counts: 2");
        assertThat(you.grades("lab3")).isEqualTo("100,90");
        you.run("grade lab3 old --assign 1002.zip=1002 --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("100,10");
    }

    @Test
    void aStudentCanGoBackToEarlierCode() {
        for (int points : List.of(80, 20, 80, 20)) {
            you.put("in/ada", points);
            you.run("grade lab3 in --accept-changes");
            assertThat(you.grades("lab3")).isEqualTo("" + points);
        }
        assertThat(you.gradings).hasSize(2);
    }

    @Test
    void anUploadWithoutCodeReplacesNothing() {
        you.put("in/1001.zip", 80);
        you.put("lab4", "wrong/1001.zip", 10, 0);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab3 wrong");
        assertThat(you.run("table")).contains("1001.zip contains no code of lab3");
        assertThat(you.grades("lab3")).isEqualTo("80,0");
    }

    @Test
    void theLastAttemptThatCanEarnPointsCanBeChosenToCount() {
        you.put("in/Lab 3_1001_attempt_2027-03-01-10-00-00_a.zip", 100);
        you.put("in/Lab 3_1001_attempt_2027-03-09-10-00-00_a.zip", 30);
        you.rules(DEADLINE, "late.max-days = 5");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("table")).contains("came too late for any points");
        assertThat(you.grades("lab3")).isEqualTo("100,0");
        you.rules(DEADLINE, "late.percent-per-day = 20");
        assertThat(you.grades("lab3")).isEqualTo("100,0");
        you.rules(DEADLINE, "late.max-days = 5", "extensions.lab3.1001 = 8");
        assertThat(you.grades("lab3")).isEqualTo("100,0");
        you.rules(DEADLINE, "late.max-days = 5", "extensions.lab3.1001 = 8", "counting-attempt.lab3 = 'last'");
        you.correct("lab3", "1001", 99);
        assertThat(you.run(2, "regrade 1001 --why typo")).contains("has another attempt");
        you.run("grade lab3");
        assertThat(you.grades("lab3")).isEqualTo("30,0");
    }

    @Test
    void enteredLateDaysSpareAnAttemptThatCanvasHasNotMarked() {
        you.put("in/vossada_1001_50001_a.zip", 70);
        you.put("in/vossada_LATE_1001_50009_a.zip", 100);
        you.run("grade lab3 in --roster roster.csv");
        you.rules("late.max-days = 5", "days-late.lab3.1001 = 6");
        assertThat(you.grades("lab3")).isEqualTo("70,0");
    }

    @Test
    void aLabWithoutPointsUsesNoFreeDays() {
        you.put("in/1001.zip", 100);
        you.put("in/1002.zip", 0);
        you.put("lab4", "next/1001_1002.zip", 100, 0);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next");
        you.rules(
                "late = { percent-per-day = 10, free-days = 2, max-days = 5 }",
                "days-late.lab3 = { 1001 = 6, 1002 = 2 }",
                "days-late.lab4 = { 1001 = 2, 1002 = 2 }");
        assertThat(you.grades("lab4")).isEqualTo("100,100");
        assertThat(you.run("table")).contains("uses no free days").doesNotContain("20%");
        you.returnGrades();
        you.correct("lab3", "1002", 50);
        assertThat(you.run("regrade 1002 --why typo")).contains("lab4: 100 -> 80 (2 days late: -20%)");
    }

    @Test
    void anExcusedLabIsLeftOutOfTheTotal() {
        you.put("in/1001.zip", 100);
        you.put("lab4", "next/1002.zip", 80, 0);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next");
        you.rules("[excused.lab3]", "1002 = 'ill'");
        you.run("table --csv table.csv");
        assertThat(you.lines("table.csv")).contains("1002,Ben Okoro,EX,80,80,lab3: excused: ill");
        you.rules("[excused.lab3]", "1002 = false");
        assertThat(you.run(2, "table")).contains("class.toml:2: give the reason");
        assertThat(you.run(2, "grade lab3 in")).contains("class.toml:2: give the reason");
    }

    @Test
    void aRegradeTakesTheLabThatWasCorrected() {
        you.put("in/1002.zip", 0);
        you.put("lab4", "next/1002.zip", 0, 0);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next");
        you.returnGrades();
        you.correct("lab3", "1002", 100);
        assertThat(you.run("regrade 1002 --why typo")).contains("lab3: 0 -> 100 (graded again: typo)");
        you.correct("lab3", "1002", 90);
        you.correct("lab4", "1002", 90);
        assertThat(you.run(2, "regrade 1002 --why typo")).contains("--lab lab3 or --lab lab4");
    }

    @Test
    void correctedCodeIsGradedAgainWithANewSeedOrNewPoints() {
        you.put("in/1001.zip", 100);
        you.put("in/1002.zip", 0);
        you.run("grade lab3 in --roster roster.csv");
        you.correct("lab3", "1002", 100);
        you.run("grade lab3 in --seed 2 --change-settings");
        you.run("regrade 1002 --why appeal");
        you.returnGrades();
        assertThat(you.run(2, "grade lab3 in --seed 11")).contains("--change-settings");
        assertThat(you.run("grade lab3 in --seed 11 --change-settings --accept-changes"))
                .contains("1002 Ben Okoro, lab3: 99 -> 90 (another seed)");
        assertThat(you.path("results/lab3/results/1002.json")).content().contains("\"seed\" : 11");
        you.strictness = 5;
        assertThat(you.run("grade lab3 in --change-settings --accept-changes")).contains("90 -> 85 (other points");
        you.put("again/1002-final.zip", 0);
        you.run("grade lab3 again");
        assertThat(you.grades("lab3")).isEqualTo("85,85");
    }

    @Test
    void explainShowsEachStepFromTheUploadsToTheTotal() {
        you.put("in/L_1001_attempt_2027-03-01-10-00-00_a.zip", 40);
        you.put("in/L_1001_attempt_2027-03-03-10-00-00_b.zip", 0);
        you.run("grade lab3 in --roster roster.csv");
        you.correct("lab3", "1001", 100);
        you.run("regrade 1001 --why typo");
        you.rules(DEADLINE, "late = { percent-per-day = 10, free-days = 1 }");
        you.run("grade lab3");
        assertThat(you.run("explain Ada+Voss"))
                .containsSubsequence(
                        "lab3: 90 of 100 points",
                        "deadline: 2027-03-01 23:59",
                        "attempt 1 does not count",
                        "40/100",
                        "attempt 2 counts",
                        "handed in 2027-03-03 10:00",
                        "0/100",
                        "regrade (typo)",
                        "100/100",
                        "2 days late (1 free): -10%",
                        "total: 90%");
        assertThat(you.run(2, "explain Ada+Vos")).contains("did you mean Ada Voss?");
    }

    @Test
    void aSubmissionThatIsDeletedFromTheListStaysAway() {
        you.put("in/ada", 80);
        you.put("in/test", 10);
        you.put("late/ben", 70);
        you.run("grade lab3 in");
        you.write("results/lab3/class.json", "{\"submissions\": [\"ada\"]}");
        you.run("grade lab3 late");
        assertThat(you.grades("lab3")).isEqualTo("80,70");
    }

    @Test
    void mergingBringsNewAttemptsAndRegradesButNothingThatWasWithdrawn() {
        you.put("in/1001.zip", 10);
        you.put("in/1002.zip", 20);
        you.run("grade lab3 in --roster roster.csv --part 1/2 --seed 1 --results a");
        you.run("grade lab3 in --roster roster.csv --part 2/2 --seed 1 --results b");
        assertThat(you.run(1, "merge a")).contains("no result: lab3: 1002");
        you.run("merge b");
        you.correct("lab3", "1001", 90);
        you.run("regrade 1001 --why typo");
        you.run("grade lab3 in --assign 1002.zip=nobody --accept-changes");
        you.run("merge a b");
        assertThat(you.grades("lab3")).isEqualTo("90,0");
        you.run("table --csv a.csv --results a");
        assertThat(you.run("merge results --results a")).contains("10 -> 90 (graded again: typo)");
        you.put("late/1001.zip", 60);
        you.run("grade lab3 late --results b --accept-changes");
        you.returnGrades();
        assertThat(you.run("merge b --accept-changes")).contains("90 -> 60");
        you.put("other/1001.zip", 5);
        you.run("grade lab3 other --results a --accept-changes");
        assertThat(you.run(1, "merge a")).contains("the first one was kept: lab3: 1001");
        assertThat(you.grades("lab3")).isEqualTo("60,0");
    }

    @Test
    void anUntouchedSkeletonGetsARemark() {
        FileAccess.writeAll(
                you.path("in/1001"), SampleFiles.filesIn(SampleFiles.HOME.resolve(StudentCode.folderOf("lab3"))));
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("table")).contains("the code is the unchanged skeleton");
    }

    @Test
    void aLab2WithoutLab1GetsARemark() {
        you.put("lab2", "in/ada", 10, 0);
        assertThat(you.run("grade lab2 in --dry-run")).contains("remarks: 1");
        you.run("grade lab2 in");
        assertThat(you.run("table")).contains("step 2D needs lab 1, which is not in the submission");
    }

    @Test
    void aNewSubmissionWithASimilarNameDoesNotTakeOverAResult() {
        you.put("in/bob.git", 80);
        you.run("grade lab3 in --results first");
        you.run("merge first");
        you.put("in/bob", 10);
        you.run("grade lab3 in");
        assertThat(you.table().choices("lab3")).containsOnlyKeys("bob", "bob_");
        assertThat(you.grades("lab3")).isEqualTo("80,10");
    }

    @Test
    void handingInTheSameCodeAgainDoesNotMakeItLate() {
        you.put("in/L_1001_attempt_2027-03-01-10-00-00_a.zip", 80);
        you.put("late/L_1001_attempt_2027-03-03-10-00-00_a.zip", 80);
        you.put("in/okoroben_1002_1_a.zip", 70);
        you.put("in/okoroben_LATE_1002_2_a.zip", 70);
        you.rules(DEADLINE, "late.percent-per-day = 10");
        you.run("grade lab3 late --roster roster.csv");
        you.returnGrades();
        assertThat(you.run("grade lab3 in")).contains("64 -> 80");
        assertThat(you.grades("lab3")).isEqualTo("80,70");
        assertThat(you.run("table")).doesNotContain("marked", "came later");
    }

    @Test
    @Tag("ci")
    void anUploadThatCannotBeOpenedIsNamedAndLeavesTheGradeOpen() {
        you.put("in/vossada_1001_1_a.zip", 80);
        you.write("in/vossada_1001_2_a.rar", "Rar!");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("table")).contains("for vossada_1001_2_a.rar, repair it", "is open for 1001");
        you.run("grade lab3 in --assign vossada_1001_2_a.rar=nobody");
        assertThat(you.grades("lab3")).isEqualTo("80,0");
    }

    @Test
    void anAttemptCanBeLeftOutWithoutItsDownload() {
        you.put("in/1001.zip", 80);
        you.put("late/1001-v2.zip", 10);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab3 late --accept-changes");
        you.run("grade lab3 in --assign 1001-v2.zip=nobody --accept-changes");
        you.run("grade lab3 late");
        assertThat(you.grades("lab3")).isEqualTo("80,0");
    }

    @Test
    void withoutARosterDeletingANameMakesRoomForAnOlderAttempt() {
        you.put("in/ada", 80);
        you.put("wrong/ada", 10);
        you.run("grade lab3 in --accept-changes");
        you.run("grade lab3 wrong --accept-changes");
        you.run("grade lab3 in --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("10");
        you.write("results/lab3/class.json", "{\"submissions\": []}");
        you.run("grade lab3 in --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("80");
        you.put("lab3", "in/ada", 90, 5);
        you.run("grade lab3 in --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("90");
    }

    @Test
    void aStoppedRunWithNewPointsLeavesNoOutdatedGrade() {
        you.put("in/1001.zip", 80);
        you.put("in/1002.zip", 70);
        you.run("grade lab3 in --roster roster.csv");
        you.strictness = 10;
        you.gradingsLeft = 1;
        you.run(2, "grade lab3 in --change-settings");
        assertThat(you.grades("lab3")).isEqualTo("70,");
        assertThat(you.run("export --format csv --to out")).contains("is open for 1002");
        assertThat(you.files("out")).containsOnlyKeys("lab3/1001.csv");
        you.gradingsLeft = 1;
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("70,60");
    }

    @Test
    void changedGivenCodeCostsNoPoints() {
        you.put("in/1001", 80);
        you.write(
                "in/1001/lab1-raft/src/main/java/io/multiraft/raft/Raft.java",
                "package io.multiraft.raft; interface Raft {}");
        you.run("grade lab3 in --roster roster.csv");

        assertThat(you.run("table")).contains("the given code differs in Raft.java");
        assertThat(you.grades("lab3")).isEqualTo("80,0");
    }

    @Test
    void codeThatIsStoredWithARejectionForItsGivenCodeIsOpenUntilItIsGraded() {
        you.put("in/1001", 80);
        you.gradingsLeft = 0;
        you.run(2, "grade lab3 in --roster roster.csv");
        you.gradingsLeft = 1;
        String rejection =
                "'rejection': {'lab': 'lab3', 'status': 'changed-given-code', 'reason': 'changed', 'max': 100, 'earlier': []},";
        you.write(
                "results/lab3/facts.json",
                String.join("\n", you.lines("results/lab3/facts.json"))
                        .replace("\"revisions\"", rejection.replace('\'', '"') + "\"revisions\""));

        assertThat(you.run("table")).contains("lab3 is open for 1001");
        you.run("grade lab3");
        assertThat(you.grades("lab3")).isEqualTo("80,0");
    }
}
