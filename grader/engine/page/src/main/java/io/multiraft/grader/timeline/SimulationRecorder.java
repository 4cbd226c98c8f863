// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.grader.check.ClientCommand;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.harness.StateHash;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Records the events of one {@link Simulation} and builds a {@link Timeline} from them. Each node has a <i>lane</i>:
 * the strip of the diagram that shows its events.
 */
final class SimulationRecorder implements RunRecorder {

    /** The node of a line of the trace that belongs to no node. */
    private static final String NO_NODE = "-";

    private static final int MAX_STEP_LENGTH = 400;

    private record TimerKey(int lane, String name) {}

    private record Handler(SimNode node, NodeEvent event) {}

    private final Simulation simulation;
    private final ProtocolText protocol = new ProtocolText(Language.current());

    /** For each node, the index of its lane. */
    private final Map<Address, Integer> laneNumbers = new LinkedHashMap<>();

    private final RunNames names = new RunNames();
    private final MessageLabels labels = new MessageLabels(names);
    private final EventList events;
    private final MessageList messages;

    /** Messages that a handler has produced, but that the node has not sent yet. */
    private final UnsentMessages unsentMessages;

    private final FaultRecorder faults;
    private final Subjects subjects = new Subjects(names);
    private final ClientOperations operations = new ClientOperations(names, subjects);
    private final BucketChanges bucketChanges = new BucketChanges();
    private final ScriptedLogs scriptedLogs = new ScriptedLogs();

    /** The state of each node that has started at least once, by lane. */
    private final Map<Integer, NodeState> nodeStates = new HashMap<>();

    /** For each timer, the index of the event that last set it. */
    private final Map<TimerKey, Integer> eventThatSetTimer = new HashMap<>();

    /** The index of the event in which a node crashed, by lane. Contains only nodes that are down. */
    private final Map<Integer, Integer> crashEventByLane = new HashMap<>();

    /** For each event of the simulation, the events whose messages were sent in it, perhaps after waiting for the disk. */
    private final SetMultimap<Long, Integer> sendersByNumber = LinkedHashMultimap.create();

    /** Says which events in the middle of the run are left out, if any are. */
    private Optional<String> omission = Optional.empty();

    private boolean isOmitting;

    private String lastTracedNode = NO_NODE;

    /** The handler that is running, or that has thrown an exception. */
    private Optional<Handler> unfinishedHandler = Optional.empty();

    /** What a node has printed in its constructors, before its first event. */
    private final List<String> printsBeforeStart = new ArrayList<>();

    private final DirectRequestRecorder scriptedRequests;
    private final TxnCauseMarks transactions;
    private final StorageDescription storage = new StorageDescription();
    private final FieldRecorder fields;
    private final OutputNotes outputs = new OutputNotes(storage);
    private final CodeRecorder code;

    private final boolean readsFacts;

    SimulationRecorder(Simulation simulation, long detailsFromEvent, CodeRecorder code) {
        this.code = code;
        this.fields = new FieldRecorder(code, detailsFromEvent);
        this.readsFacts = detailsFromEvent != Long.MAX_VALUE;
        this.simulation = simulation;
        this.events = new EventList(simulation);
        this.messages = new MessageList(simulation);
        this.unsentMessages = new UnsentMessages(events);
        this.transactions = new TxnCauseMarks(names, events.all());
        this.faults = new FaultRecorder(events);
        this.scriptedRequests = new DirectRequestRecorder(events, messages.all(), operations, subjects, this::lane);
    }

    EventList events() {
        return events;
    }

    private int lane(Address address) {
        return laneNumbers.computeIfAbsent(address, key -> laneNumbers.size());
    }

    // ---- events of nodes ------------------------------------------------------------------------------------------

    @Override
    public void beforeHandler(SimNode node, NodeEvent nodeEvent, Message message) {
        int lane = lane(node.address());
        unfinishedHandler = Optional.of(new Handler(node, nodeEvent));
        outputs.beforeHandler(node, nodeEvent, message);
        if (message != null) {
            recordHandledMessage(lane, message);
        } else if (nodeEvent instanceof NodeEvent.Start) {
            recordStart(lane, node);
        } else if (nodeEvent instanceof NodeEvent.TimerFired timer) {
            events.add(lane, EventKind.TIMER, timer.name()).cause =
                    eventThatSetTimer.get(new TimerKey(lane, timer.name()));
        } else {
            events.add(lane, EventKind.TASK, nodeEvent.label());
        }
        nodeStates.get(lane).scriptedRaft().ifPresent(ScriptedRaftState::rememberLog);
    }

    private void recordStart(int lane, SimNode node) {
        boolean isRestart = node.incarnation() > 1;
        Event event = events.add(
                lane, EventKind.START, isRestart ? Text.format("page.restarts") : Text.format("page.starts"));
        event.cause = crashEventByLane.remove(lane);
        if (isRestart && nodeStates.containsKey(lane) && !nodeStates.get(lane).isServer()) {
            event.mark(MarkKind.RESTART, Text.format("page.restarts"));
        } else if (isRestart) {
            event.disk = storage.of(node.currentImage());
            event.mark(MarkKind.RESTART, Text.format("page.restarts-with", storage.summary(node.currentImage())));
        }
        event.prints.addAll(printsBeforeStart);
        printsBeforeStart.clear();
        faults.onNodeStarted(lane);
        nodeStates.computeIfAbsent(lane, key -> new NodeState(node, names)).onStart();
    }

    private void recordHandledMessage(int lane, Message message) {
        Event event = events.add(lane, EventKind.MESSAGE, null);
        event.messageIndex = messages.indexOf(message);
        if (event.messageIndex != null) {
            SentMessage sent = messages.all().get(event.messageIndex);
            event.cause = sent.sendingEventIndex;
            sent.handlingEvents.add(events.current());
        } else {
            event.name = Text.format("page.ui.message-from", message.methodName(), message.from());
        }
        addSubjects(event, message);
    }

    /** A reply is about the same as its request. */
    private void addSubjects(Event event, Message message) {
        if (!MessageLabels.isOfRaft(message) && !message.methodName().equals("Status")) {
            labels.contentOf(message).ifPresent(content -> subjects.add(event, content));
            if (message.isReply()) {
                addSubjects(event, message.request());
            }
        }
    }

    /** Notes what the entries are about that {@code event} is marked as applying. */
    private void addSubjectsOfEntries(int eventIndex, Event event, NodeState state, List<NodeEffect> effects) {
        List<com.google.protobuf.Message> contents = event.marks.stream()
                .filter(mark -> mark.kind() == MarkKind.APPLY)
                .flatMap(mark -> state.appliedFrom(mark.firstIndex(), effects).stream())
                .flatMap(entry ->
                        names.contentOf(entry.command(), state.shardStatus().isPresent()).stream())
                .toList();
        // a start or a snapshot replaces the state, so a comparison says nothing about single writes
        boolean isReplaced = event.kind == EventKind.START || event.hasMark(MarkKind.SNAPSHOT);
        subjects.addApplied(
                event, contents, key -> isReplaced ? Optional.empty() : state.unchangedValueOf(key, effects));
        for (com.google.protobuf.Message content : contents) {
            if (content instanceof GroupCommand command && command.hasConfig()) {
                bucketChanges.observe(eventIndex, command.getConfig());
            }
        }
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> effects) {
        int lane = lane(node.address());
        int eventIndex = events.current();
        Event event = events.get(eventIndex);
        NodeEvent nodeEvent = unfinishedHandler.orElseThrow().event();
        effects.forEach(effect -> recordEffect(node, lane, eventIndex, effect));
        Recording recording = code.take();
        if (isStatusCallOfTest(nodeEvent)) {
            recording = new Recording();
        }
        Optional<Variables> variables = fields.read(node, event, recording);
        unfinishedHandler = Optional.empty();
        NodeState state = nodeStates.get(lane);
        if (isOmitting) {
            state.forget();
        }
        state.observe(event, nodeEvent, effects, simulation.nowMicros());
        if (readsFacts) {
            state.readFacts(event, effects);
        }
        addSubjectsOfEntries(eventIndex, event, state, effects);
        state.addChangedState(event);
        state.shardStatus()
                .ifPresent(status -> bucketChanges.observe(eventIndex, event, lane, state.lastApplied(), status));
        fields.record(lane, event, recording, variables, output -> outputs.of(node, output));
        if (isOmitting) { // the other changes may have happened in events that are left out
            event.marks.removeIf(mark -> mark.kind() != MarkKind.RESTART);
            bucketChanges.takeDescriptions();
        }
    }

    private boolean isStatusCallOfTest(NodeEvent event) {
        return event instanceof NodeEvent.Request request
                && request.method().endsWith("/Status")
                && simulation.isScripted(request.from());
    }

    @Override
    public void onScripted(SimNode node, Scripted action) {
        int lane = lane(node.address());
        switch (action) {
            case Scripted.RaftLayer raft -> nodeStates.get(lane).follow(raft);
            case Scripted.Records records -> storage.addKeysOfTest(records.keyPart());
            case Scripted.Request request -> {
                code.ignoring(() -> recordStateSoFar(node));
                names.observe(new Address(request.client()), request.content());
                scriptedRequests.request(lane, request);
            }
            case Scripted.Result result -> scriptedRequests.result(result);
        }
    }

    /** Ends the current event of {@code node} in the middle of its handler. */
    private void recordStateSoFar(SimNode node) {
        int lane = lane(node.address());
        Event event = events.get(events.lastOf(lane).orElseThrow());
        NodeState state = nodeStates.get(lane);
        state.scriptedRaft().ifPresent(raft -> raft.update(event));
        if (event.hasMark(MarkKind.APPLY) && readsFacts) {
            state.readFacts(event, List.of());
            state.addChangedState(event);
        }
        addSubjectsOfEntries(events.lastOf(lane).orElseThrow(), event, state, List.of());
        Recording recording = code.take();
        fields.record(lane, event, recording, fields.read(node, event, recording), output -> outputs.of(node, output));
    }

    /** The changes of buckets since the previous call, for example "group 1 freezes buckets 2, 3". */
    List<Text> takeBucketChanges() {
        return bucketChanges.takeDescriptions();
    }

    @Override
    public void onTestStep(Text sentence) {
        int inProgress = events.current();
        events.add(null, EventKind.STEP, sentence.limitedTo(MAX_STEP_LENGTH).shown());
        events.setCurrent(inProgress);
    }

    private void recordEffect(SimNode node, int lane, int eventIndex, NodeEffect effect) {
        Event event = events.get(eventIndex);
        switch (effect) {
            case NodeEffect.SetTimer timer -> eventThatSetTimer.put(new TimerKey(lane, timer.name()), eventIndex);
            case NodeEffect.Write write -> storage.addWrite(event, write);
            // the whole state machine of lab 1 belongs to the test
            case NodeEffect.Report report when report.detail() instanceof StateHash -> storage.addKeysOfTest("");
            case NodeEffect.Applied applied ->
                event.applied.add(applied.index() + ": " + protocol.command(node.address(), applied.command()));
            case NodeEffect.Call call -> unsentMessages.add(lane, node.incarnation(), eventIndex, call);
            case NodeEffect.Reply reply ->
                outputs.requestOf(node, reply).ifPresent(request -> unsentMessages.addReply(lane, eventIndex, request));
            case NodeEffect.Traced(ClientEvent clientEvent) -> recordClientEvent(node, lane, eventIndex, clientEvent);
            case NodeEffect.CancelTimer _, NodeEffect.Report _, NodeEffect.TaskResult _, NodeEffect.Traced _ -> {}
        }
    }

    private void recordClientEvent(SimNode node, int lane, int eventIndex, ClientEvent clientEvent) {
        Event event = events.get(eventIndex);
        ClientEvent.Called call = clientEvent instanceof ClientEvent.Returned returned
                ? returned.call()
                : (ClientEvent.Called) clientEvent;
        event.mark(
                clientEvent instanceof ClientEvent.Called ? MarkKind.CALL : MarkKind.RESULT,
                names.describe(clientEvent));
        names.observe(node.address(), clientEvent);
        operations.observe(eventIndex, lane, clientEvent);
        subjects.add(event, call.command());
    }

    // ---- the middle of a long run ---------------------------------------------------------------------------------

    boolean hasOmission() {
        return omission.isPresent();
    }

    void beginOmission(Text remark) {
        isOmitting = true;
        omission = Optional.of(omission.map(earlier -> Text.sentences(Text.verbatim(earlier), remark))
                .orElse(remark)
                .shown());
        events.add(null, EventKind.EARLIER, Text.format("page.omission-begins"));
        messages.noteOmission();
        operations.forgetPending(lane -> !nodeStates.containsKey(lane));
    }

    /** Keeps only the calls and results of clients, the new leaders and, in lab 4, the writes and the changes of buckets. */
    void afterOmittedHandler(SimNode node, List<NodeEffect> effects) {
        int lane = lane(node.address());
        for (NodeEffect effect : effects) {
            if (effect instanceof NodeEffect.Traced traced && traced.event() instanceof ClientEvent) {
                events.add(lane, EventKind.EARLIER, Text.format("page.not-recorded"));
                recordEffect(node, lane, events.current(), effect);
            }
        }
        Optional.ofNullable(nodeStates.get(lane))
                .flatMap(state -> state.newLeadershipIn(effects))
                .ifPresent(mark -> events.add(lane, EventKind.EARLIER, Text.format("page.not-recorded"))
                        .marks
                        .add(mark));
        Optional.ofNullable(nodeStates.get(lane))
                .flatMap(NodeState::shardStatus)
                .ifPresent(known -> recordOmittedEntries(lane, bucketChanges.appliedIndexOf(known.getGid()), effects));
    }

    /** Only the first server of a group that applies an entry gets an event. */
    private void recordOmittedEntries(int lane, long appliedByGroup, List<NodeEffect> effects) {
        NodeState state = nodeStates.get(lane);
        List<NodeEffect.Applied> applied = state.appliedFrom(appliedByGroup + 1, effects);
        if (applied.isEmpty()) {
            return;
        }
        int eventIndex = events.all().size();
        Event event = events.create(lane, EventKind.EARLIER, Text.format("page.not-recorded"));
        state.observeOmitted(event, applied, simulation.nowMicros());
        addSubjectsOfEntries(eventIndex, event, state, effects);
        long lastIndex = applied.getLast().index();
        state.shardStatus().ifPresent(status -> bucketChanges.observe(eventIndex, event, lane, lastIndex, status));
        bucketChanges.takeDescriptions();
        if (event.hasMark(MarkKind.BUCKET) || !event.writtenKeys.isEmpty() || event.hasMark(MarkKind.IGNORED)) {
            state.addChangedData(events.add(event));
        }
    }

    /** Each node gets an event with its present state, so that the next one is not said to have made all changes. */
    void endOmission() {
        isOmitting = false;
        eventThatSetTimer.clear();
        for (SimNode node : simulation.nodes()) {
            int lane = lane(node.address());
            NodeState state = nodeStates.get(lane);
            if (node.isUp() && state != null) {
                Event event = events.add(lane, EventKind.EARLIER, Text.format("page.after-omission"));
                state.catchUp(event, simulation.nowMicros());
                state.shardStatus()
                        .ifPresent(status ->
                                bucketChanges.observe(events.current(), event, lane, state.lastApplied(), status));
                event.marks.clear();
                fields.catchUp(node, event);
            } else if (state != null) {
                state.forget();
            }
        }
        bucketChanges.takeDescriptions();
    }

    // ---- messages -------------------------------------------------------------------------------------------------

    /**
     * Records a sent message. If the sender is <i>scripted</i> (played by the test), no handler has sent the message,
     * so this method also adds a "send" event.
     */
    @Override
    public void onSend(Message message) {
        labels.observe(message);
        int from = lane(message.from());
        boolean isScripted = simulation.isScripted(message.from());
        SentMessage sent = new SentMessage();
        if (isScripted) {
            Optional<Integer> previousEvent = events.lastOf(from);
            events.add(from, EventKind.SEND, message.methodName()).cause =
                    message.isReply() ? previousEvent.orElse(null) : null;
            sent.sendingEventIndex = events.current();
        } else {
            sent.sendingEventIndex = unsentMessages.take(from, message).orElse(null);
        }
        if (sent.sendingEventIndex != null) {
            // A failure is attributed to events.current(). Point it back to the event that produced this message, in
            // case the message violates a property.
            events.setCurrent(sent.sendingEventIndex);
            sendersByNumber.put(simulation.eventCount(), sent.sendingEventIndex);
            addSubjects(events.get(sent.sendingEventIndex), message);
        }
        sent.from = from;
        sent.payload = message.payload();
        sent.to = lane(message.to());
        Optional<com.google.protobuf.Message> content = labels.contentOf(message);
        sent.text = protocol.message(message);
        sent.fields = content.map(known -> FieldText.fields(known, Language.current()))
                .orElse(Map.of());
        if (content.orElse(null) instanceof AppendEntriesRequest request) {
            storage.addKnownEntries(request.getEntriesList());
        }
        if (content.orElse(null) instanceof ConfigReply reply && reply.hasConfig()) {
            bucketChanges.observe(events.current(), reply.getConfig());
        }
        if (isScripted) {
            labels.contentOf(message.isReply() ? message.request() : message)
                    .flatMap(request -> content.flatMap(own -> scriptedLogs.observe(from, request, own)))
                    .ifPresent(log -> events.get(sent.sendingEventIndex).state.put("log", log));
        }
        if (isScripted && !message.isReply()) {
            content.ifPresent(request -> operations.observeRequest(sent.sendingEventIndex, from, request));
        }
        if (sent.sendingEventIndex != null
                && content.orElse(null) instanceof KvReply reply
                && labels.contentOf(message.request()).orElse(null) instanceof ShardRequest request) {
            transactions.observe(sent.sendingEventIndex, request, reply);
        }
        messages.add(message, sent);
        name(message, sent);
    }

    private void name(Message message, SentMessage sent) {
        if (!MessageLabels.isOfRaft(message)) {
            Label label = labels.of(message);
            sent.label = label.words();
            sent.topic = label.topic();
            sent.refusal = label.refusal();
        }
        protocol.transactionIn(message).ifPresent(request -> {
            sent.method = request.getType().name();
            sent.text = sent.text.substring(message.isReply() ? 0 : sent.method.length());
            sent.fields = message.isReply() ? Map.of() : FieldText.fields(request, Language.current());
        });
    }

    @Override
    public void onEnRoute(Message message, long arrivalMicros) {
        messages.recordPlannedArrival(message, arrivalMicros);
    }

    @Override
    public void onReceivedByScriptedPeer(Message message) {
        int lane = lane(message.to());
        recordHandledMessage(lane, message);
        if (message.isReply()) {
            Optional<com.google.protobuf.Message> request = labels.contentOf(message.request());
            Optional<com.google.protobuf.Message> reply = labels.contentOf(message);
            if (request.isPresent() && reply.isPresent()) {
                String words = labels.of(message).words();
                operations.observeReply(events.current(), lane, request.get(), reply.get(), words);
            }
        }
    }

    // ---- lines of the trace ---------------------------------------------------------------------------------------

    @Override
    public void record(TraceRecord line) {
        if (line.kind().equals("step")) {
            return; // onTestStep records it
        }
        lastTracedNode = line.node();
        switch (line.kind()) {
            case "prints" -> recordPrint(line);
            case "crashes" -> recordCrash(line);
            // other methods get these as objects, with more details; the last two are the kinds of ClientEvent
            case "boots", "handles", "sends", "receives", "writes", "applies", "Called", "Returned" -> {}
            // these reports are meant for the oracles, and for the injection of faults
            case "booted", "installed", "compacted", "readIndex", "open-snapshots" -> {}
            case "state", "executed", "config-sample", "trigger" -> {}
            default -> recordFaultOrTracedEvent(line); // nodes can trace kinds of their own
        }
    }

    private void recordPrint(TraceRecord line) {
        Integer lane = laneOf(line);
        Optional<Event> lastEventOfLane = events.lastOf(lane).map(events::get);
        boolean isStarting =
                !line.node().equals(NO_NODE) && (lastEventOfLane.isEmpty() || crashEventByLane.containsKey(lane));
        if (isStarting) {
            printsBeforeStart.add(line.detail());
        } else {
            lastEventOfLane.or(events::last).ifPresent(event -> event.prints.add(line.detail()));
        }
    }

    private void recordCrash(TraceRecord line) {
        Integer lane = laneOf(line);
        faults.recordIfFault(lane, line);
        crashEventByLane.put(lane, events.current());
        unsentMessages.discard(lane);
    }

    private void recordFaultOrTracedEvent(TraceRecord line) {
        Integer lane = laneOf(line);
        if (!faults.recordIfFault(lane, line)) {
            events.lastOf(lane)
                    .map(events::get)
                    .ifPresent(event -> event.traces.add(line.kind() + " " + line.detail()));
        }
    }

    /** Null, like the lane of an {@link Event}, if the line is not about a node that has a lane. */
    private Integer laneOf(TraceRecord line) {
        return laneNumbers.get(new Address(line.node()));
    }

    // ---- the finished timeline ------------------------------------------------------------------------------------

    /** Builds the timeline of a simulation that has gone on without this recorder. */
    Timeline finishEarly(int earlierSimulationCount) {
        unfinishedHandler = Optional.empty(); // its state is no longer that of the event
        Timeline timeline = finish(Optional.empty(), earlierSimulationCount);
        for (SentMessage message : timeline.messages()) {
            if (message.handlingEvents.isEmpty()) {
                message.lost = Text.format("page.not-among-events");
                message.inFlight = true;
            }
        }
        return timeline;
    }

    /**
     * Builds the timeline.
     *
     * @param thrown the failure that has ended the simulation, if any
     * @param earlierSimulationCount how many simulations the test had started before this one
     */
    Timeline finish(Optional<Throwable> thrown, int earlierSimulationCount) {
        unfinishedHandler.ifPresent(handler -> recordStateSoFar(handler.node()));
        storage.describeWrites();
        List<Lane> lanes = new ArrayList<>();
        laneNumbers.forEach((address, lane) -> lanes.add(createLane(address, lane)));
        events.markRepeatedApplications(lanes);
        events.markDeposedLeaders(lanes);
        if (thrown.orElse(null) instanceof NodeFailure failure) {
            String words = Text.format("page.throws-exception", failure.thrown().description());
            events.lastOf(laneNumbers.get(failure.node()))
                    .ifPresent(last -> events.get(last).mark(MarkKind.CRASH, words));
        }
        messages.explainLosses(/* runHasFailed= */ thrown.isPresent());
        Optional<Integer> noticed =
                thrown.filter(TimelineRecorder::wasThrownByEvent).flatMap(failure -> eventInProgress());
        Optional<Integer> cause = noticed.filter(eventsWithNumber(simulation.eventCount())::contains);
        List<Integer> eventsThatExplainFailure = thrown.map(failure -> eventsExplainingFailure(lanes, failure, noticed))
                .orElse(List.of());
        if (thrown.isPresent()) {
            String endText = thrown.get() instanceof Violation violation
                    ? Text.format("page.violated", violation.property())
                    : Text.format("page.run-failed");
            events.add(null, EventKind.END, endText).cause = cause.orElse(null);
        }
        return new Timeline(
                lanes,
                events.all(),
                messages.all(),
                faults.timeSpans(),
                operations.operations(),
                bucketChanges.changes(),
                bucketChanges.owners(),
                subjects.keys(),
                eventsThatExplainFailure,
                earlierSimulationCount,
                /* hasLineNumbers= */ false,
                /* listing= */ null,
                omission.orElse(null),
                /* story= */ null);
    }

    /**
     * The event that is being handled, or whose messages are being sent. If only a disk has synced, it is the last event
     * of the node that was traced last, although an earlier one may have waited for this disk.
     */
    private Optional<Integer> eventInProgress() {
        return eventsWithNumber(simulation.eventCount()).contains(events.current())
                ? Optional.of(events.current())
                : events.lastOf(laneNumbers.get(new Address(lastTracedNode)));
    }

    private Lane createLane(Address address, int lane) {
        String name = address.text();
        String group = name.matches("g\\d+-\\d+b*") ? name.substring(0, name.indexOf('-')) : "";
        boolean isServer = nodeStates.containsKey(lane) && nodeStates.get(lane).isServer();
        return new Lane(
                name,
                group,
                simulation.isScripted(address) || scriptedRequests.isClient(address)
                        ? "test"
                        : isServer ? "server" : "client");
    }

    private List<Integer> eventsExplainingFailure(List<Lane> lanes, Throwable thrown, Optional<Integer> noticed) {
        Optional<ExplainedHistory> history =
                thrown instanceof Violation violation ? violation.history() : Optional.empty();
        history.ifPresent(explained -> operations.explain(explained.operations(), this::laneOfClient, events.all()));
        List<Integer> impossible = Timeline.Operation.markImpossibleResults(operations.operations(), events.all());
        List<ClientCommand> commands = thrown instanceof Violation violation ? violation.commands() : List.of();
        operations.name(commands, this::laneOfClient, events.all());
        Finding finding =
                thrown instanceof Violation violation ? violation.finding() : new Finding(Property.CRASH, Text.EMPTY);
        Set<Integer> found = new TreeSet<>(omission.isEmpty() ? transactions.mark(finding) : List.of());
        found.addAll(impossible);
        operations.named().forEach(command -> found.addAll(command.callAndReturn()));
        if (!impossible.isEmpty()) {
            return List.copyOf(found);
        }
        List<Integer> numbered = namedEvents(lanes).numberedIn(finding);
        found.addAll(numbered);
        Optional<Timeline.Operation> blamed = wrongOperation(finding, noticed.isPresent());
        if (!commands.isEmpty()) { // the check knows its commands, so none are guessed from their values
            noticed.ifPresent(found::add);
            blamed.ifPresent(wrong -> {
                operations.blame(wrong, events.all());
                found.addAll(wrong.callAndReturn());
            });
            return List.copyOf(found);
        }
        // without a key, a value in the finding also fits commands that have nothing to do with the wrong one
        if (blamed.isEmpty()
                || !scriptedRequests.isEmpty()
                || finding.valuesOf(Argument.Type.KEY).findAny().isPresent()) {
            found.addAll(new ExplainingEvents(lanes, events.all(), messages.all(), finding)
                    .find(noticed, operations, numbered));
        }
        scriptedRequests.namedIn(finding.facts()).forEach(operation -> found.addAll(operation.callAndReturn()));
        blamed.ifPresent(wrong -> {
            operations.lastWriteBefore(wrong).ifPresent(write -> found.addAll(write.callAndReturn()));
            operations.blame(wrong, events.all());
            found.addAll(wrong.callAndReturn());
        });
        if (blamed.isEmpty() && !scriptedRequests.isEmpty()) { // the test has inspected the server after its last event
            scriptedRequests.latestCopyOfNamed(finding.facts()).ifPresent(copy -> found.add(copy.from()));
            finding.valuesOf(Argument.Type.SERVER)
                    .findFirst()
                    .flatMap(server -> events.lastOf(laneNumbers.get(new Address(server.toString()))))
                    .ifPresent(last -> {
                        // the page opens at the last marked event, and the replies of this event are not at fault
                        found.removeIf(index -> last.equals(events.all().get(index).cause)
                                && events.all().get(index).kind == EventKind.MESSAGE);
                        found.add(last);
                    });
        }
        return List.copyOf(found);
    }

    private Integer laneOfClient(int client) {
        return laneNumbers.get(new Address("c" + client));
    }

    private Optional<Timeline.Operation> wrongOperation(Finding finding, boolean hasEventFailed) {
        WrongResult wrong = new WrongResult(finding, operations, events.all());
        if (wrong.lastRead().isPresent() || hasEventFailed) {
            return wrong.lastRead();
        }
        return scriptedRequests.isEmpty()
                ? wrong.find(this::eventsWithNumber, simulation.eventCount(), /* isComplete= */ omission.isEmpty())
                : scriptedRequests.blamedIn(finding.facts());
    }

    private List<Integer> eventsWithNumber(long number) {
        Stream<Integer> handled = IntStream.range(0, events.all().size())
                .filter(index -> events.get(index).number == number && events.get(index).lane != null)
                .boxed();
        return Stream.concat(sendersByNumber.get(number).stream(), handled).toList();
    }

    NamedEvents namedEvents(List<Lane> lanes) {
        return new NamedEvents(lanes, events.all(), operations, this::eventsWithNumber);
    }

    MessageLabels labels() {
        return labels;
    }
}
