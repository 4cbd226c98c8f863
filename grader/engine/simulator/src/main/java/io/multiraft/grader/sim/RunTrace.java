// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import io.multiraft.node.TraceEvent;
import io.multiraft.node.port.NodeEffect;

/** Hashes what the nodes of a {@link Simulation} do and, if the run is recorded, describes it in lines of a trace. */
final class RunTrace {
    final TraceHash hash = new TraceHash();
    RunRecorder recorder = line -> {};

    private final Simulation simulation;
    private Describer describer = Describer.SIZES_ONLY;
    private boolean isRecorded;
    private boolean isFull; // whether messages and effects get lines

    RunTrace(Simulation simulation) {
        this.simulation = simulation;
    }

    void start(RunRecorder newRecorder, Describer newDescriber, boolean full) {
        recorder = newRecorder;
        describer = newDescriber;
        isRecorded = true;
        isFull = full;
        recorder.onStart(simulation);
    }

    private boolean describes() {
        return isFull && !recorder.isOmitting();
    }

    boolean isRecorded() {
        return isRecorded;
    }

    void beforeHandler(SimNode node, SimNode.MailboxEntry entry) {
        recorder.beforeHandler(node, entry.event(), entry.message());
        if (describes()) {
            String event = entry.message() == null ? entry.event().summary() : text(entry.message());
            boolean isLate = entry.message() != null && simulation.isIgnored(entry.message());
            simulation.record(node.address(), "handles", isLate ? Text.english("sim.after-deadline", event) : event);
        }
        hash.add(simulation.nowMicros());
        hash.add(node.number);
        if (entry.message() != null) {
            hash.add(entry.message().id());
        } else {
            hash.add(entry.event().label());
        }
    }

    /** Called before observers see the message, so that the trace also contains a message that violates a property. */
    void sent(Message message) {
        message.setSentEvent(simulation.eventCount());
        recorder.onSend(message);
        if (describes()) {
            simulation.record(message.from(), "sends", text(message));
        }
    }

    void receivedByScriptedPeer(Message message) {
        if (isRecorded) {
            recorder.onReceivedByScriptedPeer(message);
            if (!recorder.isOmitting()) {
                simulation.record(message.to(), "receives", text(message));
            }
        }
    }

    void wrote(SimNode node, NodeEffect.Write write) {
        if (describes()) {
            simulation.record(node.address(), "writes", WriteText.of(write, describer));
        }
    }

    void observed(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Applied applied) {
            hash.add(applied.index());
            hash.add(applied.command());
            if (describes()) {
                simulation.record(
                        node.address(),
                        "applies",
                        "index=" + applied.index() + " command="
                                + describer.command(node.address(), applied.command()));
            }
        } else if (effect instanceof NodeEffect.Report report && !report.kind().equals(Observer.UNTRACED_REPORT)) {
            hash.add(report.number());
            if (describes()) {
                simulation.record(node.address(), report.kind(), Long.toString(report.number()));
            }
        }
    }

    /** Records a trace event. Its kind and text may be computed by code of the node, which may throw as well. */
    void emitted(SimNode node, TraceEvent event) {
        if (!describes()) {
            return;
        }
        String kind;
        String text;
        try {
            kind = event.kind();
            text = text(event);
        } catch (Throwable e) {
            throw NodeDriver.failure(node, Text.of("sim.described-trace-event"), null, e);
        }
        simulation.record(node.address(), kind, text);
    }

    /** The text of a trace event. If the event is a Java record, the class name and brackets are removed. */
    private static String text(TraceEvent event) {
        String text = event.toString();
        String prefix = event.getClass().getSimpleName() + "[";
        return text.startsWith(prefix) && text.endsWith("]")
                ? text.substring(prefix.length(), text.length() - 1)
                : text;
    }

    private String text(Message message) {
        return message + " " + describer.message(message);
    }
}
