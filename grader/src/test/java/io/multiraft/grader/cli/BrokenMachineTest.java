// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine without a sandbox, or without memory for another Java process, gives no grade. */
@Tag("ci")
class BrokenMachineTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void handIn() {
        FileAccess.write(
                folder.resolve("in/ada/" + StudentCode.folderOf("lab3") + "A.java"), "package io.multiraft.lab3; oops");
    }

    /** Runs {@code ./lab} with this environment variable, and returns what it prints. */
    private String run(int exitCode, String variable, String value, String arguments) throws Exception {
        List<String> command = JavaCommand.of(List.of("-Dlab.home=" + SampleFiles.HOME), Lab.class.getName());
        command.addAll(List.of(arguments.split(" ", -1)));
        ProcessBuilder lab = new ProcessBuilder(command).directory(folder.toFile());
        lab.environment().put(variable, value);
        return Programs.run(exitCode, lab);
    }

    @Test
    void withoutASandboxNothingRunsUntilTheUserChoosesIt() throws Exception {
        String empty = folder.toString();

        assertThat(run(2, "PATH", empty, "grade 3A --impl in/ada")).contains("--sandbox off");
        assertThat(run(2, "PATH", empty, "class grade 3A in")).contains("--no-require-sandbox");
        assertThat(folder.resolve("results")).doesNotExist();
        assertThat(run(0, "PATH", empty, "class grade 3A in --no-require-sandbox"))
                .contains("without a sandbox", "1 does not compile");
        assertThat(run(0, "PATH", empty, "class grade 3A")).doesNotContain("lab: ");
    }

    @Test
    void aJavaThatCannotStartIsNoErrorOfTheCompiler() throws Exception {
        // the command has no limit for its heap, but the process that it starts has a lower one
        String output = run(3, "JAVA_TOOL_OPTIONS", "-Xms1100m", "class grade 3A in --no-isolated");

        assertThat(output).contains("3A is open for ada").doesNotContain("does not compile");
    }
}
