// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.common.collect.Lists;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.docs.DocumentLinks;
import io.multiraft.grader.docs.TryIt;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.load.GraderVersion;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.run.TestSources;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.testing.Programs;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The first weeks of a course: an instructor creates the repository for students, who then work in it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class CourseTest {
    private static final String RAFT = "lab1-raft/src/main/java/io/multiraft/raft/Raft.java";

    @TempDir
    private static Path folder;

    private static Path labs() {
        return folder.resolve("labs");
    }

    /** Executes {@code ./lab} in the repository of a student and returns what it prints. */
    private static String runLabAsStudent(String... arguments) throws IOException {
        ProcessBuilder lab = new ProcessBuilder(Lists.asList("./lab", arguments));
        lab.environment().put("JAVA_HOME", System.getProperty("java.home"));
        lab.environment().put("PATH", "/usr/bin:/bin");
        lab.environment().put("LC_ALL", "C"); // as in many containers
        Process process =
                lab.directory(labs().toFile()).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static LabCommand check() {
        return LabCommand.run("course", "check", labs().toString());
    }

    @BeforeAll
    static void createRepository() {
        assertThat(lab("course new", labs().toString()).expect(ExitCode.OK).err())
                .isEmpty();
    }

    @Test
    @Order(1)
    void theInstructorCreatesARepositoryThatContainsNothingOfTheReference() {
        assertThat(check().out()).startsWith("no problems");
        assertThat(labs().resolve("solutions")).doesNotExist();
        assertThat(labs().resolve("grader/src")).doesNotExist();
        assertThat(labs().resolve("grader/lab4"))
                .as("the folder with the other designs")
                .doesNotExist();
        assertThat(FileAccess.filesIn(labs().resolve("grader/puzzles")))
                .isNotEmpty()
                .allMatch(file -> file.toString().endsWith(".toml"));
    }

    @Test
    @Order(1)
    void theGuideStatesTheSizeOfTheRepository() {
        Matcher stated =
                Pattern.compile("about (\\d+) MB").matcher(FileAccess.read(HOME.resolve("docs/instructors.md")));
        long bytes = FileAccess.filesIn(labs()).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();

        assertThat(stated.find()).isTrue();
        assertThat(bytes / 1e6).isCloseTo(Double.parseDouble(stated.group(1)), withinPercentage(20));
    }

    @Test
    @Order(2)
    void studentsHaveTheInstructorsVersionOfTheGraderExceptForTheHiddenTests() throws IOException {
        URL[] classPath = {labs().resolve("grader/grader.jar").toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classPath, null)) {
            GraderVersion version = GraderVersion.of(loader);

            assertThat(version.forStudents())
                    .matches("\\p{XDigit}{32}")
                    .isEqualTo(GraderVersion.current().forStudents());
            assertThat(version.withHiddenTests())
                    .isNotEqualTo(GraderVersion.current().withHiddenTests());
        }
    }

    @Test
    @Order(2)
    void anExistingFolderIsNotOverwritten() {
        assertThat(lab("course new", labs().toString()).errorLine(2)).contains("already exists");
    }

    @Test
    @Order(3)
    void allLinksInTheDocumentationForStudentsHaveATarget() throws IOException {
        assertThat(Files.readString(labs().resolve("docs/lab1-raft.md"))).contains("](images/handouts/1a.svg)");
        assertThat(Files.readString(labs().resolve("docs/zh/lab4-shardkv.md")))
                .contains("](../images/handouts/4d_zh.svg)");
        for (Path page : FileAccess.filesIn(labs())) {
            if (page.toString().endsWith(".md")) {
                DocumentLinks.assertThatAllHaveTargets(page);
                assertThat(page).content().doesNotContain("not for students", "solutions/");
                if (page.getParent().endsWith("docs")) {
                    assertThat(page.resolveSibling("zh").resolve(page.getFileName()))
                            .exists();
                }
            }
        }
    }

    /**
     * To save time, commands that differ only in their targets run as one, with the first test of each target and with
     * a scenario. Commands other than {@code grade} need a finished lab or a browser, and are only parsed.
     */
    @Test
    @Order(4)
    @Tag("release")
    void theCommandsOfEachTryItAndAScenarioWorkForStudents() throws IOException {
        runLabAsStudent("test", "new", "0A", "mine");
        Path scenario = labs().resolve("scenarios/src/test/java/io/multiraft/scenarios/MineTests.java");
        Files.writeString(scenario, Files.readString(scenario).replace("points = 0", "points = 9000"));
        Map<List<String>, Set<String>> targetsByOptions = new LinkedHashMap<>();
        TestCatalogue catalogue = new TestCatalogue(labs());
        for (String page : LabStep.ALL.stream().map(LabStep::page).distinct().toList()) {
            String handout = Files.readString(labs().resolve(page));
            assertThat(TryIt.in(handout)).as(page).hasSize(handout.split("\\*\\*Try it", -1).length - 1);
            TryIt.in(handout).forEach(tryIt -> check(tryIt, catalogue, targetsByOptions));
        }
        for (Map.Entry<List<String>, Set<String>> grading : targetsByOptions.entrySet()) {
            List<String> command = new ArrayList<>(List.of("grade", "--schedules=1", "--brief", "--details"));
            command.addAll(grading.getKey());
            command.addAll(grading.getValue());
            command.add("mine");
            assertThat(runLabAsStudent(command.toArray(String[]::new)))
                    .as("./lab %s", command)
                    .contains("  not started", "must have the count 1, not 0")
                    .containsPattern(" 0/\\d{1,3}\n$");
        }
        Files.writeString(scenario, "from now on, a scenario does not compile, which must disturb no grading");
    }

    private static void check(TryIt tryIt, TestCatalogue catalogue, Map<List<String>, Set<String>> targetsByOptions) {
        assertThat(tryIt.commands()).as(tryIt.outcome()).isNotEmpty();
        for (List<String> command : tryIt.commands()) {
            Lab.commandLine().parseArgs(command.toArray(String[]::new));
            assertThat(command).as("students have no reference").doesNotContain("reference");
            if (command.get(0).equals("grade")) {
                List<String> targets = command.stream()
                        .skip(1)
                        .takeWhile(word -> !word.startsWith("-"))
                        .toList();
                List<TestCase> tests = catalogue.select(targets);
                targetsByOptions
                        .computeIfAbsent(
                                command.subList(1 + targets.size(), command.size()), options -> new LinkedHashSet<>())
                        .add(tests.get(0).name());
            }
        }
    }

    @Test
    @Order(4)
    void studentsCanReadTheSourceOfEachTest() {
        TestSources sources = new TestSources(labs());
        assertThat(new TestCatalogue(labs()).all())
                .allMatch(test -> sources.fileOf(test).isPresent() != test.hidden());
        assertThat(LabCommand.run("tests", "aGreetingIsAnswered", "--source").out())
                .contains("void aGreetingIsAnswered(", "void requireReply(", "replied with the text")
                .doesNotContain("theCountSurvivesACrash");
    }

    @Test
    @Order(4)
    @Tag("release")
    void aStudentHasNoReference() throws IOException {
        assertThat(runLabAsStudent("grade", "2A", "--raft", "reference"))
                .isEqualTo("this repository does not contain the reference of lab1; when your instructor has published"
                        + " lab1-reference.jar, put it into the folder reference\n");
    }

    @Test
    @Order(4)
    @Tag("release")
    void nonAsciiFileNamesWorkWithoutALocale() throws IOException {
        assertThat(runLabAsStudent("grade", "1A", "--impl", "作业")).contains("作业");
    }

    @Test
    @Order(5)
    @Tag("release")
    void afterTheDeadlineOfLab1TheStudentContinuesWithItsReference() throws IOException {
        String jar = "lab1-reference.jar";
        Files.copy(
                folder.resolve("labs-reference").resolve(jar),
                labs().resolve("reference").resolve(jar));
        assertThat(check().out()).startsWith("no problems").contains("note: reference/" + jar);
        new SkeletonFolder(labs()).write(Skeleton.upTo("2A", HOME, "lab2"));
        assertThat(runLabAsStudent("grade", "getPutAppendAndDeleteDoWhatTheySay"))
                .contains("lab2 is graded with the reference's raft layer, because 1A is not started")
                .endsWith("2/2\n");
    }

    @Test
    @Order(5)
    @Tag("release")
    void theInstructorGradesTheRepositoryOfAStudentAndExportsTheGrade() throws IOException {
        Path alice = folder.resolve("submissions/alice");
        outputOf("course new --labs 1-1", folder.resolve("alice").toString());
        Files.createDirectories(alice.getParent());
        Files.move(folder.resolve("alice"), alice);
        new SkeletonFolder(alice).write(Skeleton.upTo("1A", HOME, "lab1"));
        Path results = folder.resolve("results");

        LabCommand.run("class", "grade", "lab1", alice.getParent().toString(), "--out=" + results, "--schedules=2");
        LabCommand.run("class", "export", "--format=gradescope", "--results=" + results);

        assertThat(results.resolve("exports/gradescope/lab1/alice.json"))
                .content()
                .containsPattern("\"score\" : 2\\d,");

        Path late = Files.createDirectories(folder.resolve("late/bob")).getParent();
        assertThat(lab("class grade lab1", late.toString(), "--out=" + results).out())
                .contains("keep their earlier results: alice")
                .doesNotContain("Another");
        assertThat(LabCommand.run("class", "table", "--results=" + results).out())
                .contains("alice", "bob");
    }

    @Test
    @Order(6)
    void theCheckFindsChangesToGivenCodeAndLeakedReferenceCode() throws IOException {
        new SkeletonFolder(labs()).write(Skeleton.upTo("2A", HOME, "lab2"));
        Files.writeString(labs().resolve(RAFT), "class Changed {}\n", StandardOpenOption.APPEND);
        assertThat(check().expect(1).out().lines())
                .contains(RAFT + " was changed")
                .anyMatch(line -> line.matches("lab2-kv/.*/Replica.java contains code of the reference: line .*"));
    }

    @Test
    @Order(7)
    void theCheckFindsDeletedReferenceCodeThatGitStillStores() throws IOException {
        Path repository = folder.resolve("short");
        outputOf("course new --labs 1-2", repository.toString());
        assertThat(repository.resolve("lab3-configserver")).doesNotExist();
        Path leak = repository.resolve("notes.txt");
        Files.copy(HOME.resolve("solutions/src/main/java/io/multiraft/solutions/lab1/RaftNode.java"), leak);
        Programs.git(repository, "init", "-q");
        Programs.git(repository, "add", "notes.txt");
        Files.delete(leak);
        assertThat(LabCommand.run("course", "check", repository.toString()).out())
                .startsWith("a file in the history of Git (git show ")
                .contains("contains code of the reference");
    }
}
