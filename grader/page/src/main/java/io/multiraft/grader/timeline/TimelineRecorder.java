// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Records a run as a {@link Timeline}. If the run consists of several simulations, the timeline contains only the last
 * one.
 */
public final class TimelineRecorder implements RunRecorder {
    /** Limits the memory for the timeline of a simulation, which grows with the length of its trace. */
    private static final long MAX_TRACE_CHARS = 64 << 20;

    /** What a line counts in addition to its texts: about the width of the other columns. */
    private static final int CHARS_PER_LINE = 40;

    private final RunRecorder trace;
    private SimulationRecorder lastSimulation;
    private long traceChars;
    private TraceRecord lastLine;
    private int simulationCount;
    private long variablesFromEvent = Long.MAX_VALUE;
    private final DirectCallRecorder directCalls;

    /** Whether the test has last called the code directly, and not in a simulation. */
    private boolean isDirect = true;

    /** What the code prints while its state is read does not belong to the run. */
    private boolean isInspecting;

    /** Creates a recorder. {@code trace} receives the lines of the trace. */
    public TimelineRecorder(RunRecorder trace) {
        this.trace = trace;
        this.directCalls = new DirectCallRecorder(
                trace, objects -> variablesFromEvent == Long.MAX_VALUE ? Map.of() : Variables.of(objects));
    }

    /** Lets this recorder read the {@link Variables}, beginning with the event that has this number. */
    public TimelineRecorder withVariablesFrom(long event) {
        variablesFromEvent = event;
        return this;
    }

    @Override
    public void beforeDirectCall(Object target, Supplier<Text> call) {
        isDirect = true;
        directCalls.before(target, call);
    }

    @Override
    public void afterDirectCall(Supplier<Text> result) {
        directCalls.after(result);
    }

    @Override
    public void onScripted(SimNode node, Scripted action) {
        if (action instanceof Scripted.Result result) {
            trace.record(new TraceRecord(
                    lastLine.timeMicros(),
                    lastLine.event(),
                    node.address().text(),
                    "completes",
                    result.command() + ": " + result.outcome()));
        }
        recorder().onScripted(node, action);
    }

    @Override
    public void onStart(Simulation simulation) {
        simulationCount++;
        traceChars = 0;
        lastSimulation = new SimulationRecorder(simulation, variablesFromEvent);
        isDirect = false;
    }

    /** Where the events go: nowhere if the simulation has become too long. */
    private RunRecorder recorder() {
        return isComplete() ? lastSimulation : line -> {};
    }

    @Override
    public void record(TraceRecord line) {
        if (isInspecting) {
            return;
        } else if (isDirect && line.kind().equals("prints")) {
            directCalls.printed(line.detail());
            return;
        }
        trace.record(line);
        traceChars += CHARS_PER_LINE + line.kind().length() + line.detail().length();
        recorder().record(line);
        lastLine = line;
    }

    @Override
    public void beforeHandler(SimNode node, NodeEvent event, Message message) {
        isDirect = false;
        recorder().beforeHandler(node, event, message);
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> effects) {
        if (!isComplete()) {
            return;
        }
        isInspecting = true;
        lastSimulation.afterHandler(node, effects);
        isInspecting = false;
        for (Text change : lastSimulation.takeBucketChanges()) {
            trace.record(new TraceRecord(
                    lastLine.timeMicros(), lastLine.event(), node.address().text(), "buckets", change.toString()));
        }
    }

    @Override
    public void onSend(Message message) {
        recorder().onSend(message);
    }

    @Override
    public void onEnRoute(Message message, long arrivalMicros) {
        recorder().onEnRoute(message, arrivalMicros);
    }

    @Override
    public void onReceivedByScriptedPeer(Message message) {
        recorder().onReceivedByScriptedPeer(message);
    }

    @Override
    public void onTestStep(Text sentence) {
        recorder().onTestStep(sentence);
    }

    /**
     * Whether {@code thrown} was thrown while a simulation handled an event, and not by a later check of the test. The
     * simulation's loop has then called another of its methods.
     */
    public static boolean wasThrownByEvent(Throwable thrown) {
        List<String> methods = Stream.of(thrown.getStackTrace())
                .filter(frame -> frame.getClassName().equals(Simulation.class.getName()))
                .map(StackTraceElement::getMethodName)
                .toList();
        return thrown instanceof NodeFailure || methods.indexOf("runUntil") > 0;
    }

    /** Whether the whole simulation has been recorded. If it is too long, only its trace continues. */
    public boolean isComplete() {
        return traceChars <= MAX_TRACE_CHARS;
    }

    /**
     * Returns what has been recorded. The recording must be {@linkplain #isComplete complete}.
     *
     * @param thrown what the run has thrown; empty if it has passed
     */
    public Timeline finish(Optional<Throwable> thrown) {
        return isDirect ? directCalls.finish() : lastSimulation.finish(thrown, simulationCount - 1);
    }
}
