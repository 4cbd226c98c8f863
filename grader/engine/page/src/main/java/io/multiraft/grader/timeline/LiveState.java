// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Lists;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.shard.rpc.BucketState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the failure page knows about servers, for a run that is still going on. It keeps no events. */
public final class LiveState {
    private final Map<SimNode, NodeState> nodes = new HashMap<>();
    private final RunNames names;

    /** What an event has done: to Raft and the adopted configuration, to the status of buckets, and to the data. */
    public record Changes(List<Description> protocol, List<Description> buckets, List<Description> data) {}

    public LiveState(RunNames names) {
        this.names = names;
    }

    /** What is known about {@code node}. */
    public NodeState stateOf(SimNode node) {
        return nodes.computeIfAbsent(node, any -> new NodeState(node, names));
    }

    /** Notes that a node has handled an event. */
    public Changes update(SimNode node, NodeEvent cause, List<NodeEffect> effects, long nowMicros) {
        NodeState state = stateOf(node);
        List<BucketState> buckets = bucketsOf(node);
        Timeline.Event event = new Timeline.Event();
        event.kind = EventKind.MESSAGE;
        if (cause instanceof NodeEvent.Start) {
            event.kind = EventKind.START;
            state.onStart();
        }
        state.observe(event, cause, effects, nowMicros);
        int ofProtocol = event.marks.size();
        state.readFacts(event, effects);
        List<Description> all = Lists.transform(event.marks, mark -> new Description(mark.kind(), mark.text()));
        return new Changes(
                all.subList(0, ofProtocol),
                BucketChanges.between(buckets, bucketsOf(node)),
                all.subList(ofProtocol, all.size()));
    }

    /** The role, the term, the log and so on, after the node's last event; nothing for a client. */
    public Map<String, Object> of(SimNode node) {
        return nodes.containsKey(node) ? nodes.get(node).current() : Map.of();
    }

    /** The buckets of a server of lab 4; none for other nodes. */
    public List<BucketState> bucketsOf(SimNode node) {
        return stateOf(node)
                .shardStatus()
                .map(status -> status.getBucketsList())
                .orElse(List.of());
    }
}
