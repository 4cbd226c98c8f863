// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the methods that a student still has to write. */
@Command(
        name = "todo",
        headerHeading = "Example: ./lab todo 1A%n%n",
        description = "List the methods that you still have to write in a step, with file and line.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class TodoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "STEP", description = "For example 1A. Default: the current step.", arity = "0..1")
    private String stepName;

    @Override
    public Integer call() {
        LabStep step = HintCommand.stepOrCurrent(stepName);
        List<UnwrittenMethod> open = SourceMethods.unwrittenMethods(LabHome.path()).stream()
                .filter(method -> method.step().equals(step.name()))
                .toList();
        PrintWriter out = spec.commandLine().getOut();
        out.println("Step " + step.name() + ", " + step.title() + ": "
                + (open.isEmpty()
                        ? "no methods are marked as unfinished"
                        : open.size() + (open.size() == 1 ? " method" : " methods") + " to write"));
        for (UnwrittenMethod method : open) {
            out.println();
            out.println("  " + method.name() + (method.instruction().isEmpty() ? "" : ": " + method.instruction()));
            out.println("      " + LabHome.path().relativize(method.file()) + ":" + method.line());
        }
        out.println();
        out.println(
                open.isEmpty()
                        ? "Run the tests: ./lab grade " + step.name()
                        : "The handout explains them in the best order: " + step.handout());
        return ExitCode.OK;
    }
}
