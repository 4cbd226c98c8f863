// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.testing.SampleFiles.LAB1;
import static io.multiraft.grader.testing.SampleFiles.below;
import static io.multiraft.grader.testing.SampleFiles.bytes;
import static io.multiraft.grader.testing.SampleFiles.skeleton;
import static io.multiraft.grader.testing.SampleFiles.solved;
import static io.multiraft.grader.testing.SampleFiles.text;
import static io.multiraft.grader.testing.SampleFiles.zip;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import com.google.common.primitives.Bytes;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An instructor takes a class from the download of Canvas to the gradebook and the feedback pages. */
@Tag("ci")
class SemesterTest {
    private static final String ROSTER = """
            \uFEFFStudent,ID,SIS User ID,SIS Login ID,Section
                Points Possible,,,,
            "Lin, Daya",1001,s1001,u1001,A
            "Okafor, Ben",1002,s1002,u1002,A
            "Ruiz, Carla",1003,s1003,u1003,A
            "Stone, Eli",1004,s1004,u1004,A
            """;

    @TempDir
    private Path folder;

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private LabCommand run(int exitCode, String words, String... more) {
        return lab("class " + words, ObjectArrays.concat(more, "--results=" + path("results")))
                .expect(exitCode);
    }

    private static Map<String, byte[]> startingWith(byte[] start, Map<String, byte[]> files) {
        files.replaceAll((name, content) -> Bytes.concat(start, content));
        return files;
    }

    /** All three have the same correct code, with byte order marks, so that it is graded only once. */
    private void writeDownload() {
        Map<String, byte[]> correct = startingWith(bytes("\uFEFF"), solved("lab1"));
        Map<String, byte[]> canvas = new TreeMap<>();
        canvas.put("lindaya_1001_50001_lab1.zip", zip(below(LAB1, skeleton())));
        canvas.put("lindaya_1001_50007_lab1-1.zip", zip(below(LAB1, correct)));
        canvas.put("okaforben_LATE_1002_50002_lab1.zip", zip(Map.of("lab1.zip", zip(below(LAB1, correct)))));
        correct.forEach(
                (name, content) -> canvas.put("ruizcarla_1003_" + (50010 + canvas.size()) + "_" + name, content));
        FileAccess.writeAll(folder, below("canvas/", canvas));
        FileAccess.write(folder.resolve("canvas.zip"), zip(canvas));
        FileAccess.write(folder.resolve("roster.csv"), ROSTER);
        FileAccess.write(folder.resolve("seed"), "a secret for this test");
    }

    @Test
    void fromTheRosterToTheFeedbackPages() {
        writeDownload();
        assertThat(run(0, "grade lab1", path("canvas.zip"), "--roster", path("roster.csv"), "--dry-run")
                        .out())
                .contains(
                        "matched: 3",
                        "missing, nothing handed in: 1\n  1004 Stone, Eli",
                        "handed in more than once: 1");
        assertThat(folder.resolve("results")).doesNotExist();

        run(
                0,
                "grade lab1 --schedules=2 --no-isolated",
                path("canvas"),
                "--roster=" + path("roster.csv"),
                "--seed-file=" + path("seed"));
        String table = run(0, "table").out();
        String optional = "the work on 1E, 1F, 1G does not count for lab1";
        assertThat(table.lines().limit(5).map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "student name lab1 total remarks",
                        "1001 Lin, Daya 100 100 lab1: handed in twice: graded lindaya_1001_50007_lab1-1.zip and not lindaya_1001_50001_lab1.zip, "
                                + optional,
                        "1002 Okafor, Ben 100 100 lab1: " + optional + ", late, as marked by the platform",
                        "1003 Ruiz, Carla 100 100 lab1: " + optional,
                        "1004 Stone, Eli 0 0 lab1: nothing handed in");

        assertThat(run(0, "grade lab1", path("canvas.zip")).out())
                .contains("with a secret seed", "3 of 3 submissions already had a result");
        assertThat(run(2, "grade lab1", path("canvas"), "--seed=1").err())
                .contains("another seed", "--change-settings");
        assertThat(run(0, "table").out()).isEqualTo(table);

        Map<String, byte[]> wrong = Skeleton.upTo("1A", SampleFiles.HOME, "lab1").files().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, file -> bytes(file.getValue().replace("members / 2 + 1", "1"))));
        FileAccess.writeAll(
                folder,
                Map.of("late/Eli Stone.zip", zip(startingWith("// 多数派\r\n".getBytes(Charset.forName("GBK")), wrong))));
        assertThat(run(0, "grade lab1", path("late")).out())
                .contains("with a secret seed")
                .doesNotContain("missing");
        SubmissionResult stone = new ResultFolder(folder.resolve("results"))
                .copies("lab1")
                .result("1004")
                .orElseThrow();
        assertThat(stone.status()).isEqualTo(SubmissionResult.Status.GRADED);
        assertThat(stone.score()).isBetween(0L, 20L);

        FileAccess.write(folder.resolve("results/class.toml"), """
                [late]
                percent-per-day = 10
                canvas-deducts = false
                [days-late.lab1]
                u1002 = 1.5
                u1004 = 0
                [[corrections]]
                student = "Eli Stone"
                lab = "lab1"
                points = 30
                why = "a private reason"
                feedback = "explained <the> bug"
                """);
        assertThat(run(0, "table", "--gradebook", path("gradebook.csv"), "--xlsx", path("class.xlsx"))
                        .err())
                .isEmpty();
        assertThat(FileAccess.read(folder.resolve("gradebook.csv")).lines())
                .containsExactly(
                        "Student,ID,SIS User ID,SIS Login ID,Section,lab1",
                        "    Points Possible,,,,,100",
                        "\"Lin, Daya\",1001,s1001,u1001,A,100",
                        "\"Okafor, Ben\",1002,s1002,u1002,A,85",
                        "\"Ruiz, Carla\",1003,s1003,u1003,A,100",
                        "\"Stone, Eli\",1004,s1004,u1004,A," + (stone.score() + 30));

        run(0, "feedback");
        assertThat(folder.resolve("results/feedback/1002.html"))
                .content()
                .contains("85 of 100 points", "1.5 days late: -15%")
                .doesNotContain("Stone");
        String page = FileAccess.read(folder.resolve("results/feedback/1004.html"));
        assertThat(page)
                .contains("+30: explained &lt;the&gt; bug", "First failure: ", "<iframe", "id=&quot;timeline&quot;")
                .doesNotContain(
                        Long.toString(stone.settings().seed()),
                        "./lab replay",
                        "a private reason",
                        folder.toString(),
                        SampleFiles.HOME.toString());
        stone.report()
                .labs()
                .get(0)
                .steps()
                .get(0)
                .tests()
                .forEach(test -> assertThat(page).doesNotContain(Long.toString(test.seed())));
        assertThat(run(0, "similar", "lab1", "--top=1").out())
                .startsWith("100%  1001 Lin, Daya  and  1002 Okafor, Ben")
                .contains("Compared pairs: 6.");
    }

    @Test
    @Tag("release")
    void theErrorsOfTheCompilerReachTheStudentWithoutPathsOfThisMachine() {
        Map<String, byte[]> code = skeleton();
        code.put("RaftNode.java", bytes(text(code.get("RaftNode.java")) + "}"));
        FileAccess.writeAll(folder.resolve("class/bob"), below(LAB1, code));
        FileAccess.write(folder.resolve("class/zoe/notes.txt"), "");

        run(0, "grade lab1", path("class"));
        run(0, "export", "--format=gradescope");

        assertThat(run(0, "table").out()).contains("lab1: does not compile", "lab1: empty");
        assertThat(folder.resolve("results/exports/gradescope/lab1/bob.json"))
                .content()
                .contains("the code does not compile: " + LAB1 + "RaftNode.java")
                .doesNotContain("seed", folder.toString());
    }
}
