// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the graded tests. */
@Command(
        name = "tests",
        headerHeading = "Example: ./lab tests lab1%n%n",
        description = "List the graded tests with step, points, name and title.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class TestsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "TARGET",
            description =
                    "Tests to list: all, a lab (lab1), a step (1B) or the name of a test. Default: ${DEFAULT-VALUE}.",
            defaultValue = "all")
    private List<String> targets;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        for (TestCase test : new TestCatalogue().select(targets)) {
            out.println(String.format("%s %3d  %s", test.step(), test.points(), test.name()));
            out.println("        " + test.title());
        }
        return ExitCode.OK;
    }
}
