// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A layer is named only if the test fails in the same way with that layer alone. */
class FaultyLayerFinderTest {
    private static final RunOutcome PASSED = new RunOutcome.Passed(RunTotals.NONE);
    private static final RunOutcome GAP =
            new RunOutcome.NotStarted(RunTotals.NONE, Text.of("run.to-do", "2D", "2D: read"), null);
    private static final RunOutcome FAILURE = crashAt("Replica.java:7");

    private static RunOutcome crashAt(String frame) {
        return new RunOutcome.FailedOutsideRun(
                Property.CRASH, Text.of("run.node-error", "Error", Text.of("load.at", frame)));
    }

    /** The layer of {@link #FAILURE}, if the test has these outcomes with the student's Raft or service alone. */
    private static String layerFor(RunOutcome withRaft, RunOutcome withService) {
        Workers workers = RunFixture.workers(request ->
                request.classes().layers().get(Layer.RAFT).packageName().equals("io.multiraft.lab1")
                        ? withRaft
                        : withService);
        PlannedTest planned = new PlannedTest(
                RunFixture.test("aLeaderWithoutAMajorityAcknowledgesNoWritesAndReturnsNoStaleReads"),
                ImplementationChoice.all("mine"),
                new CompiledLayers(Map.of()),
                Optional.empty());
        return new FaultyLayerFinder(new LayerCompiler(PatchFixture.home()), workers, RunSeeds.from(1))
                .find(planned, FAILURE, Optional.empty());
    }

    @Test
    void theLowestLayerThatFailsInTheSameWayIsNamed() {
        assertThat(layerFor(FAILURE, FAILURE)).isEqualTo("raft");
        assertThat(layerFor(GAP, FAILURE)).isEqualTo("kv");
    }

    @Test
    void aGapOrAnotherFailureShowsNothing() {
        RunOutcome stall = new RunOutcome.FailedOutsideRun(Property.LIVENESS, FAILURE.facts());

        assertThat(List.of(PASSED, GAP, stall, crashAt("RaftNode.java:9")))
                .map(withRaft -> layerFor(withRaft, PASSED))
                .containsOnly(GradeReport.Failure.UNKNOWN_LAYER);
    }
}
