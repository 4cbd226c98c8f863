// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.file.Files;
import java.util.stream.IntStream;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each lab has its own students and teams. */
class TeamsTest extends InstructorFixture {
    @BeforeEach
    void begin() {
        you.write("roster.csv", "ID,Team", "1001,Red", "1002,Red", "1003,Blue", "1004,Blue");
        you.write("later.csv", "ID,Team", "1001,Red", "1002,Blue", "1003,Red", "1004,Blue");
        you.put("in/1001.zip", 100);
        you.put("lab4", "next/1001.zip", 50, 0);
    }

    @Test
    void newTeamsMoveNoPenaltyOrResultOfAnEarlierLab() {
        you.put("in/1004.zip", 100);
        you.run("grade lab3 in --roster roster.csv");
        you.rules("late.percent-per-day = 10", "days-late.lab3.Red = 3", "[days-late.lab4]");
        you.run("grade lab4 next --roster later.csv");
        assertThat(you.grades("lab3")).isEqualTo("70,70,100,100");
        you.run("grade lab3 in");
        assertThat(you.run("grade lab3 in --roster later.csv")).contains("lab3 keeps its teams");
        assertThat(you.grades("lab3")).isEqualTo("70,70,100,100");
        assertThat(you.grades("lab4")).isEqualTo("50,0,50,0");
        you.returnGrades();
        assertThat(you.run("grade lab3 in --roster later.csv --teams Team --accept-changes"))
                .contains("1002, lab3: 70 -> 100 (handed in as a team (Blue)");
    }

    @Test
    void correctedTeamsApplyToAllDownloadsOfTheLab() {
        you.put("late/Blue.zip", 60);
        you.run("grade lab3 late --roster roster.csv");
        you.run("grade lab3 in --roster later.csv --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("100,60,100,60");
    }

    @Test
    void aNewerListWithoutTeamsKeepsThemUnlessItIsToldOtherwise() {
        you.write("plain.csv", "ID", "1001", "1002", "1005");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("grade lab3 in --roster plain.csv")).contains("no longer in the roster: 1003");
        assertThat(you.grades("lab3")).isEqualTo("100,100,0");
        you.returnGrades();
        assertThat(you.run("grade lab3 in --teams none --accept-changes")).contains("1002, lab3: 100 -> 0");
    }

    @Test
    void aStudentWhoJoinsLaterCanHandInAnEarlierLab() {
        you.write("later.csv", "ID,Team", "1001,Red", "1002,", "1005,Red");
        you.put("late/1005.zip", 60);
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next --roster later.csv");
        you.run("grade lab3 late --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("100,100,60");
    }

    @Test
    void aStudentWhoComesBackHasTheEarlierGrades() {
        you.write("later.csv", "ID", "1001");
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab4 next --roster later.csv");
        you.run("grade lab4 next --roster roster.csv --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("100,100,0,0");
    }

    @Test
    void aLabFromBeforeTheRosterGetsNoTeamsOfAnotherLab() {
        you.run("grade lab3 in");
        you.run("grade lab4 next --roster roster.csv");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("100,0,0,0");
    }

    @Test
    void aCorrectionInTheFolderOfAnyMemberCountsForTheTeam() {
        you.run("grade lab3 in --roster roster.csv");
        you.correct("lab3", "1002", 90);
        you.run("regrade Red --why typo");
        assertThat(you.grades("lab3")).isEqualTo("90,90,0,0");
    }

    @Test
    void caseAndSpacesMakeNoOtherTeam() {
        you.write("roster.csv", "ID,Team", "1001,Red 1", "1002,red1", "1003,Red 2");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("100,100,0");
    }

    @Test
    void aMergedCellNamesTheTeamOfAllItsRows() throws Exception {
        try (OutputStream out = Files.newOutputStream(you.path("roster.xlsx"));
                Workbook workbook = new Workbook(out, "test", "1.0")) {
            workbook.newWorksheet("说明");
            Worksheet sheet = workbook.newWorksheet("A");
            sheet.value(0, 0, "学号");
            sheet.value(0, 1, "小组");
            sheet.value(1, 1, "第1组");
            IntStream.rangeClosed(1, 3).forEach(row -> sheet.value(row, 0, 1000 + row));
            sheet.range(1, 1, 2, 1).merge();
        }
        you.run("grade lab3 in --roster roster.xlsx");
        assertThat(you.grades("lab3")).isEqualTo("100,100,0");
    }

    @ParameterizedTest
    @CsvSource({"Group, '100,100'", "none, '100,0'"})
    void aColumnThatMayListTutorialsIsAskedAboutOnce(String answer, String grades) {
        you.write("roster.csv", "ID,Group", "1001,Monday", "1002,Monday");
        assertThat(you.run(2, "grade lab3 in --roster roster.csv")).contains("--teams none");
        assertThat(you.path("results")).doesNotExist();

        you.run("grade lab3 in --roster roster.csv --teams " + answer);
        you.run("grade lab4 next --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo(grades);
        assertThat(you.grades("lab4")).isEqualTo(grades.replace("100", "50"));
    }

    @Test
    void severalRostersFormOneClassAndNoneRemovesGradedStudentsSilently() {
        you.write("other.csv", "Team,ID", "Green,2001", "Green,2002");
        you.put("more/2001.zip", 70);
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run(2, "grade lab3 more --roster other.csv --accept-changes"))
                .contains("all sections");

        you.run("grade lab3 more --roster roster.csv --roster other.csv");
        assertThat(you.grades("lab3")).isEqualTo("100,100,0,0,70,70");
        assertThat(you.run("grade lab4 next --roster roster.csv")).contains("lab: gradebooks now leave out 2001; 2002");
    }

    @Test
    void loginsThatDifferOnlyInPunctuationStayApart() {
        you.write("roster.csv", "Login,Name", "cs-kim,Fay Kim", "cskim,Gus Kim");
        you.put("git/lab3-cs-kim.zip", 10);
        you.put("git/lab3-cskim.zip", 20);
        assertThat(you.run("grade lab3 git --roster roster.csv")).contains("matched: 2");
        you.run("grade lab3 git --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("10,20");
    }

    @Test
    void optionsNameColumnsInAnyLanguageAndAreRemembered() {
        you.write("roster.csv", "Номер;ФИО;Бригада", "1001;Ада Фосс;А", "1002;Бен Окоро;А");
        assertThat(you.run(2, "grade lab3 in --roster roster.csv")).contains("--roster-column");
        assertThat(you.run(2, "grade lab3 in --roster roster.csv --roster-column Номер"))
                .contains("KIND=TITLE");
        assertThat(you.run(2, "grade lab3 in --roster roster.csv --roster-column id=Номер --roster-column name=Имя"))
                .contains("has no column Имя");
        you.run("grade lab3 in --roster roster.csv --roster-column id=Номер --roster-column name=ФИО --teams Бригада");
        assertThat(you.run("grade lab4 next --roster roster.csv")).contains("1001 Ада Фосс + 1002 Бен Окоро");
    }

    @Test
    void aTeamKeepsTheUploadOfAMemberWhoLeavesTheClass() {
        you.write("later.csv", "ID,Team", "1002,Red");
        you.run("grade lab3 in --roster roster.csv");
        you.run("grade lab3 in --roster later.csv");
        you.run("table --gradebook book.csv --lab lab3");
        assertThat(you.lines("book.csv")).containsExactly("ID,lab3", "1002,100");
    }
}
