// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.submission.DownloadArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, ADA + "90");
    }

    @Test
    void aDifferentGradeIsKeptAndTheAdvisedCorrectionGivesTheSameGrade() {
        export("Lab 3 (77)", "20.00", "0.00", "17.00");
        you.run("grade lab3 in --roster roster.csv");

        assertThat(you.run("table --gradebook book.csv"))
                .contains("grade 0.00 of 1001", "17 of 20 points instead of 0", "percent = 85", "changes no grade");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE);
        you.rules("[[corrections]]", "student = '1002'", "assignment = 'lab3'", "percent = 85", "why = 'oral exam'");
        assertThat(you.run("table --gradebook book.csv --roster roster.csv --accept-changes=1001"))
                .containsOnlyOnce("the gradebook changes")
                .doesNotContain("keeps");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, ADA + "18");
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
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "Lab 4 (78)", POSSIBLE, ADA + "50");
        assertThat(you.run("table --gradebook book.csv --lab lab4 --roster roster.csv"))
                .contains("keeps the platform's grade B+ of 1002 Okoro, Ben in lab3");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, ADA + "50");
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

        assertThat(returnIn("18.00", "0.00", ""))
                .contains("of 1002 Okoro, Ben from 0.00 to 10")
                .doesNotContain("lab: ");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, BEN + "10");
        assertThat(returnIn("18.00", "0.00", ""))
                .containsOnlyOnce("lab: ")
                .contains("the very same export", "overwrites");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, BEN + "10");
        assertThat(returnIn("18", "0", " --accept-changes"))
                .as("somebody has entered 0 since")
                .contains("lab: the gradebook keeps");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE);
        returnIn("18", "0", " --accept-changes=1002");
        assertThat(returnIn("18", "0", "")).doesNotContain("keeps");
        assertThat(you.lines("book.csv")).endsWith(BEN + "10");
    }

    @Test
    void theDeductionOfCanvasNeedsNoDecisionAndIsNotWrittenBack() {
        you.put("in/okoroben_LATE_1002_50002_lab3.zip", 50);
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        assertThat(returnIn("18.00", "8.00", ""))
                .contains("Canvas's own deduction")
                .doesNotContain("lab: ");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE);
        assertThat(you.run("table")).containsPattern("Ben +40 +40 .*8 of 20 points instead of 10");
    }

    @Test
    void aRowIsLeftOutIfOneOfItsCellsMustNotChange() {
        export("Lab 3 (77),Lab 4 (78)", "100,100", "90,", "17,");
        you.run("grade lab3 in --roster roster.csv");
        you.put("lab4", "next/vossada_1001_50002_lab4.zip", 50, 0);
        you.run("grade lab4 next");
        you.rules("corrections = [{ student = 1001, assignment = 'lab3', percent = 95, why = 'appeal' }]");

        assertThat(you.run("table --gradebook book.csv --accept-changes=1001"))
                .containsPattern("lab: the gradebook leaves out 1002, .* write a gradebook with --lab lab4\n");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE + ",", ADA + "95,50");
    }

    @Test
    void anOldExportDoesNotHideThatAGradeGoesBack() {
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --gradebook book.csv");
        you.rules("corrections = [{ student = 1002, assignment = 'lab3', percent = 50, why = 'appeal' }]");
        returnIn("18.00", "0.00", "");
        you.rules("");
        returnIn("18.00", "0.00", "");

        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, BEN + "0");
    }

    @ParameterizedTest
    @CsvSource({"false, 45, 9", "true, 50, 10"})
    void aLateStudentIsLeftOutUntilItIsKnownWhoDeducts(String answer, String grade, String cell) {
        String rules = "days-late.lab3.1002 = 1\nlate.percent-per-day = 10";
        you.rules(rules);
        you.put("in/okoroben_LATE_1002_50002_lab3.zip", 50);
        export("Lab 3 (77)", "20.00", "", "");
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("table --gradebook book.csv"))
                .containsPattern("lab: .*1002 Okoro, Ben.*canvas-deducts = false");
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, ADA + "18");

        you.rules(rules, "late.canvas-deducts = " + answer);
        assertThat(returnIn("18.00", "", "")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("90," + grade);
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, BEN + cell);
    }

    @Test
    void theTableAndThePageFollowTheNewestExportAndNoFileForAPlatformDoes() {
        export("Lab 3 (77),Lab 4 (78)", "20,20", ",", ",");
        you.run("grade lab3 in --roster roster.csv");
        you.write("first.csv", String.join("\n", you.lines("roster.csv")));
        export("Lab 3 (77),Lab 4 (78)", "20,20", "17.00,", "EX,");
        you.put("lab4", "next/vossada_1001_50002_lab4.zip", 55, 0);
        you.run("grade lab4 next --roster roster.csv");
        you.run("grade lab4 next --roster first.csv");

        assertThat(you.run("table --csv table.csv"))
                .contains("lab4 has 100 points in this table, and 20 on the platform");
        assertThat(you.lines("table.csv").get(1)).startsWith("1001,\"Voss, Ada\",85,55,70,");
        assertThat(you.lines("table.csv").get(2)).startsWith("1002,\"Okoro, Ben\",EX,0,0,");
        you.run("feedback --no-diagrams");
        assertThat(you.path("results/feedback/1001.html"))
                .content()
                .contains("lab3: 85 of 100", "17 of 20 points instead of 18", "lab4: 55 of 100", "11 of 20 points");
        you.run("export --format gradescope");
        assertThat(you.path("results/exports/gradescope/lab3/1001.json"))
                .content()
                .contains("\"score\" : 90");

        you.run("table --gradebook book.csv --lab lab3 --roster roster.csv --accept-changes=1001");
        you.run("grade lab4 next --roster roster.csv");
        assertThat(you.run("table")).containsPattern("Ada +90 +55");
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
        assertThat(you.lines("book.csv")).endsWith(POSSIBLE, ADA + "18");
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
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "Config server (77)", POSSIBLE, ADA + "18");
        you.run("table --gradebook book.csv --column Bonus --out-of 5");
        assertThat(you.lines("book.csv")).containsExactly(TITLES + "Bonus", POSSIBLE + "5", ADA + "4.5", BEN + "EX");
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
