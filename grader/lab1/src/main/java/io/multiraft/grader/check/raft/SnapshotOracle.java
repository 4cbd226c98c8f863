// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks where snapshots come from: a server installs only snapshots that it has received, and sends only snapshots of
 * entries that it has applied. Otherwise the servers could skip an index that none of them has applied, and
 * {@link ApplyOracle} could not verify any later state.
 */
final class SnapshotOracle extends RaftOracle {

    private record ReceivedSnapshot(Address receiver, long lastIncludedIndex) {}

    private final ApplyOracle applies;

    /** Not cleared by a crash, because a server may store chunks. */
    private final Set<ReceivedSnapshot> received = new HashSet<>();

    /**
     * By server: the highest lastIncludedIndex that it has sent since its last durability barrier. The check waits for
     * the barrier, because a request may be sent before the oracles see the entries that were applied in its event.
     */
    private final Map<Address, Long> uncheckedSentIndex = new HashMap<>();

    SnapshotOracle(ApplyOracle applies) {
        this.applies = applies;
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        uncheckedSentIndex.merge(message.from(), request.getLastIncludedIndex(), Math::max);
    }

    @Override
    void onCrash(SimNode node) {
        uncheckedSentIndex.remove(node.address());
    }

    @Override
    void afterDurabilityBarrier(SimNode node) {
        Long sent = uncheckedSentIndex.isEmpty() ? null : uncheckedSentIndex.remove(node.address());
        if (sent == null) {
            return;
        }
        long applied = applies.appliedIndex(node.address());
        Supplier<Text> facts = () -> Text.of("raft.snapshot-ahead-of-state", node, sent, applied);
        Violation.require(sent <= applied, Property.STATE_MACHINE_SAFETY, facts);
    }

    @Override
    void onDelivered(Message message, InstallSnapshotRequest request) {
        received.add(new ReceivedSnapshot(message.to(), request.getLastIncludedIndex()));
    }

    @Override
    void onReport(SimNode node, String kind, long number, Object detail) {
        if (kind.equals("installed")) {
            Violation.require(
                    received.contains(new ReceivedSnapshot(node.address(), number)),
                    Property.STATE_MACHINE_SAFETY,
                    () -> Text.of("raft.snapshot-never-received", node, number));
        }
    }
}
