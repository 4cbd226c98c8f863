// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.subject.Label;
import io.multiraft.grader.subject.MessageLabels;
import io.multiraft.grader.subject.ServerFacts.Change;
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
import java.util.stream.Stream;

/**
 * Says what an event has done, in the terms of the lab. From lab 2 on, the bookkeeping of Raft is <i>routine</i>, and so
 * are queries for the configuration and entries that another server of the group has applied already.
 */
final class Narrator {
    private static final Set<String> MILESTONES = Set.of("candidate", "leader", "follower", "snapshot", "truncate");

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

    /** What is not routine. Must be called once for each event. */
    List<Change> essentials(Handled event) {
        if (system == SystemKind.RAFT) {
            // the words of a vote name its term
            boolean hasVoted = event.changes.protocol().stream()
                    .anyMatch(change -> change.kind().equals("vote"));
            return event.changes.protocol().stream()
                    .filter(change -> !(hasVoted && change.kind().equals("term")))
                    .toList();
        }
        List<Change> told = new ArrayList<>();
        Optional<Label> request = Optional.ofNullable(event.message)
                .filter(message -> !MessageLabels.isOfRaft(message) && !isPoll(message))
                .map(labels::of)
                .filter(label -> !event.message.isReply() || label.topic().equals("chunk"));
        request.ifPresent(label -> told.add(arrival(event.message)));
        event.changes.protocol().stream()
                .filter(change -> MILESTONES.contains(change.kind()))
                .forEach(told::add);
        if (!repeatsAnotherServer(event)) {
            told.addAll(applications(event, request.isPresent()));
        }
        return told;
    }

    private boolean repeatsAnotherServer(Handled event) {
        if (event.changes.protocol().stream().noneMatch(change -> change.kind().equals("apply"))) {
            return false;
        }
        String group = Nodes.groupOf(event.node.address());
        long before = appliedByGroup.getOrDefault(group, 0L);
        return appliedByGroup.merge(group, state.lastAppliedBy(event.node), Math::max) == before;
    }

    /** The entries that an event has applied, and what they have changed. */
    List<Change> applications(Handled event, boolean isCommandNamed) {
        List<Change> told = new ArrayList<>();
        event.changes.protocol().stream()
                .filter(change -> change.kind().equals("config"))
                .forEach(told::add);
        List<String> commands = event.effects.stream()
                .flatMap(effect -> effect instanceof NodeEffect.Applied entry
                        ? Stream.of(state.nameOf(event.node, entry.command()))
                        : Stream.empty())
                .filter(name -> !name.equals("no-op"))
                .toList();
        if (told.isEmpty() && !isCommandNamed && !commands.isEmpty()) {
            told.add(new Change("apply", Text.format("explore.processes", commands.size(), Text.list(commands))));
        }
        told.addAll(event.changes.buckets());
        boolean isConfigServerOfGroups = Nodes.groupOf(event.node.address()).equals("cfg");
        event.changes.data().stream()
                .filter(change -> !(isConfigServerOfGroups && change.kind().equals("session")))
                .forEach(told::add);
        return told;
    }

    Change arrival(Message message) {
        Label label = labels.of(message);
        return new Change(
                label.topic().equals("chunk") ? "chunk" : "message",
                Text.format(
                        "explore.receives",
                        label.topic().equals("chunk") && message.isReply() ? label.title() : label.words(),
                        senderOf(message)));
    }

    private boolean isOfRecovery(Message message) {
        return !message.isReply()
                && !MessageLabels.isOfRaft(message)
                && !Nodes.groupOf(message.from()).isEmpty()
                && labels.of(message).topic().equals("transaction");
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
                        && !request.from().text().equals(Nodes.ADMIN));
    }

    /** A reply and the first request of a recovery are told when they are sent, because they may never arrive. */
    Optional<Change> departure(Message message) {
        if (isOfRecovery(message) && labels.of(message).title().startsWith("DECIDE")) {
            return Optional.of(new Change(
                    "message",
                    Text.format("explore.recovers", labels.of(message).title())));
        }
        if (!message.isReply() || MessageLabels.isOfRaft(message) || isPoll(message)) {
            return Optional.empty();
        }
        Label label = labels.of(message);
        if (label.refusal()) {
            return Optional.of(new Change(
                    "refusal",
                    Text.format("explore.refuses", labels.of(message.request()).title(), label.words())));
        }
        return Optional.of(new Change(
                        label.topic().equals("chunk") ? "bucket" : "message",
                        Text.format("page.ui.replies-to", senderOf(message.request()), label.words())))
                .filter(any -> !label.topic().equals("handover"));
    }

    /** The requests among {@code messages}, each with all its receivers. */
    List<Change> requests(List<Message> messages) {
        Multimap<String, Address> receivers = LinkedHashMultimap.create();
        messages.stream()
                .filter(message -> !message.isReply())
                .forEach(message -> receivers.put(labels.of(message).words(), message.to()));
        return receivers.asMap().entrySet().stream()
                .map(each -> new Change(
                        "message", Text.format("page.ui.sends-to", each.getKey(), Text.list(each.getValue()))))
                .toList();
    }
}
