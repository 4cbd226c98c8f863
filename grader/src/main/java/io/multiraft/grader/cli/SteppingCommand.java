// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.explore.PlayerProcess;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.explorepage.ExplorePage;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.watch.DesktopBrowser;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** A command that serves the page on which a person chooses each event. */
abstract class SteppingCommand extends Subcommand {
    private static final int MAX_PORT = 65_535;

    @Option(names = "--port", paramLabel = "PORT", descriptionKey = "port-of-page")
    private int port;

    @Option(names = "--print", descriptionKey = "print-address")
    private boolean printOnly;

    /** Serves {@code run} until the process is stopped. {@code firstView} throws if the run cannot be shown. */
    final int serve(OpenRun run, ImplementationChoice choice, Consumer<RunSession> firstView)
            throws InterruptedException {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException(Text.format("cli.invalid-value", "--port", port));
        }
        try (PlayerProcess player = new PlayerProcess(List.of())) {
            RunSession session = new RunSession(LabHome.path(), choice, player, run);
            firstView.accept(session);
            try (ExplorePage page = new ExplorePage(session, port)) {
                printLine(Text.format("explore.serving", page.address()));
                if (!printOnly) {
                    DesktopBrowser.open(page.address().toString());
                }
                Thread.currentThread().join();
            }
        }
        return ExitCode.OK;
    }
}
