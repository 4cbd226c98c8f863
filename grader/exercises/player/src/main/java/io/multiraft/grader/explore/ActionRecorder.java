// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.LiveState;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Follows a run, and collects what the nodes do in each action. */
final class ActionRecorder implements RunRecorder {
    private static final int MAX_EFFECTS = 100;

    private static final int MAX_APPLIED = 4;
    private static final int MAX_STEP_LENGTH = 200;

    /** A request that is repeated more often without a change of any data is only waiting for something. */
    private static final int MAX_REPETITIONS = 2;

    private final RunNames names = new RunNames();
    private final MessageLabels labels = new MessageLabels(names);
    private final LiveState state = new LiveState(names);
    private final Simulation simulation;
    private final Narrator narrator;
    private final RunRecorder code;
    private final Map<SimNode, Function<Object, String>> resultListeners = new HashMap<>();

    /** In lab 1, the command of each entry, by keys such as {@code 3@2}. */
    private final Map<String, String> entries = new HashMap<>();

    private final Map<SimNode, NavigableMap<Long, ByteString>> applied = new HashMap<>();
    private final SystemKind system;
    private final Deque<Position.Effect> effects = new ArrayDeque<>();
    private final Multiset<String> repetitions = HashMultiset.create();

    /** The requests whose arrival is listed in this action. Their replies are listed, too. */
    private final Set<Message> listedRequests = new HashSet<>();

    /** The arrivals that were left out as repetitions. One is listed after all if its reply is of a new kind. */
    private final Map<Message, Position.Effect> repeatedArrivals = new HashMap<>();

    private boolean hasRepeatedReplies;
    private final Set<Address> scriptedPeers = new LinkedHashSet<>();
    private final List<Message> sentInEvent = new ArrayList<>();
    private Consumer<Position.Effect> listener = effect -> {};
    private NodeEvent cause;
    private Message causingMessage;
    private Narrator.Handled lastEvent;
    private int eventsInAction;
    private int omittedEffects;
    private long changeCount;

    /** What the code prints while its state is read does not belong to the run. */
    private boolean isInspecting;

    /** {@code code} learns when handlers begin and end. */
    ActionRecorder(Simulation simulation, SystemKind system, RunRecorder code) {
        this.code = code;
        this.simulation = simulation;
        this.system = system;
        this.narrator = new Narrator(system, state, labels);
        simulation.recordEventsTo(this);
    }

    /** Passes each effect to {@code newListener}, also those that an action has too many of. */
    void onEffect(Consumer<Position.Effect> newListener) {
        listener = newListener;
    }

    @Override
    public void record(TraceRecord line) {
        if (line.kind().equals("prints") && !isInspecting) {
            note(line.node(), new Description(MarkKind.PRINTS, Text.format("page.ui.prints", line.detail())), null);
        } else if (line.kind().equals("crashes")) {
            note(line.node(), new Description(MarkKind.CRASH, Text.format("page.crashes")), null);
        }
    }

    @Override
    public void onTestStep(Text sentence) {
        note(sentence.limitedTo(MAX_STEP_LENGTH));
    }

    @Override
    public void onScripted(SimNode node, Scripted action) {
        if (action instanceof Scripted.RaftLayer raft) {
            state.stateOf(node).follow(raft);
        } else if (action instanceof Scripted.Request request) {
            names.observe(new Address(request.client()), request.content());
        }
    }

    @Override
    public void beforeHandler(SimNode node, NodeEvent event, Message message) {
        cause = event;
        causingMessage = message;
        eventsInAction++;
        sentInEvent.clear();
        lastEvent = null;
        code.beforeHandler(node, event, message);
    }

    @Override
    public void beforeCode(SimNode node) {
        code.beforeCode(node);
    }

    @Override
    public void afterCode() {
        code.afterCode();
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> nodeEffects) {
        code.afterHandler(node, nodeEffects);
        isInspecting = true;
        LiveState.Changes changes = state.update(node, cause, nodeEffects, simulation.nowMicros());
        List<Description> descriptions = new ArrayList<>();
        if (cause instanceof NodeEvent.Start && node.incarnation() > 1) {
            descriptions.add(new Description(MarkKind.RESTART, Text.format("page.restarts")));
            if (system == SystemKind.RAFT) {
                state.stateOf(node).checkVote().ifPresent(descriptions::add);
            }
        }
        isInspecting = false;
        if (!changes.protocol().isEmpty()
                || changes.buckets().stream().anyMatch(each -> each.kind() != MarkKind.DELETION)) {
            changeCount++;
        }
        lastEvent = new Narrator.Handled(node, causingMessage, nodeEffects, changes);
        descriptions.addAll(narrator.mainEffects(lastEvent));
        if (!changes.data().isEmpty() || !changes.buckets().isEmpty()) {
            repetitions.clear();
        }
        descriptions.forEach(change -> note(node.toString(), change, causingMessage));
        for (NodeEffect effect : nodeEffects) {
            if (effect instanceof NodeEffect.Traced traced && traced.event() instanceof ClientEvent event) {
                observe(node, event);
            } else if (effect instanceof NodeEffect.Applied entry && system == SystemKind.RAFT) {
                applied.computeIfAbsent(node, any -> new TreeMap<>()).put(entry.index(), entry.command());
            }
        }
    }

    private void observe(SimNode client, ClientEvent event) {
        names.observe(client.address(), event);
        if (event instanceof ClientEvent.Returned returned) {
            changeCount++;
            Function<Object, String> onResult = resultListeners.remove(client);
            String words = onResult == null ? names.describe(returned) : onResult.apply(returned.result());
            note(client.toString(), new Description(MarkKind.RESULT, words), causingMessage);
        }
    }

    @Override
    public void onSend(Message message) {
        labels.observe(message);
        sentInEvent.add(message);
        for (Address end : List.of(message.from(), message.to())) {
            if (simulation.isScripted(end)) {
                scriptedPeers.add(end);
            }
        }
        narrator.departure(message).ifPresent(change -> noteDeparture(message, change));
        if (system == SystemKind.RAFT && message.methodName().equals("AppendEntries") && !message.isReply()) {
            AppendEntriesRequest request = message.parse(AppendEntriesRequest.parser());
            long index = request.getPrevLogIndex();
            for (LogEntry entry : request.getEntriesList()) {
                noteEntry(++index, entry.getTerm(), entry.getCommand());
            }
        }
    }

    void noteEntry(long index, long term, ByteString command) {
        entries.computeIfAbsent(index + "@" + term, any -> names.entry(command, /* isOfGroup= */ false));
    }

    /** Passes the next result of {@code client} to {@code onResult}, which returns its description. */
    void awaitResult(SimNode client, Function<Object, String> onResult) {
        resultListeners.put(client, onResult);
    }

    boolean awaitsResult(SimNode client) {
        return resultListeners.containsKey(client);
    }

    /** Adds a remark that belongs to no node. */
    void note(Text remark) {
        note("", new Description(MarkKind.REMARK, remark.shown()), null);
    }

    private void note(String node, Description change, Message handled) {
        Position.Effect effect = effectOf(node, change, handled);
        if (!isRepeated(node, change)) {
            if (handled != null) {
                listedRequests.add(handled);
            }
            add(effect);
        } else if (handled != null) {
            repeatedArrivals.put(handled, effect);
        }
    }

    /** A request and its reply are listed together, or not at all. */
    private void noteDeparture(Message message, Description change) {
        String node = message.from().text();
        boolean answersListedRequest = message.isReply() && listedRequests.remove(message.request());
        if (isRepeated(node, change) && !answersListedRequest) {
            hasRepeatedReplies = true;
            return;
        }
        if (message.isReply()) {
            Optional.ofNullable(repeatedArrivals.remove(message.request())).ifPresent(this::add);
        }
        add(effectOf(node, change, null));
    }

    /** Counts {@code change}, and returns whether it is a message that has been listed often enough. */
    private boolean isRepeated(String node, Description change) {
        boolean isMessage = change.kind() == MarkKind.MESSAGE || change.kind() == MarkKind.REFUSAL;
        return isMessage && repetitions.add(node + change.text(), 1) >= MAX_REPETITIONS;
    }

    private Position.Effect effectOf(String node, Description change, Message handled) {
        Position.Arrival arrival = handled == null
                ? null
                : new Position.Arrival(handled.from().text(), handled.methodName(), handled.sentEvent());
        return new Position.Effect(
                node, change.kind(), UntrustedText.printable(change.text()), simulation.eventCount(), arrival);
    }

    private void add(Position.Effect effect) {
        effects.add(effect);
        listener.accept(effect);
        if (effects.size() > MAX_EFFECTS) {
            effects.remove();
            omittedEffects++;
        }
    }

    /** What was noted since the last call. If there was only one event, this includes its minor effects. */
    List<Position.Effect> takeEffects() {
        if (eventsInAction == 1 && lastEvent != null) {
            addMinorEffects(lastEvent);
        }
        if (omittedEffects > 0) {
            effects.addFirst(Position.Effect.remark(Text.of("explore.more-effects", omittedEffects)));
        }
        if (hasRepeatedReplies || !repeatedArrivals.isEmpty()) {
            effects.add(Position.Effect.remark(Text.of("explore.repetitions-left-out")));
        }
        List<Position.Effect> taken = List.copyOf(effects);
        listedRequests.clear();
        repeatedArrivals.clear();
        hasRepeatedReplies = false;
        effects.clear();
        repetitions.clear();
        eventsInAction = 0;
        omittedEffects = 0;
        return taken;
    }

    private void addMinorEffects(Narrator.Handled event) {
        String node = event.node().toString();
        List<Position.Effect> mainEffects = List.copyOf(effects);
        effects.clear();
        if (event.message() != null) {
            Description arrival = narrator.arrival(event.message());
            if (!showsArrival(mainEffects, arrival.kind())) {
                note(node, arrival, event.message());
            }
        }
        effects.addAll(mainEffects);
        if (mainEffects.isEmpty()) {
            narrator.applications(event, /* isCommandNamed= */ false).forEach(change -> note(node, change, null));
            narrator.requests(sentInEvent).forEach(change -> note(node, change, null));
        }
        List<Address> cutOff = sentInEvent.stream()
                .filter(sent -> simulation.isCut(sent.from(), sent.to()))
                .map(Message::to)
                .distinct()
                .toList();
        if (!cutOff.isEmpty()) {
            note(Text.of("explore.lost-at-cut", Text.list(cutOff)));
        }
    }

    /** The result of a client stands for the reply that has brought it. */
    private static boolean showsArrival(List<Position.Effect> noted, MarkKind kindOfArrival) {
        return noted.stream()
                .anyMatch(effect -> effect.kind() == MarkKind.RESULT
                        || (effect.arrival() != null && effect.kind() == kindOfArrival));
    }

    /**
     * Rises whenever Raft or the status of a bucket changes on a server, or a client gets a result. The action {@code
     * run} stops then, so saved runs depend on what counts.
     */
    long changeCount() {
        return changeCount;
    }

    LiveState state() {
        return state;
    }

    Set<Address> scriptedPeers() {
        return scriptedPeers;
    }

    RunNames names() {
        return names;
    }

    Map<String, String> entries() {
        return Map.copyOf(entries);
    }

    /** The last commands that a server of lab 1 has applied. A faulty one may have others in its log by now. */
    List<String> appliedBy(SimNode server) {
        return Lists.reverse(applied.getOrDefault(server, new TreeMap<>()).descendingMap().values().stream()
                .limit(MAX_APPLIED)
                .map(state.stateOf(server)::nameOf)
                .toList());
    }

    Label labelOf(Message message) {
        return labels.of(message);
    }
}
