// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.code.Listing;
import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets to see the code of a run by hand. */
@Tag("ci")
class CodeOfRunsTest {
    private static final ImplementationChoice REFERENCE = ImplementationChoice.all("reference");
    private static final Player PLAYER = new LocalPlayer();

    private static RunSession session(ImplementationChoice choice, RunFile run) {
        return new RunSession(
                LabHome.path(), choice, PLAYER, new OpenRun(Path.of("unused.run"), run, Optional.empty()));
    }

    @Test
    void aReaderSeesHowAPutIsRoutedAndTheRunStaysTheSame() {
        RunSession session =
                session(REFERENCE, RunFile.read(LabHome.path().resolve("docs/examples/runs/routed-put.run")));
        RunView view = session.view();

        assertThat(view.problem()).isNull();
        assertThat(session.code(view.position().events()).summary().listing().methods())
                .map(Listing.Method::name)
                .contains("RoutingClient.execute", "ShardKv.doCommand", "Store.execute");
        assertThat(session.view()).isEqualTo(view);
    }

    @Test
    void neitherAPuzzleNorAReferenceThatStandsInShowsCode() {
        RunSession puzzle = session(REFERENCE, RunFile.ofPuzzle("two-votes").with("timeout n1"));
        RunSession standIn =
                session(ImplementationChoice.all("mine").with(Layer.RAFT, "reference"), new RunFile("timeout n1"));

        for (RunSession session : List.of(puzzle, standIn)) {
            assertThat(session.code(1).timeline().toString())
                    .contains("is not shown")
                    .doesNotContain("RaftNode");
        }
    }

    @Test
    void theCodeIsThatOfTheLastViewEvenIfItWasEditedSince(@TempDir Path home) {
        Path folder = SampleFiles.writeSolved(home, "lab1", text -> text);
        OpenRun run = new OpenRun(home.resolve("unused.run"), new RunFile("timeout n1"), Optional.empty());
        RunSession session = new RunSession(home, ImplementationChoice.all("mine"), PLAYER, run);
        long events = session.view().position().events();

        FileAccess.write(folder.resolve("RaftNode.java"), "class RaftNode {");

        assertThat(session.code(events).timeline().toString()).contains("currentTerm++");
    }
}
