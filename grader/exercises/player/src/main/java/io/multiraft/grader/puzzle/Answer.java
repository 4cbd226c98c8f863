// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import io.multiraft.grader.explore.EndTrait;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.explore.Position.Cause;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.util.Optional;

/**
 * What a run does to the systems of a puzzle.
 *
 * @param correct the same actions on the correct system; empty unless they have harmed the faulty one
 * @param excess says that the run is longer than the course allows; empty if it is not
 */
public record Answer(Position faulty, Optional<Position> correct, Optional<Text> excess) {
    /** Plays {@code run}. Its actions after the harm matter only for its length. */
    public static Answer of(Puzzle puzzle, RunFile run, PuzzleCode code, Player player) {
        Position faulty = player.play(code.faulty(puzzle), run);
        if (faulty.end() != null && faulty.end().line() == 0) {
            throw new IllegalArgumentException(
                    Text.format("explore.bad-setup", puzzle.name(), faulty.end().facts()));
        }
        int limit = puzzle.scoring().maxActions().orElse(RunFile.MAX_ACTIONS);
        Optional<Text> excess = Optional.empty();
        if (run.actions().size() > limit) {
            excess =
                    Optional.of(Text.of("explore.answer-too-long", run.actions().size(), limit));
        }
        if (!faulty.endsWith(Cause.HARM)) {
            return new Answer(faulty, Optional.empty(), excess);
        }
        Position correct =
                player.play(code.correct(puzzle), run.first(faulty.steps().size()));
        return new Answer(faulty, Optional.of(correct), excess);
    }

    /** Whether the run solves the puzzle, and is short enough. */
    public boolean counts() {
        return solves() && excess.isEmpty();
    }

    /** Whether the process that played the run has ended, so that nothing is known about the answer. */
    public boolean wasInterrupted() {
        Position.End end = correct.orElse(faulty).end();
        return end != null && end.facts().has(EndTrait.INTERRUPTED);
    }

    /** Whether only the faulty system is harmed. */
    private boolean solves() {
        return correct.isPresent() && correct.get().end() == null;
    }

    /** Whether the answer counts, and why. */
    public Text verdict() {
        Position.End end = faulty.end();
        if (end == null) {
            return Text.of("explore.no-harm");
        } else if (correct.isEmpty()) {
            return Text.of("explore.ends-early", end.line(), end.facts());
        }
        return solves()
                ? excess.orElse(Text.of("explore.solved", end.facts()))
                : Text.of("explore.both-fail", correct.get().end().facts());
    }
}
