// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.CodeOfPage;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.watch.DesktopBrowser;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Opens the page of a failed test in the browser. */
@Command(name = "show")
final class ShowCommand extends Subcommand {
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
        Path page = pages.latest(prefix)
                .orElseThrow(() -> new IllegalArgumentException(
                        test.isEmpty() ? Text.format("cli.no-diagram") : Text.format("cli.no-diagram-of-test", test)));
        CodeOfPage.noteOn(page, LabHome.path()).ifPresent(note -> err().println(Text.format("report.note", note)));
        String address = page.toUri().toString();
        boolean isOpened = !printOnly && DesktopBrowser.open(address);
        printLine(isOpened || printOnly ? address : Text.format("cli.open-page", address));
        return ExitCode.OK;
    }
}
