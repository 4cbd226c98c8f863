// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.Label.Topic;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.LiveState;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Says what an event has done, in the terms of the lab. From lab 2 on, its <i>main effects</i> leave out the replication
 * of the log, queries for the configuration, and entries that another server of the group has applied already.
 */
final class Narrator {
    private static final Set<MarkKind> MAIN_EFFECTS_OF_RAFT =
            Set.of(MarkKind.CANDIDATE, MarkKind.LEADER, MarkKind.FOLLOWER, MarkKind.SNAPSHOT, MarkKind.TRUNCATE);

    /** An event that a node has handled. {@code message} is null unless it has caused the event. */
    record Handled(SimNode node, Message message, List<NodeEffect> effects, LiveState.Changes changes) {}

    private final SystemKind system;
    private final LiveState state;
    private final MessageLabels labels;
    private final Map<String, Long> appliedByGroup = new HashMap<>();

    Narrator(SystemKind system, LiveState state, MessageLabels labels) {
        this.system = system;
        this.state = state;
        this.labels = labels;
    }

    /** Must be called once for each event. */
    List<Description> mainEffects(Handled event) {
        if (system == SystemKind.RAFT) {
            return effectsInLab1(event);
        }
        List<Description> effects = new ArrayList<>();
        boolean namesMessage = event.message != null && isMainArrival(event.message);
        if (namesMessage) {
            effects.add(arrival(event.message));
        }
        effects.addAll(changesOf(event, MAIN_EFFECTS_OF_RAFT));
        if (!repeatsAnotherServer(event)) {
            effects.addAll(applications(event, namesMessage));
        }
        return effects;
    }

    private static List<Description> effectsInLab1(Handled event) {
        List<Description> effects = new ArrayList<>(event.changes.protocol());
        if (hasChange(event, MarkKind.VOTE)) {
            effects.removeIf(change -> change.kind() == MarkKind.TERM); // the words of a vote name its term
        }
        return effects;
    }

    private static List<Description> changesOf(Handled event, Set<MarkKind> kinds) {
        return event.changes.protocol().stream()
                .filter(change -> kinds.contains(change.kind()))
                .toList();
    }

    private static boolean hasChange(Handled event, MarkKind kind) {
        return event.changes.protocol().stream().anyMatch(change -> change.kind() == kind);
    }

    private boolean isMainArrival(Message message) {
        if (MessageLabels.isOfRaft(message) || isPoll(message)) {
            return false;
        }
        return !message.isReply() || labels.of(message).topic() == Topic.CHUNK;
    }

    private boolean repeatsAnotherServer(Handled event) {
        if (!hasChange(event, MarkKind.APPLY)) {
            return false;
        }
        String group = Nodes.groupOf(event.node.address());
        long before = appliedByGroup.getOrDefault(group, 0L);
        return appliedByGroup.merge(group, state.stateOf(event.node).lastApplied(), Math::max) == before;
    }

    /** The entries that an event has applied, and what they have changed. */
    List<Description> applications(Handled event, boolean isCommandNamed) {
        List<Description> effects = new ArrayList<>(changesOf(event, Set.of(MarkKind.CONFIG)));
        List<String> commands = appliedCommands(event);
        if (effects.isEmpty() && !isCommandNamed && !commands.isEmpty()) {
            effects.add(new Description(
                    MarkKind.APPLY, Text.format("explore.processes", commands.size(), Text.list(commands))));
        }
        effects.addAll(event.changes.buckets());
        boolean isConfigServerOfGroups = Nodes.groupOf(event.node.address()).equals("cfg");
        for (Description change : event.changes.data()) {
            if (!isConfigServerOfGroups || change.kind() != MarkKind.SESSION) {
                effects.add(change);
            }
        }
        return effects;
    }

    private List<String> appliedCommands(Handled event) {
        List<String> commands = new ArrayList<>();
        for (NodeEffect effect : event.effects) {
            if (effect instanceof NodeEffect.Applied entry
                    && !state.stateOf(event.node).isNoOp(entry.command())) {
                commands.add(state.stateOf(event.node).nameOf(entry.command()));
            }
        }
        return commands;
    }

    Description arrival(Message message) {
        Label label = labels.of(message);
        boolean isChunk = label.topic() == Topic.CHUNK;
        String content = isChunk && message.isReply() ? label.title() : label.words();
        return new Description(
                isChunk ? MarkKind.CHUNK : MarkKind.MESSAGE,
                Text.format(
                        message.isReply() && !isChunk ? "explore.receives-reply" : "explore.receives",
                        content,
                        senderOf(message)));
    }

    private boolean isOfRecovery(Message message) {
        return !message.isReply()
                && !MessageLabels.isOfRaft(message)
                && !Nodes.groupOf(message.from()).isEmpty()
                && labels.of(message).topic() == Topic.TRANSACTION;
    }

    private String senderOf(Message message) {
        if (!isOfRecovery(message)) {
            return message.from().text();
        }
        return message.from().equals(message.to())
                ? Text.format("explore.own-recovery")
                : Text.format("explore.recovery-of", message.from());
    }

    /** Groups and clients of a sharded system keep asking for the configuration, and a test for the status. */
    private boolean isPoll(Message message) {
        Message request = message.isReply() ? message.request() : message;
        return request.methodName().equals("Status")
                || (system.isSharded()
                        && request.method().startsWith(ConfigServiceGrpc.SERVICE_NAME)
                        && !request.from().text().equals(SystemKind.ADMIN));
    }

    /** A reply and the first request of a recovery are listed when they are sent, because they may never arrive. */
    Optional<Description> departure(Message message) {
        if (isOfRecovery(message) && labels.isDecideRequest(message)) {
            return Optional.of(new Description(
                    MarkKind.MESSAGE,
                    Text.format("explore.recovers", labels.of(message).title())));
        }
        if (!message.isReply() || MessageLabels.isOfRaft(message) || isPoll(message)) {
            return Optional.empty();
        }
        Label label = labels.of(message);
        if (label.refusal()) {
            return Optional.of(new Description(
                    MarkKind.REFUSAL,
                    Text.format("explore.refuses", labels.of(message.request()).title(), label.words())));
        }
        if (label.topic() == Topic.HANDOVER) {
            return Optional.empty();
        }
        String words = Text.format("page.ui.replies-to", senderOf(message.request()), label.words());
        return Optional.of(new Description(label.topic() == Topic.CHUNK ? MarkKind.BUCKET : MarkKind.MESSAGE, words));
    }

    /** The requests among {@code messages}, each with all its receivers. */
    List<Description> requests(List<Message> messages) {
        Multimap<String, Address> receivers = LinkedHashMultimap.create();
        for (Message message : messages) {
            if (!message.isReply()) {
                receivers.put(labels.of(message).words(), message.to());
            }
        }
        List<Description> requests = new ArrayList<>();
        for (String request : receivers.keySet()) {
            String words = Text.format("page.ui.sends-to", request, Text.list(receivers.get(request)));
            requests.add(new Description(MarkKind.MESSAGE, words));
        }
        return requests;
    }
}
