// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.publish.RepositoryCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Creates, updates and checks the repository in which students work. */
@Command(
        name = "course",
        mixinStandardHelpOptions = true,
        subcommands = {CourseNewCommand.class, CourseUpdateCommand.class})
final class CourseCommand extends CommandOutput {
    @Command(name = "check", mixinStandardHelpOptions = true)
    int check(@Parameters(paramLabel = "DIR", descriptionKey = "DIR") Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException("the folder " + folder + " does not exist");
        }
        RepositoryCheck check = new RepositoryCheck(LabHome.path());
        List<String> problems = check.problemsOf(folder);
        problems.forEach(this::printLine);
        printLine(
                problems.isEmpty()
                        ? "no problems: " + folder
                                + " contains no code of the reference, and the given code is unchanged"
                        : problems.size() + (problems.size() == 1 ? " problem" : " problems")
                                + ": do not publish this repository");
        check.publishedReferencesIn(folder)
                .forEach(jar -> printLine("note: " + jar
                        + " is finished code, also in its puzzles; publish it only after the deadline of its lab"));
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }
}
