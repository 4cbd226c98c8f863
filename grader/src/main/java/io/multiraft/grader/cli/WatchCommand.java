// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.watch.Watch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs the tests of a step whenever a file is saved. */
@Command(name = "watch")
final class WatchCommand extends Subcommand {
    @Parameters(paramLabel = "STEP", descriptionKey = "STEP", arity = "0..1")
    private String stepName;

    @Override
    public Integer call() {
        LabStep step = HintCommand.stepOrCurrent(stepName);
        new Watch(LabHome.path(), step).run();
        HuntFolder.current().ifPresent(hunt -> new CurrentHunt(hunt).finish(out(), err()));
        return ExitCode.OK;
    }
}
