// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalysis;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.LaterGap;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.ProbedCode;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.load.TodoTexts;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.shrink.Shrinker;
import io.multiraft.grader.sim.BudgetExceeded;
import io.multiraft.grader.sim.EventTimes;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.ThrowableSummary;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.tests.GradingSession;
import io.multiraft.grader.tests.RunMetrics;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.OmittedEvents.Span;
import io.multiraft.grader.timeline.Timeline;
import io.multiraft.grader.timeline.TimelinePage;
import io.multiraft.grader.timeline.TimelineRecorder;
import io.multiraft.node.TodoException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.engine.JupiterTestEngine;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Executes {@link RunRequest}s on the calling thread, and turns what happens into {@link RunOutcome}s. */
final class TestRunner {
    private static final int MAX_CAUSES = 20;

    /** The code under test can make a transcript very long, for example by sending thousands of requests. */
    private static final int MAX_TRANSCRIPT_EVENTS = 200;

    private static final int MAX_SENTENCE_LENGTH = 4_000;

    /** Graded tests need only the Jupiter engine; searching for other engines and listeners would cost time. */
    private static final LauncherConfig ONLY_JUPITER = LauncherConfig.builder()
            .enableTestEngineAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(false)
            .enableLauncherDiscoveryListenerAutoRegistration(false)
            .enableTestExecutionListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .addTestEngines(new JupiterTestEngine())
            .build();

    private final Launcher launcher = LauncherFactory.create(ONLY_JUPITER);
    private final Implementations implementations;
    private volatile GradingSession currentSession;

    /** Creates a runner for the code under test. */
    TestRunner(Implementations implementations) {
        this.implementations = implementations;
    }

    /** A number that changes with every event and every run of the current request. Any thread may call this. */
    long progress() {
        if (currentSession == null) {
            return 0;
        }
        RunMetrics current = currentSession.metrics();
        return (current.runs() << 40) + current.lastSimulationEvents() + current.stepsWithoutSimulation();
    }

    /** The outcome of a request that will not end. Any thread may call this. */
    RunOutcome abandon(Text facts) {
        RunInput endlessRun = facts.has(FindingTrait.ENDLESS) ? inputOf(currentSession) : null;
        return new RunOutcome.FailedOutsideRun(RunTotals.NONE, Property.CRASH, facts, endlessRun);
    }

    /** Executes {@code request} and returns its outcome. */
    RunOutcome execute(RunRequest request) {
        return switch (request) {
            case RunRequest.Runs runs ->
                runTest(request, new GradingSession(implementations, 0).limitToSeeds(runs.seeds()));
            case RunRequest.SingleRun run -> runTest(request, sessionFor(run.input()));
            case RunRequest.AnalyzedRun run -> executeAnalyzed(run);
            case RunRequest.TracedRun run -> executeTraced(run);
            case RunRequest.Shrinking shrinking -> shrink(shrinking);
        };
    }

    private GradingSession sessionFor(RunInput input) {
        return sessionFor(input, implementations);
    }

    private static GradingSession sessionFor(RunInput input, Implementations code) {
        GradingSession session = new GradingSession(code, input.seed());
        if (input instanceof RunInput.Shrunk shrunk) {
            return session.limitToInput(shrunk.seed(), shrunk.path());
        }
        return input instanceof RunInput.WithSchedule scheduled
                ? session.limitToSchedule(scheduled.schedule())
                : session.limitToSeed(input.seed());
    }

    /**
     * Searches for the smallest schedule that causes a violation of the same property as the request's schedule, and
     * returns its outcome. If there is no smaller one, the outcome is no failure.
     */
    private RunOutcome shrink(RunRequest.Shrinking request) {
        AtomicReference<RunOutcome> smallest = new AtomicReference<>(new RunOutcome.NotRun(Text.EMPTY));
        Shrinker.shrink(
                request.schedule(),
                request.failedAtMicros(),
                candidate -> {
                    RunOutcome outcome = runTest(request, sessionFor(new RunInput.WithSchedule(candidate)));
                    boolean sameFailure =
                            outcome instanceof RunOutcome.Failure && outcome.property() == request.property();
                    if (sameFailure) {
                        smallest.set(outcome); // the shrinker goes on from each candidate that fails
                    }
                    return new Shrinker.Result(
                            sameFailure,
                            outcome.lastRun().map(RunOutcome.LastRun::micros).orElse(0L),
                            outcome.totals().events());
                },
                request.limits());
        return smallest.get();
    }

    private RunOutcome executeTraced(RunRequest.TracedRun request) {
        Path file = Path.of(request.traceFile());
        ProbedCode code = request.code().load(implementations);
        CallRecorder calls = request.code().newRecorder(code);
        try (TraceWriter trace = new TraceWriter(Files.newOutputStream(file))) {
            TimelineRecorder recorder = new TimelineRecorder(
                            trace::write,
                            calls,
                            request.code().event(),
                            request.code().given())
                    .withVariablesFrom(request.fieldsFromEvent());
            return calls.during(() -> executeTraced(
                    request, code.implementations(), recorder, timeline -> writeData(request, recorder, timeline)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writeData(RunRequest.TracedRun request, TimelineRecorder recorder, Timeline timeline) {
        Path trace = Path.of(request.traceFile());
        Timeline shown;
        if (request.code().source() == ShownSource.NONE) {
            shown = recorder.withoutCode(timeline);
        } else {
            shown = recorder.withCode(
                    timeline,
                    LabTask.checkedBy(request.test().name())
                            .filter(task -> request.code().showsTask()));
            FileAccess.write(CodeSummary.fileBeside(trace), TimelinePage.embeddable(recorder.summaryOf(shown)));
        }
        TimelinePage.writeData(FailureReporter.timelineFileFor(trace), shown);
    }

    /** Does the same as {@link #execute}, but writes no files. */
    RunOutcome executeWithoutFiles(RunRequest request) {
        return request instanceof RunRequest.TracedRun traced
                ? executeTraced(traced, implementations, new TimelineRecorder(line -> {}), timeline -> {})
                : execute(request);
    }

    private RunOutcome executeTraced(
            RunRequest.TracedRun request,
            Implementations code,
            TimelineRecorder recorder,
            Consumer<Timeline> onTimeline) {
        GradingSession session = sessionFor(request.input(), code);

        session.recordTo(recorder.without(request.omitted()));
        TestResultListener result = OutputCapture.capture(session.metrics()::printed, () -> launch(request, session));
        onTimeline.accept(recorder.finish(result.thrown));
        RunOutcome outcome = outcome(request, session, result);
        return outcome instanceof RunOutcome.FailedInRun failed
                ? diagnosed(failed, recorder, session.metrics())
                : outcome;
    }

    /** Adds what only a recording shows: the first wrong action, and the evidence that the test has left out. */
    private static RunOutcome diagnosed(RunOutcome.FailedInRun failed, TimelineRecorder recorder, RunMetrics metrics) {
        List<Text> story = recorder.storyOf(metrics.sentences())
                .map(TestRunner::limited)
                .orElse(failed.run().transcript());
        List<Span> evidence = Stream.concat(
                        failed.run().evidence().stream(),
                        recorder.evidence().stream().map(Span::of))
                .distinct()
                .toList();
        return failed.with(failed.run().with(story, evidence)).with(recorder.mistake());
    }

    private RunOutcome executeAnalyzed(RunRequest.AnalyzedRun request) {
        RunAnalysis analysis = new RunAnalysis();
        RunOutcome outcome = runTest(request, sessionFor(request.input()).recordTo(analysis));
        if (!(outcome instanceof RunOutcome.FailedInRun failed)) {
            return outcome;
        }
        return failed.with(analysis.firstMistake(failed.finding(), failed.run().endedByEvent()));
    }

    /** Executes a run, and returns what it has thrown. */
    Optional<Throwable> executeRecorded(RunRequest.SingleRun run, RunRecorder recorder) {
        return launch(run, sessionFor(run.input()).recordTo(recorder)).thrown;
    }

    private RunOutcome runTest(RunRequest request, GradingSession session) {
        return outcome(request, session, launch(request, session));
    }

    private TestResultListener launch(RunRequest request, GradingSession session) {
        currentSession = session;
        TestMethod test = request.test();
        LauncherDiscoveryRequest discovery = LauncherDiscoveryRequestBuilder.request()
                // without it, JUnit prints a remark on the @Order of a test class or method into the trace
                .configurationParameter(
                        ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME, ClassOrderer.OrderAnnotation.class.getName())
                .configurationParameter(
                        MethodOrderer.DEFAULT_ORDER_PROPERTY_NAME, MethodOrderer.OrderAnnotation.class.getName())
                .selectors(DiscoverySelectors.selectMethod(
                        Scenarios.loaderOf(test.scenarioClasses()), test.className(), test.name(), test.trialClass()))
                .build();
        TestResultListener result = new TestResultListener();
        session.execute(() -> launcher.execute(discovery, result));
        return result;
    }

    private static final class TestResultListener implements TestExecutionListener {
        private boolean executed;
        private Optional<Throwable> thrown = Optional.empty();

        /** Why JUnit has refused the test. This exception has no stack trace, but is not one of the code under test. */
        private Optional<Throwable> refusal = Optional.empty();

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            executed |= test.isTest();
            if (test.getParentIdObject().isEmpty()) {
                refusal = result.getThrowable();
            } else if (result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
                thrown = result.getThrowable();
            }
        }
    }

    private static RunOutcome outcome(RunRequest request, GradingSession session, TestResultListener result) {
        RunMetrics metrics = session.metrics();
        RunTotals totals = new RunTotals(
                metrics.runs(),
                metrics.events(),
                metrics.virtualMicros(),
                metrics.traceHash(),
                metrics.coverage(),
                metrics.costs().all());
        if (result.refusal.isPresent()) {
            return new RunOutcome.GraderError(totals, Text.verbatim(result.refusal.get()));
        }
        if (result.thrown.isPresent()) {
            Throwable thrown = result.thrown.get();
            return LaterGap.reachedBy(request.test().name(), thrown)
                    .map(gap -> crash(session, totals, thrown, describe(gap, thrown)))
                    .orElseGet(() -> outcome(session, totals, thrown));
        }
        return result.executed
                ? ReadLimit.check(new RunOutcome.Passed(totals), metrics)
                : new RunOutcome.GraderError(
                        totals, Text.of("run.no-such-test", request.test().name()));
    }

    static RunOutcome outcome(GradingSession session, RunTotals totals, Throwable reported) {
        Throwable thrown = unwrap(reported);
        Optional<ImplementationException> implementationError = implementationError(thrown);
        if (implementationError
                .filter(ImplementationException::isMissingFactory)
                .isPresent()) {
            return new RunOutcome.NotStarted(totals, implementationError.get().text(), /* run= */ null);
        } else if (implementationError.isPresent()) {
            return crash(session, totals, thrown, implementationError.get().text());
        } else if (thrown instanceof TodoException todo) {
            Text task = Text.of(
                    "run.to-do",
                    todo.step(),
                    TodoTexts.ofMessage(todo.getMessage()).toString());
            return new RunOutcome.NotStarted(totals, task, lastRun(session, thrown));
        } else if (thrown instanceof Violation violation) {
            List<Property> consequences = violation.alsoViolated().stream().toList();
            return OpenOrders.addTo(new RunOutcome.FailedInRun(
                    totals,
                    violation.property(),
                    consequences,
                    violation.finding().facts(),
                    lastRun(session, thrown)));
        } else if (thrown instanceof BudgetExceeded exceeded) {
            return new RunOutcome.FailedInRun(
                    totals, Property.RPC_BUDGET, List.of(), exceeded.facts(), lastRun(session, thrown));
        } else if (thrown instanceof NodeFailure failure) {
            Text facts = Text.of(
                    "run.node-threw", failure.node(), CodeUnderTest.description(failure.thrown()), activityOf(failure));
            return crash(session, totals, thrown, facts.withRules(Demand.rulesBrokenBy(thrown)));
        }
        List<StackTraceElement> frames = List.of(thrown.getStackTrace());
        if (thrown instanceof VirtualMachineError) {
            return crash(session, totals, thrown, Text.of("run.node-error", thrown, CodeUnderTest.place(frames)));
        } else if (CodeUnderTest.hasThrown(frames)) {
            Text exception = CodeUnderTest.description(ThrowableSummary.of(thrown));
            return crash(
                    session,
                    totals,
                    thrown,
                    Text.of("run.code-threw", exception).withRules(Demand.rulesBrokenBy(thrown)));
        }
        Optional<StackTraceElement> scenario = frames.stream()
                .filter(frame -> frame.getClassName().startsWith(Scenarios.PACKAGE + "."))
                .findFirst();
        if (scenario.isPresent()) {
            String place = scenario.get().getFileName() + ":" + scenario.get().getLineNumber();
            return crash(
                    session,
                    totals,
                    thrown,
                    Text.of(
                            "run.scenario-threw",
                            place,
                            ThrowableSummary.of(thrown).description()));
        }
        return new RunOutcome.GraderError(totals, Text.concat(thrown, CodeUnderTest.place(frames)));
    }

    private static Text describe(LaterGap gap, Throwable thrown) {
        return thrown instanceof NodeFailure failure
                ? Text.sentences(gap.facts(), Text.of("report.crash-activity", failure.node(), activityOf(failure)))
                : gap.facts();
    }

    /** What the node was doing when its code threw an exception. */
    private static Text activityOf(NodeFailure failure) {
        if (isInStatus(failure.thrown().frames())) {
            return Text.of("run.asked-for-status");
        }
        return failure.handledMessage()
                .map(new ProtocolText()::message)
                .filter(content -> !content.isEmpty())
                .map(content -> Text.of("sim.handled-content", failure.activityText(), content))
                .orElse(failure.activityText());
    }

    /** Whether a test has asked the code for its status. Tests do that at any time, also in the middle of other events. */
    private static boolean isInStatus(List<StackTraceElement> frames) {
        List<StackTraceElement> belowTest = frames.stream()
                .takeWhile(frame -> !frame.getClassName().startsWith("io.multiraft.grader."))
                .toList();
        return CodeUnderTest.innermostFrame(belowTest.reversed())
                .filter(entry -> entry.getMethodName().equals("status"))
                .isPresent();
    }

    /** The proxies of an isolated submission wrap the checked exceptions that it throws. */
    private static Throwable unwrap(Throwable reported) {
        boolean isWrapper = reported instanceof NodeFailure
                ? reported.getCause() instanceof TodoException
                : reported instanceof UndeclaredThrowableException && reported.getCause() != null;
        return isWrapper ? reported.getCause() : reported;
    }

    private static RunOutcome crash(GradingSession session, RunTotals totals, Throwable thrown, Text facts) {
        return totals.runs() == 0
                ? new RunOutcome.FailedOutsideRun(totals, Property.CRASH, facts)
                : new RunOutcome.FailedInRun(totals, Property.CRASH, List.of(), facts, lastRun(session, thrown));
    }

    private static RunInput inputOf(GradingSession session) {
        return session.metrics()
                .schedule()
                .<RunInput>map(RunInput.WithSchedule::new)
                .orElseGet(() -> new RunInput.Seed(session.currentSeed()));
    }

    private static RunOutcome.LastRun lastRun(GradingSession session, Throwable thrown) {
        RunMetrics metrics = session.metrics();
        return new RunOutcome.LastRun(
                inputOf(session),
                metrics.lastSimulationMicros(),
                metrics.lastSimulationEvents(),
                TimelineRecorder.wasThrownByEvent(thrown),
                limited(Story.withEvidence(metrics.sentences(), RunAnalysis.subjectsOf(thrown))),
                metrics.shrinkPath().orElse(null),
                /* mistake= */ null,
                thrown instanceof Violation violation ? evidenceOf(violation, metrics.lastEventTimes()) : List.of());
    }

    /** The events that the finding names by their numbers, and those from the call to the result of its commands. */
    private static List<Span> evidenceOf(Violation violation, EventTimes times) {
        Stream<Span> commands = violation.commands().stream()
                .map(command -> new Span(times.before(command.callMicros()), times.after(command.endMicros())));
        return Stream.concat(violation.finding().events().stream().map(Span::of), commands)
                .toList();
    }

    private static List<Text> limited(List<Text> transcript) {
        return shortened(transcript).stream()
                .map(sentence -> sentence.limitedTo(MAX_SENTENCE_LENGTH))
                .toList();
    }

    /** Leaves only the evidence of the middle of a transcript that is too long, and says how many events are omitted. */
    static List<Text> shortened(List<Text> transcript) {
        int excess = transcript.size() - MAX_TRANSCRIPT_EVENTS;
        if (excess <= 1) {
            return transcript;
        }
        int start = MAX_TRANSCRIPT_EVENTS / 2;
        List<Text> evidence = transcript.subList(start, start + excess).stream()
                .filter(Story::isEvidence)
                .toList();
        List<Text> lines = new ArrayList<>(transcript.subList(0, start));
        lines.add(Text.of("run.events-omitted", excess - evidence.size()));
        lines.addAll(evidence);
        lines.addAll(transcript.subList(start + excess, transcript.size()));
        return lines;
    }

    /**
     * Why the code under test could not be loaded; empty if it could. JUnit wraps the exception, because it is thrown
     * before the test begins.
     */
    private static Optional<ImplementationException> implementationError(Throwable thrown) {
        return Stream.iterate(thrown, each -> each != null, Throwable::getCause)
                .limit(MAX_CAUSES) // an exception of the code under test can have an endless chain of causes
                .filter(ImplementationException.class::isInstance)
                .map(ImplementationException.class::cast)
                .findFirst();
    }
}
