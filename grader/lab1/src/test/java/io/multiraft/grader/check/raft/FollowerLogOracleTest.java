// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FollowerLogOracleTest {
    private final Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
    private ScriptedPeer leader;

    /** n1 accepts every request; n2 is scripted. */
    @BeforeEach
    void boot() {
        simulation.addObserver(new RaftMonitor(simulation, 3, false));
        leader = simulation.addScriptedPeer(RaftHarness.address(2));
        simulation.addNode(
                RaftHarness.address(1),
                report -> (context, services) -> services.handle(
                        RaftServiceGrpc.getAppendEntriesMethod(),
                        request -> AppendEntriesReply.newBuilder()
                                .setTerm(request.getTerm())
                                .setSuccess(true)
                                .build()));
    }

    private void appendEntries(long term, long prevLogIndex, long prevLogTerm, long... entryTerms) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader("n2")
                .setPrevLogIndex(prevLogIndex)
                .setPrevLogTerm(prevLogTerm);
        for (long entryTerm : entryTerms) {
            request.addEntries(LogEntry.newBuilder().setTerm(entryTerm));
        }
        leader.send(RaftHarness.address(1), RaftServiceGrpc.getAppendEntriesMethod(), request.build());
        simulation.runUntil(simulation.nowMicros() + 100_000);
    }

    @Test
    void aFollowerThatAcceptsEntriesAfterAConflictingOneIsReported() {
        appendEntries(1, 0, 0, 1, 1);
        assertThatThrownBy(() -> appendEntries(3, 2, 2, 3))
                .hasMessage(
                        "n1 accepts an AppendEntries of n2, the leader of term 3, with prevLogIndex 2 and prevLogTerm"
                                + " 2. The accepted prevLogTerm differs from term 1, which the follower last sent or"
                                + " confirmed for prevLogIndex."
                                + " AppendEntries 2: reply false if the terms"
                                + " differ (§5.3).");
    }

    @Test
    void entriesThatWereReplacedOrMayBeLostAreNotCompared() {
        appendEntries(1, 0, 0, 1, 1, 1);
        appendEntries(2, 1, 1, 2); // deletes the entries 2 and 3
        assertThatCode(() -> appendEntries(4, 3, 3, 4)).doesNotThrowAnyException();
        simulation.powerOff(simulation.node(RaftHarness.address(1)), 0);
        simulation.powerOn(simulation.node(RaftHarness.address(1)));
        assertThatCode(() -> appendEntries(5, 2, 3, 5)).doesNotThrowAnyException();
    }
}
