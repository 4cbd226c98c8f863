// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the last results of all steps. */
@Command(name = "progress")
final class ProgressCommand extends Subcommand {
    @Option(names = "--json")
    private boolean json;

    @Override
    public Integer call() {
        TestCatalogue catalogue = new TestCatalogue();
        ProgressFile progress = new ProgressFile(LabHome.path());
        List<StepProgress> steps = progress.steps(catalogue.all());
        if (json) {
            // scripts may rely on the positions of the steps
            printLine(Json.toIndentedText(steps.stream()
                    .filter(step -> !LabStep.named(step.step()).optional())
                    .toList()));
        } else {
            String current = progress.currentStep(catalogue.all())
                    .map(StepProgress::step)
                    .orElse("");
            steps.forEach(step -> printLine(row(step, step.step().equals(current))));
            if (steps.stream().anyMatch(StepProgress::outdated)) {
                printLine(Text.format("cli.results-outdated"));
            }
        }
        return ExitCode.OK;
    }

    private static String row(StepProgress step, boolean isCurrent) {
        return String.format(
                "%s %s  %s %3d/%-3d  %s%s",
                isCurrent ? ">" : " ",
                step.step(),
                Columns.padded(step.shownTitle(), 26),
                step.score(),
                step.max(),
                describe(step) + (step.optional() ? " " + Text.format("course.optional") : ""),
                step.outdated() ? " *" : "");
    }

    private static String describe(StepProgress step) {
        return switch (step.status()) {
            case PASSED -> Text.format("cli.step-passed");
            case NOT_STARTED ->
                step.passed() == 0
                        ? Text.format("cli.step-not-started")
                        : Text.format("cli.step-partly-started", step.passed(), step.tests());
            default -> Text.format("cli.step-partly-passed", step.passed(), step.tests());
        };
    }
}
