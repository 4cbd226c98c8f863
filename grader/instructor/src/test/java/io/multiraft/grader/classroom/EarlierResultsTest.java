// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.submission.DownloadArchive;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The results folders of releases give the same tables, except where a grade was wrong, and can be continued. */
class EarlierResultsTest {
    private Instructor you;

    @BeforeEach
    void begin(@TempDir Path folder) {
        you = new Instructor(folder);
    }

    private void open(String release) {
        DownloadArchive.unpack(SampleFiles.fixture(release + ".zip"), you.path(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"15bfc1c8", "2123a002", "3f004ec4"})
    void tablesAndExportsAreTheSameBeforeAndAfterTheMigration(String release) {
        open(release);
        Map<String, String> untouched = you.files("results");
        assertSameAsInRelease("results");
        you.run("merge results --results merged");
        assertSameAsInRelease("merged");
        assertThat(you.files("results")).isEqualTo(untouched);
        you.run("merge merged");
        assertThat(you.path("results/lab3/facts.json")).exists();
        assertSameAsInRelease("results");
    }

    private void assertSameAsInRelease(String results) {
        assertThat(you.run("table --csv now.csv --results " + results))
                .isEqualTo(FileAccess.read(you.path("table.txt")));
        assertThat(you.lines("now.csv")).isEqualTo(you.lines("table.csv"));
        you.run("export --format gradescope --to now --results " + results);
        assertThat(you.files("now")).isEqualTo(you.files("exports"));
    }

    @Test
    void aRosterAdoptsTheResultsAndRegradesOf15bfc1c8() {
        open("15bfc1c8");
        assertThat(you.run(2, "export --format classroom50")).contains("has several");
        you.write("roster.csv", "id,login,name", "1,alice,Alice Ames", "2,bob,Bob Berg", "3,,王小明");
        assertThat(you.run("grade lab3 submissions --roster roster.csv --change-settings"))
                .contains("with a secret seed", "1 Alice Ames, lab3: 24 -> 0");
        assertThat(you.run("table")).contains("graded again: asked for it", "+5");
        assertThat(you.grades("lab3")).isEqualTo("0,5,0");
        assertThat(you.path("results/lab3/replaced/alice/1.json")).content().contains("\"score\" : 30");
    }

    @Test
    void eachLabOf2123a002GetsItsTeamsBack() {
        open("2123a002");
        you.rules("late.percent-per-day = 10", "days-late.lab3.Red = 3");
        assertThat(you.grades("lab3")).isEqualTo("70,70,100,100,0,0");
    }

    @Test
    void correctionsAndAssignmentsOf2123a002Stay() {
        open("2123a002");
        you.put("mail2/final", 77);
        assertThat(you.run(2, "grade lab3 mail2")).contains("belongs to a student");
        assertThat(you.run("grade lab3 mail")).contains("1005 Eve Lund  final");
        you.run("grade lab3 in");
        // the stand-in finds these points only in the corrected code
        assertThat(you.grades("lab3")).isEqualTo("0,0,55,55,0,0");
    }

    @Test
    void theAttemptsOf3f004ec4FollowNewRules() {
        open("3f004ec4");
        you.rules("deadlines.lab3 = '2027-03-01 UTC'", "late.max-days = 0", "extensions.lab3.1003 = 30");

        assertThat(you.grades("lab3")).isEqualTo("30,30,100,30,0");
    }

    @Test
    void thePuzzleTablesOf3f004ec4KeepTheirMeaning() {
        open("3f004ec4");
        Stream.of(Layer.values()).forEach(layer -> you.write(layer.module() + "/pom.xml"));

        assertThat(Stream.of("lab1", "lab3", "all", "1P", "2P", "3P", "4P"))
                .map(target -> PuzzleGrading.of(you.path(""), List.of(target)).maxPoints())
                .containsExactly(0L, 1L, 1L, 12L, 10L, 4L, 9L);
    }
}
