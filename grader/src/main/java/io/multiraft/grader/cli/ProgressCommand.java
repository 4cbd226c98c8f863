// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.run.TestCatalogue;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows the last results of all steps. */
@Command(
        name = "progress",
        headerHeading = "Example: ./lab progress%n%n",
        description = "Show the last results of your code in all steps, without running any tests.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ProgressCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Print JSON instead of a table.")
    private boolean json;

    @Override
    public Integer call() {
        TestCatalogue catalogue = new TestCatalogue();
        ProgressFile progress = new ProgressFile(LabHome.path());
        List<StepProgress> steps = progress.steps(catalogue.all());
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.toIndentedText(steps));
        } else {
            String current = progress.currentStep(catalogue.all())
                    .map(StepProgress::step)
                    .orElse("");
            steps.forEach(step -> out.println(row(step, step.step().equals(current))));
            if (steps.stream().anyMatch(StepProgress::outdated)) {
                out.println("* The code has changed since these tests were run. Run them again: ./lab grade");
            }
        }
        return ExitCode.OK;
    }

    private static String row(StepProgress step, boolean isCurrent) {
        return String.format(
                "%s %s  %-26s %3d/%-3d  %s%s",
                isCurrent ? ">" : " ",
                step.step(),
                step.title(),
                step.score(),
                step.max(),
                describe(step),
                step.outdated() ? " *" : "");
    }

    private static String describe(StepProgress step) {
        return switch (step.status()) {
            case PASSED -> "passed";
            case NOT_STARTED ->
                step.passed() == 0
                        ? "not started"
                        : step.passed() + " of " + step.tests() + " tests passed, the others are not started";
            default -> step.passed() + " of " + step.tests() + " tests passed";
        };
    }
}
