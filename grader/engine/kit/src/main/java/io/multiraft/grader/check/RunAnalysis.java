// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.sim.BudgetExceeded;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Connects a run to the lab's {@link RunAnalyzer} or {@link CallAnalyzer}, and records nothing else. */
public final class RunAnalysis implements RunRecorder, RunAnalyzer.Recorder {

    private final Map<SimNode, Long> lastEventOfNode = new HashMap<>();
    private Optional<RunAnalyzer> analyzer = Optional.empty();
    private Optional<CallAnalyzer<?>> callAnalyzer = Optional.empty();
    private long callCount;
    private Simulation simulation;
    private NodeEvent input;
    private Message message;

    @Override
    public void record(TraceRecord line) {}

    @Override
    public boolean isOmitting() {
        return true;
    }

    @Override
    public void onStart(Simulation next) {
        simulation = next;
        analyzer = Optional.empty();
        lastEventOfNode.clear();
    }

    @Override
    public void analyzeWith(RunAnalyzer next) {
        analyzer = Optional.of(next);
    }

    @Override
    public void beforeDirectCall(Object target, Supplier<Text> call) {
        callCount++;
        callAnalyzer = Optional.empty();
    }

    @Override
    public long analyzeCallWith(CallAnalyzer<?> next) {
        callAnalyzer = Optional.of(next);
        return callCount;
    }

    @Override
    public void beforeHandler(SimNode node, NodeEvent event, Message received) {
        callAnalyzer = Optional.empty();
        input = event;
        message = received;
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> effects) {
        afterHandler(node, effects, Optional.empty());
    }

    /** The same for an event that has a {@code position} in a recording. */
    public void afterHandler(SimNode node, List<NodeEffect> effects, Optional<Integer> position) {
        long number = simulation.eventCount();
        lastEventOfNode.put(node, number);
        analyzer.ifPresent(each ->
                each.onEvent(new HandledEvent(position, number, node, input, Optional.ofNullable(message), effects)));
    }

    /** What the end of a run with {@code thrown} means to an analyzer. */
    public static Finding findingOf(Throwable thrown) {
        if (thrown instanceof BudgetExceeded exceeded) {
            return new Finding(Property.RPC_BUDGET, exceeded.facts());
        }
        return thrown instanceof Violation violation ? violation.finding() : new Finding(Property.CRASH, Text.EMPTY);
    }

    /** Facts that name the {@linkplain Finding#subjects subjects} of a failure, also those of an exception in a node. */
    public static Text subjectsOf(Throwable thrown) {
        return thrown instanceof NodeFailure crash
                ? Text.of("sim.node-threw", crash.node(), Text.EMPTY, crash.activityText())
                : findingOf(thrown).facts();
    }

    public Optional<Diagnosis> explain(Finding finding) {
        return analyzer.flatMap(each -> each.explain(finding));
    }

    /** Empty unless the run has ended with a direct call that has returned. */
    public Optional<CallAnalyzer.Cause> explainCalls(Finding finding) {
        return callAnalyzer.flatMap(each -> each.explain(finding));
    }

    /** For a report without a page, which needs no other part of the explanation. */
    public Optional<Mistake> firstMistake(Finding finding, boolean endedByEvent) {
        return explain(finding)
                .flatMap(diagnosis -> mistakeIn(diagnosis, finding, endedByEvent))
                .or(() -> explainCalls(finding).flatMap(CallAnalyzer.Cause::mistake));
    }

    /** Empty if an oracle has objected to the wrong action at once, because its finding then says it all. */
    public Optional<Mistake> mistakeIn(Diagnosis diagnosis, Finding finding, boolean endedByEvent) {
        return diagnosis
                .wrongAction()
                .filter(wrong -> !endedByEvent || !isLast(wrong.event(), finding))
                .map(wrong -> new Mistake(wrong.event().number(), wrong.facts().withStrings(UntrustedText::printable)));
    }

    /**
     * Whether {@code event} is the last one of the run, or of the server that {@code finding} names first. Oracles see
     * the effects of an event only after the disk has synced, so other events may follow it.
     */
    private boolean isLast(HandledEvent event, Finding finding) {
        return event.number() == simulation.eventCount()
                || (event.number() == lastEventOfNode.get(event.node())
                        && finding.valuesOf(Argument.Type.SERVER)
                                .limit(1)
                                .anyMatch(event.node().address().text()::equals));
    }
}
