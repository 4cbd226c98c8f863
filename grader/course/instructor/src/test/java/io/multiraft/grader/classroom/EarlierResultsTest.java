// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.export.ExportFormat;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.classroom.table.Numbers;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.submission.DownloadArchive;
import io.multiraft.grader.testing.SampleFiles;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The results folders of releases give the same tables, except where a grade was wrong, and can be continued. */
class EarlierResultsTest extends InstructorFixture {
    private void open(String release) {
        DownloadArchive.unpack(SampleFiles.fixture(release + ".zip"), you.path(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"15bfc1c8", "2123a002", "3f004ec4"})
    void tablesAndExportsAreTheSameBeforeAndAfterTheMigration(String release) {
        open(release);
        Map<String, String> untouched = you.files("results");
        assertThat(withoutNotes(you.run("table"))).isEqualTo(withoutNotes(FileAccess.read(you.path("table.txt"))));
        you.run("merge results --results merged");
        assertSameAsInRelease("merged");
        assertThat(you.files("results")).isEqualTo(untouched);

        you.run("merge merged");
        assertThat(you.path("results/lab3/facts.json")).exists();
        assertSameAsInRelease("results");
    }

    private void assertSameAsInRelease(String results) {
        assertThat(withoutNotes(you.run("table --csv now.csv --results " + results)))
                .isEqualTo(withoutNotes(FileAccess.read(you.path("table.txt"))));
        assertThat(you.lines("now.csv")).isEqualTo(you.lines("table.csv"));
        assertExportsAreSameUnlessRulesApply(results);
    }

    private static String withoutNotes(String output) {
        return output.replaceAll("(?m)^(lab: |the gradebook |\\S+ does not count for the total).*\n", "")
                .strip();
    }

    /** The stored exports have the points of the tests. Today's have the grade, and none exists for an excused student. */
    private void assertExportsAreSameUnlessRulesApply(String results) {
        you.run("export --format gradescope --to now --results " + results);
        Map<String, String> now = you.files("now");
        you.files("exports").forEach((file, stored) -> {
            String[] names = file.replace(".json", "").split("/", -1);
            LabGrade grade = you.table(results)
                    .named(names[1], Semester.assignmentOf(names[0]))
                    .get(0)
                    .grades()
                    .get(names[0]);
            if (grade.state() == LabGrade.State.EXCUSED) {
                assertThat(now).doesNotContainKey(file);
            } else if (grade.result() == null || grade.result().score() == grade.points()) {
                assertThat(now).containsEntry(file, stored);
            } else {
                assertThat(now.get(file)).startsWith("{\n  \"score\" : " + Numbers.exact(grade.points()) + ",");
            }
        });
    }

    @Test
    void aRosterAdoptsTheResultsAndRegradesOf15bfc1c8() {
        open("15bfc1c8");
        assertThat(you.run(2, "export --format classroom50")).contains("has several");
        you.write("roster.csv", "id,login,name", "1,alice,Alice Ames", "2,bob,Bob Berg", "3,,王小明");
        String command = "grade lab3 submissions --roster roster.csv --change-settings";

        assertThat(you.run(1, command)).contains("with a secret seed", "1 Alice Ames, lab3: 24 -> 0");
        assertThat(you.grades("lab3")).isEqualTo("24,5,0");
        you.run("table --accept-changes");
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
        assertThat(you.run("grade lab3 in")).doesNotContain("changed grades");
        you.run("grade lab3 in --change-settings --accept-changes");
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
        openWithCourse("3f004ec4");

        assertThat(Stream.of("lab1", "lab3", "all", "1P", "2P", "3P", "4P"))
                .map(target -> PuzzleGrading.of(you.path(""), List.of(target)).maxPoints())
                .containsExactly(0L, 1L, 1L, 12L, 10L, 4L, 9L);
    }

    @Test
    void theLastAttemptOf45dd279dStillCountsAndACorrectedGradeIsListed() {
        open("45dd279d-late");
        assertThat(withoutNotes(you.run("table"))).isEqualTo(withoutNotes(FileAccess.read(you.path("table.txt"))));

        assertThat(you.run("grade 3A later --roster roster.csv"))
                .contains(
                        "to be returned again: 2",
                        "Ada Voss, 3A: 21 -> 30 (extension until 2026-03-13 23:59)",
                        "Gil Hart, 3A: 0 -> open");
        assertThat(you.grades("3A")).isEqualTo("30,24,24,0,,");
    }

    private void openWithRepositories() {
        openWithCourse("e960de5e");
        you.shell("for bundle in bundles/*; do git clone -q $bundle in/$(basename $bundle .bundle); done");
    }

    @Test
    void theRepositoriesOfE960de5eGiveTheSameTables() {
        openWithCourse("e960de5e");
        you.run("merge results --results merged");
        for (String results : List.of("results", "merged")) {
            assertSameAsInRelease(results);
            assertThat(you.run("explain 1001 --results " + results))
                    .isEqualTo(FileAccess.read(you.path("explain.txt")));
        }
        String lenient = you.run("table --results lenient");
        assertThat(withoutNotes(lenient))
                .isEqualTo(FileAccess.read(you.path("lenient.txt")).strip());
        assertThat(lenient).containsPattern("lab: .*last attempt of 1001, 1002, 1004 count");
    }

    @Test
    @Tag("ci")
    void theNextImportListsTheWrongGradesOfE960de5e() {
        openWithRepositories();

        assertThat(you.run(1, "grade balance in"))
                .contains("1001 Voss, Ada, balance: 24 -> 30", "is open for 1003 Tan, Cy (held at 0)")
                .doesNotContain("belong to nobody");
        you.run("table --accept-changes");
        assertThat(you.grades("balance")).isEqualTo("30,30,,27");
        assertThat(you.path("results/.gitignore")).content().contains("/repositories.json");

        assertThat(you.run(1, "grade balance in --results lenient")).contains("1002 Lund, Bo, balance: 0 -> ");
        assertThat(you.table("lenient").rows())
                .map(row -> row.grade("balance").text())
                .containsExactly("30", "0", "0", "30");
    }

    private void openWithCourse(String release) {
        open(release);
        Stream.of(Layer.values()).forEach(layer -> you.write(layer.module() + "/pom.xml"));
    }

    @ParameterizedTest
    @CsvSource({"a337116f, 3", "dc320376, 3", "59b75270, 3", "21ccc952, 3", "a3c0665c, 3", "80ccaa6e, 4", "45dd279d, 4"
    })
    void theBonusAndTheMarksGiveTheSameTables(String release, int exports) {
        openWithCourse(release);
        Map<String, String> untouched = you.files("results");
        you.run("merge results --results merged");

        String expected = withoutNotes(FileAccess.read(you.path("table.txt")));

        for (String results : List.of("results", "merged")) {
            String table = you.run("table --csv now.csv --gradebook book.csv --results " + results);
            assertThat(withoutNotes(table)).isEqualTo(expected);
            assertThat(you.lines("now.csv")).isEqualTo(you.lines("table.csv"));
            assertThat(you.lines("book.csv")).isEqualTo(you.lines("gradebook.csv"));
            assertThat(you.run("explain 1001 --results " + results))
                    .startsWith(FileAccess.read(you.path("explain.txt")));
            assertExportsAreSameUnlessRulesApply(results);
            assertThat(you.files("now/config")).hasSize(exports);
        }
        assertThat(you.files("results")).containsAllEntriesOf(untouched);
    }

    @Test
    @Tag("ci")
    void thePreparedMeetingsOfA337116fKeepTheirBugs() {
        openWithCourse("a337116f");
        FileAccess.writeAll(
                you.path("solutions/src/main"), SampleFiles.filesIn(SampleFiles.HOME.resolve("solutions/src/main")));
        assertThat(you.run("merge results"))
                .contains("another version of the grader has prepared the meetings of 1002");
        Map<String, String> copy = you.files("results/config/hunt/first/1002/lab3-configserver/src");
        List<String> printed = Stream.of("1001-first", "1002-first", "1001-spare", "1002-spare")
                .flatMap(key -> changedLines("keys/" + key + ".html").stream())
                .toList();
        FileAccess.deleteFolder(you.path("results/config/hunt/first/1002"));

        assertThat(you.run("hunt config"))
                .contains("copy the folders again")
                .doesNotContain("no longer valid", "outdated", "not checked");
        for (String attempt : List.of("first", "spare")) {
            assertThat(new HuntFolder(you.path("results/config/hunt/" + attempt + "/1002")).fitsThisGrader())
                    .isTrue();
        }
        assertThat(you.run("hunt config")).doesNotContain("another version");
        assertThat(you.files("results/config/hunt/first/1002/lab3-configserver/src"))
                .isNotEmpty()
                .isEqualTo(copy);
        assertThat(changedLines("keys.html")).hasSizeGreaterThanOrEqualTo(4).isEqualTo(printed);
    }

    private List<String> changedLines(String page) {
        return you.lines("results/config/hunt/" + page).stream()
                .filter(line -> line.contains("<mark>"))
                .toList();
    }

    @Test
    void aStudentsOpenHuntOfA337116fKeepsItsKey() {
        openWithCourse("a337116f");
        HuntFolder hunt = new HuntFolder(you.path(".lab/hunts/3A-1"));
        PlantedBug bug = JsonFiles.read(you.path(".lab/hunts/3A-1.json"), PlantedBug.class)
                .orElseThrow();

        assertThat(hunt.step().name()).isEqualTo("3A");
        assertThat(hunt.isSolved()).isFalse();
        assertThat(hunt.fitsThisGrader()).isFalse();
        assertThat(bug.originalFile()).isPresent();
        assertThat(HuntFolder.codeIn(hunt.path()).get(bug.file()))
                .asBase64Encoded()
                .isEqualTo(bug.content());
        assertThat(FileAccess.read(you.path("reveal.txt")))
                .containsIgnoringWhitespaces(
                        bug.method(),
                        String.join("", bug.change()),
                        bug.test().failure().shownMessage());
        assertThat(bug.brokenRules()).isNotEmpty().allMatch(Rule::isExplained);
    }

    @Test
    void aChangedCourseOutdatesTheResultsOfA337116f() {
        openWithCourse("a337116f");
        you.course(FileAccess.read(you.path(Course.PATH)).replace("two-votes = 3", "two-votes = 4"));

        assertThat(you.run("table")).contains("two-votes has 4 bonus points instead of 3 bonus points");
    }

    @ParameterizedTest
    @CsvSource({"1002, '', other code counts now", "1003, ' --seed 5 --change-settings', the seed has changed"})
    void aPrintedKeyOfA337116fIsNotReplacedSilently(String late, String options, String reason) {
        openWithCourse("a337116f");
        List<String> printed = changedLines("keys/1002-first.html");
        you.put("config", "late/" + late, 10, 0);

        assertThat(you.run("grade config late --accept-changes" + options))
                .contains("the prepared meetings of 1002 are outdated, because " + reason
                        + "; run ./lab class hunt config");
        assertThat(you.run("hunt config"))
                .contains("the first key of 1002 王小明 is no longer valid", "discard the printed keys");
        assertThat(changedLines("replaced/1002-first-1/1002-first.html")).isEqualTo(printed);
        assertThat(you.path("results/config/hunt/keys/1001-first.html")).exists();
        assertThat(you.run("table")).doesNotContain("prepared meetings");
    }

    @Test
    void theBonusOfA337116fStaysWithinTheLimitsOfClassroom50() {
        openWithCourse("a337116f");
        LabGrade grade = you.table().rows().get(0).grades().get("config");
        Map<String, String> environment = Map.of("CLASSROOM", "c", "SUBMISSION_TAG", "submit/a", "COMMIT_URL", "u");

        assertThat(grade.points()).isEqualTo(33);
        assertThat(ExportFormat.CLASSROOM50
                        .convert(
                                "1001",
                                "config",
                                grade,
                                Optional.empty(),
                                new ExportFormat.Context(Set.of(), environment, Instant.EPOCH))
                        .replaceAll("[\"\\s]", ""))
                .contains("score:30,max-score:30,", "two-votes,passed:true,score:3,max-score:3,");
    }
}
