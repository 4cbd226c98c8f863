// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.submission.DownloadArchive;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.dhatim.fastexcel.VisibilityState;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HuntMarksTest extends InstructorFixture {
    private static final String SHEET = "results/lab3/hunt/marks.csv";
    private static final String TITLES = "student,finds,explains,repairs";

    @BeforeEach
    void prepare() {
        you.write("roster.csv", "ID,Name", "007,Ada", "008,Ben");
        you.put("in/007", 80);
        you.run("grade lab3 in --roster roster.csv");
        assertThat(you.run("hunt lab3")).contains("007 Ada: the code passes no step", "008 Ben: nothing");
    }

    private List<String> gradebook(String options) {
        you.run("table --gradebook out.csv" + options);
        return you.lines("out.csv");
    }

    @Test
    void marksCountWithAWeightAndAnEmptyCellIsNotZero() {
        you.write(SHEET, "\uFEFFStudent;repairs;explains;finds", "7;0;1,5;1,5", "8;2;;2");
        assertThat(gradebook("")).containsExactly("ID,Name,lab3,lab3-hunt,total", "007,Ada,80,3,80", "008,Ben,0,,0");
        you.rules("weights = { lab3 = 2, lab3-hunt = 1 }");
        assertThat(gradebook("")).contains("007,Ada,80,3,70", "008,Ben,0,,");
        assertThat(gradebook(" --lab lab3-hunt --out-of 20")).contains("007,Ada,10");
        assertThat(you.run("explain Ada"))
                .contains("lab3-hunt: 3 of 6 points", "explains it 1.5", "lab3-hunt 50% with weight 1");
        you.rules("[excused.lab3-hunt]", "Ben = 'ill'");
        assertThat(you.grades("lab3-hunt")).isEqualTo("3,EX");
    }

    @Test
    void marksSurviveANewStudentAndAMerge() {
        you.write(SHEET, TITLES + ",room", "007,2,2,1,B12");
        you.run("hunt lab3");
        assertThat(you.lines(SHEET)).containsExactly(TITLES + ",room", "007,2,2,1,B12");
        assertThat(you.lines(SHEET.replace(".csv", "-2.csv"))).endsWith("008,Ben,,,,");
        Map<String, String> before = you.files("results");
        you.run("hunt lab3");
        assertThat(you.files("results")).isEqualTo(before);
        you.run("merge results --results all");
        assertThat(gradebook(" --results all")).contains("007,Ada,80,5,80");
    }

    @Test
    void anotherSheetWithOtherMarksLeavesTheGradeOpen() {
        you.write(SHEET, TITLES, "007,2,2,2");
        you.write("results/lab3/hunt/backup.csv", TITLES, "007,0,0,0");

        assertThat(you.run("table")).contains("have different marks for 007");
        assertThat(you.grades("lab3-hunt")).isEqualTo(",");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            008,3,0,0   | 2 | marks-2.csv:2: finds is "3"
            008,1,5,1,1 | 2 | more cells than titles
            007,0,0,0   | 2 | have different marks
            009,0,0,0   | 0 | there is no student "009"
            """)
    void aMistakeInASheetIsNamedAndStopsNoGrading(String row, int exitCode, String message) {
        you.write(SHEET, TITLES, "007,2,2,2");
        you.write(SHEET.replace(".csv", "-2.csv"), TITLES, row);
        assertThat(you.run(exitCode, "table")).contains(message);
        you.run("grade lab3 in");
    }

    @Test
    void theWeightMakesAHuntExistAndASheetCountsUnderAnyName() {
        FileAccess.deleteFolder(you.path("results/lab3/hunt"));
        you.rules("weights = { lab3 = 1, lab3-hunt = 1 }");
        assertThat(you.run("table")).contains("lab3-hunt has a weight, but no sheet");
        assertThat(gradebook("")).contains("007,Ada,80,,");

        you.write("results/lab3/hunt/monday.CSV", TITLES, "007,2,2,2");
        assertThat(gradebook("")).contains("007,Ada,80,6,90");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            marks.ods           | TITLES/008,1,1,1           | marks.ods is not read
            monday/marks.csv    | TITLES/008,1,1,1           | marks.csv is not read
            first/008/marks.csv | TITLES/008,2,2,2           | marks.csv is not read
            rooms.csv           | time,room/10:00,B12        | nothing in rooms.csv counts
            marks-2.csv         | 008,1,1,1/TITLES           | it is above the titles
            marks-2.csv         | TITLES,total/008,,,,5      | these columns are not read: total
            marks-2.csv         | TITLES,remark/008,,,,ill   | beside the remark "ill"
            marks-2.csv         | TITLES,remark/7,2,2,2,good | repairs it 2, good
            """)
    void whatDoesNotCountIsRemarkedUpon(String file, String lines, String note) {
        you.write(SHEET, TITLES, "007,2,2,2");
        you.write("results/lab3/hunt/" + file, lines.replace("TITLES", TITLES).replace('/', '\n'));

        assertThat(you.run("table")).contains(note);
        assertThat(you.grades("lab3-hunt")).isEqualTo("6,");
    }

    @Test
    void otherTabsOfAWorkbookAreNamedAndStopNothing() throws IOException {
        try (OutputStream file = Files.newOutputStream(you.path("results/lab3/hunt/marks.xlsx"));
                Workbook book = new Workbook(file, "test", "1.0")) {
            book.newWorksheet("Rooms").value(0, 0, "B12");
            Worksheet marks = book.newWorksheet("Marks");
            List<String> titles = List.of("student", "finds", "explains", "repairs");
            for (int i = 0; i < titles.size(); i++) {
                marks.value(0, i, titles.get(i));
                marks.value(1, i, i == 0 ? 7 : 1);
            }
            book.newWorksheet("Monday").setVisibilityState(VisibilityState.HIDDEN);
        }

        assertThat(you.run("table")).contains("the tab Rooms is not read", "the tab Monday is not read");
        assertThat(you.grades("lab3-hunt")).isEqualTo("3,");
    }

    @Test
    void marksReachTheFeedbackAndTheExports() {
        you.put("canvas/ada_007_5001_lab3", 80);
        you.run("grade lab3 canvas");
        you.write(SHEET, TITLES + ",remark", "007,2,1.5,1,read the rule again");

        for (String name : List.of("lab3", "lab3-hunt")) {
            you.run("feedback --to pages.zip --lab " + name);
            DownloadArchive.unpack(you.path("pages.zip"), you.path(name));
            assertThat(you.files(name).toString()).contains("lab3-hunt: 4.5 of 6 points", "read the rule again");
        }
        Map.of(
                        "gradescope",
                        "\"score\" : 4.5",
                        "prairielearn",
                        "\"score\" : 0.75",
                        "csv",
                        "2,1.5,",
                        "junit",
                        "1.5 of 2")
                .forEach((format, points) -> {
                    you.run("export --format " + format);
                    assertThat(you.files("results/exports/" + format + "/lab3-hunt")
                                    .values())
                            .singleElement()
                            .asString()
                            .contains(points, "read the rule again");
                });
    }

    @Test
    void nextYearsClassIsToldToBeginANewFolder() {
        you.write(SHEET, TITLES, "007,2,2,2");
        you.write("roster.csv", "ID,Name", "007,Ada", "201,Dov", "202,Eva");
        you.put("next/201", 50);
        String command = "grade lab3 next --roster roster.csv --seed 2";

        assertThat(you.run(2, command)).contains("to begin a new class");
        assertThat(you.run(2, command + " --change-settings")).contains("2 new students", "to begin a new class");
        you.run(command + " --change-settings --same-class");
        assertThat(you.run("explain 007")).contains("the marks of 007 still count, but may be outdated");
    }
}
