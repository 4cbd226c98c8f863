// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import static io.multiraft.grader.testing.SampleFiles.bytes;
import static io.multiraft.grader.testing.SampleFiles.text;
import static io.multiraft.grader.testing.SampleFiles.zip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.testing.NamedEncoding;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The downloads of learning platforms are assigned to the right students, or else are reported. */
class DownloadContentsTest {
    private static final String ROSTER = """
            id,login,name,team
            1001,dlin,"Lin, Daya",
            1002,li,José García,
            0020270001,,王小明,
            0020270002,,李华,
            0020270003,,王伟,
            0020270004,,王伟,
            1005,,Ada Ames,Team 7
            1006,,Bo Berg,Team 7
            """;

    @TempDir
    private Path folder;

    private final Map<String, byte[]> files = new TreeMap<>();
    private final Map<String, String> assigned = new TreeMap<>();

    private static byte[] source(String type, String version) {
        return bytes("package io.multiraft.lab1; class " + type + " {} // " + version);
    }

    private static byte[] archive(String version) {
        return zip(Map.of("Node.java", source("Node", version)));
    }

    private void add(String... names) {
        for (String name : names) {
            files.put(name, name.endsWith(".zip") ? archive(name) : source("Node", name));
        }
    }

    private DownloadContents read() {
        FileAccess.writeAll(folder.resolve("download"), files);
        return read(folder.resolve("download"));
    }

    private DownloadContents read(Path path) {
        FileAccess.write(folder.resolve("roster.csv"), ROSTER);
        FileAccess.write(folder.resolve("home").resolve(SampleFiles.LAB1 + "Log.java"), "");
        try (Download download = new Download(path)) {
            StudentIndex index =
                    new StudentIndex(RosterReader.read(folder.resolve("roster.csv"), Map.of(), note -> {}));
            return DownloadContents.byRoster(
                    download,
                    index,
                    new AssignedFiles(List.of(), assigned, Map.of(), Repositories.NONE, List.of()),
                    new UploadReader("download", Scope.of(folder.resolve("home"), "lab1"), Instant.EPOCH));
        }
    }

    private DownloadContents.Group group() {
        return Iterables.getOnlyElement(read().groups());
    }

    private HandIn newest() {
        return Iterables.getLast(group().attempts());
    }

    private static String code(HandIn handIn, String type) {
        return text(handIn.code().files().get(SampleFiles.LAB1 + type + ".java"));
    }

    @Test
    void onlyTheStudentsOwnAnswersToKnownPuzzlesAreTaken() {
        String puzzles = "grader/puzzles/lab1.toml";
        FileAccess.write(
                folder.resolve("home").resolve(puzzles),
                FileAccess.readBytes(LabHome.path().resolve(puzzles)));
        files.put(
                "1001.zip",
                zip(Map.of(
                        SampleFiles.LAB1 + "Node.java",
                        source("Node", ""),
                        "a/two-votes.run",
                        bytes("a draft"),
                        "lab1-raft/puzzles/two-votes.run",
                        bytes("mine"),
                        "late-vote.run",
                        bytes("elsewhere"),
                        "grader/puzzles/answers/figure-8.run",
                        bytes("not mine"),
                        "installer.run",
                        new byte[3_000_000])));

        assertThat(Maps.transformValues(newest().code().answers(), answer -> text(answer)))
                .isEqualTo(Map.of(
                        "lab1-raft/puzzles/two-votes.run", "mine", "lab1-raft/puzzles/late-vote.run", "elsewhere"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lindaya_1001_50001_lab1.zip                                  | 1001       |
            garcíajosé_777_1001_from-dlin.zip                            | 1002       |
            Daya Lin_1002_assignsubmission_file_/lab1.zip                | 1001       |
            Jose Garcia_77_assignsubmission_file_Node.java               | 1002       |
            小明 王_78_assignsubmission_file/Node.java                    | 0020270001 |
            王伟_79_assignsubmission_file/0020270004.zip                  | 0020270004 |
            Lab 1_dlin_attempt_2027-03-01-21-15-09_1002.zip              | 1001       | 2027-03-01T21:15:09
            1002-815 - Daya Lin - Mar 1, 2027 915 PM/lab1.zip            | 1001       | 2027-03-01T21:15:00
            7-815 - Daya Lin - 2 March, 2027 1205 AM - Node.java         | 1001       | 2027-03-02T00:05:00
            计算机1班/0020270002-李华.zip                                  | 0020270002 |
            20270001王小明实验一.zip                                       | 0020270001 |
            李华的作业/lab1/Node.java                                      | 0020270002 |
            lab1-dlin/Node.java                                          | 1001       |
            DayaLinLab1.zip                                              | 1001       |
            team07.zip                                                   | 1005 1006  |
            Team 7-Bo Berg_80_assignsubmission_file_/a.zip               | 1005 1006  |
            team_1001_1002_lab1.zip                                      | 1001 1002  |
            1001_1002_lab1.zip                                           | 1001 1002  |
            """)
    void aFileIsAssignedByIdLoginNameOrTeam(String name, String owners, String time) {
        add(name);
        HandIn handIn = newest();
        assertThat(String.join(" ", group().names())).isEqualTo(owners);
        assertThat(handIn.arrival().time()).isEqualTo(time);
        assertThat(code(handIn, "Node")).endsWith(name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            王伟.zip                                   | it fits 0020270003 王伟 and 0020270004 王伟
            0020270001-李华.zip                        | it fits 0020270001 王小明 and 0020270002 李华
            李华明.zip                                 | it fits nobody
            10011.zip                                 | it fits nobody
            Wei Li_81_assignsubmission_file_a.zip     | it fits nobody
            Nia New_1001_assignsubmission_file_a.zip  | it fits nobody
            """)
    void aFileThatFitsNobodyOrSeveralIsReported(String name, String reason) {
        add(name);
        DownloadContents contents = read();
        assertThat(contents.handIns()).isEmpty();
        assertThat(contents.strays())
                .singleElement()
                .satisfies(stray -> assertThat(stray.reason()).startsWith(reason));
        assigned.put(name, "dlin");
        assertThat(group().names()).containsExactly("1001");
    }

    @Test
    void twoUsersWithTheNameOfOneStudentAreNotTakenForTwoAttempts() {
        add("Daya Lin_5_assignsubmission_file/a.zip", "Daya Lin_6_assignsubmission_file/a.zip");
        assertThat(read().strays()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lindaya_1001_9999_z.zip                           | lindaya_LATE_1001_10000_a.zip
            1-2 - Daya Lin - Mar 9, 2027 1159 AM/a.zip        | 1-2 - Daya Lin - Mar 9, 2027 101 PM/a.zip
            L_dlin_attempt_2027-03-01-09-00-00_Node.java      | L_dlin_attempt_2027-03-02-08-00-00_a.zip
            1001_v9.zip                                       | 1001_v10.zip
            1001/lab1.zip                                     | 1001/lab1 (1).zip
            1005.zip                                          | 1006.zip
            """)
    void theNewerOfTwoAttemptsIsGradedUnlessItIsLeftOut(String older, String newer) {
        add(older, newer);
        assertThat(code(newest(), "Node")).endsWith(newer);
        assertThat(group().attempts()).hasSize(2);
        assigned.put(newest().arrival().file(), DownloadContents.NOBODY);
        assertThat(code(newest(), "Node")).endsWith(older);
    }

    @Test
    void singleFilesGetTheirNamesBackAndReplaceTheirOlderVersions() {
        files.put(
                "lindaya_1001_1_all.zip",
                zip(Map.of("Node.java", source("Node", "1"), "Log.java", source("Log", "1"))));
        files.put("lindaya_1001_2_Node.java", source("Node", "2"));
        files.put("lindaya_1001_3_Node-1.java", source("Node", "3"));
        HandIn handIn = newest();
        assertThat(handIn.code().files()).hasSize(2);
        assertThat(code(handIn, "Node")).endsWith("3");
        assertThat(code(handIn, "Log")).endsWith("1");
    }

    @Test
    void aFormatThatCannotBeOpenedIsNamed() {
        files.put("lindaya_1001_2_lab1.rar", bytes("Rar!\u001a\u0007"));
        assertThat(newest().problem().toString()).contains("lindaya_1001_2_lab1.rar", "it is rar");
    }

    @Test
    void gradescopeSakaiAndBlackboardNameStudentsAndTimesInOtherFiles() {
        add(
                "assignment_1_export/submission_1002/Node.java",
                "Lab/Ames, Ada(aa)/Submission attachment(s)/a.zip",
                "L_x9_attempt_2027-03-01-09-00-00_a.zip");
        files.put("Lab/Ames, Ada(aa)/timestamp.txt", bytes("20270301101500123"));
        files.put("L_x9_attempt_2027-03-01-09-00-00.txt", bytes("Name: José García (x9)\nAssignment: L"));
        files.put("assignment_1_export/submission_metadata.yml", bytes("""
                ---
                submission_1002:
                  :submitters:
                  - :name: Somebody
                    :sid: '0020270001'
                  - :name: Daya Lin
                    :sid:
                    :email: other@example.edu
                  :created_at: 2027-03-01 23:30:00.123456000 -08:00
                """));
        assertThat(read().groups().stream()
                        .map(group -> group.names() + " "
                                + group.attempts().get(0).arrival().time()))
                .containsExactly(
                        "[1001, 0020270001] 2027-03-02T07:30:00Z",
                        "[1002] 2027-03-01T09:00:00",
                        "[1005, 1006] 2027-03-01T10:15:00Z");
    }

    @Test
    void archivesOfSectionsWithNamesInGbkAreOpenedIfThatIsNamed() throws Exception {
        Charset gbk = Charset.forName("GBK");
        byte[] student = zip(Map.of("作业.doc", bytes(""), "附件/lab1.zip", archive("deep")), gbk);
        byte[] section = zip(Map.of("计算机学院-王小明.zip", student, "计算机学院-李华.zip", archive("")), gbk);
        Path all = Files.write(folder.resolve("all.zip"), zip(Map.of("第一次作业/软件工程.zip", section), gbk));
        assertThatThrownBy(() -> read(all)).hasMessageContainingAll("are not in UTF-8", "LAB_ENCODING=GBK");
        DownloadContents contents = NamedEncoding.with("GBK", () -> read(all));
        assertThat(contents.groups())
                .extracting(DownloadContents.Group::names)
                .containsExactly(List.of("0020270001"), List.of("0020270002"));
        assertThat(code(contents.groups().get(0).attempts().get(0), "Node")).endsWith("deep");
    }

    @Test
    void aDownloadThatClaimsGigabytesIsRefusedBeforeItIsUnpacked() throws IOException {
        ByteBuffer zip = ByteBuffer.wrap(zip(Map.of("1001.zip", new byte[1]))).order(ByteOrder.LITTLE_ENDIAN);
        int directory = zip.getInt(zip.limit() - 6);
        Path file = Files.write(
                folder.resolve("all.zip"),
                zip.putInt(directory + 24, 2_000_000_000).array());
        assertThatThrownBy(() -> read(file)).hasMessageContaining("unpacks to more than 1000 MB");
    }
}
