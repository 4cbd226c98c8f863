// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.plan.CoursePlan;
import io.multiraft.grader.plan.CourseReview;
import io.multiraft.grader.publish.RepositoryCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Plans a course, and creates, updates and checks the repository in which students work. */
@Command(
        name = "course",
        mixinStandardHelpOptions = true,
        subcommands = {CourseNewCommand.class, CourseUpdateCommand.class})
final class CourseCommand extends CommandOutput {
    @Command(name = "plan", mixinStandardHelpOptions = true)
    int plan(@Parameters(paramLabel = "ASSIGNMENT", descriptionKey = "ASSIGNMENT", arity = "0..1") String name) {
        Path home = LabHome.path();
        CourseReview review = new CourseReview(home).requireFeasible();
        CoursePlan plan = new CoursePlan(home);
        (name == null ? plan.lines() : plan.lines(Course.of(home).named(name))).forEach(this::printLine);
        review.warnings().forEach(this::printLine);
        return ExitCode.OK;
    }

    @Command(name = "check", mixinStandardHelpOptions = true)
    int check(@Parameters(paramLabel = "DIR", descriptionKey = "DIR") Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException("the folder " + folder + " does not exist");
        }
        CourseReview review = new CourseReview(LabHome.path()).requireFeasible();
        List<String> notes = new ArrayList<>();
        List<String> problems = new RepositoryCheck(LabHome.path()).problemsOf(folder, notes::add);
        problems.forEach(this::printLine);
        printLine(
                problems.isEmpty()
                        ? "no problems: " + folder
                                + " contains no code of the reference, and the given code is unchanged"
                        : problems.size() + (problems.size() == 1 ? " problem" : " problems")
                                + ": do not publish this repository");
        notes.forEach(note -> printLine("note: " + note));
        review.warnings().forEach(this::printLine);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }
}
