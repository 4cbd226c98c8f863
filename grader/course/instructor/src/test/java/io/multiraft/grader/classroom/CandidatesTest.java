// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Later work never spoils work that was in time, and "in time" needs evidence. A late day costs 10%. */
class CandidatesTest extends InstructorFixture {
    private static final String RULES = "deadlines.lab3 = '2027-03-01 UTC'\nlate.percent-per-day = 10";

    @BeforeEach
    void begin() {
        you.write("roster.csv", "ID,Name", "1001,Ada Voss");
        you.rules(RULES);
    }

    /** Hands in at a time in March such as {@code 02-10}, which is 10 o'clock on the second. */
    private String handIn(String time, int points) {
        return handInAs("L_1001_attempt_2027-03-" + time + "-00-00_a", points);
    }

    private String handInAs(String name, int points) {
        you.put("in/" + name, points);
        return you.run("grade lab3 in --roster roster.csv");
    }

    @ParameterizedTest
    @CsvSource({"01-11, 50, 50", "02-10, 50, 80", "02-10, 90, 81", "03-10, 99, 80"})
    void theBestOfTheLastAttemptsOfEachDayCounts(String time, int points, String grade) {
        handIn("01-10", 80);
        handIn(time, points);
        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @ParameterizedTest
    @CsvSource({"01-11, 50, 50", "02-10, 50, 80", "02-10, 90, 90"})
    void aDeadlineSeparatesUploadsWithoutALateRule(String time, int points, String grade) {
        you.rules("deadlines.lab3 = '2027-03-01 UTC'");
        handIn("01-10", 80);
        assertThat(handIn(time, points)).doesNotContain("lab: ");

        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @Test
    void theMarkOfCanvasSeparatesUploadsWithoutAnyRule() {
        you.rules("");
        handInAs("vossada_1001_5001_a.zip", 80);
        handInAs("vossada_LATE_1001_5002_a.zip", 60);

        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @ParameterizedTest
    @CsvSource({"80, ''", "100, 100"})
    void aGradeIsOpenWhileItCanBeImprovedInTime(int points, String grade) {
        you.rules(RULES, "extensions.lab3.1001 = '2027-03-12 UTC'");
        handIn("01-10", points);
        assertThat(you.grades("lab3")).isEqualTo(grade);

        you.now = Instant.parse("2027-03-13T00:00:00Z");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo(Integer.toString(points));
    }

    @Test
    void aDownloadFromAfterTheDeadlineAlsoClosesAGradeThatItHasToGradeFirst() {
        you.rules(RULES, "extensions.lab3.1001 = '2027-03-12 UTC'");
        you.put("in/L_1001_attempt_2027-03-01-10-00-00_a", 80);
        you.gradingsLeft = 0;
        you.enter("grade lab3 in --roster roster.csv");

        you.gradingsLeft = Integer.MAX_VALUE;
        you.now = Instant.parse("2027-03-13T00:00:00Z");
        you.run("grade lab3 in");

        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void theInstructorRejectsAHeldUploadByNamingTheOldOne() {
        handInAs("vossada_1001_5001_a.zip", 80);
        you.returnGrades();
        you.put("in/vossada_1001_5002_a.zip", 90);
        assertThat(you.run(1, "grade lab3 in")).contains("1001 = \"5001\" in [attempts.lab3]");

        you.rules(RULES, "attempts.lab3.1001 = '5001'");
        assertThat(you.run("grade lab3 in")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80");
        you.rules(RULES, "attempts.lab3.1001 = 'vossada_1001_5002_a.zip'");
        assertThat(you.grades("lab3"))
                .as("the instructor's choice needs no consent")
                .isEqualTo("90");
    }

    @Test
    void aNameThatFitsNoAttemptLeavesTheGradeOpen() {
        you.rules(RULES, "attempts.lab3.1001 = 'v1'");

        assertThat(handIn("01-10", 80)).contains("is open for 1001", "v1 in [attempts.lab3] fits no attempt");
    }

    @Test
    void aTieSpendsNoFreeDay() {
        you.rules(RULES, "late.free-days = 1");
        handIn("01-10", 80);
        you.write("in/L_1001_attempt_2027-03-02-10-00-00_a/B.java", "package io.multiraft.lab3; class B {}");
        handIn("02-10", 80);
        assertThat(you.run("table")).contains("cannot earn more").doesNotContain("free");
    }

    @Test
    void anExtensionKeepsTheWorkThatWasInTime() {
        you.rules(RULES, "extensions.lab3.1001 = 2");
        handIn("01-10", 80);
        handIn("03-10", 0);
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aDeadlineCanOvertakeAnExtension() {
        you.rules(RULES.replace("03-01", "03-04"), "extensions.lab3.1001 = '2027-03-02 UTC'");
        handIn("04-10", 80);
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void nobodyIsAskedForTheDaysOfAnUploadThatCannotWin() {
        handInAs("vossada_1001_5001_a.zip", 80);
        assertThat(handInAs("vossada_LATE_1001_5002_a.zip", 70)).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void consentIsAskedForOnlyWhenTheNewGradeIsKnown() {
        handInAs("vossada_1001_5001_a.zip", 50);
        you.returnGrades();
        you.put("in/vossada_LATE_1001_5002_a.zip", 100);
        assertThat(you.run(1, "grade lab3 in")).contains("(held at 50)").doesNotContain("--accept-changes");
        you.rules(RULES, "days-late.lab3.1001.5002 = 1");
        assertThat(you.run("table")).contains("50 -> 90", "--accept-changes");
    }

    @Test
    void enteredDaysBelongToOneUpload() {
        assertThat(handInAs("vossada_LATE_1001_5001_a.zip", 50)).contains("as 1001.5001 = DAYS");
        you.rules(RULES, "days-late.lab3.1001 = 1");
        assertThat(you.grades("lab3")).isEqualTo("45");
        assertThat(handInAs("vossada_LATE_1001_5002_a.zip", 100)).contains("fit several uploads");

        you.rules(RULES, "days-late.lab3.1001.5001 = 1");
        assertThat(you.run("table")).contains("as 1001.5002 = DAYS").doesNotContain("1001.5001 =");
        you.rules(RULES, "days-late.lab3.1001 = { 5001 = 1, 5002 = 4 }");
        assertThat(you.grades("lab3")).isEqualTo("60");
    }

    @ParameterizedTest
    @CsvSource({"2, 100", "1, 90", "\"2027-03-02 UTC\", 90"})
    void anExtensionIsSubtractedFromEnteredDays(String extension, String grade) {
        you.rules(RULES, "extensions.lab3.1001 = " + extension, "days-late.lab3.1001 = 2");
        handInAs("vossada_LATE_1001_5001_a.zip", 100);
        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @Test
    void theListOfLateStudentsCoversOnlyTheFirstImport() {
        you.write("roster.csv", "ID", "1001", "1002");
        you.rules(RULES, "[days-late.lab3]");
        handInAs("1001.zip", 80);
        handInAs("1002.zip", 70);
        assertThat(you.grades("lab3")).isEqualTo("80,");
    }

    @Test
    void aTimeWithoutADeadlineIsNoEvidence() {
        you.rules("late.percent-per-day = 10", "[days-late.lab3]");
        assertThat(handIn("05-10", 80)).contains("the deadline is unknown");
    }

    @Test
    void nothingHandedInNeedsADownloadFromAfterTheDeadline() {
        you.write("roster.csv", "ID", "1001", "1002");
        you.rules(RULES, "extensions.lab3.1002 = '2027-03-12 UTC'");
        assertThat(handIn("01-10", 80))
                .contains("is open for 1002 (the last download is from before the deadline 2027-03-12");
        you.now = Instant.parse("2027-03-13T00:00:00Z");
        you.run("grade lab3");
        assertThat(you.grades("lab3")).isEqualTo("80,");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("80,0");
    }

    @ParameterizedTest
    @CsvSource({
        "vossada_1001_link.html, ''",
        "1001/repository.url, ''",
        "Ada Voss_7_assignsubmission_onlinetext/onlinetext.html, ''",
        "1001/report.pdf, 0"
    })
    void aLinkIsUnknownCode(String file, String grade) {
        you.rules("");
        you.write("in/" + file, "see https://git.example.org/ada/labs");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @Test
    void aLinkBesideCodeIsOnlyAComment() {
        you.rules("");
        you.write("in/Ada Voss_7_assignsubmission_onlinetext/onlinetext.html", "I used https://raft.github.io");
        you.write("in/Ada Voss_7_assignsubmission_file/0-sources.txt", "https://raft.github.io");
        handInAs("Ada Voss_7_assignsubmission_file", 80);
        assertThat(you.grades("lab3")).isEqualTo("80");
        assertThat(you.run("table")).doesNotContain("link");
    }
}
