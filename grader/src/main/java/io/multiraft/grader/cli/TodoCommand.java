// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the methods that a student still has to write. */
@Command(name = "todo", mixinStandardHelpOptions = true, sortOptions = false)
final class TodoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "STEP", descriptionKey = "STEP", arity = "0..1")
    private String stepName;

    @Override
    public Integer call() {
        LabStep step = HintCommand.stepOrCurrent(stepName);
        List<UnwrittenMethod> open = SourceMethods.unwrittenMethods(LabHome.path()).stream()
                .filter(method -> method.step().equals(step.name()))
                .toList();
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                open.isEmpty()
                        ? Text.format("cli.nothing-to-write", step.name(), step.title())
                        : Text.format("cli.methods-to-write", step.name(), step.title(), open.size()));
        for (UnwrittenMethod method : open) {
            out.println();
            out.println("  " + method.name() + (method.instruction().isEmpty() ? "" : ": " + method.instruction()));
            out.println("      " + LabHome.path().relativize(method.file()) + ":" + method.line());
        }
        out.println();
        out.println(
                open.isEmpty()
                        ? Text.format("cli.run-tests", step.name())
                        : Text.format("cli.see-handout", step.handout()));
        return ExitCode.OK;
    }
}
