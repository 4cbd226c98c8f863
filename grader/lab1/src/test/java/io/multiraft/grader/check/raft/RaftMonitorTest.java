// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.StateHash;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.port.NodeEffect;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Servers that reach a state without the commands that lead to it. */
class RaftMonitorTest {
    private final Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
    private final RaftMonitor monitor = new RaftMonitor(simulation, 1, false);

    /** Boots the only server of the group, which reports {@code effects}. */
    private void boot(NodeEffect... effects) {
        simulation.addObserver(monitor);
        simulation.addNode(
                RaftHarness.address(1),
                report -> (context, services) -> List.of(effects).forEach(report));
    }

    @Test
    void aSnapshotMustHaveBeenReceived() {
        assertThatThrownBy(() -> boot(new NodeEffect.Report("installed", 1)))
                .hasMessageContaining("it has received no InstallSnapshot with this lastIncludedIndex");
    }

    @Test
    void aRestartMustNotSkipEntries() {
        assertThatThrownBy(() -> boot(new NodeEffect.Report("booted", 1, new StateHash(0, 0))))
                .hasMessageContaining("after its restart the state machine is at index 1");
    }

    @Test
    void aCommandMustHaveBeenProposedAndKeepItsIndex() {
        ByteString command = ByteString.copyFromUtf8("x");
        boot(new NodeEffect.Applied(1, ByteString.EMPTY), new NodeEffect.Applied(2, command));
        ProposalChecker proposals = new ProposalChecker(monitor);
        assertThatThrownBy(proposals::checkAppliedCommands).hasMessageContaining("never proposed");
        proposals.recordProposed(command);
        proposals.checkAppliedCommands(); // a crash may have discarded the result
        proposals.recordAccepted(command, 1);
        assertThatThrownBy(proposals::checkAppliedCommands).hasMessageContaining("propose had returned index 1");
    }
}
