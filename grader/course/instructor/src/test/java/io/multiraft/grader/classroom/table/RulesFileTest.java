// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.testing.NamedEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each entry of the rules changes a grade or is explained, and the grades reach the platform. */
class RulesFileTest {
    private static final String LATE = "[late]\npercent-per-day = 10\n";

    @TempDir
    private Path folder;

    private final List<String> names = new ArrayList<>();

    @BeforeEach
    void createResults() {
        roster("学号,姓名,小组\n0020270001,王小明,\n0020270002,=李华,\n1003,Ruiz,T1\n1004,Stone,T1\n1005,Zed,\n");
        result("0020270001", "\"time\": \"2027-03-02T00:30:00\"");
        result("0020270002", "\"time\": \"2027-03-01T15:59:30Z\"");
        result("1003", "\"markedLate\": true");
        result("1004", "\"markedLate\": true");
    }

    private void roster(String text) {
        FileAccess.write(folder.resolve("roster.csv"), text);
        new ResultFolder(folder).writeRoster(RosterReader.read(folder.resolve("roster.csv"), Map.of(), note -> {}));
    }

    private void result(String name, String arrival) {
        FileAccess.write(folder.resolve("lab1/results/" + name + ".json"), """
                {"lab": "lab1", "submission": "%s", "status": "graded", "score": 100, "max": 100, "earlier": [],
                 "arrival": {"file": "a.zip", %s, "remarks": []}}
                """.formatted(name, arrival));
        names.add(name);
        Json.write(folder.resolve("lab1/class.json"), Map.of("submissions", names));
    }

    private GradeTable table(String rules, String encoding) throws IOException {
        Path file = Files.write(folder.resolve("class.toml"), rules.getBytes(Charset.forName(encoding)));
        return GradeTable.of(
                new ResultFolder(folder).read(),
                GradingRules.read(file, List.of()),
                GradeRecord.USUAL,
                Course.of(folder));
    }

    private GradeTable table(String rules) throws IOException {
        return table(rules, "UTF-8");
    }

    private List<Double> points(String rules) throws IOException {
        return table(rules).rows().stream()
                .map(row -> row.grades().get("lab1").points())
                .toList();
    }

    @Test
    void aByteOrderMarkANamedEncodingAndNoBreakSpacesAreAccepted() throws Exception {
        for (GradeTable table : List.of(
                table("\uFEFF[days-late.lab1]\r\n1003\u00a0= 2\r\n" + LATE),
                NamedEncoding.with("GBK", () -> table("# 第一次实验\n[days-late.lab1]\n1003 = 2\n" + LATE, "GBK")))) {
            assertThat(table.rows().get(2).total()).isEqualTo(80);
        }
    }

    @Test
    void partsOfDaysCountAndATeamIsNamedOnce() throws IOException {
        assertThat(points(LATE + "[days-late.lab1]\nT1 = 1.5\n\"王小明\" = 0.5"))
                .containsExactly(95.0, 100.0, 85.0, 85.0, 0.0);
    }

    @Test
    void latenessFollowsFromTheDeadlineItsZoneAndExtensions() throws IOException {
        String deadline = "[deadlines]\nlab1 = \"2027-03-01 23:59 Asia/Shanghai\"\n" + LATE;
        assertThat(points(deadline)).startsWith(90.0, 100.0);
        assertThat(points("[deadlines]\nlab1 = 2027-03-01T23:59:00+08:00\n" + LATE))
                .startsWith(90.0, 90.0);
        assertThat(points("time-zone = \"America/New_York\"\n[deadlines]\nlab1 = 2027-02-28\n" + LATE))
                .startsWith(80.0, 90.0);
        assertThat(points(deadline + "[extensions.lab1]\n0020270001 = 1")).startsWith(100.0);
        assertThat(points(deadline + "[extensions.lab1]\n0020270001 = 2027-03-01T16:30:00Z"))
                .startsWith(100.0);
        assertThat(points(deadline + "max-days = 0")).startsWith(0.0, 100.0);
    }

    @Test
    void aCorrectionCountsForAStudentWithoutASubmission() throws IOException {
        GradeTable.Row row = table("[[corrections]]\nstudent = 1005\nlab = \"lab1\"\npoints = 40\nwhy = \"oral exam\"")
                .rows()
                .get(4);
        assertThat(row.total()).isEqualTo(40);
        assertThat(TextTable.remarks(row)).isEqualTo("lab1: nothing handed in, +40: oral exam");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [[corrections]];student = "1003";lab = "lab2";points = 5;why = "x"    | lab2 has no results, so these rules have no effect yet: the correction for 1003
            [weights];lab1 = 1;lab3 = 1                                           | lab3 has no results
            [days-late.lab1];Zed = 1                                              | the entry for 1005 has no effect, because there is no result
            [extensions.lab1];0020270001 = 2                                      | because lab1 has no deadline
            [extensions.lab1];Ruiz = 2027-03-05T00:00:00Z                         | does not say when the work was handed in
            time-zone = "UTC"                                                     | time-zone has no effect
            """)
    void anEntryWithoutAnEffectIsExplained(String rules, String note) throws IOException {
        assertThat(table(rules.replace(';', '\n')).details())
                .anySatisfy(detail -> assertThat(detail.text()).contains(note));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [[corrections]];student = "1003";lab = "lab1";points = 1;why = "x";[[corrections]];student = "1003";lab = "lab1";points = 1 | class.toml:6: this correction has no why
            [weights];lab1 ＝ 30                       | class.toml:2: the character ＝ (U+FF1D
            [weights];lab1 = 1,5                      | class.toml:2: write a decimal number with a point
            [[corrections]];student = "1003";lab = "lab1";percent = 1;points = 1;why = "x" | class.toml:1: this correction needs either
            [weights];lab1 = 1e999                    | class.toml:2: lab1 must be a number
            [weights];lab1 = nan                      | class.toml:2: lab1 must be a number
            [weights];lab1 = 0                        | all weights are 0
            [days-late.lab1];1004 = 1;1003 = -1       | class.toml:3: 1003 must not be negative
            [days-late.lab1];T1 = 1;Ruiz = 2          | two entries for 1003
            [days-late.lab1];Ruis = 1                 | (did you mean Ruiz?)
            [late];percent-per-days = 1               | class.toml:2: there is no rule percent-per-days (did you mean percent-per-day?)
            [deadlines];lab1 = 2027-03-01T23:59:00    | class.toml:2: this time has no time zone
            [deadlines];lab1 = "2027-02-30 10:00 UTC" | there is no such date
            [deadlines];lab1 = "03/01/2027"           | must be a time such as
            """)
    void aMistakeIsExplainedWithItsLine(String rules, String message) {
        assertThatThrownBy(() -> table(rules.replace(';', '\n')))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void chineseNamesAndLeadingZerosSurviveInExcelAndNamesStayText() throws IOException {
        GradeTable table = table("");
        assertThat(TextTable.csv(table))
                .startsWith("\uFEFFstudent,name,lab1,total,remarks\r\n0020270001,王小明,100,100,\r\n");
        assertThat(new Gradebook(table, GradingRules.NONE, new GradebookRequest(null, null, null, null, row -> false))
                        .csv())
                .startsWith("\uFEFF学号,姓名,小组,lab1,total\r\n")
                .contains("0020270002,'=李华,,100,100");
        try (var workbook = new ReadableWorkbook(new ByteArrayInputStream(XlsxTable.of(table)))) {
            assertThat(workbook.getFirstSheet().read().get(2).getCells(0, 4).stream()
                            .map(cell -> cell.getType() + " " + cell.getText()))
                    .containsExactly("STRING 0020270002", "STRING =李华", "STRING ", "NUMBER 100");
        }
    }
}
