// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.LiveState;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.shard.rpc.BucketState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Follows a run, and says what the nodes do. */
final class Journal implements RunRecorder {
    private static final int MAX_EFFECTS = 40;
    private static final int MAX_HISTORY = 4;

    private final LiveState state = new LiveState();
    private final ProtocolText protocol = new ProtocolText(Language.current());
    private final Map<SimNode, NavigableMap<Long, ByteString>> applied = new HashMap<>();
    private final Map<SimNode, Consumer<Object>> resultListeners = new HashMap<>();
    private final List<String> effects = new ArrayList<>();
    private Simulation simulation;
    private NodeEvent cause;
    private int effectCount;
    private long changeCount;

    void follow(Simulation followed) {
        simulation = followed;
        simulation.recordEventsTo(this);
    }

    @Override
    public void record(TraceRecord line) {
        if (line.kind().equals("prints")) {
            note(Text.format("explore.prints", line.node(), line.detail()));
        }
    }

    @Override
    public void beforeHandler(SimNode node, NodeEvent event, Message message) {
        cause = event;
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> nodeEffects) {
        List<BucketState> buckets = state.bucketsOf(node);
        List<Object> changes = new ArrayList<>(state.update(node, cause, nodeEffects, simulation.nowMicros()));
        if (!buckets.equals(state.bucketsOf(node))) {
            changes.addAll(Sets.difference(statusOf(state.bucketsOf(node)), statusOf(buckets)));
        }
        if (!changes.isEmpty()) {
            noteChange(node, Text.join("text.join.semicolon", changes).shown());
        }
        for (NodeEffect effect : nodeEffects) {
            if (effect instanceof NodeEffect.Applied entry) {
                applied.computeIfAbsent(node, key -> new TreeMap<>()).put(entry.index(), entry.command());
            } else if (effect instanceof NodeEffect.Traced traced
                    && traced.event() instanceof ClientEvent.Returned returned) {
                noteChange(node, ResultText.of(returned.result()).shown());
                Optional.ofNullable(resultListeners.remove(node))
                        .ifPresent(listener -> listener.accept(returned.result()));
            }
        }
    }

    private static Set<Text> statusOf(List<BucketState> buckets) {
        return buckets.stream()
                .map(bucket -> Text.of("explore.bucket-changes", bucket.getBucket(), bucket.getStatus()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Passes the next result of {@code client} to {@code listener}. */
    void awaitResult(SimNode client, Consumer<Object> listener) {
        resultListeners.put(client, listener);
    }

    boolean awaitsResult(SimNode client) {
        return resultListeners.containsKey(client);
    }

    private void noteChange(SimNode node, String change) {
        changeCount++;
        note(node + ": " + change);
    }

    void note(String effect) {
        if (++effectCount <= MAX_EFFECTS) {
            effects.add(UntrustedText.printable(effect));
        }
    }

    /** What was noted since the last call. */
    List<String> takeEffects() {
        if (effectCount > MAX_EFFECTS) {
            effects.add(Text.format("explore.more-effects", effectCount - MAX_EFFECTS));
        }
        List<String> taken = List.copyOf(effects);
        effects.clear();
        effectCount = 0;
        return taken;
    }

    /** Rises whenever the state of a server changes, or a client gets a result. */
    long changeCount() {
        return changeCount;
    }

    LiveState state() {
        return state;
    }

    String describe(Message message) {
        return protocol.message(message);
    }

    /** The last commands that a server of lab 1 has applied. */
    List<String> appliedBy(SimNode server) {
        return Lists.reverse(applied.getOrDefault(server, new TreeMap<>()).descendingMap().entrySet().stream()
                .limit(MAX_HISTORY)
                .map(entry -> Text.format(
                        "explore.applied", entry.getKey(), CommandText.of(entry.getValue(), Language.current())))
                .toList());
    }
}
