// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.explore.Start;
import io.multiraft.grader.explore.session.Difference;
import io.multiraft.grader.explore.session.SolvedPuzzles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.runfile.RunFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("ci")
class AnswerTest {
    private static final Path HOME = LabHome.path();
    private static final Puzzles PUZZLES = new Puzzles(HOME);
    private static final PuzzleCode CODE = new PuzzleCode(HOME);
    private static final Player PLAYER = new LocalPlayer();

    static Stream<String> names() {
        return PUZZLES.all().stream().map(Puzzle::name);
    }

    private static RunFile answerTo(String name) {
        return RunFile.read(HOME.resolve(PUZZLES.named(name).referenceAnswerPath()));
    }

    @ParameterizedTest
    @MethodSource("names")
    void aShortAnswerCountsButItsCommandsWithoutFaultsDoNot(String name) {
        Function<String, Answer> play = text -> Answer.of(PUZZLES.named(name), new RunFile(text), CODE, PLAYER);
        String text = answerTo(name).text();
        String withoutFaults = text.lines()
                .filter(line -> line.matches("(propose|put|append|get|txn|join|leave|move|query) .*"))
                .collect(Collectors.joining("\nrun 500\n", "run 500\n", "\nrun 2000"));

        Answer answer = play.apply(text);

        assertThat(text.lines()).hasSizeLessThanOrEqualTo(40);
        assertThat(answer.counts()).as(answer.verdict()::toString).isTrue();
        Difference difference = Difference.of(answer);
        assertThat(difference.faulty()).isNotEqualTo(difference.correct());
        assertThat(answer.faulty().harmed()).isNotEmpty();
        assertThat(answer.correct().orElseThrow().brokenRule()).isNull();
        assertThat(List.of("", withoutFaults))
                .map(play)
                .allMatch(other -> !other.counts() && other.faulty().end() == null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            forgotten-entry      | restart n2                | n2: has lost entry 1
            new-number           | timeout c1 attempt        | c1: sends append k x (c1 #2) to n2
            forgotten-session    | restart n1                | n1: no longer has session c1 #1
            repeated-move        | settle                    | n1: stores version 3: g1 [] g2 [0,1]
            sessions-left-behind | run 1000                  | g2-1: replies to g1-1: data of bucket 1 (k = "oldx", no sessions)
            late-delete          | deliver g1-1 g2-1 Delete  | g2-1: deletes k = "old"
            half-transfer        | run 4000                  | g2-1: unlocks k and discards T1's put k "1"
            """)
    void theFirstDifferenceIsWhereTheFaultActs(String name, String action, String effect) {
        Difference difference = Difference.of(Answer.of(PUZZLES.named(name), answerTo(name), CODE, PLAYER));

        assertThat(answerTo(name).actions().get(difference.step()).text()).isEqualTo(action);
        assertThat(difference.faulty()).contains(new Difference.Row(effect, true));
    }

    @ParameterizedTest
    @MethodSource("names")
    void thePageOffersTheActionsOfTheAnswer(String name) {
        List<String> needed = answerTo(name).actions().stream()
                .map(line -> line.text()
                        .replaceFirst("^timeout \\S+ (.*/)?", "")
                        .replaceFirst(" .*", "")
                        .replace("restart", "crash"))
                .filter(control -> !control.matches("deliver|settle|heal|timeout"))
                .toList();

        assertThat(needed).isSubsetOf(PUZZLES.named(name).controls());
    }

    @Test
    void aFaultyServerThatThrowsEndsThePuzzleWithAPlainSentence() {
        RunFile run = new RunFile("propose n1 a\nrun 500\nrestart n3");

        assertThat(Answer.of(PUZZLES.named("forgotten-entry"), run, CODE, PLAYER)
                        .verdict()
                        .toString())
                .contains("n3 cannot restart")
                .doesNotContain("Exception", ".java");
    }

    @Test
    void aPuzzleIsListedAsSolvedWhileItsSavedAnswerSolvesIt(@TempDir Path student) {
        Puzzle puzzle = PUZZLES.named("two-votes");
        String answer = answerTo("two-votes").text();

        assertThat(List.of("timeout n1", answer, answer, "nonsense"))
                .map(text -> {
                    FileAccess.write(student.resolve(puzzle.answerPath()), text);
                    return new SolvedPuzzles(student, CODE, PLAYER).contains(puzzle);
                })
                .containsExactly(false, true, true, false);
    }

    @Test
    void aBrokenRuleEndsAnExplorationButIsNoHarm() {
        Puzzle puzzle = PUZZLES.named("two-votes");
        RunFile run = answerTo("two-votes");

        Answer answer = Answer.of(puzzle, run.first(5), CODE, PLAYER);
        Position.End end = PLAYER.play(Start.of(CODE.faulty(puzzle).classes(), puzzle.setup()), run)
                .end();

        assertThat(answer.counts()).isFalse();
        assertThat(answer.faulty().brokenRule()).isEqualTo(end.facts());
        assertThat(List.of(end.property(), end.line())).containsExactly(Property.VOTE_ONCE, 5);
    }

    @Test
    void anExplorationChecksDurability() {
        RunFile run = new RunFile("timeout n1\ndeliver n1 n2\ncrash n2");

        Position position = PLAYER.play(
                Start.of(CODE.faulty(PUZZLES.named("forgotten-vote")).classes(), run), run);

        assertThat(position.end().property()).isEqualTo(Property.DURABILITY);
    }

    @Test
    void onlyAnAnswerThatCountsEarnsPoints(@TempDir Path student) {
        Path folder = student.resolve("lab1-raft/puzzles");
        FileAccess.write(folder.resolve("two-votes.run"), answerTo("two-votes").text());
        FileAccess.write(
                folder.resolve("forgotten-vote.run"), answerTo("two-votes").text());
        FileAccess.write(folder.resolve("short-log.run"), new byte[] {'P', 'K', 3, 4, 0, 0, 0});
        List<Puzzle> puzzles = Stream.of("two-votes", "forgotten-vote", "short-log", "late-vote")
                .map(PUZZLES::named)
                .toList();

        GradeReport report = new PuzzleGrading(HOME, puzzles)
                .addTo(new GradeReport(0, 0, 1, Map.of(), List.of(), List.of()), student.toString(), PLAYER);

        assertThat(report.allTests())
                .map(GradeReport.Test::status)
                .containsExactly(Status.PASSED, Status.FAILED, Status.FAILED, Status.NOT_STARTED);
        assertThat(List.of(report.score(), report.max())).containsExactly(1L, 5L);
    }

    /** A student's answer is stored data. The folder has one copy of each released answer; never rewrite one. */
    static List<Path> releasedAnswers() {
        return FileAccess.filesIn(HOME.resolve("grader/exercises/explore/src/test/answers"));
    }

    @ParameterizedTest
    @MethodSource("releasedAnswers")
    void anAnswerOfAnEarlierReleaseStillSolvesItsPuzzle(Path file) {
        RunFile run = RunFile.read(file);

        Answer answer = Answer.of(PUZZLES.answeredBy(run).orElseThrow(), run, CODE, PLAYER);

        assertThat(answer.counts()).as(answer.verdict()::toString).isTrue();
    }
}
