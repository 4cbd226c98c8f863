// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.files.FileAccess;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is unknown is open: neither zero nor full marks. */
class OpenGradesTest extends InstructorFixture {
    private static final String LATE = "deadlines.lab3 = '2027-03-01 20:00 UTC'\nlate.percent-per-day = 10";
    private static final String IN_MOODLE = "Ada Voss_71_assignsubmission_file";

    @BeforeEach
    void begin() {
        you.write("roster.csv", "ID,Name", "1001,Ada Voss");
    }

    private void worksheet(String status, String time) {
        you.write(
                "roster.csv",
                "Identifier,Full name,ID number,Status,Grade,Maximum grade,Last modified (submission),Last modified (grade)",
                "Participant 71,Ada Voss,1001,\"" + status + "\",,100.00,\"" + time + "\",-");
    }

    /** Ada's grade has no number anywhere, and the note about it contains {@code advice}. */
    private void assertOpen(String advice) {
        assertThat(you.run("table --gradebook book.csv --lab lab3"))
                .containsPattern("lab: lab3 is open for 1001 Ada Voss .*" + Pattern.quote(advice));
        assertThat(you.grades("lab3")).matches("(,.*)?");
        assertThat(you.lines("book.csv"))
                .filteredOn(line -> line.contains("Ada"))
                .allMatch(line -> line.endsWith(","));
        you.run("export --format gradescope");
        assertThat(you.path("results/exports/gradescope/lab3/1001.json")).doesNotExist();
        you.run("feedback --no-diagrams");
        assertThat(you.path("results/feedback/1001.html"))
                .content()
                .contains("still open")
                .doesNotContainPattern("\\d+ points|Total");
    }

    @ParameterizedTest
    @CsvSource({"TIMED_OUT, a higher --time-limit", "ERROR, class grade lab3"})
    void aGradingWithoutAVerdictIsRepeated(Status failure, String advice) {
        you.put("in/1001.zip", 80);
        you.failure = failure;

        assertThat(you.run(3, "grade lab3 in --roster roster.csv"))
                .contains("is open for 1001 Ada Voss")
                .doesNotContain("0/100");
        assertOpen(advice);
        assertThat(you.path("results/lab3/results/1001.json")).doesNotExist();
        you.failure = null;
        you.run("grade lab3");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aRegradeWithoutAVerdictChangesNothing() {
        you.put("in/1001.zip", 80);
        you.run("grade lab3 in --roster roster.csv");
        you.failure = Status.TIMED_OUT;

        you.run(3, "regrade 1001 --why appeal");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void anUnknownNumberOfLateDaysMattersOnlyIfItCostsPoints() {
        you.put("in/vossada_LATE_1001_5001_a.zip", 80);
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("80");

        you.rules(LATE);
        assertOpen("[days-late.lab3]");
        you.rules(LATE, "days-late.lab3.1001 = 2");
        assertThat(you.grades("lab3")).isEqualTo("64");
    }

    @Test
    void aLaterDeductionWaitsForTheFreeDaysOfAnOpenGrade() {
        you.put("in/vossada_LATE_1001_5001_a.zip", 80);
        you.put("lab4", "next/1001.zip", 50, 0);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next");
        String rules = "late = { percent-per-day = 10, free-days = 1 }\ndays-late.lab4.1001 = 1";

        you.rules(rules);
        assertThat(you.run("table")).contains("lab4 is open for 1001");
        you.rules(rules, "days-late.lab3.1001 = 1");
        assertThat(you.grades("lab4")).isEqualTo("45");
    }

    @Test
    void aDeadlineWithoutAnyTimesNeedsTheListOfLateStudents() {
        you.put("in/1001.zip", 80);
        you.rules(LATE);
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("add the section [days-late.lab3]");
        you.rules(LATE, "[days-late.lab3]");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aMailedFileHasNoTimeAlthoughTheOthersHaveOne() {
        you.write("roster.csv", "ID,Name", "1001,Ada Voss", "1002,Ben Okoro");
        you.put("in/1001.zip", 80);
        you.put("in/okoroben_1002_5002_a.zip", 70);
        you.rules(LATE, "[days-late.lab3]");
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("0 if it was in time");
        assertThat(you.grades("lab3")).isEqualTo(",70");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Submitted for grading - Extension granted until: Thursday, 4 March 2027, 9:15 PM | 100
            Submitted for grading - Extension granted until: Wednesday, 3 March 2027, 11:00 PM | 90
            已提交请评分 - 延期到：2027年03月5日 星期五 23:59                                     | 100
            Submitted for grading - 3 days 1 hour late                                       | 60
            Abgegeben - Abgabe möglich bis: Freitag, 5. März 2027, 23:59                     | ''
            Draft (not submitted)                                                            | ''
            草稿（未提交）                                                                     | ''
            """)
    void theStatusInMoodleCounts(String status, String grade) {
        worksheet(status, "Thursday, 4 March 2027, 9:15 PM");
        you.put("in/" + IN_MOODLE, 100);
        you.rules(LATE);
        you.run("grade lab3 in --roster roster.csv");

        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @ParameterizedTest
    @CsvSource({"1001, 80", "nobody, 0"})
    void theInstructorDecidesAboutADraft(String owner, String grade) {
        worksheet("Draft (not submitted)", "Monday, 1 March 2027, 6:00 PM");
        you.put("in/" + IN_MOODLE, 80);
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("count the draft with --assign");
        you.run("grade lab3 in --assign " + IN_MOODLE.replace(' ', '+') + "=" + owner);
        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @Test
    void moodleSaysThatAnUploadIsLateAndTheRulesHaveNoDeadline() {
        worksheet("Submitted for grading - 3 days 1 hour late", "Thursday, 4 March 2027, 9:15 PM");
        you.put("in/" + IN_MOODLE, 80);
        you.rules("late.percent-per-day = 10");
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("[days-late.lab3]");
    }

    @Test
    void aSubmissionInTheWorksheetIsMissingInTheDownload() {
        worksheet("Submitted for grading", "Monday, 1 March 2027, 6:00 PM");
        you.write(
                "roster.csv", String.join("\n", you.lines("roster.csv")), "Participant 72,Ben Okoro,1002,,,100.00,-,-");
        you.put("in/Ben Okoro_72_assignsubmission_file", 80);
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("grade a download that has the submission");
    }

    @Test
    void nobodyHasHandedInNothingWhileAFileHasNoOwner() {
        you.write("roster.csv", "ID,Name", "1001,Ada Voss", "1002,Ben Okoro");
        you.put("in/1002.zip", 70);
        you.put("in/final.zip", 80);
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("for each of final.zip");
        you.run("grade lab3 in --assign final.zip=nobody");
        assertThat(you.grades("lab3")).isEqualTo("0,70");
    }

    @ParameterizedTest
    @CsvSource({"Ada Maria Voss.zip, Ada+Maria+Voss.zip=1001", "1001-a.zip/1001-b.zip, 1001-b.zip=nobody"})
    void aGuessAboutTheOwnerOrTheOrderNeedsADecision(String names, String decision) {
        List<String> files = List.of(names.split("/", -1));
        files.forEach(file -> you.put("in/" + file, 80 - files.indexOf(file)));
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("--assign FILE=");
        you.run("grade lab3 in --assign " + decision);
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void twoCopiesOfThePackageGiveNoZero() {
        you.put("in/1001/monday", 80);
        you.put("in/1001/tuesday", 70);
        you.run("grade lab3 in --roster roster.csv");

        assertOpen("repair it in the download");
        FileAccess.deleteFolder(you.path("in/1001/tuesday"));
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aWeekWithoutSurprisesHasNoNotes() {
        you.write(
                "roster.csv",
                "Student,ID,SIS User ID,SIS Login ID,Section,Lab 3 (77)",
                "Points Possible,,,,,20",
                "\"Voss, Ada\",1001,S1,av,A,",
                "\"Lin, Dov\",1002,S2,dl,A,");
        you.put("in/vossada_1001_5001_a.zip", 80);
        you.rules(LATE, "deadlines.lab4 = '2027-03-08 UTC'", "weights = { lab3 = 1, lab4 = 2 }");

        for (String command : List.of(
                "grade lab3 in --roster roster.csv",
                "table --gradebook book.csv",
                "feedback --to back.zip",
                "export --format csv")) {
            assertThat(you.run(command)).doesNotContain("lab: ").doesNotContainIgnoringCase("warning");
        }
    }
}
