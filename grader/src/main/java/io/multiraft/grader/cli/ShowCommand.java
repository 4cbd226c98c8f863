// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.CodeOfPage;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.run.PostponedPage;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.watch.DesktopBrowser;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Opens the page of a failed test in the browser. */
@Command(name = "show")
final class ShowCommand extends Subcommand {
    @Parameters(paramLabel = "TEST", descriptionKey = "TEST", arity = "0..*")
    private List<String> words = List.of();

    @Option(names = "--print")
    private boolean printOnly;

    @Override
    public Integer call() {
        FailurePages pages = FailurePages.of(LabHome.path());
        Path page = words.isEmpty() ? pageOfLastFailure(pages) : pageOf(String.join(" ", words), pages);
        Stream.of(CodeOfPage.noteOn(page, LabHome.path()), FailurePages.noteOnLanguage(page))
                .flatMap(Optional::stream)
                .forEach(note -> err().println(Text.format("report.note", note)));
        String address = page.toUri().toString();
        boolean isOpened = !printOnly && DesktopBrowser.open(address);
        printLine(isOpened || printOnly ? address : Text.format("cli.open-page", address));
        return ExitCode.OK;
    }

    private static Path pageOfLastFailure(FailurePages pages) {
        String prefix = new ProgressFile(LabHome.path())
                .lastFailure()
                .map(failure -> failure.test() + "-")
                .orElse("");
        return pages.latest(prefix).orElseThrow(() -> new IllegalArgumentException(Text.format("cli.no-diagram")));
    }

    /** A whole name comes before the beginning of another one. Anything else means what it means to a grading. */
    private static Path pageOf(String test, FailurePages pages) {
        return find(test + "-", pages)
                .or(() -> find(test, pages))
                .or(() -> new TestCatalogue()
                        .select(List.of(test)).stream()
                                .flatMap(each -> find(each.name() + "-", pages).stream())
                                .findFirst())
                .orElseThrow(() -> new IllegalArgumentException(Text.format("cli.no-diagram-of-test", test)));
    }

    private static Optional<Path> find(String prefix, FailurePages pages) {
        if (pages.latest(prefix).isEmpty()) {
            PostponedPage.write(LabHome.path(), prefix);
        }
        return pages.latest(prefix);
    }
}
