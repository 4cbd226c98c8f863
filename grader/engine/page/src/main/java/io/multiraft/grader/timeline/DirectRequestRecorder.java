// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Streams;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Operation;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws the requests that a test passes to a node by calling a method, and their outcomes, as messages of clients. */
final class DirectRequestRecorder {
    /** All further clients share one lane. */
    private static final int MAX_CLIENTS = 6;

    private static final int MAX_LENGTH = 400;

    /** The page knows by this name that the message is a call of a method. */
    private static final String METHOD = "call";

    private record Sent(Object id, int lane, Text command) {}

    private final EventList events;
    private final List<SentMessage> messages;
    private final ClientOperations operations;
    private final Subjects subjects;
    private final Function<Address, Integer> laneOf;
    private final Set<Address> clients = new HashSet<>();
    private final Map<Object, Sent> requests = new LinkedHashMap<>();

    DirectRequestRecorder(
            EventList events,
            List<SentMessage> messages,
            ClientOperations operations,
            Subjects subjects,
            Function<Address, Integer> laneOf) {
        this.events = events;
        this.messages = messages;
        this.operations = operations;
        this.subjects = subjects;
        this.laneOf = laneOf;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    boolean isClient(Address address) {
        return clients.contains(address);
    }

    /** Adds the sending and the receiving event. The rest of the node's handler belongs to the latter. */
    void request(int server, Scripted.Request request) {
        Address named = new Address(request.client());
        Address client = clients.size() < MAX_CLIENTS || isClient(named) ? named : new Address("…");
        clients.add(client);
        int lane = laneOf.apply(client);
        String command = request.command().limitedTo(MAX_LENGTH).shown();
        events.removeLastIfEmptyTask();
        events.add(lane, EventKind.SEND, METHOD);
        requests.put(request.id(), new Sent(request.id(), lane, request.command()));
        operations.begin(request.id(), lane, command, events.current());
        if (request.content() instanceof KvRequest content) {
            operations.noteCommand(content.getCommand(), /* isDuplicate= */ false);
            subjects.add(events.get(events.current()), content);
        }
        Event sending = events.get(events.current());
        deliver(server, command, /* isReply= */ false);
        events.get(events.current()).keys.addAll(sending.keys);
    }

    void result(Scripted.Result result) {
        if (!requests.containsKey(result.id())) {
            return; // the request is among the omitted events
        }
        int handler = events.current();
        String outcome = result.outcome().limitedTo(MAX_LENGTH).shown();
        deliver(requests.get(result.id()).lane(), outcome, /* isReply= */ true);
        operations.end(result.id(), outcome, events.current()).ifPresent(call -> {
            events.get(handler).keys.addAll(events.get(call).keys);
            events.get(events.current()).keys.addAll(events.get(call).keys);
        });
        events.setCurrent(handler);
    }

    private void deliver(int receiver, String text, boolean isReply) {
        SentMessage message = new SentMessage();
        message.sendingEventIndex = events.current();
        message.from = events.get(events.current()).lane;
        message.to = receiver;
        message.method = METHOD;
        message.reply = isReply;
        message.sent = events.nowMicros();
        message.text = text;
        Event received = events.add(receiver, EventKind.MESSAGE, null);
        received.cause = message.sendingEventIndex;
        received.messageIndex = messages.size();
        message.handlingEvents.add(events.current());
        messages.add(message);
    }

    /** The request that the first sentence of {@code facts} names. Later sentences only explain that one. */
    Optional<Operation> blamedIn(Text facts) {
        return idsIn(facts.parts().findFirst().orElse(Text.EMPTY)).findFirst().flatMap(operations::find);
    }

    /** The latest copy of a request that {@code facts} name. */
    Optional<Operation> latestCopyOfNamed(Text facts) {
        Set<Text> named = idsIn(facts).map(id -> requests.get(id).command()).collect(Collectors.toSet());
        return Streams.findLast(requests.values().stream()
                        .filter(sent -> sent.command().parts().skip(1).anyMatch(named::contains))
                        .map(Sent::id))
                .flatMap(operations::find);
    }

    /** The requests that {@code facts} name. */
    Stream<Operation> namedIn(Text facts) {
        return idsIn(facts).flatMap(id -> operations.find(id).stream());
    }

    /** The ids of the requests that {@code facts} name, in this order. Of equal requests, it is the latest. */
    private Stream<Object> idsIn(Text facts) {
        Map<Text, Object> ids = new HashMap<>();
        requests.values().forEach(sent -> ids.put(sent.command(), sent.id()));
        return facts.parts().map(ids::get).filter(Objects::nonNull).distinct();
    }
}
