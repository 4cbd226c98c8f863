// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.timeline.LiveState;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** Finds the handovers that are in progress. */
final class Handovers {
    private Handovers() {}

    /**
     * A group is represented by the server that has applied the most entries, because a leader that is down or deposed
     * may still wait for a bucket that has arrived. Among equal servers, one that runs and leads is chosen.
     */
    static List<Position.Handover> between(Collection<SimNode> nodes, LiveState state) {
        Comparator<SimNode> byProgress = Comparator.comparingLong(
                        (SimNode node) -> state.stateOf(node).lastApplied())
                .thenComparing(SimNode::isUp)
                .thenComparing(node -> "leader".equals(state.of(node).get("role")));
        Map<Long, SimNode> groups = new TreeMap<>();
        for (SimNode node : nodes) {
            String group = Nodes.groupOf(node.address());
            if (group.startsWith("g")) {
                groups.merge(Long.valueOf(group.substring(1)), node, BinaryOperator.maxBy(byProgress));
            }
        }
        List<Position.Handover> handovers = new ArrayList<>();
        groups.forEach((gid, receiver) -> groups.forEach((previousGid, sender) -> {
            List<Integer> awaited = state.bucketsOf(receiver).stream()
                    .filter(bucket -> bucket.getStatus() == BucketStatus.PULLING && bucket.getFromGid() == previousGid)
                    .map(BucketState::getBucket)
                    .toList();
            if (!awaited.isEmpty() && !gid.equals(previousGid)) {
                handovers.add(new Position.Handover(sender.toString(), receiver.toString(), gid, awaited));
            }
        }));
        return handovers;
    }
}
