// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.submission.DownloadArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Grades and feedback return to Canvas, and nothing else changes there. */
class CanvasTest extends InstructorFixture {
    private static final String TITLES = "Student,ID,SIS User ID,SIS Login ID,Section,";
    private static final String POSSIBLE = "    Points Possible,,,,,";
    private static final String ADA = "\"Voss, Ada\",1001,S7001,avoss,A,";
    private static final String BEN = "\"Okoro, Ben\",1002,S7002,bokoro,A,";

    @BeforeEach
    void begin() {
        you.put("in/vossada_1001_50001_lab3.zip", 90);
    }

    private void export(String titles, String possible, String ada, String ben) {
        you.write("roster.csv", TITLES + titles, POSSIBLE + possible, ADA + ada, BEN + ben);
    }

    @Test
    void theScoresOfAnAssignmentAreNoTeams() {
        export("Project Team (76),Lab 3 (77)", "1.00,100.00", "1.00,", "1.00,");
        you.put("in/okoroben_1002_50002_lab3.zip", 0);
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("90,0");
    }

    @Test
    void anExcusedStudentStaysExcused() {
        export("Lab 3: Config server (77)", "100.00", "", "EX");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        assertThat(you.grades("lab3")).isEqualTo("90,EX");
        assertThat(you.lines("book.csv")).endsWith(ADA + "90", BEN + "EX");
    }

    @Test
    void aDifferentGradeIsKeptAndTheAdvisedCorrectionGivesTheSameGrade() {
        export("Lab 3 (77)", "20.00", "0.00", "17.00");
        you.run("grade lab3 in --roster roster.csv");

        assertThat(you.run("table --gradebook book.csv"))
                .contains("grade 0.00 of 1001", "as 85 of 100 points", "percent = 85");
        assertThat(you.lines("book.csv")).endsWith(ADA + "0.00", BEN + "17.00");
        you.rules("[[corrections]]", "student = '1002'", "assignment = 'lab3'", "percent = 85", "why = 'oral exam'");
        assertThat(you.run("table --gradebook book.csv --roster roster.csv --accept-changes=1001"))
                .containsOnlyOnce("the gradebook changes")
                .doesNotContain("keeps");
        assertThat(you.lines("book.csv")).endsWith(ADA + "18", BEN + "17");
    }

    @Test
    void aGradeThatWasEnteredAfterTheGradingIsKeptFromANewerExport() {
        export("Lab 3 (77),Lab 4 (78)", "100,100", ",", ",");
        you.run("grade lab3 in --roster roster.csv");
        export("Lab 3 (77),Lab 4 (78)", "100,100", "90,", "B+,0.00");
        assertThat(you.run("table --gradebook book.csv --roster roster.csv")).contains("keeps the platform's grade B+");

        you.put("lab4", "next/vossada_1001_50002_lab4.zip", 50, 0);
        you.run("grade lab4 next --roster roster.csv");
        assertThat(you.run("table --gradebook book.csv --roster roster.csv"))
                .containsOnlyOnce("keeps")
                .doesNotContain("the gradebook changes");
        assertThat(you.lines("book.csv")).endsWith(ADA + "90,50", BEN + "B+,0");
        assertThat(you.run("table --gradebook book.csv --lab lab4 --roster roster.csv"))
                .contains("keeps the platform's grade B+ of 1002 Okoro, Ben in lab3");
        assertThat(you.lines("book.csv")).endsWith(ADA + "50", BEN + "0");
    }

    private String returnIn(String adasCell, String bensCell, String options) {
        export("Lab 3 (77)", "20.00", adasCell, bensCell);
        return you.run("table --gradebook book.csv --lab lab3 --roster roster.csv" + options);
    }

    @Test
    void aCellThatWeHaveWrittenIsReplacedAndTheSameExportGivesTheSameGradebook() {
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        you.put("in/okoroben_LATE_1002_50002_lab3.zip", 50);
        you.run("grade lab3 in");
        assertThat(you.run(2, "table --gradebook book.csv")).contains("add --roster FILE");

        for (int repetition = 0; repetition < 2; repetition++) {
            assertThat(returnIn("18.00", "0.00", ""))
                    .contains("of 1002 Okoro, Ben from 0.00 to 10")
                    .doesNotContain("lab: ");
            assertThat(you.lines("book.csv")).endsWith(ADA + "18", BEN + "10");
        }
        assertThat(returnIn("18", "0", " --accept-changes"))
                .as("somebody has entered 0 since")
                .contains("lab: the gradebook keeps");
        assertThat(you.lines("book.csv")).endsWith(BEN + "0");
        returnIn("18", "0", " --accept-changes=1002");
        assertThat(returnIn("18", "0", "")).doesNotContain("lab: ");
        assertThat(you.lines("book.csv")).endsWith(BEN + "10");
    }

    @Test
    void theDeductionOfCanvasNeedsNoDecision() {
        you.put("in/okoroben_LATE_1002_50002_lab3.zip", 50);
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        assertThat(returnIn("18.00", "8.00", ""))
                .contains("Canvas's own deduction")
                .doesNotContain("lab: ");
        assertThat(you.lines("book.csv")).endsWith(BEN + "8.00");
    }

    @Test
    void theExportOfTheGradebookIsStoredButAdmitsNobody() {
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        you.write(
                "roster.csv",
                TITLES + "Lab 3 (77)",
                POSSIBLE + "20.00",
                ADA,
                BEN + "EX",
                "\"Lin, Dov\",1003,S7003,dlin,B,");
        you.run("table --gradebook book.csv --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("90,EX");
        assertThat(you.lines("book.csv")).endsWith(BEN + "EX");
    }

    @Test
    void anExportWithoutMaximaTakesTheStoredOnesOrIsRefused() {
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        you.write("roster.csv", TITLES + "Lab 3 (77)", ADA, BEN);
        you.run("table --gradebook book.csv --roster roster.csv");
        assertThat(you.lines("book.csv")).contains(ADA + "18");

        you.run("grade lab3 in --roster roster.csv --results other");
        assertThat(you.run(2, "table --gradebook book.csv --results other")).contains("--out-of");
    }

    @Test
    void notesOverridesAndTheMaximumAreNotWrittenBack() {
        export("Notes,Lab 3 (77),Final Score,Override Score", ",20.00,(read only),", "old,,50.00,61.00", ",,,");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("table --gradebook book.csv"))
                .contains("in the column Lab 3 (77), scaled from 100 to 20 points");
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "Lab 3 (77)", POSSIBLE, ADA + "18", BEN + "0");
        assertThat(you.run(2, "table --gradebook book.csv --column Override+Score"))
                .contains("not the column of an assignment");
    }

    @Test
    void aColumnThatOnlyMentionsTheLabIsNotOverwritten() {
        export("Config server (77),Lab 3 attendance (78)", "20.00,5.00", ",5.00", "EX,");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("table --gradebook book.csv")).contains("--column", "new column lab3");
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "lab3", POSSIBLE + "100", ADA + "90", BEN + "0");
        assertThat(you.run(2, "table --gradebook book.csv --lab lab3")).contains("--column: Config server (77)");
        assertThat(you.run("table --gradebook book.csv --lab lab3 --column Config+server"))
                .contains("stays excused");
        assertThat(you.lines("book.csv"))
                .containsExactly(TITLES + "Config server (77)", POSSIBLE, ADA + "18", BEN + "EX");
        you.run("table --gradebook book.csv --column Bonus --out-of 5");
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "Bonus", POSSIBLE + "5", ADA + "4.5", BEN + "0");
    }

    @Test
    void oneLabIsReturnedIntoANewerExportWithoutThoseWhoAreNotGraded() {
        you.write("list.csv", "Login,Name", "avoss,Ada Voss", "bokoro,Ben Okoro");
        you.put("in/bokoro.zip", 10);
        you.put("lab4", "next/avoss.zip", 10, 0);
        you.run("grade lab3 in --roster list.csv --part 1/2 --seed 1");
        you.run("grade lab4 next");
        export("Lab 3 (77),Lab 4 (78)", "10,10", ",", "7,");
        assertThat(you.run(2, "table --gradebook book.csv --out-of 10")).contains("--lab lab3 or --lab lab4");
        assertThat(you.run("table --gradebook book.csv --lab lab3 --roster roster.csv"))
                .contains("leaves out bokoro");
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "Lab 3 (77)", POSSIBLE, ADA + "9");
    }

    @Test
    void theFileOfAGroupAsksForTeams() {
        export("Lab 3 (77)", "100", "", "");
        you.put("groups/projectgroup1_1001_50001_lab3.zip", 80);
        assertThat(you.run("grade lab3 groups --roster roster.csv")).contains("is open for 1002");
        assertThat(you.run("table")).contains("a roster that has a column Team");
        export("Team", "", "1", "1");
        you.run("grade lab3 groups --roster roster.csv");
        assertThat(you.grades("lab3")).isEqualTo("80,80");
        you.run("feedback --to back.zip");
        assertThat(DownloadArchive.pathsInZip(you.path("back.zip")))
                .containsExactly(
                        "projectgroup1_1001_50001_lab3-feedback.zip", "projectgroup1_1002_50001_lab3-feedback.zip");
    }

    @Test
    void feedbackHasTheNumbersOfTheNewestUpload() {
        export("Lab 3 (77)", "100", "", "");
        you.put("in/vossada_LATE_1001_50009_lab3-1.zip", 95);
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("feedback --to back.zip")).contains("without an upload on the platform: 1002");
        DownloadArchive.unpack(you.path("back.zip"), you.path("back"));
        DownloadArchive.unpack(you.path("back/vossada_1001_50009_lab3-feedback.zip"), you.path("ada"));
        assertThat(you.path("ada/lab3-feedback.html")).content().contains("95 of 100 points");
    }
}
