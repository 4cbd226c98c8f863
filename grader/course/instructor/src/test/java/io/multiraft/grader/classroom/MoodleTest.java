// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.submission.DownloadArchive;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moodle's grading worksheet gives the times, and takes the grades, in any language. */
class MoodleTest extends InstructorFixture {
    private static final String RETURNED = "Identifier,Full name,Email address,Grade,Last modified (grade)";
    private static final String UPLOAD = "/Ada Voss_71_assignsubmission_file";
    private static final String RULES = "deadlines.lab3 = '2027-03-01 20:00 UTC'\nlate.percent-per-day = 10";

    @BeforeEach
    void begin() {
        you.put("in" + UPLOAD, 100);
        worksheet(71, "Wednesday, 3 March 2027, 7:15 PM");
    }

    private void worksheet(int participant, String time) {
        you.write(
                "roster.csv",
                "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,"
                        + "Last modified (submission),Last modified (grade),Feedback comments",
                "Participant " + participant + ",Ada Voss,av@example.org,Submitted,,20.00,Yes,\"" + time + "\",-,old");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Wednesday, 3 March 2027, 9:15 PM     | 70
            Wednesday, March 3, 2027, 12:15 AM   | 80
            Mittwoch, 3. März 2027, 21:15        | ''
            2027-03-03 09:15                     | 80
            2027年3月3日 星期三 下午 9:15          | 70
            2027年03月3日 星期三 21:15             | 70
            2027年 03月 3日(週三) 21:15            | 70
            03/04/2027 21:15                     | ''
            """)
    void theTimeInTheWorksheetCountsIfItIsClear(String time, String grade) {
        worksheet(71, time);
        you.run("grade lab3 in --roster roster.csv");
        you.rules(RULES);
        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @Test
    void theWorksheetReturnsWithTheGradeAndWithoutOldComments() {
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        assertThat(you.lines("book.csv")).containsExactly(RETURNED, "Participant 71,Ada Voss,av@example.org,20,-");
    }

    @Test
    void aGradeWithoutAnUploadIsKeptOnlyForItsOwnAssignment() {
        String titles = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Last modified (grade)";
        String ada = "1,Ada Voss,av@example.org,Submitted,,\"20,00\",-";
        String dov = "2,Dov Lin,dl@example.org,No submission,%s,\"20,00\",-";
        you.write("roster.csv", titles, "Participant 7" + ada, "Participant 7" + dov.formatted("\"17,50\""));
        you.run("grade lab3 in --roster roster.csv");
        you.put("lab4", "next/Ada Voss_91_assignsubmission_file", 50, 0);
        you.write("roster.csv", titles, "Participant 9" + ada, "Participant 9" + dov.formatted(""));
        you.run("grade lab4 next --roster roster.csv");

        assertThat(you.run("table --gradebook book.csv --lab lab3")).contains("keeps the platform's grade 17,50");
        assertThat(you.lines("book.csv")).endsWith("Participant 71,Ada Voss,av@example.org,20,-");
        assertThat(you.run("table --gradebook book.csv --lab lab4")).doesNotContain("keeps");
        assertThat(you.lines("book.csv")).endsWith("Participant 92,Dov Lin,dl@example.org,0,-");
    }

    @Test
    void theWorksheetOfAnotherAssignmentIsRefused() {
        String titles = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Last modified (grade)";
        you.write("roster.csv", titles, "Participant 71,Ada Voss,av@example.org,Submitted,,20,-");
        you.run("grade lab3 in --roster roster.csv");
        you.write("roster.csv", titles, "Participant 91,Ada Voss,av@example.org,Submitted,5,20,-");
        Map<String, String> before = you.files("results");

        assertThat(you.run(2, "grade lab3 in --roster roster.csv")).contains("the roster is not that of lab3");
        assertThat(you.files("results")).isEqualTo(before);
    }

    @Test
    void theScoresOfAnEarlierAssignmentsListAreNotKeptForTheNextOne() {
        you.write("list.csv", "Name,Score", "Ada Voss,", "Dov Lin,17");
        you.run("grade lab3 in --roster list.csv");
        you.put("lab4", "next/Ada Voss.zip", 50, 0);
        you.run("grade lab4 next");

        assertThat(you.run("table --gradebook book.csv --lab lab3 --column Score"))
                .contains("keeps");
        assertThat(you.run("table --gradebook book.csv --lab lab4 --column Score"))
                .doesNotContain("keeps");
    }

    @Test
    void eachLabReturnsInItsOwnWorksheet() {
        you.put("lab4", "next/Ada Voss_91_assignsubmission_file", 50, 0);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next");
        assertThat(you.run(2, "table --gradebook book.csv")).contains("--lab");
        assertThat(you.run(2, "table --gradebook book.csv --lab lab4")).contains("not that of lab4");
        worksheet(91, "-");
        you.run("grade lab4 next --roster roster.csv");
        assertThat(you.run("table --gradebook book.csv")).contains("has lab4 in the column Grade");
        assertThat(you.lines("book.csv")).containsExactly(RETURNED, "Participant 91,Ada Voss,av@example.org,10,-");
        you.run("table --gradebook book.csv --lab lab3");
        assertThat(you.lines("book.csv")).containsExactly(RETURNED, "Participant 71,Ada Voss,av@example.org,20,-");
        assertThat(you.run(2, "feedback --to back.zip")).contains("--lab");
        you.run("feedback --to back.zip --lab lab3");
        DownloadArchive.unpack(you.path("back.zip"), you.path("back"));
        assertThat(you.path("back" + UPLOAD + "_lab3-feedback.html"))
                .content()
                .contains("lab3: 100")
                .doesNotContain("lab4");
    }

    @Test
    void aChineseWorksheetIsFilled() {
        you.write(
                "roster.csv",
                "标识符,全名,电子邮件地址,状态,成绩,最高分,上次修改（作业）,上次修改（评分）",
                "参与人71,Ada Voss,av@example.org,已提交请评分,,20.00,-,-");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        assertThat(you.lines("book.csv"))
                .containsExactly("标识符,全名,电子邮件地址,成绩,上次修改（评分）", "参与人71,Ada Voss,av@example.org,20,-");
    }

    @Test
    void aGermanWorksheetIsFilledWithADecimalComma() {
        you.write(
                "roster.csv",
                "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Zuletzt geändert (Bewertung)",
                "Teilnehmer/in71,Ada Voss,k7@example.org,Abgegeben,,\"12,50\",-");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        assertThat(you.lines("book.csv")).endsWith("Teilnehmer/in71,Ada Voss,k7@example.org,\"12,5\",-");
    }

    @Test
    void aWorksheetWithoutAnyKnownTitleIsRecognisedByItsOrder() {
        you.write(
                "roster.csv",
                "Identifiant;Nom complet;Courriel;Statut;Note;Note maximale;Modifié (travail);Modifié (note)",
                "Participant71;Ada Voss;k7@example.org;Remis;;20,00;mercredi 3 mars 2027, 19:15;-");
        you.run("grade lab3 in --roster roster.csv");
        you.rules(RULES);
        assertThat(you.run("table")).contains("worksheet in English");
        you.rules(RULES, "days-late.lab3.'Ada Voss' = 2");
        you.run("table --gradebook book.csv");
        assertThat(you.lines("book.csv"))
                .containsExactly(
                        "Identifiant,Nom complet,Courriel,Note,Modifié (note)",
                        "Participant71,Ada Voss,k7@example.org,16,-");
    }

    @Test
    void aGradeAboveTheMaximumIsCutWithANote() {
        you.run("grade lab3 in --roster roster.csv");
        you.rules("corrections = [{ student = 'Ada Voss', lab = 'lab3', points = 5, why = 'bonus' }]");
        assertThat(you.run("table --gradebook book.csv")).contains("gets 20 instead of 21 points");
        assertThat(you.lines("book.csv")).containsExactly(RETURNED, "Participant 71,Ada Voss,av@example.org,20,-");
    }

    @Test
    void newCodeDoesNotGetTheTimeOfAnOldWorksheet() {
        you.rules(RULES);
        you.run("grade lab3 in --roster roster.csv");
        you.put("late" + UPLOAD, 99);
        you.run("grade lab3 late");
        assertThat(you.run("table")).contains("the time of submission is unknown");
        worksheet(71, "Monday, 1 March 2027, 7:15 PM");
        you.run("grade lab3 late --roster roster.csv");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("99");
    }

    @Test
    void aNewerUploadInTheWorksheetLeavesTheGradeOpenUntilItIsDownloadedOrConfirmed() {
        you.run("grade lab3 in --roster roster.csv");
        worksheet(71, "Friday, 5 March 2027, 7:15 PM");
        assertThat(you.run("table --gradebook book.csv --roster roster.csv")).contains("has a newer upload");
        assertThat(you.grades("lab3")).isEmpty();

        you.run("grade lab3 in --assign Ada+Voss_71_assignsubmission_file=av@example.org");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("100");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    Identifier,Full name,Status,Allow submissions from,Due date,Cut-off date,Grade,Maximum grade,Last modified (submission),Last modified (grade) | Submitted | ''               | 2027-03-03 20:00 | 100
    标识符,全名,状态,开始时间,到期日期,截止日期,成绩,最高分,上次修改（作业）,上次修改（评分） | 已提交请评分 | 2027-02-01 08:00 | 2027-03-02 20:00 | 90
    标识符,全名,状态,开始时间,到期日期,截止日期,成绩,最高分,上次修改（作业）,上次修改（评分） | 已提交请评分 | ''               | 2027-02-27 20:00 | 80
    """)
    void aStudentsOwnDueDateIsAnExtension(String titles, String status, String start, String dueDate, String grade) {
        you.write(
                "roster.csv",
                titles,
                String.join(
                        ",",
                        "Participant 71,Ada Voss",
                        status,
                        start,
                        dueDate,
                        "2027-03-09 20:00,,20.00,2027-03-03 19:15,-"));
        you.rules(RULES);
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo(grade);
    }

    @Test
    void feedbackForAGroupHasTheNumberOfTheGroup() {
        you.write(
                "roster.csv",
                "Identifier,Full name,Status,Group,Grade,Maximum grade,Last modified (grade)",
                "Participant 71,Ada Voss,,Red,,20,-",
                "Participant 5,Ben Okoro,,Blue,,20,-");
        you.put("groups/Red_5_assignsubmission_file", 80);
        you.run("grade lab3 groups --roster roster.csv --teams Group");
        you.run("feedback --to back.zip");
        assertThat(DownloadArchive.pathsInZip(you.path("back.zip")))
                .singleElement()
                .asString()
                .startsWith("Ada Voss_5_assignsubmission_file_");
    }

    @Test
    void aWorksheetWhoseColumnsWereMovedIsNotFilled() {
        you.write("moved.csv", "Full name,Identifier,Maximum grade,Grade", "Ada Voss,Participant 71,20,");
        you.run("grade lab3 in --roster moved.csv");
        assertThat(you.run(2, "table --gradebook book.csv")).contains("download it again");
        you.run("table --gradebook book.csv --roster roster.csv");
        assertThat(you.lines("book.csv")).containsExactly(RETURNED, "Participant 71,Ada Voss,av@example.org,20,-");
    }
}
