// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.maven.StudentProject;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.run.Scenarios;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import javax.lang.model.SourceVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds graded tests, and students' scenarios. */
@Command(name = "test", mixinStandardHelpOptions = true)
final class TestCommand extends CommandOutput {
    private static final String TESTS_PACKAGE = "io.multiraft.grader.tests";

    /** Writes the source file of a new test. The file contains a working example to adapt. */
    @Command(name = "new", mixinStandardHelpOptions = true, sortOptions = false)
    int create(
            @Parameters(index = "0", paramLabel = "STEP", descriptionKey = "STEP") String stepName,
            @Parameters(index = "1", paramLabel = "NAME", descriptionKey = "NAME") String name,
            @Option(names = "--hidden") boolean hidden,
            @Option(names = "--scenario") boolean scenario) {
        LabStep step = LabStep.named(stepName);
        if (!name.matches("[a-z]\\w{0,199}") || SourceVersion.isKeyword(name)) {
            throw new IllegalArgumentException(Text.format("cli.invalid-test-name", name));
        }
        if (name.equals(Scenarios.NAME)
                || name.equals("all")
                || LabDescription.find(name).isPresent()
                || Course.of(LabHome.path()).find(name).isPresent()
                || new TestCatalogue().all().stream().map(TestCase::name).anyMatch(name::equalsIgnoreCase)) {
            throw new IllegalArgumentException(Text.format("cli.test-exists", name));
        }
        if (hidden && scenario) {
            throw new IllegalArgumentException(Text.format("cli.hidden-scenario"));
        }
        Path home = LabHome.path();
        boolean isScenario = scenario || (!hidden && Skeleton.labs(home).isEmpty()); // students have no reference
        if (!isScenario && !Files.exists(home.resolve("grader/pom.xml"))) {
            throw new IllegalArgumentException(Text.format("cli.no-grader-sources"));
        }
        String packageName = isScenario ? Scenarios.PACKAGE : TESTS_PACKAGE + (hidden ? ".hidden" : ".own");
        String className = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1) + "Tests";
        Path root = isScenario ? new Scenarios(home).sources().root() : home.resolve("grader/src/main/java");
        Path source = root.resolve(packageName.replace('.', '/')).resolve(className + ".java");
        if (Files.exists(source)) {
            throw new IllegalArgumentException(Text.format("cli.file-exists", source));
        }
        FileAccess.write(
                source,
                FileAccess.resource(
                                TestCommand.class, "new-test-" + (step.isWarmUp() ? "warm-up" : step.lab()) + ".txt")
                        .replace(TESTS_PACKAGE + ".{package}", packageName)
                        .replace("points = 1", isScenario || step.isWarmUp() ? "points = 0" : "points = 1")
                        .replace("{class}", className)
                        .replace("{step}", step.name())
                        .replace("{title}", titleOf(name))
                        .replace("{name}", name));
        printLine(Text.format("cli.wrote", home.relativize(source)));
        if (isScenario) {
            StudentProject.addScenariosTo(home);
            printLine(Text.format("cli.run-new-scenario", name));
        } else {
            printLine(Text.format("cli.run-new-test", name));
        }
        return ExitCode.OK;
    }

    /** The words of a name, for example "a leader is elected" for {@code aLeaderIsElected}. */
    private static String titleOf(String name) {
        return name.replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
                .toLowerCase(Locale.ROOT);
    }
}
