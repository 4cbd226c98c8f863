// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.files.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The grades of Ada, Ben and Dov have been returned. Only with consent do they fall, or change through other code. */
class ReturnedGradesTest extends InstructorFixture {
    @BeforeEach
    void grade() {
        you.write("roster.csv", "ID,Name", "1001,Ada", "1002,Ben", "1003,Dov");
        you.put("in/1001", 80);
        you.put("in/1002", 60);
        you.run("grade lab3 in --roster roster.csv");
        you.returnGrades();
        you.gradings.clear();
    }

    private void correct(String student, String line) {
        you.rules("[[corrections]]", "student = " + student, "assignment = 'lab3'", line, "why = 'appeal'");
    }

    @Test
    void aDownloadGradesTheLateStudentAndListsTheOtherChanges() {
        you.put("in/1001", 0);
        you.put("in/1002", 90);
        you.put("in/1003", 70);

        assertThat(you.run(1, "grade lab3 in")).contains("1001 Ada, lab3: 80 -> 0", "1002 Ben, lab3: 60 -> 90");
        assertThat(you.grades("lab3")).isEqualTo("80,60,70");
        assertThat(you.path("results/lab3/results/1001.json")).content().contains("\"score\" : 80");
        assertThat(you.run("table")).contains("held, the new grade would be 90", "1002 Ben, lab3: 60 -> 90");
        you.run("table --accept-changes=Ben");
        assertThat(you.grades("lab3")).isEqualTo("80,90,70");
        you.run("grade lab3 --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("0,90,70");
        assertThat(you.gradings).hasSize(3);
    }

    @Test
    void neitherAnInterruptionNorNewSettingsNorNewRulesLowerAGrade() {
        you.put("in/1001", 0);
        you.gradingsLeft = 0;
        you.run(2, "grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("80,60,0");

        you.gradingsLeft = Integer.MAX_VALUE;
        you.strictness = 5;
        assertThat(you.run(1, "grade lab3 --change-settings")).contains("60 -> 55 (other points");
        you.rules("late.percent-per-day = 10", "days-late.lab3.1002 = 1");
        assertThat(you.grades("lab3")).isEqualTo("80,60,0");
    }

    @Test
    void aHeldGradeKeepsItsFilesAndTheStudentSeesNothingOfTheNewOne() {
        you.put("in/1001", 37);
        you.run(1, "grade lab3 in");
        you.run("export --format gradescope --to out");
        you.run("feedback --no-diagrams --to out");
        assertThat(you.path("out/lab3/1001.json"))
                .content()
                .startsWith("{\n  \"score\" : 80,")
                .doesNotContain("37");
        assertThat(you.path("out/1001.html"))
                .content()
                .contains("The tests gave 80 points")
                .doesNotContain("37", "held");
        assertThat(you.files("results/lab3/sources/1001").values())
                .singleElement()
                .asString()
                .contains("80 points");

        you.run("regrade 1001 --why appeal");
        assertThat(you.gradings).endsWith(List.of(80, 1));
    }

    @Test
    void leavingTheUploadOutOrAPercentageRejectsAChange() {
        you.put("late/1001", 100);
        you.put("late/1002", 100);
        you.run(1, "grade lab3 late");
        correct("1002", "percent = 60");
        assertThat(you.run("grade lab3 late --assign 1001=nobody")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80,60,0");
    }

    @Test
    void aRaiseOfTheSameCodeAndACorrectionNeedNoConsent() {
        correct("1002", "points = -5");
        you.correct("lab3", "1002", 100);
        assertThat(you.run("regrade 1002 --why typo")).contains("60 -> 95").doesNotContain("lab: ");
        correct("1001", "points = -50");
        assertThat(you.grades("lab3")).isEqualTo("30,100,0");
    }

    @Test
    void aCorrectionLetsNoOtherCodeIn() {
        you.put("in/1002", 100);
        you.run(1, "grade lab3 in");
        correct("1002", "points = -5");
        assertThat(you.grades("lab3")).isEqualTo("80,55,0");
    }

    @Test
    void otherRulesHaveARecordOfTheirOwn() {
        you.rules("late.percent-per-day = 10", "days-late.lab3.1002 = 1");
        you.run("table --accept-changes");
        you.write("none.toml");
        assertThat(you.run("table --csv raw.csv --rules " + you.path("none.toml")))
                .doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80,54,0");
    }

    @Test
    void reasonsArePrivate() {
        you.correct("lab3", "1001", 90);
        you.run("regrade 1001 --why secret");
        you.rules(
                "excused.lab3.1003 = 'secret'",
                "corrections = [",
                "{ student = 1001, assignment = 'lab3', points = -5, why = 'secret', feedback = 'no tests' },",
                "{ student = 1002, assignment = 'lab3', percent = 0, why = 'secret' }]");
        you.run("feedback --no-diagrams --to out");
        List.of("gradescope", "prairielearn", "junit", "csv")
                .forEach(format -> you.run("export --format " + format + " --to out/" + format));
        assertThat(String.join("", you.files("out").values()))
                .contains("-5: no tests", "set to 0%")
                .doesNotContain("secret");
        assertThat(you.run("table"))
                .contains("graded again: secret", "-5: secret", "set to 0%: secret", "excused: secret");
    }

    @Test
    void newCodeWithTheSamePointsNeedsNoDecision() {
        you.write("in/1001/B.java", "package io.multiraft.lab3; class B {}");

        you.run("grade lab3 in");
        assertThat(you.files("results/lab3/sources/1001")).hasSize(2);
    }

    @Test
    void aRosterChangesNoGradeThroughItsTeams() {
        you.write("roster.csv", "ID,Name,Team", "1001,Ada,Red", "1002,Ben,", "1003,Dov,Red", "1004,Eva,");
        you.put("in/1004", 50);

        assertThat(you.run(1, "grade lab3 in --roster roster.csv")).contains("1003 Dov, lab3: 0 -> 80");
        assertThat(you.grades("lab3")).isEqualTo("80,60,0,50");
        you.run("grade lab3 in --roster roster.csv --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("80,60,80,50");
    }

    @Test
    void aLateUploadTakesNoFreeDayFromALaterGradeUnasked() {
        you.put("lab4", "next/1003", 50, 0);
        you.run("grade lab4 next");
        you.rules(
                "late = { percent-per-day = 10, free-days = 1 }", "days-late.lab3.1003 = 1", "days-late.lab4.1003 = 1");
        you.returnGrades();
        you.put("late/1003", 70);
        assertThat(you.run(1, "grade lab3 late")).contains("1003 Dov, lab4: 50 -> 45");
        assertThat(you.grades("lab4")).isEqualTo("0,0,50");
    }

    @Test
    void aMergeChangesNoGradeUnasked() {
        you.put("lab3", "other/1001", 10, -1);
        you.run("grade lab3 other --roster roster.csv --results machine");

        assertThat(you.run(1, "merge machine")).contains("1001 Ada, lab3: 80 -> 10", "--accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("80,60,0");
    }

    @Test
    void aMergeKeepsTheGradesThatTheOtherFolderHasReturned() {
        you.write("roster.csv", "ID,Name", "1001,Ada", "1002,Ben", "1003,Dov", "1004,Eva");
        you.put("other/1004", 90);
        you.run("grade lab3 other --roster roster.csv --results machine");
        you.run("table --csv section.csv --results machine");
        assertThat(you.run(1, "merge machine")).contains("has another roster");
        you.put("in/1004", 20);

        assertThat(you.run(1, "grade lab3 in --roster roster.csv")).contains("1004 Eva, lab3: 90 -> 20");
        assertThat(you.grades("lab3")).isEqualTo("80,60,0,90");
    }

    @Test
    void aMergeUnitesEachKindOfRecordAndKeepsTheEntriesOfTheTarget() {
        you.write("none.toml");
        String table = "table --csv raw.csv --gradebook book.csv --rules " + you.path("none.toml");
        you.run(table);
        you.write("roster.csv", "ID,Name", "1001,Ada", "1004,Eva");
        you.put("other/1004", 90);
        you.run("grade lab3 other --roster roster.csv --results machine");
        you.run(table + " --results machine");
        you.run("table --csv section.csv --results machine");
        you.write("machine/lab3/returned/.DS_Store", "no record");
        Map<String, String> before = you.files("results/lab3/returned");

        you.run(1, "merge machine");

        assertThat(before.remove("platform.json")).isNotNull();
        assertThat(before).hasSize(3);
        before.forEach((name, text) -> {
            JsonNode united = Json.read(you.path("results/lab3/returned/" + name), JsonNode.class);
            assertThat(united.findValue("1001"))
                    .isEqualTo(Json.parse(text, JsonNode.class).findValue("1001"));
            assertThat(united.findValue("1004")).as(name).isNotNull();
        });
    }

    @Test
    void aRefusedExportReturnsNoGrade() {
        you.put("single/1001", 80);
        you.run("grade lab3 single --results machine");
        Map<String, String> before = you.files("machine");

        you.run(2, "export --format classroom50 --results machine");
        assertThat(you.files("machine")).isEqualTo(before);
    }

    @Test
    void nextYearsClassGetsNoGradeOfThisOne() {
        you.write("roster.csv", "ID,Name", "1001,Ada", "2001,Eva", "2002,Fay");
        you.put("next/2001", 50);
        Map<String, String> before = you.files("results");

        assertThat(you.run(2, "grade lab3 next --roster roster.csv --change-settings --accept-changes"))
                .contains("to begin a new class");
        assertThat(you.files("results")).isEqualTo(before);
        you.run("grade lab3 next --roster roster.csv --same-class");
        assertThat(you.grades("lab3")).startsWith("80,50,0");
    }

    @Test
    void aGradebookKeepsEachDifferentGradeOfThePlatform() {
        you.write("new.csv", "ID,Name,lab3", "1001,Ada,0.00", "1002,Ben,95", "1003,Dov,B+");
        String command = "table --gradebook book.csv --lab lab3 --roster new.csv";

        assertThat(you.run(command)).contains("keeps the platform's grade 0.00 of 1001 Ada", "percent = 95");
        assertThat(you.lines("book.csv")).containsExactly("ID,Name,lab3");
        you.run(command + " --accept-changes=1002");
        assertThat(you.lines("book.csv")).containsExactly("ID,Name,lab3", "1002,Ben,60");
        you.run(command + " --accept-changes=1001,Dov");
        assertThat(you.lines("book.csv")).endsWith("1001,Ada,80", "1002,Ben,60", "1003,Dov,0");
    }

    @Test
    void aPercentageSurvivesRegradesAndLateDays() {
        correct("1001", "percent = 85");
        you.rules(
                String.join("\n", you.lines("results/class.toml")),
                "[late]",
                "percent-per-day = 10",
                "[days-late.lab3]",
                "1001 = 2");
        you.correct("lab3", "1001", 10);
        you.run("regrade 1001 --why typo");
        you.failure = Status.TIMED_OUT;
        you.run(3, "grade lab3 --change-settings --seed 3");
        assertThat(you.grades("lab3")).isEqualTo("85,60,0");
        you.failure = null;
        you.gradings.clear();

        you.run(1, "grade lab3");
        assertThat(you.gradings).as("only Ben's code").hasSize(1);
    }

    @Test
    void aReturnedPercentageStaysWhileNoResultTellsTheMaximum() {
        correct("1001", "percent = 85");
        assertThat(you.grades("lab3")).isEqualTo("85,60,0");
        you.gradingsLeft = 0;
        you.enter("grade lab3 --change-settings --seed 3");

        assertThat(you.grades("lab3")).startsWith("85,60");
    }

    @Test
    void noResultChangesBeneathACorrectionInPoints() {
        correct("1002", "points = 25");
        you.correct("lab3", "1002", 100);
        you.put("late/1002", 100);

        for (String command : List.of(
                "regrade 1002 --why typo",
                "grade lab3 --change-settings --seed 2",
                "grade lab3 late --accept-changes")) {
            assertThat(you.enter(command)).contains("1002 Ben, lab3: 85 -> ", "only --accept-changes=1002 adds them");
            assertThat(you.grades("lab3")).endsWith(",85,0");
        }
        assertThat(you.grades("lab3")).as("the others are graded again").isEqualTo("79,85,0");
        you.run("table --accept-changes=1002");
        assertThat(you.grades("lab3")).isEqualTo("79,124,0");
    }

    @Test
    void anUploadIsNotAddedToTheCorrectionThatStoodForIt() {
        correct("1003", "points = 70");
        you.put("late/1003", 70);

        you.run(1, "grade lab3 late");
        you.run(1, "grade lab3 late --accept-changes");
        assertThat(you.grades("lab3")).isEqualTo("80,60,70");
    }

    @Test
    void eachExportHasTheGrade() {
        you.rules(
                "late.percent-per-day = 15",
                "days-late.lab3.1001 = 0.5",
                "excused.lab3.1002 = 'ill'",
                "corrections = [{ student = 1003, assignment = 'lab3', percent = 40, why = 'oral exam' }]");
        you.run("table --accept-changes");
        Map.of("gradescope", "\"score\" : 74,", "prairielearn", "\"score\" : 0.74", "csv", ",0,-6,", "junit", "-7.5%")
                .forEach((format, grade) -> {
                    you.run("export --format " + format + " --to " + format);
                    List<String> files = List.copyOf(you.files(format).values());
                    assertThat(files).hasSize(2);
                    assertThat(files.get(0)).contains(grade);
                    assertThat(files.get(1)).contains("set to 40%");
                });
    }
}
