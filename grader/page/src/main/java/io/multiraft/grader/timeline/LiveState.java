// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.shard.rpc.BucketState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the failure page knows about servers, for a run that is still going on. It keeps no events. */
public final class LiveState {
    private final Map<SimNode, NodeState> nodes = new HashMap<>();

    /** Notes that a node has handled an event. Returns what it did, in the reader's language. */
    public List<String> update(SimNode node, NodeEvent cause, List<NodeEffect> effects, long nowMicros) {
        NodeState state = nodes.computeIfAbsent(node, NodeState::new);
        Timeline.Event event = new Timeline.Event();
        event.kind = "message";
        if (cause instanceof NodeEvent.Start) {
            event.kind = "start";
            state.onStart();
        }
        state.observe(event, cause, effects, nowMicros);
        return event.marks.stream().map(Timeline.Mark::text).toList();
    }

    /** The role, the term, the log and so on, after the node's last event; nothing for a client. */
    public Map<String, Object> of(SimNode node) {
        return nodes.containsKey(node) ? nodes.get(node).current() : Map.of();
    }

    /** The buckets of a server of lab 4; none for other nodes. */
    public List<BucketState> bucketsOf(SimNode node) {
        return Optional.ofNullable(nodes.get(node))
                .flatMap(NodeState::shardStatus)
                .map(status -> status.getBucketsList())
                .orElse(List.of());
    }
}
