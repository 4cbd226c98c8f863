// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.port.NodeEffect;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptStoryTest {
    @Test
    void aShortenedStoryKeepsASnapshotThatNobodyHasSent() {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
        ScriptStory story = new ScriptStory(simulation);
        simulation.addObserver(story);

        simulation.addNode(RaftHarness.address(1), report -> (context, services) -> {
            report.accept(new NodeEffect.Report("installed", 3));
            IntStream.range(4, 20).forEach(index -> report.accept(new NodeEffect.Report("compacted", index)));
        });

        assertThat(story.sentences()).hasSizeLessThan(10).first().hasToString("n1 installs a snapshot up to index 3.");
    }
}
