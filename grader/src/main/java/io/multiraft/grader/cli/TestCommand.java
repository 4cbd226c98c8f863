// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Adds graded tests. */
@Command(
        name = "test",
        headerHeading = TestCommand.EXAMPLE,
        description = "Add a graded test of your own. To run tests, use ./lab grade.",
        mixinStandardHelpOptions = true)
final class TestCommand {
    static final String EXAMPLE = "Example: ./lab test new 1A aNewLeaderIsElectedQuickly%n%n";
    private static final String TESTS_FOLDER = "grader/src/main/java/io/multiraft/grader/tests";

    @Spec
    private CommandSpec spec;

    /** Writes the source file of a new test. The file contains a working example for the instructor to adapt. */
    @Command(
            name = "new",
            headerHeading = EXAMPLE,
            description = "Write the source file of a new graded test. It contains an example that you change.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int create(
            @Parameters(
                            index = "0",
                            paramLabel = "STEP",
                            description = "The step that the test belongs to, for example 1A.")
                    String stepName,
            @Parameters(index = "1", paramLabel = "NAME", description = "A Java name that says what must be true.")
                    String name,
            @Option(names = "--hidden", description = "Leave the test out of repositories for students.")
                    boolean hidden) {
        LabStep step = LabStep.named(stepName);
        if (!name.matches("[a-z]\\w*")) {
            throw new IllegalArgumentException(
                    "NAME must begin with a lower-case letter and consist of letters and digits, for"
                            + " example aNewLeaderIsElectedQuickly, not " + name);
        }
        if (new TestCatalogue().all().stream().map(TestCase::name).anyMatch(name::equalsIgnoreCase)) {
            throw new IllegalArgumentException("there is already a test named " + name);
        }
        if (!Files.isDirectory(LabHome.path().resolve(TESTS_FOLDER))) {
            throw new IllegalArgumentException("this repository does not contain the source code of the grader");
        }
        String packageName = hidden ? "hidden" : "own";
        String className = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1) + "Tests";
        Path file = Path.of(TESTS_FOLDER, packageName, className + ".java");
        write(
                LabHome.path().resolve(file),
                FileAccess.resource(TestCommand.class, "new-test-" + step.lab() + ".txt")
                        .replace("{package}", packageName)
                        .replace("{class}", className)
                        .replace("{step}", step.name())
                        .replace("{title}", titleOf(name))
                        .replace("{name}", name));
        PrintWriter out = spec.commandLine().getOut();
        out.println("wrote " + file);
        out.println("Change the example, then run it on the reference: ./lab grade " + name + " --impl reference");
        return ExitCode.OK;
    }

    /** The words of a name, for example "a leader is elected" for {@code aLeaderIsElected}. */
    private static String titleOf(String name) {
        return name.replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
                .toLowerCase(Locale.ROOT);
    }

    private static void write(Path file, String text) {
        if (Files.exists(file)) {
            throw new IllegalArgumentException(file + " already exists; choose another name");
        }
        FileAccess.write(file, text);
    }
}
