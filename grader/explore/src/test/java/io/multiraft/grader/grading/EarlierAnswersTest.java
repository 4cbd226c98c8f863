// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.grading;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.runfile.RunFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A student's answer to a puzzle is stored data. The folder has one copy of each released answer; never rewrite one. */
@Tag("ci")
class EarlierAnswersTest {
    private static final Path HOME = LabHome.path();
    private static final Puzzles PUZZLES = new Puzzles(HOME);
    private static final Player PLAYER = new LocalPlayer();

    static List<Path> answers() {
        return FileAccess.filesIn(HOME.resolve("grader/explore/src/test/answers"));
    }

    @ParameterizedTest
    @MethodSource("answers")
    void anAnswerOfAnEarlierReleaseStillSolvesItsPuzzle(Path file) {
        RunFile run = RunFile.read(file);

        Answer answer = Answer.of(PUZZLES.answeredBy(run).orElseThrow(), run, AnswerTest.CODE, PLAYER);

        assertThat(answer.counts()).as(answer.verdict()::toString).isTrue();
    }
}
