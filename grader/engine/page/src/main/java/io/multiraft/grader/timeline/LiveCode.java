// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Records the code and the fields of some consecutive events of a run by hand. */
public final class LiveCode implements RunRecorder {
    /** Reading the fields is slow, so the page asks again for earlier events. */
    private static final int EVENTS = 200;

    /** The {@link Timeline} of the events for the page, and the summary of the last one for a terminal. */
    public record Result(JsonNode timeline, CodeSummary summary) {
        /** The result if there is no recording. */
        public static Result missing(Text reason) {
            return of(Timeline.EMPTY.with(Listing.missing(reason)), 0);
        }

        private static Result of(Timeline timeline, long event) {
            return new Result(
                    Json.parse(TimelinePage.embeddable(timeline), JsonNode.class),
                    MarkedCode.summaryOf(timeline, event, List.of()));
        }
    }

    private final Simulation simulation;
    private final CallRecorder calls;
    private final long lastEvent;
    private final CodeRecorder code;
    private final EventList events;
    private final List<SimNode> lanes = new ArrayList<>();
    private final VariableChanges variables = new VariableChanges();
    private final OutputNotes outputs = new OutputNotes(new StorageDescription());
    private SimNode nodeInProgress;

    /** Records the events up to and including the one with the number {@code lastEvent}. */
    public LiveCode(Simulation simulation, CallRecorder calls, long lastEvent, GivenCode given) {
        this.simulation = simulation;
        this.calls = calls;
        this.lastEvent = lastEvent;
        this.code = new CodeRecorder(calls, lastEvent, given);
        this.events = new EventList(simulation);
    }

    private boolean isWanted() {
        return simulation.eventCount() > lastEvent - EVENTS && simulation.eventCount() <= lastEvent;
    }

    @Override
    public void record(TraceRecord line) {}

    @Override
    public void beforeHandler(SimNode node, NodeEvent event, Message message) {
        outputs.beforeHandler(node, event, message);
        if (!isWanted()) {
            return;
        }
        boolean isStart = event instanceof NodeEvent.Start;
        if (!lanes.contains(node)) {
            lanes.add(node);
            if (!isStart) { // this entry has the fields as the earlier events have left them
                variables.record(
                        events.add(lanes.indexOf(node), EventKind.EARLIER, null),
                        Variables.of(node.objectsUnderTest()));
            }
        }
        events.add(lanes.indexOf(node), isStart ? EventKind.START : EventKind.HANDLER, nameOf(event, message));
        nodeInProgress = node;
    }

    private static String nameOf(NodeEvent event, Message message) {
        if (message != null) {
            String kind = message.isReply() ? Text.format("page.ui.reply", message.methodName()) : message.methodName();
            return Text.format("page.ui.message-from", kind, message.from());
        } else if (event instanceof NodeEvent.TimerFired timer) {
            return Text.format("page.ui.timer", timer.name());
        }
        return event instanceof NodeEvent.Start ? Text.format("page.starts") : Text.format("code.command");
    }

    @Override
    public void beforeCode(SimNode node) {
        if (isWanted()) {
            calls.start(node.effectsSoFar());
        }
    }

    @Override
    public void afterCode() {
        calls.stop();
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> effects) {
        finishEvent();
    }

    private void finishEvent() {
        if (nodeInProgress == null) {
            return;
        }
        SimNode node = nodeInProgress;
        Event event = events.get(events.current());
        Variables fields = Variables.read(node.objectsUnderTest());
        code.record(event, code.take(), variables.latest(event.lane), fields, output -> outputs.of(node, output));
        variables.record(event, fields.rows());
        nodeInProgress = null;
    }

    /** What has been recorded, including an event that has thrown. */
    public Result finish() {
        finishEvent();
        events.add(null, EventKind.END, null);
        List<Timeline.Lane> names = lanes.stream()
                .map(node -> new Timeline.Lane(node.toString(), "", ""))
                .toList();
        Timeline timeline = Timeline.ofEvents(names, events.all());
        return Result.of(code.finish(code.join(timeline), Explanation.plain(timeline)), lastEvent);
    }
}
