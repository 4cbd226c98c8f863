// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.Position.Cause;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.explore.session.RunView;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleCode;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.sim.SimRandom;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("ci")
class ExplorationTest {
    private static final CompiledLayers REFERENCE =
            new LayerCompiler(LabHome.path()).compile(ImplementationChoice.all("reference"), List.of(Layer.values()));
    private static final Implementations CODE = new Implementations(REFERENCE);
    private static final Player PLAYER = new LocalPlayer();

    private static Position play(String lines) {
        return play(new RunFile(lines.replace(';', '\n')));
    }

    private static Position play(RunFile run) {
        return PLAYER.play(Start.of(REFERENCE, run), run);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            timeout n1                                   | n1 n2 RequestVote,n1 n3 RequestVote
            timeout n1;deliver n1 n2                     | n1 n3 RequestVote,n2 n1 RequestVoteReply
            timeout n1;drop n1 n2;duplicate n1 n3        | n1 n3 RequestVote,n1 n3 RequestVote 2
            timeout n1;hold n1 n3;run 1000               | n1 n3 RequestVote
            timeout n1;settle n1 n2                      | n1 n3 RequestVote,n1 n3 AppendEntries
            partition n2;timeout n1                      | n1 n3 RequestVote
            timeout n1;crash n2;deliver n1 n2            | n1 n3 RequestVote
            timeout n1;partition n2;heal;deliver n1 n2 1 | n1 n3 RequestVote,n2 n1 RequestVoteReply
            """)
    void onlyTheChosenMessagesArrive(String run, String inFlight) {
        assertThat(play(run).messages()).map(Position.Message::selector).containsExactly(inFlight.split(",", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            timeout n1;deliver n2 n1;heal           | MISFIT  | No message from n2 to n1
            timeout n1;deliver n1 n2 AppendEntries  | MISFIT  | only: RequestVote
            heal;timeout n1 electon                 | MISFIT  | did you mean election?
            crash n1;propose n1 x                   | MISFIT  | n1 has crashed
            timeout n1;drop n1 n2 RequestVot        | INVALID | did you mean RequestVote?
            heal;crash n9                           | INVALID | Use one of: n1, n2, n3
            heal;put c1 k v                         | INVALID | has no action "put"
            system sharded;join admin 3             | INVALID | no servers of group 3
            """)
    void aRunEndsAtTheLineThatIsNotPossible(String run, Cause cause, String reason) {
        Position.End end = play(run).end();

        assertThat(List.of(end.cause(), end.line())).containsExactly(cause, 2);
        assertThat(end.facts().toString()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            raft         | timeout n1;timeout n2;deliver n1 n2          | n2: does not vote for n1 in term 1: it has voted for itself
            raft         | timeout n1;settle;propose n1 x;settle n1 n3;deliver n1 n2;deliver n2 n1 | n1: receives the reply “has entry 1 (term 1)” from n2
            kv           | timeout n1;settle;put c1 k order#1;settle    | n1: stores k = "order#1"
            kv           | run 1s;put c1 键 你好;settle;get c2 键;settle | c2: get 键 → "你好"
            kv           | timeout n2;settle;put c1 k v;settle          | n1: refuses put k v: not the leader (try n2)
            config       | timeout n1;settle;join c1 1 2;settle         | n1: processes 1 log entry: join g1 g2 (c1 #1)
            sharded      | move admin 1 1;run 1s                        | g2-1: freezes bucket 1
            transactions | get c2 k;txn c1 put k 1 put m 2;settle       | g2-1: receives PREPARE T2 (put k "1") from c1
            transactions | txn c1 put k 1 put m 2;settle                | g1-1: stores decision: T1 committed
            transactions | txn c1 put k 1 put m 2;settle c1 cfg1 g1-1;partition c1;run 3s | g1-1: replies to its own recovery: T1 ABORTED
            transactions | txn c1 put k 1 put m 2;settle c1 cfg1 g1-1;partition c1;run 3s | g1-1: has waited too long, so its recovery sends DECIDE T1 abort
            """)
    void eachLabIsToldInItsOwnTerms(String system, String run, String effect) {
        Position position =
                play(RunFile.of(SystemKind.find(system).orElseThrow()).text() + run);

        assertThat(position.steps().getLast().words())
                .containsOnlyOnce(effect)
                .noneMatch(line -> line.matches(".*(commitIndex|appends entry).*"));
    }

    @Tag("release")
    @Test
    void randomActionsEndNoPuzzleInAnException() {
        PuzzleCode puzzleCode = new PuzzleCode(LabHome.path());
        for (Puzzle puzzle : new Puzzles(LabHome.path()).all()) {
            Start start = puzzleCode.faulty(puzzle);
            Implementations code = new Implementations(start.classes());
            for (int seed = 0; seed < 30; seed++) {
                SimRandom random = SimRandom.of(seed, 2);
                Exploration exploration = new Exploration(start, code);
                exploration.begin(WholeRun.UNKNOWN);
                Position position = exploration.position(false);
                while (position.end() == null && position.steps().size() < 100) {
                    exploration.perform(
                            Line.parse(1, randomAction(position, random)).orElseThrow());
                    position = exploration.position(false);
                }
                assertThat(String.valueOf(position.end()))
                        .as("%s, seed %d", puzzle.name(), seed)
                        .doesNotContain("java");
            }
        }
    }

    @Test
    void eachListedRefusalHasItsRequestAndRepetitionsAreSaidToBeLeftOut() {
        List<String> words =
                play("system sharded;join admin 1 2;run 1s;move admin 1 1;settle;partition g2-1;get c1 k;run 3s")
                        .steps()
                        .getLast()
                        .words();

        assertThat(words)
                .filteredOn(line -> line.contains("refuses get k"))
                .hasSizeGreaterThan(1)
                .hasSameSizeAs(words.stream()
                        .filter(line -> line.contains("g1-1: receives get k"))
                        .toList());
        assertThat(words.getLast()).contains("repetitions", "left out");
    }

    @Test
    void runWithoutATimeStopsAtTheFirstChange() {
        assertThat(play("run").steps().get(0).words())
                .singleElement()
                .asString()
                .contains("starts an election");
    }

    @Test
    void aServerThatLagsGetsASnapshot() {
        Position position = play(
                "system raft;snapshots;timeout n1;crash n3;settle;propose n1 a;propose n1 b;propose n1 c;settle;restart n3;run 100");

        assertThat(position.steps().getLast().words()).anyMatch(effect -> effect.matches("n3: .*snapshot.*"));
        assertThat(position.nodes().get(2).fields()).containsEntry("RaftNode.lastApplied", "3");
    }

    @ParameterizedTest
    @EnumSource
    void anUndoLeadsToTheSamePosition(SystemKind system) {
        RunFile run = randomRun(system, 1, 30);
        IntStream.range(0, 10).forEach(tenth -> play(run.first(3 * tenth)));
        Position stepByStep = play(run);

        play(run.with("run 100"));

        assertThat(play(run)).isEqualTo(stepByStep);
    }

    @ParameterizedTest
    @EnumSource
    void randomActionsNeverAccuseTheReference(SystemKind system) {
        IntStream.range(0, 10).forEach(seed -> randomRun(system, seed, 40));
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void tenThousandRandomRunsNeverAccuseTheReference(SystemKind system) {
        IntStream.range(0, 2_500).forEach(seed -> randomRun(system, seed, 40));
    }

    /** Chooses among the actions that a position offers, and checks that none of them ends the run. */
    static RunFile randomRun(SystemKind system, int seed, int length) {
        SimRandom random = SimRandom.of(seed, 1);
        RunFile run = RunFile.of(system, pick(random, List.of(1, 2, 3, 3, system.isSharded() ? 1 : 5)), seed % 3 == 0);
        Exploration exploration = new Exploration(Start.of(REFERENCE, run), CODE);
        exploration.begin(WholeRun.UNKNOWN);
        run.actions().forEach(exploration::perform);
        StringBuilder text = new StringBuilder(run.text());
        for (Position position = exploration.position(false); position.steps().size() < length; ) {
            String action = randomAction(position, random);
            text.append(action).append('\n');
            exploration.perform(Line.parse(1, action).orElseThrow());
            position = exploration.position(false);
            assertThat(position.end()).as(text::toString).isNull();
        }
        return new RunFile(text.toString());
    }

    private static String randomAction(Position position, SimRandom random) {
        List<String> choices =
                new ArrayList<>(List.of("settle", "settle", "heal", "run", "run " + random.nextInt(1, 600)));
        Position.Node node = pick(random, position.nodes());
        choices.add(pick(random, List.of("partition ", "settle ")) + node.name() + " "
                + pick(random, position.nodes()).name());
        node.timers().forEach(timer -> choices.add("timeout " + node.name() + " " + timer.name()));
        if (node.server()) {
            choices.add((node.up() && random.nextBoolean() ? "crash " : "restart ") + node.name());
        }
        if (!position.messages().isEmpty()) {
            Stream.of("deliver ", "deliver ", "deliver ", "deliver ", "drop ", "duplicate ", "hold ")
                    .forEach(verb ->
                            choices.add(verb + pick(random, position.messages()).selector()));
        }
        position.nodes().stream()
                .filter(each -> !each.commands().isEmpty())
                .forEach(each ->
                        choices.add(randomCommand(each, " v" + position.steps().size(), random)));
        return pick(random, choices);
    }

    private static String randomCommand(Position.Node node, String value, SimRandom random) {
        String verb = pick(random, node.commands());
        String key = pick(random, List.of("k", "k", "m", "a"));
        return verb + " " + node.name() + " "
                + switch (verb) {
                    case "propose" -> random.chancePermille(100) ? key : value;
                    case "put", "append" -> key + value;
                    case "get", "delete" -> key;
                    case "txn" -> "get k append x" + value + " get m append " + key + value;
                    case "move" -> random.nextInt(3) + " " + random.nextInt(1, 3);
                    case "query" -> pick(random, List.of("", "1", "4"));
                    default -> pick(random, List.of("1", "2", "1 2"));
                };
    }

    private static <T> T pick(SimRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** A benchmark: it prints times, and checks only that the runs are complete. */
    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void benchmarkOfActionAndUndo(SystemKind system) {
        OpenRun open = new OpenRun(Path.of("unused.run"), randomRun(system, 5, 200), Optional.empty());
        try (PlayerProcess player = new PlayerProcess(List.of())) {
            RunSession session = new RunSession(LabHome.path(), ImplementationChoice.all("reference"), player, open);
            // as on the page, the run grows step by step
            IntStream.rangeClosed(0, 200).forEach(session::goTo);
            long[] actions = new long[11];
            long[] undos = new long[actions.length];
            for (int i = 0; i < actions.length; i++) {
                actions[i] = millisOf(() -> session.add(200, "run"), 201);
                undos[i] = millisOf(() -> session.goTo(200), 200);
            }
            System.out.println(open.run().first(0).text().strip() + ", ms: actions " + Arrays.toString(actions)
                    + ", undos " + Arrays.toString(undos));
        }
    }

    private static long millisOf(Supplier<RunView> request, int steps) {
        long start = System.nanoTime();
        RunView view = request.get();
        assertThat(Json.toSingleLine(view)).isNotEmpty();
        assertThat(view.position().steps()).hasSize(steps);
        return (System.nanoTime() - start) / 1_000_000;
    }
}
