// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.hunt.cli.CurrentHunt;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.watch.Watch;
import java.util.Optional;
import java.util.function.UnaryOperator;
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
        TestCatalogue catalogue = new TestCatalogue();
        Optional<CurrentHunt> hunt = CurrentHunt.find();
        if (hunt.isEmpty()) {
            new Watch(LabHome.path(), catalogue, step, UnaryOperator.identity()).run();
        } else {
            new Watch(LabHome.path(), catalogue, step, tests -> hunt.get().limit(tests, catalogue)).run();
            hunt.get().finish(out(), err());
        }
        return ExitCode.OK;
    }
}
