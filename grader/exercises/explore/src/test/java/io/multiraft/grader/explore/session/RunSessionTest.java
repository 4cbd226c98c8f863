// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.PlayerProcess;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.sim.ManualControl;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.tests.RunMetrics;
import io.multiraft.grader.tests.Trial;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

@Tag("ci")
class RunSessionTest {
    private static final Path HOME = LabHome.path();
    private static final ImplementationChoice REFERENCE = ImplementationChoice.all("reference");
    private static final Player PLAYER = new LocalPlayer();

    @TempDir
    Path folder;

    private static RunSession session(OpenRun run) {
        return new RunSession(HOME, REFERENCE, PLAYER, run);
    }

    private OpenRun open(String text) {
        FileAccess.write(folder.resolve("my.run"), text);
        return OpenRun.read(folder.resolve("my.run"));
    }

    @Test
    void aRefusedActionAndASaveLoseNothing() {
        RunSession session = session(open("timeout n1 # mine\nsettle\n"));

        assertThatThrownBy(() -> session.add(1, "deliver n2 n3")).hasMessageContaining("No message");
        assertThat(session.view().position().steps()).hasSize(2);
        session.add(1, "crash n1");
        session.save();

        assertThat(folder.resolve("my.run")).hasContent("timeout n1 # mine\ncrash n1");
        assertThat(folder.resolve("my.run.bak")).hasContent("timeout n1 # mine\nsettle");
    }

    @Test
    void aLeaderThatHasCrashedWhileItWaitedForABucketAnnouncesNoMove() {
        RunSession session = session(open("system sharded 3\njoin admin 1 2\nrun 1000\nmove admin 1 1"));
        Position position = session.view().position();
        while (position.handovers().isEmpty()) {
            position = session.add(position.steps().size(), "run").position();
        }
        Position.Handover handover = position.handovers().get(0);
        assertThat(handover.buckets()).containsExactly(1);

        session.add(position.steps().size(), "crash " + handover.to());

        assertThat(session.add(position.steps().size() + 1, "run 5000")
                        .position()
                        .handovers())
                .isEmpty();
    }

    @Test
    void anAnswerWithActionsAfterTheHarmStaysSavedWhileBothSystemsAreShown() {
        String answer =
                "puzzle two-votes;timeout n1;timeout n2;deliver n1 n3;deliver n2 n3;deliver n3 n1;deliver n3 n2;settle";
        RunSession session = session(open(answer.replace(';', '\n')));

        session.compare(true);
        assertThat(session.saved().content()).isEqualTo(SavedRun.Content.THIS_RUN);
        assertThat(session.goTo(0).task().lastStep().faulty()).isEmpty();
        session.compare(false);
        assertThat(session.saved().content()).isEqualTo(SavedRun.Content.THIS_RUN);
    }

    @Test
    void theCopyOfACopyContinuesItsSeriesAndTheCommandCanBePasted() {
        Path copy = folder.resolve("my run.run.bak");
        FileAccess.write(copy, "timeout n1\n");
        RunSession session = session(OpenRun.read(copy));
        session.add(0, "timeout n2");

        assertThat(session.save().toString()).contains("./lab replay '" + copy + "'");
        assertThat(folder.resolve("my run.2.run.bak")).hasContent("timeout n1");
    }

    @Test
    void codeThatThrowsOrLoopsEndsOnlyItsAction() {
        SampleFiles.writeSolved(
                folder,
                "lab1",
                text -> text.replace(
                        "Proposal propose(ByteString command) {",
                        "Proposal propose(ByteString command) { while (command.size() == 4) {} System.out.println(6 / (command.size() - 1));"));
        try (PlayerProcess player = new PlayerProcess(List.of("-Dlab.timeouts=700,5000,60000"))) {
            RunSession session =
                    new RunSession(HOME, ImplementationChoice.all(folder.toString()), player, open("timeout n1"));

            RunView looped = session.add(1, "propose n1 loop");

            assertThat(looped.position().end().facts().has("run.handler-loops")).isTrue();
            assertThat(looped.position().messages()).hasSize(2);
            assertThat(session.add(1, "propose n1 x").problem().toString())
                    .contains("line 2", "ArithmeticException", "RaftNode.java");
            assertThat(session.add(1, "propose n1 abc")
                            .position()
                            .steps()
                            .get(1)
                            .words())
                    .contains("n1: prints 3");
        }
    }

    @ParameterizedTest
    @CsvSource({"1C, propose n1 x", "2C, put me k x", "3C, move me 0 1", "4D, put me k x", "4G, txn me put k x get m"})
    void aRandomizedRunContinuesAfterAnyEvent(String step, String command) throws ReflectiveOperationException {
        OpenRun open = new OpenRun(folder.resolve("my.run"), RunFile.fromEvent(0), Optional.of(scheduleOf(step)));
        RunSession session = session(open);

        for (long event : List.of(0L, 57L, 400L)) {
            assertThat(session.forkAt(event).position().events()).isEqualTo(event);
            assertThat(session.add(0, "run 300").problem()).isNull();
        }
        session.add(1, "restart " + session.view().position().nodes().get(0).name());
        session.add(2, command);
        Position position = session.add(3, "run 1000").position();
        session.save();
        session.goTo(0);

        assertThat(position.end()).isNull();
        Position reopened = session(OpenRun.read(open.file())).view().position();
        assertThat(reopened).isEqualTo(position);
    }

    @Test
    void twoNewRunsGetTwoFiles() {
        OpenRun unnamed = OpenRun.unnamed(folder, RunFile.of(SystemKind.RAFT), Optional.empty());
        RunSession first = session(unnamed);
        RunSession second = session(unnamed);
        first.add(0, "timeout n1");
        second.add(0, "timeout n2");

        second.save();
        first.save();
        second.add(1, "settle");
        second.save();

        assertThat(FileAccess.filesIn(folder)).hasSize(2);
        assertThat(folder.resolve("explore-1.run")).hasContent("system raft 3\ntimeout n2\nsettle");
        assertThat(folder.resolve("explore-2.run")).hasContent("system raft 3\ntimeout n1");
    }

    @Test
    void aLastLineThatOnlyBeginsLikeTheNewOneIsKept() {
        RunSession session = session(open("run 10"));

        session.add(0, "run 100");
        session.save();

        assertThat(folder.resolve("my.run.bak")).hasContent("run 10");
    }

    @Test
    void aScriptedTestCanBeFollowedStepByStepAndTakenOver() {
        RunSession session = session(open("from 0 acknowledgedEntriesSurviveARestart 1"));
        List<String> offered = new ArrayList<>();

        for (Position.Effect next = session.view().position().origin().next(); offered.size() < 2; ) {
            offered.add(next.words());
            Position.Origin origin = session.forkAt(next.event()).position().origin();
            assertThat(origin.before()).contains(next);
            next = origin.next();
        }
        RunView view = session.add(0, "timeout n1");
        session.save();

        assertThat(offered.get(0)).startsWith("n1: appends");
        assertThat(view.position().nodes()).map(Position.Node::scripted).startsWith(false, true);
        assertThat(session(OpenRun.read(folder.resolve("my.run"))).view().position())
                .isEqualTo(view.position());
    }

    /** Begins the first randomized test of a step, to learn its schedule. */
    private static StoredSchedule scheduleOf(String step) throws ReflectiveOperationException {
        TestCase test = new TestCatalogue(HOME)
                .select(List.of(step)).stream()
                        .filter(each -> each.kind() == TestKind.RANDOMIZED)
                        .findFirst()
                        .orElseThrow();
        RunMetrics metrics = new RunMetrics();
        Implementations code = new Implementations(new LayerCompiler(HOME).compile(REFERENCE, List.of(Layer.values())));
        RunRecorder stop = line -> {
            throw new ManualControl.Stopped();
        };
        Object trial = ReflectionSupport.newInstance(
                Class.forName(test.trialClass()),
                new Trial.Context(code, step, test.firstSeed(), metrics, stop, Optional.empty()));
        Class<?> tests = Class.forName(test.className());
        Method method = tests.getDeclaredMethod(test.name(), trial.getClass());
        assertThatThrownBy(() -> ReflectionSupport.invokeMethod(method, ReflectionSupport.newInstance(tests), trial))
                .isInstanceOf(ManualControl.Stopped.class);
        return new StoredSchedule(
                1, test.name(), Property.CRASH, "", metrics.schedule().orElseThrow());
    }

    @Test
    void aReaderSeesHowAPutIsRoutedAndTheRunStaysTheSame() {
        RunSession session = session(OpenRun.read(HOME.resolve("docs/examples/runs/routed-put.run")));
        RunView view = session.view();

        assertThat(view.problem()).isNull();
        assertThat(session.code(view.position().events()).summary().listing().methods())
                .map(Listing.Method::name)
                .contains("RoutingClient.execute", "ShardKv.doCommand", "Store.execute");
        assertThat(session.view()).isEqualTo(view);
    }

    @Test
    void neitherAPuzzleNorAReferenceThatStandsInShowsCode() {
        RunSession puzzle = session(open("puzzle two-votes\ntimeout n1"));
        ImplementationChoice ownButRaft = ImplementationChoice.all("mine").with(Layer.RAFT, "reference");
        RunSession standIn = new RunSession(HOME, ownButRaft, PLAYER, open("timeout n1"));

        for (RunSession session : List.of(puzzle, standIn)) {
            assertThat(session.code(1).timeline().toString())
                    .contains("is not shown")
                    .doesNotContain("RaftNode");
        }
    }

    @Test
    void theCodeIsThatOfTheLastViewEvenIfItWasEditedSince(@TempDir Path home) {
        Path sources = SampleFiles.writeSolved(home, "lab1", text -> text);
        RunSession session = new RunSession(home, ImplementationChoice.all("mine"), PLAYER, open("timeout n1"));
        long events = session.view().position().events();

        FileAccess.write(sources.resolve("RaftNode.java"), "class RaftNode {");

        assertThat(session.code(events).timeline().toString()).contains("currentTerm++");
    }
}
