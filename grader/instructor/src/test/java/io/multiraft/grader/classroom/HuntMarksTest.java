// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HuntMarksTest {
    private static final String SHEET = "results/lab3/hunt/marks.csv";
    private static final String TITLES = "student,finds,explains,repairs";

    private Instructor instructor;

    @BeforeEach
    void prepare(@TempDir Path folder) {
        instructor = new Instructor(folder);
        instructor.write("roster.csv", "ID,Name", "007,Ada", "008,Ben");
        instructor.put("in/007", 80);
        instructor.run("grade lab3 in --roster roster.csv");
        assertThat(instructor.run("hunt lab3")).contains("007 Ada: the code passes no step", "008 Ben: nothing");
    }

    private List<String> gradebook(String options) {
        instructor.run("table --gradebook out.csv" + options);
        return instructor.lines("out.csv");
    }

    @Test
    void marksCountWithAWeightAndAnEmptyCellIsNotZero() {
        instructor.write(SHEET, "\uFEFFStudent;repairs;explains;finds", "7;0;1,5;1,5", "8;2;;2");
        assertThat(gradebook("")).containsExactly("ID,Name,lab3,lab3-hunt,total", "007,Ada,80,3,80", "008,Ben,0,,0");
        instructor.rules("weights = { lab3 = 2, lab3-hunt = 1 }");
        assertThat(gradebook("")).contains("007,Ada,80,3,70", "008,Ben,0,,");
        assertThat(gradebook(" --lab lab3-hunt --out-of 20")).contains("007,Ada,10");
        assertThat(instructor.run("explain Ada"))
                .contains("lab3-hunt: 3 of 6 points", "explains it 1.5", "lab3-hunt 50% with weight 1");
        instructor.rules("[excused.lab3-hunt]", "Ben = 'ill'");
        assertThat(instructor.grades("lab3-hunt")).isEqualTo("3,EX");
    }

    @Test
    void marksSurviveANewStudentAndAMerge() {
        instructor.write(SHEET, TITLES + ",room", "007,2,2,1,B12");
        instructor.run("hunt lab3");
        assertThat(instructor.lines(SHEET)).containsExactly(TITLES + ",room", "007,2,2,1,B12", "008,,,,");
        Map<String, String> before = instructor.files("results");
        instructor.run("hunt lab3");
        assertThat(instructor.files("results")).isEqualTo(before);
        instructor.run("merge results --results all");
        assertThat(gradebook(" --results all")).contains("007,Ada,80,5,80");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            008,3,0,0   | 2 | marks-2.csv:2: finds is "3"
            008,1,5,1,1 | 2 | more cells than titles
            007,0,0,0   | 2 | have different marks
            009,0,0,0   | 0 | there is no student "009"
            """)
    void aMistakeInASheetIsNamedAndStopsNoGrading(String row, int exitCode, String message) {
        instructor.write(SHEET, TITLES, "007,2,2,2");
        instructor.write(SHEET.replace(".csv", "-2.csv"), TITLES, row);
        assertThat(instructor.run(exitCode, "table")).contains(message);
        instructor.run("grade lab3 in");
    }
}
