// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.compat.TestNames;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.watch.Browser;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Opens the page of a failed test in the browser. */
@Command(name = "show", mixinStandardHelpOptions = true, sortOptions = false)
final class ShowCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TEST", descriptionKey = "TEST", arity = "0..1")
    private String test = "";

    @Option(names = "--print")
    private boolean printOnly;

    @Override
    public Integer call() {
        String prefix = test.isEmpty()
                ? new ProgressFile(LabHome.path())
                        .lastFailure()
                        .map(failure -> failure.test() + "-")
                        .orElse("")
                : test;
        FailurePages pages = new FailurePages(LabHome.path());
        Path page = pages.latest(TestNames.current(prefix))
                .or(() -> pages.latest(prefix))
                .orElseThrow(() -> new IllegalArgumentException(
                        test.isEmpty() ? Text.format("cli.no-diagram") : Text.format("cli.no-diagram-of-test", test)));
        String address = page.toUri().toString();
        boolean isOpened = !printOnly && Browser.open(address);
        spec.commandLine().getOut().println(isOpened || printOnly ? address : Text.format("cli.open-page", address));
        return ExitCode.OK;
    }
}
