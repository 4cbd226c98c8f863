// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.KvHarness;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.port.NodeEffect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that servers with the same applied index have the same state, no matter whether they have applied the log up
 * to this index or installed a snapshot.
 */
public final class StateOracle implements Observer {

    private record ObservedState(long hash, SimNode node) {}

    private final Map<Long, ObservedState> firstByIndex = new HashMap<>();
    private final Set<SimNode> nodesWithInstalledSnapshot = new HashSet<>();

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (!(effect instanceof NodeEffect.Report report)) {
            return;
        }
        if (report.kind().equals("installed")) {
            nodesWithInstalledSnapshot.add(node);
        } else if (report.kind().equals(KvHarness.STATE)) {
            // in a STATE report, number is a hash over the values of some keys, and detail is the applied index
            long stateHash = report.number();
            long appliedIndex = (long) report.detail();
            compare(node, stateHash, appliedIndex);
        }
    }

    private void compare(SimNode node, long hash, long index) {
        ObservedState first = firstByIndex.putIfAbsent(index, new ObservedState(hash, node));
        if (first != null && first.hash() != hash) {
            String installers = Stream.of(node, first.node())
                    .distinct()
                    .filter(nodesWithInstalledSnapshot::contains)
                    .map(SimNode::toString)
                    .collect(Collectors.joining(" and "));
            boolean fromSnapshot = !installers.isEmpty();
            // if neither has installed a snapshot, one of them has probably executed a command twice
            Property alsoViolated = fromSnapshot ? Property.STATE_MACHINE_SAFETY : Property.EXACTLY_ONCE;
            throw new Violation(
                    Property.DETERMINISM,
                    alsoViolated,
                    node + " and " + (node.equals(first.node()) ? "an earlier state of " : "") + first.node()
                            + " have both applied the log up to index " + index
                            + ", but the same reads return different results on them."
                            + (fromSnapshot ? " " + installers + " had installed a snapshot." : ""));
        }
    }
}
