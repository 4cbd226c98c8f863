// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.watch.Watch;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs the tests of a step whenever a file is saved. */
@Command(
        name = "watch",
        headerHeading = "Example: ./lab watch 1A%n%n",
        description = "Run the tests of a step again whenever you save a file, and show the first failure.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class WatchCommand implements Callable<Integer> {
    @Parameters(paramLabel = "STEP", description = "For example 1A. Default: the current step.", arity = "0..1")
    private String stepName;

    @Override
    public Integer call() {
        LabStep step = HintCommand.stepOrCurrent(stepName);
        new Watch(LabHome.path(), step).run();
        return ExitCode.OK;
    }
}
