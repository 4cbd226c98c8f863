// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the graded tests. */
@Command(name = "tests", mixinStandardHelpOptions = true, sortOptions = false)
final class TestsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TARGET", descriptionKey = "TARGET", defaultValue = "all")
    private List<String> targets;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        for (TestCase test : new TestCatalogue().selectWithOptional(targets)) {
            out.println(String.format("%s %3d  %s", test.step(), test.points(), test.name())
                    + (test.optional() ? " " + Text.format("course.optional") : ""));
            out.println("        " + test.title());
        }
        return ExitCode.OK;
    }
}
