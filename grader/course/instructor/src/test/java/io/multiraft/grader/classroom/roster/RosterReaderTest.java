// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.testing.NamedEncoding;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Class lists are read as universities, platforms and spreadsheets save them. */
class RosterReaderTest {
    @TempDir
    private Path folder;

    private final List<String> notes = new ArrayList<>();

    private Roster read(String text, String encoding) throws IOException {
        return RosterReader.read(
                Files.write(folder.resolve("roster.csv"), text.getBytes(Charset.forName(encoding))),
                Map.of(),
                notes::add);
    }

    private Roster read(String text) throws IOException {
        return read(text, "UTF-8");
    }

    private static List<String> students(Roster roster) {
        return roster.students().stream().map(Student::toString).toList();
    }

    @ParameterizedTest
    @CsvSource({"GBK, 王小明", "Big5, 許功蓋", "windows-1254, Ayşe Doğan"})
    void anotherEncodingIsReadOnlyIfItIsNamed(String encoding, String name) throws Exception {
        String text = "ID,Name\r\n1001," + name + "\r\n";
        assertThatThrownBy(() -> read(text, encoding)).hasMessageContainingAll("is not in UTF-8", "LAB_ENCODING");
        assertThat(students(NamedEncoding.with(encoding, () -> read(text, encoding))))
                .containsExactly("1001 " + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void aTitleEmptyRowsAndLeadingZerosDoNoHarm(String encoding) throws IOException {
        for (String separator : List.of(",", ";", "\t", "，", " ")) {
            String text = "分布式系统 2027 春 名单\r\n学号,姓名,班级\r\n0020270001,王小明,1班\r\n0020270002,李华,1班\r\n,,\r\n";
            assertThat(students(read(text.replace(",", separator), encoding)))
                    .containsExactly("0020270001 王小明", "0020270002 李华");
        }
        assertThat(notes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFStudent,ID,SIS User ID,Section\n,,,\n    Points Possible,,,\n\"Daya Lin\",1001,s1001,A\n\"Student, Test\",99,,A",
                "First name,Surname,ID number,Email address\nDaya,Lin,1001,dlin@example.edu",
                "OrgDefinedId,Username,Last Name,First Name,End-of-Line Indicator\n#1001,#dlin,Lin,Daya,#",
                "\"Last Name\"\t\"First Name\"\t\"Username\"\t\"Student ID\"\n\"Lin\"\t\"Daya\"\t\"dlin\"\t\"1001\"",
                "sep=;\nNo.;Student No.;Full Name\n1;=\"1001\";Daya\u00a0Lin \nTotal: 1;;",
                "序号,学号/工号,姓名（Name）\n1,1001.0,Daya Lin\n序号,学号/工号,姓名（Name）\n合计,1,",
                "ID,Student ID,Name\n1,1001,Daya Lin\n2,1001,Daya Lin"
            })
    void theColumnsOfPlatformsAndUniversitiesAreRecognised(String text) throws IOException {
        assertThat(students(read(text))).containsExactly("1001 Daya Lin");
    }

    @Test
    void aRowThatIsLeftOutIsNamedAndAStudentWithoutAnIdIsKept() throws IOException {
        assertThat(students(read("id,name\n1001,Sumner Count\n,Ben Okafor\n任课教师：,\n")))
                .containsExactly("1001 Sumner Count", "Ben Okafor");
        assertThat(notes)
                .singleElement()
                .asString()
                .endsWith("roster.csv:4: this row is no student, and is left out: 任课教师：");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1001,Lin/1002,Ruiz          | has no row with the titles
            id,name                     | lists no students
            id,name/1001,Lin/1001,Ruiz  | :3: 1001 Ruiz has the same id as 1001 Lin
            name/Li Hua/Li Hua          | :3: the name Li Hua occurs twice
            id,name/2.02703E+11,Lin     | :2: a spreadsheet has rounded this id
            name,id/Lin, Daya,1001      | :2: this row has more cells
            id,name/1001,"Lin/1002,"Bo" | :2: a quotation mark is not closed
            id,name/1,"Lin/2,Ruiz       | :2: a quotation mark is not closed
            """)
    void aListThatIsNotClearIsRefused(String text, String message) {
        assertThatThrownBy(() -> read(text.replace('/', '\n')))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void allSheetsOfAWorkbookAreReadWithTheZerosThatExcelShows() throws IOException {
        Path file = folder.resolve("roster.xlsx");
        try (OutputStream out = Files.newOutputStream(file);
                Workbook workbook = new Workbook(out, "test", "1.0")) {
            workbook.newWorksheet("说明").value(0, 0, "请勿修改");
            for (int number = 1; number <= 2; number++) {
                Worksheet sheet = workbook.newWorksheet(number + "班");
                sheet.value(0, 0, "名单");
                sheet.value(2, 1, "学号");
                sheet.value(2, 2, "姓名");
                sheet.value(3, 1, 202_700_000_000L + number);
                sheet.style(3, 1).format("00000000000000").set();
                sheet.value(3, 2, number == 1 ? "王小明" : "李华");
            }
        }
        assertThat(students(RosterReader.read(file, Map.of(), notes::add)))
                .containsExactly("00202700000001 王小明", "00202700000002 李华");
        assertThat(notes).singleElement().asString().contains("the sheet 说明 is left out");
    }

    @Test
    void largeGroupsAreNotTakenForTeams() throws IOException {
        Roster roster = read("id,Group\n"
                + IntStream.range(1000, 1007).mapToObj(id -> id + ",Tuesday\n").collect(Collectors.joining()));
        assertThat(roster.teams()).isEmpty();
        assertThat(notes).singleElement().asString().contains("--teams");
        assertThat(roster.withTeams("group").teams()).containsOnlyKeys("Tuesday");
    }

    @Test
    void studentsKeepTheirKeysInALaterListWithOtherColumns() throws IOException {
        Roster first = read("ID,Login,Name\n1001,dlin,Daya Lin\n1002,bok,Ben Okafor");
        assertThat(students(read("Username,Name\nnew,Nia New\ndlin,Daya Lin").replacing(first)))
                .containsExactly("new Nia New", "1001 Daya Lin");
    }
}
