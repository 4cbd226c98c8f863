// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.ActionKind;
import io.multiraft.grader.check.CallAnalyzer;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.LastRequests;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.RunAnalysis;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.probe.ProbeTable;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Records a run as a {@link Timeline}. If the run consists of several simulations, the timeline contains only the last
 * one.
 */
public final class TimelineRecorder implements RunRecorder, RunAnalyzer.Recorder {
    /** Limits the memory for the timeline of a simulation, which grows with the length of its trace. */
    private static final long MAX_TRACE_CHARS = 64 << 20;

    /** What a line counts in addition to its texts: about the width of the other columns. */
    private static final int CHARS_PER_LINE = 40;

    private final RunRecorder trace;
    private SimulationRecorder lastSimulation;
    private Simulation simulation;
    private OmittedEvents omitted = OmittedEvents.NONE;

    /** Whether the simulation is among the {@link #omitted} events. */
    private boolean isOmitting;

    /** Whether the handler in progress is left out. The start of a node never is. */
    private boolean omitsHandler;

    private long traceChars;
    private TraceRecord lastLine;
    private int simulationCount;
    private long variablesFromEvent = Long.MAX_VALUE;
    private final DirectCallRecorder directCalls;
    private final CallRecorder calls;
    private final long codeEvent;
    private final GivenCode given;
    private final CodeRecorder codeOfDirectCalls;
    private CodeRecorder codeOfSimulation;

    /** What the finished run has violated; empty if it has passed. */
    private Optional<Finding> finding = Optional.empty();

    private final RunAnalysis analysis = new RunAnalysis();
    private LastRequests lastRequests;
    private Followers followers;
    private DescribedEvents described;
    /** The events that the report names or lists. */
    private final List<Integer> reportedEvents = new ArrayList<>();

    private Optional<Diagnosis> diagnosis = Optional.empty();
    private Optional<CallAnalyzer.Cause> causeAmongCalls = Optional.empty();
    private Optional<Mistake> mistake = Optional.empty();
    private List<PlaceFinder.Found> places = List.of();

    /** Whether the test has last called the code directly, and not in a simulation. */
    private boolean isDirect = true;

    /** What the code prints while its state is read does not belong to the run. */
    private boolean isInspecting;

    /** Creates a recorder. {@code trace} receives the lines of the trace. */
    public TimelineRecorder(RunRecorder trace) {
        this(trace, new CallRecorder(new ProbeTable(), /* stopsLoops= */ false), Long.MAX_VALUE, GivenCode.NONE);
    }

    /**
     * Creates a recorder for code with probes.
     *
     * @param codeEvent the number of the event whose code is wanted; {@link Long#MAX_VALUE} for the marked events
     */
    public TimelineRecorder(RunRecorder trace, CallRecorder calls, long codeEvent, GivenCode given) {
        this.given = given;
        this.calls = calls;
        this.codeEvent = codeEvent;
        this.codeOfDirectCalls = new CodeRecorder(calls, codeEvent, given);
        this.trace = trace;
        this.directCalls = new DirectCallRecorder(
                trace,
                objects -> Variables.read(variablesFromEvent == Long.MAX_VALUE ? List.of() : objects),
                codeOfDirectCalls);
    }

    /** Lets this recorder read the {@link Variables}, beginning with the event that has this number. */
    public TimelineRecorder withVariablesFrom(long event) {
        variablesFromEvent = event;
        return this;
    }

    /** Lets this recorder leave out the middle of a long simulation, except for faults, commands and changes of buckets. */
    public TimelineRecorder without(OmittedEvents events) {
        omitted = events;
        return this;
    }

    @Override
    public boolean isOmitting() {
        return isOmitting;
    }

    @Override
    public void beforeDirectCall(Object target, Supplier<Text> call) {
        isDirect = true;
        discardCode();
        analysis.beforeDirectCall(target, call);
        directCalls.before(target, call);
        calls.start(List.of());
    }

    @Override
    public void afterDirectCall(Supplier<Text> result) {
        calls.stop();
        directCalls.after(result);
    }

    /** Code that has thrown may not have been assigned to an event. */
    private void discardCode() {
        calls.stop();
        calls.take();
    }

    @Override
    public void beforeCode(SimNode node) {
        if (isComplete() && !omitsHandler) {
            calls.start(node.effectsSoFar());
        }
    }

    @Override
    public void afterCode() {
        calls.stop();
    }

    @Override
    public void onScripted(SimNode node, Scripted action) {
        if (omitsHandler) {
            return;
        }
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
        this.simulation = simulation;
        isOmitting = false;
        omitsHandler = false;
        simulationCount++;
        analysis.onStart(simulation);
        lastRequests = StallAccount.observeRequests(simulation);
        followers = new Followers(simulation);
        simulation.addObserver(followers);
        traceChars = 0;
        discardCode();
        codeOfSimulation = new CodeRecorder(calls, codeEvent, given);
        lastSimulation = new SimulationRecorder(simulation, variablesFromEvent, codeOfSimulation);
        described = new DescribedEvents(simulation, lastSimulation.events());
        isDirect = false;
    }

    @Override
    public void analyzeWith(RunAnalyzer newAnalyzer) {
        analysis.analyzeWith(newAnalyzer);
    }

    @Override
    public long analyzeCallWith(CallAnalyzer<?> analyzer) {
        return analysis.analyzeCallWith(analyzer);
    }

    private void inspect(Runnable inspection) {
        isInspecting = true;
        inspection.run();
        isInspecting = false;
    }

    /** Where the events go: nowhere if the simulation has become too long. */
    private RunRecorder recorder() {
        return isComplete() ? lastSimulation : line -> {};
    }

    private RunRecorder recorderUnlessOmitting() {
        return isOmitting ? line -> {} : recorder();
    }

    @Override
    public void record(TraceRecord line) {
        if (isInspecting
                || (calls.isInspecting() && line.kind().equals("prints"))
                || (isOmitting
                        && !isDirect
                        && (line.kind().equals("step") || line.kind().equals("prints")))) {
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
        analysis.beforeHandler(node, event, message);
        boolean isStart = event instanceof NodeEvent.Start;
        if (!isStart && isComplete() && isOmitting != omitted.contains(simulation.eventCount())) {
            toggleOmitting();
        }
        omitsHandler = isOmitting && !isStart;
        if (!omitsHandler) {
            recorder().beforeHandler(node, event, message);
        }
    }

    private void toggleOmitting() {
        isOmitting = !isOmitting;
        if (isOmitting) {
            long first = simulation.eventCount();
            long last = omitted.nextRecorded(first) - 1;

            Text remark =
                    Text.of(lastSimulation.hasOmission() ? "page.also-omitted" : "page.middle-omitted", first, last);
            trace.record(new TraceRecord(
                    simulation.nowMicros(), simulation.eventCount(), "-", "omitted", remark.toString()));
            lastSimulation.beginOmission(remark);
        } else {
            inspect(lastSimulation::endOmission);
        }
    }

    @Override
    public void afterHandler(SimNode node, List<NodeEffect> effects) {
        if (!isComplete()) {
            return;
        } else if (omitsHandler) {
            omitsHandler = false;
            inspect(() -> lastSimulation.afterOmittedHandler(node, effects));
            inspect(() -> analysis.afterHandler(node, effects, Optional.empty()));
            return;
        }
        inspect(() -> lastSimulation.afterHandler(node, effects));
        inspect(() -> analysis.afterHandler(
                node, effects, Optional.of(lastSimulation.events().current())));
        for (Text change : lastSimulation.takeBucketChanges()) {
            trace.record(new TraceRecord(
                    lastLine.timeMicros(), lastLine.event(), node.address().text(), "buckets", change.toString()));
        }
    }

    @Override
    public void onSend(Message message) {
        recorderUnlessOmitting().onSend(message);
    }

    @Override
    public void onEnRoute(Message message, long arrivalMicros) {
        recorderUnlessOmitting().onEnRoute(message, arrivalMicros);
    }

    @Override
    public void onReceivedByScriptedPeer(Message message) {
        recorderUnlessOmitting().onReceivedByScriptedPeer(message);
    }

    @Override
    public void onTestStep(Text sentence) {
        recorderUnlessOmitting().onTestStep(sentence);
    }

    @Override
    public void onSentence(Text sentence) {
        if (isComplete()) {
            described.add(sentence, isOmitting);
        }
    }

    @Override
    public void onSentenceReplaced(Text earlier, Text exact) {
        described.replace(earlier, exact);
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
     * Returns what has been recorded. If it is not {@linkplain #isComplete complete}, these are its last events.
     *
     * @param thrown what the run has thrown; empty if it has passed
     */
    public Timeline finish(Optional<Throwable> thrown) {
        calls.stop();
        if (!isDirect && !isComplete()) {
            Timeline recorded = lastSimulation.finishEarly(simulationCount - 1);
            int count = Math.min(TimelineTail.MAX_EVENTS, recorded.events().size());
            return count == 0 ? recorded : TimelineTail.of(recorded, count);
        }
        finding = thrown.map(RunAnalysis::findingOf);
        if (isDirect) {
            Timeline ofCalls = directCalls.finish();
            causeAmongCalls = finding.flatMap(analysis::explainCalls);
            mistake = causeAmongCalls.flatMap(CallAnalyzer.Cause::mistake);
            return ofCalls;
        }
        Timeline timeline = lastSimulation.finish(thrown, simulationCount - 1);
        diagnosis = finding.flatMap(analysis::explain);
        mistake = diagnosis.flatMap(found -> analysis.mistakeIn(found, finding.get(), wasThrownByEvent(thrown.get())));
        thrown.ifPresent(failure -> {
            described.finish();
            reportedEvents.addAll(described.findEvidence(RunAnalysis.subjectsOf(failure), mistake, causesIn(timeline)));
            NamedEvents named = lastSimulation.namedEvents(timeline.lanes());
            reportedEvents.addAll(named.in(finding.get()));
            reportedEvents.addAll(named.in(finding.get().cause(mistake)));
        });
        return timeline;
    }

    /** The event that has done what is wrong, and the one that has proposed its entry; none if it is not known. */
    private List<Integer> causesIn(Timeline timeline) {
        RecordedRun run = codeOfSimulation.join(timeline);
        return diagnosis
                .flatMap(found -> found.wrongAction()
                        .flatMap(wrong -> wrong.event().position())
                        .or(found::origin))
                .stream()
                .flatMap(index -> Stream.concat(
                        Stream.of(index),
                        run.causeOf(index).filter(_ -> run.event(index).hasMark(MarkKind.APPLY)).stream()))
                .toList();
    }

    /** The {@code lines} that the test has left of the finished run, with all its evidence; empty if it has told none. */
    public Optional<List<Text>> storyOf(List<Text> lines) {
        return isDirect || finding.isEmpty() ? Optional.empty() : described.story(lines);
    }

    /** The numbers of the events of that evidence, and of the first wrong action. Some may have been omitted. */
    public List<Long> evidence() {
        return Stream.concat(
                        mistake.map(Mistake::event).stream(), isDirect ? Stream.empty() : described.numbersOfEvidence())
                .toList();
    }

    /** The first wrong action of the finished run. */
    public Optional<Mistake> mistake() {
        return mistake;
    }

    /**
     * Adds the code to the events of the finished {@code timeline}, or else the reason why that is not possible.
     *
     * @param checked the task that the test checks. The page also shows its code, unless the run shows what went wrong first
     */
    public Timeline withCode(Timeline timeline, Optional<LabTask> checked) {
        CodeRecorder code = isDirect ? codeOfDirectCalls : codeOfSimulation;
        RecordedRun run = code.join(timeline);
        Explanation general = causeAmongCalls
                .map(call -> Explanation.ofCalls(run, call))
                .orElseGet(() -> Explanation.of(run, finding.filter(any -> !isDirect), diagnosis, mistake)
                        .withWaits(waitsIn(run)));
        Explanation focused = finding.filter(found -> mistake.isEmpty())
                .flatMap(found -> checked.map(task -> general.followedBy(task, run, found)))
                .orElse(general);
        places = finding.map(found -> new PlaceFinder(run, general, found.cause(mistake)).find(diagnosis))
                .orElse(List.of());
        return code.finish(run, focused.alsoMarking(reportedEvents).at(places));
    }

    /** The finished {@code timeline} for a page that shows no code. */
    public Timeline withoutCode(Timeline timeline) {
        return Explanation.plain(timeline).alsoMarking(reportedEvents).timeline();
    }

    /** A first mistake or a wrong reply explains a stall better than its consequences do. */
    private List<Text> waitsIn(RecordedRun run) {
        boolean isAboutReply = finding.flatMap(Finding::action).equals(Optional.of(ActionKind.REPLY));
        if (isDirect || finding.isEmpty() || mistake.isPresent() || isAboutReply) {
            return List.of();
        }
        return new StallAccount(run, simulation, lastRequests, followers, lastSimulation.labels())
                .lines(
                        finding.get(),
                        diagnosis
                                .flatMap(Diagnosis::missingAction)
                                .map(Diagnosis.MissingAction::awaited)
                                .orElse(List.of()));
    }

    /** The code of the events that were asked for, in the result of {@link #withCode}. */
    public CodeSummary summaryOf(Timeline timeline) {
        return MarkedCode.summaryOf(
                timeline,
                codeEvent,
                places.stream().map(PlaceFinder.Found::place).toList());
    }
}
