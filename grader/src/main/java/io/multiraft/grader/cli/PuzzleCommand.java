// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.collect.Iterables;
import io.multiraft.grader.explore.PlayerProcess;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.explore.session.SolvedPuzzles;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleCode;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the puzzles, or opens one. */
@Command(name = "puzzle")
final class PuzzleCommand extends SteppingCommand {
    @Parameters(paramLabel = "NAME", descriptionKey = "NAME", arity = "0..1")
    private String name;

    @Override
    public Integer call() throws InterruptedException {
        Path home = LabHome.path();
        Puzzles puzzles = new Puzzles(home);
        if (puzzles.all().isEmpty()) {
            throw new IllegalArgumentException(Text.format("explore.no-puzzles", Puzzles.FOLDER));
        } else if (name != null) {
            return serve(
                    OpenRun.answerTo(puzzles.named(name), home),
                    ImplementationChoice.all("reference"),
                    RunSession::view);
        }
        PuzzleCode code = new PuzzleCode(home);
        List<Puzzle> unsolved;
        try (PlayerProcess player = new PlayerProcess(List.of())) {
            unsolved = puzzles.all().stream()
                    .filter(Predicate.not(new SolvedPuzzles(home, code, player)::contains))
                    .toList();
        }
        for (Puzzle puzzle : puzzles.all()) {
            List<String> missing = code.missingFiles(puzzle);
            printLine(Text.join(
                            "text.join.semicolon",
                            List.of(
                                    puzzle.label(),
                                    puzzle.gradedWith()
                                            .map(lab -> Text.of("explore.counts-for", puzzle.points(), lab))
                                            .orElse(Text.EMPTY),
                                    Files.exists(home.resolve(puzzle.answerPath()))
                                            ? Text.of(
                                                    unsolved.contains(puzzle)
                                                            ? "explore.has-answer"
                                                            : "explore.is-solved")
                                            : Text.EMPTY,
                                    missing.isEmpty() ? Text.EMPTY : Text.of("explore.needs", Text.list(missing))))
                    .shown());
            printLine("    " + puzzle.shown().fault());
        }
        printLine("");
        printLine(Text.format(
                "explore.how-to-play",
                puzzles.all().size() - unsolved.size(),
                puzzles.all().size(),
                Iterables.getFirst(unsolved, puzzles.all().get(0)).name()));
        return ExitCode.OK;
    }
}
