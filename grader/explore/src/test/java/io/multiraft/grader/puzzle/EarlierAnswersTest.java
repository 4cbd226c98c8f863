// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.RunFile;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A student's answer to a puzzle is stored data. The folder has those of each release; never rewrite one. */
@Tag("ci")
class EarlierAnswersTest {
    private static final Path HOME = LabHome.path();
    private static final Puzzles PUZZLES = new Puzzles(HOME);
    private static final Player PLAYER = new LocalPlayer();

    static List<Path> answers() {
        // most answers are the same in several releases
        Map<String, Path> byContent = new LinkedHashMap<>();
        for (Path file : FileAccess.filesIn(HOME.resolve("grader/explore/src/test/answers"))) {
            byContent.putIfAbsent(FileAccess.read(file), file);
        }
        return List.copyOf(byContent.values());
    }

    @ParameterizedTest
    @MethodSource("answers")
    void anAnswerOfAnEarlierReleaseStillSolvesItsPuzzle(Path file) {
        RunFile run = RunFile.read(file);

        Answer answer = Answer.of(PUZZLES.answeredBy(run).orElseThrow(), run, AnswerTest.CODE, PLAYER);

        assertThat(answer.counts()).as(answer.verdict()::toString).isTrue();
    }
}
