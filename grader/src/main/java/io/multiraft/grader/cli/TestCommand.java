// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds graded tests. */
@Command(name = "test", mixinStandardHelpOptions = true)
final class TestCommand extends CommandOutput {
    private static final String TESTS_FOLDER = "grader/src/main/java/io/multiraft/grader/tests";

    /** Writes the source file of a new test. The file contains a working example for the instructor to adapt. */
    @Command(name = "new", mixinStandardHelpOptions = true, sortOptions = false)
    int create(
            @Parameters(index = "0", paramLabel = "STEP", descriptionKey = "STEP") String stepName,
            @Parameters(index = "1", paramLabel = "NAME", descriptionKey = "NAME") String name,
            @Option(names = "--hidden") boolean hidden) {
        LabStep step = LabStep.named(stepName);
        if (!name.matches("[a-z]\\w*")) {
            throw new IllegalArgumentException(Text.format("cli.invalid-test-name", name));
        }
        if (new TestCatalogue().all().stream().map(TestCase::name).anyMatch(name::equalsIgnoreCase)) {
            throw new IllegalArgumentException(Text.format("cli.test-exists", name));
        }
        if (!Files.exists(LabHome.path().resolve("grader/pom.xml"))) {
            throw new IllegalArgumentException(Text.format("cli.no-grader-sources"));
        }
        String packageName = hidden ? "hidden" : "own";
        String className = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1) + "Tests";
        Path file = Path.of(TESTS_FOLDER, packageName, className + ".java");
        Path source = LabHome.path().resolve(file);
        if (Files.exists(source)) {
            throw new IllegalArgumentException(Text.format("cli.file-exists", source));
        }
        FileAccess.write(
                source,
                FileAccess.resource(TestCommand.class, "new-test-" + step.lab() + ".txt")
                        .replace("{package}", packageName)
                        .replace("{class}", className)
                        .replace("{step}", step.name())
                        .replace("{title}", titleOf(name))
                        .replace("{name}", name));
        printLine(Text.format("cli.wrote", file));
        printLine(Text.format("cli.run-new-test", name));
        return ExitCode.OK;
    }

    /** The words of a name, for example "a leader is elected" for {@code aLeaderIsElected}. */
    private static String titleOf(String name) {
        return name.replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
                .toLowerCase(Locale.ROOT);
    }
}
