// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.puzzle.Answer;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleCode;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReferenceDetectorTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final ReferenceDetector DETECTOR = new ReferenceDetector(HOME);
    private static final Publication FIRST = Publication.of(Course.of(HOME)).get(0);

    private static List<String> find(String text) {
        return DETECTOR.findIn("file", text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void eachReferenceFileWithAtLeastTenSolutionLinesIsFoundUnderAnyName() {
        for (String lab : Skeleton.labs(HOME)) {
            for (Skeleton.ReferenceFile file : Skeleton.referenceFiles(HOME, lab)) {
                if (file.studentLineNumbers().cardinality() >= 10) {
                    assertThat(find(file.source())).as(file.path()).hasSize(1);
                }
            }
        }
    }

    @Test
    void anAnswerIsFoundAlsoWithoutItsFirstLine() {
        assertThat(new Puzzles(HOME).answers()).isNotEmpty().allSatisfy(answer -> {
            assertThat(find(answer.text())).containsExactly("file is an answer to a puzzle");
            assertThat(find(answer.text().replaceFirst(".*", ""))).hasSize(1);
        });
        assertThat(find("timeout n1")).isEmpty();
    }

    @Test
    @Tag("ci")
    void aFaultySystemIsCodeOfTheReferenceAndRunsFromItsJar(@TempDir Path student) {
        Puzzle puzzle = new Puzzles(HOME).named("two-votes");
        SortedMap<String, byte[]> faulty =
                new PuzzleCode(HOME).publishedFiles(puzzle, FIRST.withheldFrom("lab1")::contains);
        FileAccess.write(student.resolve("reference/lab1-reference.jar"), PublishedReference.jar(HOME, FIRST, faulty));
        RunFile run = RunFile.read(HOME.resolve(puzzle.referenceAnswerPath()));

        assertThat(DETECTOR.findIn("x", new Jar(faulty).toBytes())).isNotEmpty();
        assertThat(Answer.of(puzzle, run, new PuzzleCode(student), new LocalPlayer())
                        .counts())
                .isTrue();
    }

    @Test
    void skeletonsContainNoCodeOfTheReference() {
        for (String lab : Skeleton.labs(HOME)) {
            Skeleton.of(HOME, lab)
                    .files()
                    .forEach((name, text) -> assertThat(find(text)).as(name).isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lab1", "lab2", "lab3", "lab4"})
    void eachMutantAndEachVariantIsFound(String lab) throws IOException {
        for (Path file : FileAccess.filesIn(HOME.resolve("grader/" + lab + "/src/test"))) {
            if (file.toString().endsWith(".patch")) {
                assertThat(find(Files.readString(file))).as(file.toString()).hasSize(1);
            }
        }
    }

    @Test
    void codeIsFoundInArchivesAndInOtherFormats() {
        String source = Skeleton.referenceFiles(HOME, "lab1").stream()
                .filter(file -> file.path().endsWith("RaftNode.java"))
                .findFirst()
                .orElseThrow()
                .source();
        String json = "{\"code\": \"" + source.replace("\"", "\\\"").replace("\n", "\\n") + "\"}";
        String html = "<pre>" + source.replace("&", "&amp;").replace("<", "&lt;") + "</pre>";
        assertThat(find(json)).hasSize(1);
        assertThat(find(html)).hasSize(1);
        Jar jar = new Jar(new TreeMap<>()).with("a/b.txt", source.getBytes(StandardCharsets.UTF_8));
        assertThat(DETECTOR.findIn("x", jar.toBytes()))
                .singleElement()
                .asString()
                .startsWith("x!/a/b.txt contains");
    }

    @Test
    void compiledCodeIsFoundWithoutDebugInformation() {
        byte[] jar = PublishedReference.jar(HOME, FIRST, Map.of());
        assertThat(DETECTOR.findIn("x", jar))
                .anyMatch(line -> line.contains("the compiled method io.multiraft.solutions.lab1.RaftNode."));
    }

    @Test
    void theReferenceOfLab1HasNoCodeOfLaterSteps() {
        Jar jar = Jar.of(PublishedReference.jar(HOME, FIRST, Map.of()));

        assertThat(DETECTOR.findIn("x", jar.toBytes()))
                .noneMatch(line -> line.matches(".*(PendingReads|PreVote|CheckQuorum|LeadershipTransfer|Member).*"));
        assertThat(SampleFiles.text(jar.entries().get("io/multiraft/solutions/lab1/RaftNode.class")))
                .doesNotContain("ReadIndex$NotLeader", "pendingReads");
    }

    @Test
    void anOlderVersionOfAPublishedReferenceIsALeakOnlyAfterItsRemoval(@TempDir Path labs) throws Exception {
        Path jar = labs.resolve("reference/lab1-reference.jar");
        Jar content = Jar.of(PublishedReference.jar(HOME, FIRST, Map.of()));
        FileAccess.write(
                jar, content.without(name -> name.endsWith("Quorum.class")).toBytes());
        Programs.git(labs, "init");
        Programs.git(labs, "add", "-f", ".");
        FileAccess.write(jar, content.toBytes());

        assertThat(new LeakSearch(HOME, labs, note -> {}).leaks()).isEmpty();
        Files.delete(jar);
        assertThat(new LeakSearch(HOME, labs, note -> {}).leaks()).hasSize(1);
    }
}
