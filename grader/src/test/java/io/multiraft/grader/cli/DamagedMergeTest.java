// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An update gives a method that the learner has already written, and the printed commands repair the package. */
@Tag("ci")
class DamagedMergeTest {
    private static final String PACKAGE = "lab4-shardkv/src/main/java/io/multiraft/lab4/";
    private static final String HASHES = "lab4-shardkv/skeleton.sha256";
    private static final String SKELETON =
            "package io.multiraft.lab4;\nclass A {\n// top\nint a;\nint b;\n// bottom\n}\n";
    private static final String METHOD = "void retry() {}";

    @TempDir
    private Path home;

    @BeforeEach
    void releaseTwoSkeletons() throws Exception {
        write("solutions/src/main/java/io/multiraft/solutions/lab4/A.java", "");
        write(".gitignore", ".lab/");
        write(PACKAGE + "A.java", SKELETON);
        write(PACKAGE + "B.java", "// old");
        write(HASHES, "old");
        shell("git init -b new && git config user.name Ada && git config user.email ada@example.invalid");
        shell("git add -A && git commit -m old && git branch mine");
        write(PACKAGE + "A.java", SKELETON.replace("// top", METHOD));
        write(PACKAGE + "B.java", "// new");
        write(PACKAGE + "C.java", "// added");
        write(HASHES, "new");
        shell("git add -A && git commit -m new && git checkout mine");
    }

    private void write(String file, String text) {
        FileAccess.write(home.resolve(file), text);
    }

    private void shell(String command) throws Exception {
        Process process = new ProcessBuilder("sh", "-c", command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        String output = SampleFiles.text(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as("%s%n%s", command, output).isZero();
    }

    private List<String> advice() {
        return new DamagedMerge(home).advice();
    }

    @ParameterizedTest
    @CsvSource({
        "false, git commit -am work && git merge --no-edit new",
        "false, git commit -am work && git rebase new",
        "true, git commit -am work && ! git merge new",
        "true, echo translated >" + HASHES + " && git commit -am work && ! git merge new",
        "true, git commit -am work && ! git merge new && git commit -am unresolved",
        "true, git stash && git merge new && ! git stash pop"
    })
    void theCommandsRestoreExactlyTheLearnersPackage(boolean deletesFile, String update) throws Exception {
        write(PACKAGE + "A.java", SKELETON.replace("// bottom", METHOD));
        if (deletesFile) {
            Files.delete(home.resolve(PACKAGE + "B.java"));
        }
        Map<String, byte[]> before = FileAccess.readAll(home.resolve(PACKAGE));
        shell(update);

        for (String line : advice()) {
            if (line.matches("  git (?!show).*")) {
                shell(line);
            }
        }

        assertThat(FileAccess.readAll(home.resolve(PACKAGE)))
                .usingRecursiveComparison()
                .isEqualTo(before);
        shell("git merge-base --is-ancestor new HEAD && git diff --exit-code HEAD");
        write(PACKAGE + "A.java", "a later mistake");
        assertThat(advice()).isEmpty();
    }

    @Test
    void aMistakeAfterAHarmlessMergeIsNotBlamedOnIt() throws Exception {
        write(PACKAGE + "A.java", SKELETON.replace("// bottom", "int c;"));
        shell("git commit -am work && git merge --no-edit new");
        assertThat(advice()).isEmpty();

        write(PACKAGE + "A.java", "a later mistake");
        assertThat(advice()).isEmpty();
    }

    @Test
    void aStoppedRebaseIsReplacedByAMerge() throws Exception {
        write(PACKAGE + "B.java", "// mine");
        shell("git commit -am work && ! git rebase new");

        assertThat(advice()).endsWith("  git rebase --abort", "  git pull --no-rebase");
    }
}
