// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
            compare(node, report.number(), (long) report.detail());
        }
    }

    private void compare(SimNode node, long hash, long index) {
        ObservedState first = firstByIndex.putIfAbsent(index, new ObservedState(hash, node));
        if (first != null && first.hash() != hash) {
            List<SimNode> installers = Stream.of(node, first.node())
                    .distinct()
                    .filter(nodesWithInstalledSnapshot::contains)
                    .toList();
            Object other = node.equals(first.node()) ? Text.of("kv.earlier-state", node) : first.node();
            Text facts = Text.of("kv.states-differ", node, other, index);
            if (installers.isEmpty()) { // one of them has probably executed a command twice
                throw new Violation(Property.DETERMINISM, Property.EXACTLY_ONCE, facts);
            }
            Text snapshot = Text.of("kv.had-installed-snapshot", Text.join("text.join.and", installers));
            throw new Violation(Property.DETERMINISM, Property.STATE_MACHINE_SAFETY, Text.sentences(facts, snapshot));
        }
    }
}
