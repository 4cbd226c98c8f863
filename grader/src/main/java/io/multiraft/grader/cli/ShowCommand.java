// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.compat.TestNames;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.watch.Browser;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Opens the page of a failed test in the browser. */
@Command(
        name = "show",
        headerHeading = "Example: ./lab show%n%n",
        description = "Open the diagram of the failure that the last report told you to fix first.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ShowCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "TEST",
            description = "Name of another failed test, or the beginning of its name.",
            arity = "0..1")
    private String test = "";

    @Option(names = "--print", description = "Only print the address of the page.")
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
                        "there is no diagram of a failure" + (test.isEmpty() ? "" : " of " + test)
                                + ": grade a test first, for example with ./lab grade 1A"));
        String address = page.toUri().toString();
        boolean isOpened = !printOnly && Browser.open(address);
        spec.commandLine()
                .getOut()
                .println(isOpened || printOnly ? address : "Open this page in a browser: " + address);
        return ExitCode.OK;
    }
}
