// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.explore.session.RunView;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.progress.LastFailure;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Opens a new system, a saved run or a failed randomized run on the page. */
@Command(name = "explore")
final class ExploreCommand extends SteppingCommand {
    private static final String LAST_FAILURE = "failure";
    private static final Path WORKING_FOLDER = Path.of("");

    @Parameters(paramLabel = "START", descriptionKey = "START", arity = "0..1")
    private String start = "raft";

    @Option(names = "--servers", paramLabel = "N")
    private Integer servers;

    @Option(names = "--snapshots")
    private boolean snapshots;

    @Option(names = "--event", paramLabel = "N")
    private Integer event;

    @Mixin
    private AllLayerOptions layers;

    @Mixin
    private TrustOption trust;

    @Override
    public Integer call() throws InterruptedException {
        trust.requireTrusted(layers.choice());
        Optional<SystemKind> system = SystemKind.find(start);
        if (system.isPresent()) {
            return serve(OpenRun.unnamed(WORKING_FOLDER, newRun(system.get()), Optional.empty()));
        } else if (servers != null || snapshots) {
            throw new IllegalArgumentException(Text.format("explore.only-for-new-system"));
        } else if (start.equals(LAST_FAILURE)) {
            return forkLastFailure();
        }
        Path file = Path.of(start);
        if (!Files.exists(file)) {
            List<String> names = Stream.concat(
                            Stream.of(SystemKind.values()).map(SystemKind::word), Stream.of(LAST_FAILURE))
                    .toList();
            throw new IllegalArgumentException(Text.format(
                    "explore.no-such-start", start, Names.didYouMean(start, names.stream()), Text.list(names)));
        }
        return OpenRun.isSchedule(file) ? fork(file, layers.choice()) : serve(OpenRun.read(file));
    }

    private RunFile newRun(SystemKind system) {
        if (servers != null && (servers < 1 || servers > RunFile.MAX_SERVERS)) {
            throw new IllegalArgumentException(Text.format("explore.invalid-servers", RunFile.MAX_SERVERS));
        }
        return RunFile.of(system, servers == null ? system.defaultServers() : servers, snapshots);
    }

    private int serve(OpenRun run) throws InterruptedException {
        if (event != null) {
            throw new IllegalArgumentException(Text.format("explore.only-for-failure"));
        }
        return serve(run, RunSession.chooseCode(layers, run.run(), this::printNotice), RunSession::view);
    }

    /** The test calls the code directly, so there is nothing to take over. */
    private static final class NoNetworkException extends RuntimeException {}

    /** Opens the failure that the last report has named; if that is not possible, the newest failed randomized run. */
    private int forkLastFailure() throws InterruptedException {
        Optional<LastFailure> failure = new ProgressFile(LabHome.path()).lastFailure();
        if (failure.isEmpty()) {
            return forkNewest(Text.format("explore.no-failure"), layers.choice());
        }
        LastFailure last = failure.get();
        boolean usesCodeOfFailure = !layers.isSpecified() && last.implementation() != null;
        ImplementationChoice choice = usesCodeOfFailure ? last.implementation() : layers.choice();
        String obstacle = Text.format("explore.no-network", last.test());
        if (!last.replayable()) {
            return forkNewest(obstacle, choice);
        }
        try {
            return fork(last, choice);
        } catch (NoNetworkException e) {
            return forkNewest(obstacle, choice);
        }
    }

    private int forkNewest(String obstacle, ImplementationChoice choice) throws InterruptedException {
        Path schedule = FileAccess.filesIn(FailurePages.of(LabHome.path()).folder()).stream()
                .filter(file -> file.toString().endsWith(".schedule.json"))
                .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                .orElseThrow(() -> new IllegalArgumentException(obstacle));
        printNotice(obstacle);
        printLine(Text.format("explore.other-failure", FileAccess.relativePath(LabHome.path(), schedule)));
        return fork(schedule, choice);
    }

    private int fork(LastFailure failure, ImplementationChoice choice) throws InterruptedException {
        RunFile run = RunFile.fromEvent(0, new RunFile.SeededTest(failure.test(), failure.seed()));
        return failure.schedule() == null
                ? fork(OpenRun.unnamed(WORKING_FOLDER, run, Optional.empty()), choice)
                : fork(LabHome.path().resolve(failure.schedule()), choice);
    }

    private int fork(Path schedule, ImplementationChoice choice) throws InterruptedException {
        return fork(
                OpenRun.unnamed(WORKING_FOLDER, RunFile.fromEvent(0), Optional.of(StoredSchedule.read(schedule))),
                choice);
    }

    private int fork(OpenRun run, ImplementationChoice choice) throws InterruptedException {
        if (event != null && event < 0) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--event"));
        }
        return serve(run, choice, session -> {
            RunView view = event == null ? session.forkBeforeEnd() : session.forkAt(event);
            if (run.schedule().isEmpty() && view.position().nodes().isEmpty()) {
                throw new NoNetworkException();
            }
            printLine(Text.format(
                    view.fork().failure() == null ? "explore.ui.test-passes" : "explore.ui.test-fails",
                    view.fork().title()));
            Optional.ofNullable(view.fork().failure()).ifPresent(this::printLine);
        });
    }
}
