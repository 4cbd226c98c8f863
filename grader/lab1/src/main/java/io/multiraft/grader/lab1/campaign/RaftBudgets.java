// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;

/** Checks that a group that has recovered from its faults comes to rest: it sends little, and stores little. */
final class RaftBudgets implements Observer {
    /** 1D.1: how many compactions a former leader may still have postponed. */
    private static final long POSTPONED_COMPACTIONS = 12;

    /** What a server may store for an entry besides its command. */
    private static final long ENTRY_OVERHEAD_BYTES = 80;

    private final Simulation simulation;
    private final ReplicaGroup group;
    private final Multiset<Address> requestsTo = HashMultiset.create();

    RaftBudgets(Simulation simulation, ReplicaGroup group) {
        this.simulation = simulation;
        this.group = group;
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply()) {
            requestsTo.add(message.to());
        }
    }

    /** Runs for a second without commands. {@code entriesPerCompaction} is 0 if logs are not compacted. */
    void check(long entriesPerCompaction, long commandBytes) {
        long term = group.monitor().highestTerm();
        simulation.runUntil(simulation.nowMicros() + SECOND / 2);
        simulation.addObserver(this);
        simulation.runUntil(simulation.nowMicros() + SECOND);
        for (Address server : group.servers()) {
            int count = requestsTo.count(server);
            Efficiency.require(
                    group.monitor().highestTerm() != term
                            || RaftLimits.IDLE_REQUESTS.admits("lab1.cost.idle-requests", count),
                    Property.RPC_BUDGET,
                    () -> Text.of("raft.no-rest", server, count, RaftLimits.IDLE_REQUESTS.value()));
        }
        if (entriesPerCompaction > 0) {
            checkLogs(entriesPerCompaction, commandBytes);
        }
    }

    private void checkLogs(long entriesPerCompaction, long commandBytes) {
        long entries = POSTPONED_COMPACTIONS * entriesPerCompaction + RaftDimensions.TRAILING_ENTRIES;
        for (Address server : group.servers()) {
            var image = simulation.node(server).currentImage();
            // the server may still have the chunks of one snapshot
            long limit = 1_000 + entries * (commandBytes + ENTRY_OVERHEAD_BYTES) + RaftHarness.stateBytes(image);
            long bytes = RaftHarness.raftBytes(image);
            long applied = group.monitor().appliedIndex(server);
            Efficiency.require(
                    bytes <= limit,
                    Property.SIZE_BUDGET,
                    () -> Text.of("raft-tests.log-too-large", server, limit, entriesPerCompaction, applied, bytes)
                            .asSentence());
        }
    }
}
