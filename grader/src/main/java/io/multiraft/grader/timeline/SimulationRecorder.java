// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Records one simulation of a run. */
final class SimulationRecorder implements RunRecorder {

    /** Trace lines of these kinds are ignored, because the callbacks get the same information in more detail. */
    private static final Set<String> REDUNDANT_KINDS = Set.of(
            "handles",
            "sends",
            "receives",
            "writes",
            "applies",
            "state",
            "executed",
            "config-sample",
            "readIndex",
            "open-snapshots",
            "booted",
            "installed",
            "compacted",
            "trigger",
            "boots",
            "Called",
            "Returned");

    private record TimerKey(int lane, String name) {}

    private final Simulation simulation;
    private final ProtocolText protocol = new ProtocolText();
    private final Map<Address, Integer> lanes = new LinkedHashMap<>();
    private final EventList events;
    private final MessageList messages;
    private final UnsentMessages unsentMessages;
    private final FaultRecorder faults;
    private final ClientOperations operations = new ClientOperations();
    private final BucketChanges buckets = new BucketChanges();
    private final Map<Integer, ServerState> servers = new HashMap<>();

    /** For each timer, the event that last set it. */
    private final Map<TimerKey, Integer> timers = new HashMap<>();

    /** For each node that is down, the event in which it crashed. */
    private final Map<Integer, Integer> crashes = new HashMap<>();

    /** What the current node is handling. */
    private NodeEvent handledEvent;

    SimulationRecorder(Simulation simulation) {
        this.simulation = simulation;
        this.events = new EventList(simulation);
        this.messages = new MessageList(simulation);
        this.unsentMessages = new UnsentMessages(events);
        this.faults = new FaultRecorder(events);
    }

    private int lane(Address address) {
        return lanes.computeIfAbsent(address, key -> lanes.size());
    }

    // ---- events of nodes ------------------------------------------------------------------------------------------

    @Override
    public void onHandle(SimNode node, NodeEvent nodeEvent, Message message) {
        int lane = lane(node.address());
        handledEvent = nodeEvent;
        if (message != null) {
            handleMessage(lane, message);
            if (nodeEvent instanceof NodeEvent.Request request) {
                unsentMessages.recordRequest(lane, request.requestId(), message);
            }
        } else if (nodeEvent instanceof NodeEvent.Start) {
            start(lane, node);
        } else if (nodeEvent instanceof NodeEvent.TimerFired timer) {
            events.add(lane, "timer", timer.name()).cause = timers.get(new TimerKey(lane, timer.name()));
        } else {
            events.add(lane, "task", nodeEvent.label());
        }
    }

    private void start(int lane, SimNode node) {
        boolean isRestart = node.incarnation() > 1;
        Event event = events.add(lane, "start", isRestart ? "restarts" : "starts");
        event.cause = crashes.remove(lane);
        if (isRestart) {
            event.disk = StoredText.of(node.currentImage());
            event.mark("restart", "restarts with " + StoredText.summary(node.currentImage()));
        }
        faults.started(lane);
        servers.computeIfAbsent(lane, key -> new ServerState(node)).onStart();
    }

    private void handleMessage(int lane, Message message) {
        Event event = events.add(lane, "message", null);
        event.message = messages.numberOf(message);
        if (event.message != null) {
            SentMessage sent = messages.all().get(event.message);
            event.cause = sent.event;
            sent.handled.add(events.current());
        }
    }

    @Override
    public void onHandled(SimNode node, List<NodeEffect> effects) {
        int lane = lane(node.address());
        int eventIndex = events.current();
        Event event = events.get(eventIndex);
        effects.forEach(effect -> observe(node, lane, eventIndex, effect));
        ServerState server = servers.get(lane);
        server.update(event, handledEvent, effects, simulation.nowMicros());
        server.shardStatus().ifPresent(status -> buckets.observe(eventIndex, event, server.lastApplied(), status));
        for (NodeEffect effect : effects) {
            if (effect instanceof NodeEffect.Applied applied) {
                event.applied.add(applied.index() + ": " + protocol.command(node.address(), applied.command()));
            }
        }
    }

    /** What the current event has changed in the buckets of a group, one line for each kind of change. */
    List<String> bucketChanges() {
        return events.get(events.current()).marks.stream()
                .filter(mark -> mark.kind().equals(BucketChanges.MARK))
                .map(Timeline.Mark::text)
                .toList();
    }

    private void observe(SimNode node, int lane, int eventIndex, NodeEffect effect) {
        Event event = events.get(eventIndex);
        if (effect instanceof NodeEffect.SetTimer timer) {
            timers.put(new TimerKey(lane, timer.name()), eventIndex);
        } else if (effect instanceof NodeEffect.Write write) {
            event.writes.addAll(StoredText.of(write.durability(), write.batch()));
        } else if (effect instanceof NodeEffect.Call call) {
            unsentMessages.add(lane, node.incarnation(), eventIndex, call);
        } else if (effect instanceof NodeEffect.Reply reply) {
            unsentMessages.add(lane, eventIndex, reply);
        } else if (effect instanceof NodeEffect.Traced traced && traced.event() instanceof ClientEvent clientEvent) {
            event.mark(clientEvent instanceof ClientEvent.Called ? "call" : "result", clientEvent.toString());
            operations.observe(eventIndex, lane, clientEvent);
        }
    }

    // ---- messages -------------------------------------------------------------------------------------------------

    @Override
    public void onSend(Message message) {
        int from = lane(message.from());
        boolean isScripted = simulation.isScripted(message.from());
        SentMessage sent = new SentMessage();
        if (isScripted) {
            Optional<Integer> previousEvent = events.lastOf(from);
            events.add(from, "send", message.methodName() + (message.isReply() ? " reply" : "")).cause =
                    message.isReply() ? previousEvent.orElse(null) : null;
            sent.event = events.current();
        } else {
            sent.event = unsentMessages.take(from, message).orElse(null);
        }
        if (sent.event != null) {
            events.setCurrent(sent.event);
        }
        sent.from = from;
        sent.to = lane(message.to());
        Optional<com.google.protobuf.Message> content =
                protocol.parse(message.method(), message.isReply(), message.payload());
        sent.text = protocol.message(message);
        sent.fields = content.map(FieldText::fields).orElse(Map.of());
        if (isScripted && !message.isReply()) {
            content.ifPresent(request -> operations.observeRequest(sent.event, from, request));
        }
        messages.add(message, sent);
    }

    @Override
    public void onEnRoute(Message message, long arrivalMicros) {
        messages.recordArrival(message, arrivalMicros);
    }

    @Override
    public void onReceivedByScript(Message message) {
        int lane = lane(message.to());
        handleMessage(lane, message);
        if (message.isReply()) {
            Optional<com.google.protobuf.Message> request =
                    protocol.parse(message.method(), false, message.request().payload());
            Optional<com.google.protobuf.Message> reply = protocol.parse(message.method(), true, message.payload());
            if (request.isPresent() && reply.isPresent()) {
                operations.observeReply(events.current(), lane, request.get(), reply.get());
            }
        }
    }

    // ---- lines of the trace ---------------------------------------------------------------------------------------

    @Override
    public void record(TraceRecord line) {
        if (REDUNDANT_KINDS.contains(line.kind())) {
            return;
        }
        Integer lane = lanes.get(new Address(line.node()));
        Optional<Event> lastOfLane = events.lastOf(lane).map(events::get);
        if (line.kind().equals("prints")) {
            lastOfLane.or(events::last).ifPresent(event -> event.prints.add(line.detail()));
        } else if (faults.record(lane, line)) {
            if (line.kind().equals("crashes")) {
                crashes.put(lane, events.current());
                unsentMessages.discard(lane);
            }
        } else {
            lastOfLane.ifPresent(event -> event.traces.add(line.kind() + " " + line.detail()));
        }
    }

    // ---- the finished timeline ------------------------------------------------------------------------------------

    Timeline finish(Optional<Throwable> thrown, int olderSimulations) {
        List<Lane> describedLanes = new ArrayList<>();
        lanes.forEach((address, lane) -> describedLanes.add(describe(address, lane)));
        messages.explainLosses(thrown.isPresent());
        List<Integer> keyEvents =
                thrown.map(failure -> keyEvents(describedLanes, failure)).orElse(List.of());
        if (thrown.isPresent()) {
            String name = thrown.get() instanceof Violation violation
                    ? violation.property() + " is violated"
                    : "the run has failed";
            events.add(null, "end", name).cause = keyEvents.isEmpty() ? null : keyEvents.get(keyEvents.size() - 1);
        }
        return new Timeline(
                describedLanes,
                events.all(),
                messages.all(),
                faults.bands(),
                operations.operations(),
                buckets.changes(),
                keyEvents,
                olderSimulations,
                false);
    }

    private Lane describe(Address address, int lane) {
        String name = address.text();
        String group = name.matches("g\\d+-\\d+") ? name.substring(0, name.indexOf('-')) : "";
        boolean isServer = servers.containsKey(lane) && servers.get(lane).isServer();
        return new Lane(name, group, simulation.isScripted(address) ? "test" : isServer ? "server" : "client");
    }

    private List<Integer> keyEvents(List<Lane> describedLanes, Throwable thrown) {
        Optional<ExplainedHistory> history =
                thrown instanceof Violation violation ? violation.history() : Optional.empty();
        history.ifPresent(explained -> operations.explain(
                explained.operations(), client -> lanes.get(new Address("c" + client)), events.all()));
        List<Integer> contradiction = Timeline.Operation.markImpossibleResult(operations.operations(), events.all());
        return contradiction.isEmpty()
                ? new KeyEvents(describedLanes, events.all(), operations).find(thrown, events.current())
                : contradiction;
    }
}
