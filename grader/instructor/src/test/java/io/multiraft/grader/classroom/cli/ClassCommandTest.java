// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** An instructor grades a small class, from the submissions to the exported grades. */
class ClassCommandTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final String RAFT_NODE = "lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java";

    @TempDir
    private Path folder;

    private String run(int expectedExit, String... arguments) {
        StringWriter out = new StringWriter();
        int exit =
                new CommandLine(new ClassCommand()).setOut(new PrintWriter(out)).execute(arguments);
        assertThat(exit).as(out.toString()).isEqualTo(expectedExit);
        return out.toString();
    }

    private void handIn(String name, String lastStep) {
        new SkeletonFolder(folder.resolve("submissions").resolve(name)).write(Skeleton.upTo(lastStep, HOME, "lab1"));
    }

    @Test
    void laterGradingsKeepSubmissionsWithoutAResultAndTheirNames() throws IOException {
        Path submissions = folder.resolve("submissions");
        Files.createDirectories(submissions.resolve("alice.git"));
        Files.createDirectories(submissions.resolve("bob"));
        Path late = Files.createDirectories(folder.resolve("late/carol")).getParent();
        ResultFolder results = new ResultFolder(folder.resolve("results"));

        run(0, "grade", "lab1", submissions.toString(), "--out=" + results.root(), "--part=1/2");
        run(0, "grade", "lab1", late.toString(), "--out=" + results.root());
        assertThat(results.submissionNames("lab1")).containsExactly("alice", "bob", "carol");

        Files.createFile(submissions.resolve("alice.zip"));
        run(0, "grade", "lab1", submissions.toString(), "--out=" + results.root());
        assertThat(results.submissionNames("lab1")).containsExactly("alice", "alice.zip", "bob", "carol");
    }

    @Test
    void aNewSubmissionWithASimilarNameDoesNotTakeOverAResult() throws IOException {
        Path submissions = folder.resolve("submissions");
        FileAccess.write(submissions.resolve("bob.git/A.java"), "package io.multiraft.lab2; class A {}");
        ResultFolder results = new ResultFolder(folder.resolve("merged"));
        run(0, "grade", "lab1", submissions.toString(), "--out=" + folder.resolve("first"));
        run(0, "merge", folder.resolve("first").toString(), "--results=" + results.root());
        SubmissionResult before = results.result("lab1", "bob").orElseThrow();

        Files.createDirectory(submissions.resolve("bob"));
        run(0, "grade", "lab1", submissions.toString(), "--out=" + results.root());

        assertThat(results.submissionNames("lab1")).containsExactly("bob", "bob_");
        assertThat(results.result("lab1", "bob")).contains(before);
        assertThat(results.result("lab1", "bob_").orElseThrow().status()).isNotEqualTo(before.status());
    }

    @Test
    void fromSubmissionsToExportedGrades() throws IOException {
        handIn("王小明", "1A");
        handIn("bob", "1A");
        Path broken = folder.resolve("submissions/bob").resolve(RAFT_NODE);
        Files.writeString(broken, Files.readString(broken) + "}");
        Files.createDirectory(folder.resolve("submissions/zoe"));
        String submissions = folder.resolve("submissions").toString();
        String firstResults = folder.resolve("first").toString();
        String secondResults = folder.resolve("second").toString();
        String allResults = folder.resolve("all").toString();

        run(0, "grade", "lab1", submissions, "--out", firstResults, "--schedules", "2", "--part", "1/2");
        assertThat(run(1, "merge", firstResults, "--results", allResults)).contains("no result: lab1: zoe");
        run(0, "grade", "lab1", submissions, "--out", secondResults, "--schedules", "2", "--part", "2/2");
        run(0, "merge", secondResults, "--results", allResults);
        assertThat(run(0, "grade", "lab1", submissions, "--out", allResults, "--schedules", "2"))
                .contains("3 of 3 submissions already had a result.");

        assertThat(run(
                        0,
                        "table",
                        "--results",
                        allResults,
                        "--html",
                        folder.resolve("class.html").toString()))
                .contains("bob            0      0  lab1: does not compile")
                .contains("zoe            0      0  lab1: empty")
                .containsPattern("王小明 +2\\d +2\\d\n");
        assertThat(folder.resolve("class.html")).content().contains("王小明");

        run(0, "export", "--format", "gradescope", "--results", allResults);
        assertThat(folder.resolve("all/exports/gradescope/lab1/王小明.json"))
                .content()
                .containsPattern("\"score\" : 2\\d,")
                .doesNotContain("seed", folder.toString());
        assertThat(folder.resolve("all/exports/gradescope/lab1/bob.json"))
                .content()
                .contains("the code does not compile: " + RAFT_NODE)
                .doesNotContain(folder.toString());
    }
}
