// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.report.FailureText;
import io.multiraft.grader.report.GradeReport.Failure;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Evidence;
import io.multiraft.grader.timeline.OmittedEvents;
import io.multiraft.grader.timeline.TimelinePage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes a failed run so that a student can understand it: the smallest fault schedule found that causes the same
 * failure, its trace, the faulty layer and the command that replays the run.
 */
final class FailureReporter {
    /** After traces of this total size, no more are written, so that code under test cannot fill the disk. */
    private static final long MAX_TRACE_BYTES = 200L << 20;

    /** Reading fields takes longer than simulating, so a grading reads them all only in the last events of a run. */
    private static final long EVENTS_WITH_FIELDS = 600;

    private final AtomicLong traceBytes = new AtomicLong();
    private final Path home;
    private final Purpose purpose;
    private final FailurePages pages;
    private final ImplementationChoice requested;
    private final Map<TestCase, ImplementationChoice> changedCode;
    private final FaultyLayerFinder faultyLayerFinder;
    private final Workers workers;

    /**
     * Creates a reporter for one grading. It writes schedules and traces to the request's folder for pages.
     *
     * @param changedCode lets the commands that repeat these tests choose other implementations than the request has
     * @param faultyLayerFinder the search for the layer that causes a failure
     * @param workers the workers that run the code under test again
     */
    FailureReporter(
            GradingRequest request,
            Map<TestCase, ImplementationChoice> changedCode,
            FaultyLayerFinder faultyLayerFinder,
            Workers workers) {
        this.home = request.home();
        this.pages = request.pages();
        this.purpose = request.purpose();
        this.requested = request.code();
        this.changedCode = changedCode;
        this.faultyLayerFinder = faultyLayerFinder;
        this.workers = workers;
    }

    /** Describes the failure as it occurred, without running anything again. */
    Failure describeBriefly(PlannedTest planned, RunOutcome failed) {
        Optional<String> replay = failed.lastRun()
                .map(run -> replayCommand(planned.test(), run.input().seed(), null));
        return describeWithoutFiles(planned, failed, null, replay.orElse(null));
    }

    /** Adds the first wrong action to a failure. This takes one more run, but writes no files. */
    RunOutcome findMistake(PlannedTest planned, RunOutcome outcome) {
        if (!(outcome instanceof RunOutcome.FailedInRun failed) || failed.property() == Property.CRASH) {
            return outcome;
        }
        RunInput input = shortestInput(planned.test(), failed.run());
        return RecordedRuns.withMistakeOf(
                workers.execute(new RunRequest.AnalyzedRun(planned.test().method(), planned.classes(), input)), failed);
    }

    /**
     * Describes the failure after finding the faulty layer. If a single run shows the failure, also shrinks its
     * schedule and writes its trace and page. This takes up to a few seconds.
     */
    Failure analyse(PlannedTest planned, RunOutcome failed) {
        if (failed instanceof RunOutcome.FailedInRun failure) {
            return analyse(planned, failure, ReportBudget.PRIMARY);
        }
        // no single run shows the failure: the process ended, for example, or two equal runs differed
        String layer = faultyLayerFinder.find(planned, failed, failed.lastRun().map(RunOutcome.LastRun::input));
        if (failed instanceof RunOutcome.FailedOutsideRun outside && outside.endlessRun() != null) {
            return describe(planned.test(), failed, layer, showEndlessRun(planned, outside));
        }
        return describeWithoutFiles(planned, failed, layer, null);
    }

    /** Writes the page of a run up to its endless loop, if probes can stop that loop. */
    private Failure.Run showEndlessRun(PlannedTest planned, RunOutcome.FailedOutsideRun failed) {
        TestCase test = planned.test();
        ShownSource source = ShownSource.of(requested);
        if (traceBytes.get() >= MAX_TRACE_BYTES
                || source.packagesIn(planned.classes()).isEmpty()) {
            return Failure.Run.NONE;
        }
        String name = test.name() + "-" + failed.endlessRun().seed();
        Path folder = pages.folder().toAbsolutePath();
        folder.toFile().mkdirs();
        Path trace = folder.resolve(name + ".trace.txt");
        Path page = folder.resolve(name + ".html");
        CodeRequest code =
                CodeRequest.of(source, CodeRequest.MARKED_EVENTS, purpose).as(CodeRequest.Attempt.AFTER_ENDLESS_LOOP);
        RunOutcome outcome = workers.execute(new RunRequest.TracedRun(
                test.method(), planned.classes(), failed.endlessRun(), trace.toString(), 0, code));
        traceBytes.addAndGet(trace.toFile().length());
        if (!(outcome instanceof RunOutcome.FailedInRun stopped)
                || !timelineFileFor(trace).toFile().isFile()) {
            return Failure.Run.NONE;
        }
        RunOutcome.LastRun run = stopped.run();
        TimelinePage.writeFromData(page, heading(test, failed, purpose, storyOf(run), null), timelineFileFor(trace));
        CodeOfPage.write(page, planned);
        return new Failure.Run(
                run.micros(), run.events(), run.endedByEvent(), List.of(), null, null, relativePath(page), null);
    }

    /** Analyses a failure that a single run shows. Several threads may do this at a time. */
    Failure analyse(PlannedTest planned, RunOutcome.FailedInRun failed, ReportBudget budget) {
        TestCase test = planned.test();
        long seed = failed.run().input().seed();
        String name = test.name() + "-" + seed;
        Path folder = pages.folder();
        folder.toFile().mkdirs();
        Path file = folder.resolve(name + ".schedule.json");
        Path originalFile = folder.resolve(name + ".original.json");
        RunOutcome.FailedInRun shrunk = failed.run()
                .schedule()
                .map(schedule -> shrink(planned, failed, schedule, originalFile, file, budget))
                .orElse(failed);
        RunInput input = shrunk.run().input();
        Path scheduleFile = input instanceof RunInput.WithSchedule ? file : null;
        Path trace = folder.resolve(name + ".trace.txt");
        Path page = folder.resolve(name + ".html");
        Optional<RunOutcome> recorded = traceBytes.get() < MAX_TRACE_BYTES
                ? Optional.of(writeTrace(planned, shrunk, trace, budget))
                : Optional.empty();
        // without a completed run, the process has ended and the trace is incomplete
        boolean traced = recorded.filter(outcome -> outcome.totals().runs() > 0).isPresent();
        String layer = faultyLayerFinder.find(planned, shrunk, Optional.of(shortestInput(test, shrunk.run())));
        RunOutcome.FailedInRun explained =
                InnocentRaft.excuse(RecordedRuns.withMistakeOf(recorded.orElse(shrunk), shrunk), planned, layer);
        traceBytes.addAndGet(trace.toFile().length());
        boolean hasPage = traced && timelineFileFor(trace).toFile().isFile();
        Text original = Text.of("run.original-schedule", relativePath(originalFile));
        List<Text> story = new ArrayList<>(storyOf(explained.run()));
        shrunk.run()
                .schedule()
                .flatMap(smallest -> describeShrinking(failed.run().schedule().orElseThrow(), smallest, original))
                .ifPresent(story::add);
        String replay = replayCommand(test, seed, scheduleFile);
        if (hasPage) {
            // a page is passed on without the other files
            List<Text> storyOfPage = story.stream()
                    .map(line -> line.replace(original, Text.EMPTY))
                    .toList();
            TimelinePage.writeFromData(
                    page, heading(test, explained, purpose, storyOfPage, replay), timelineFileFor(trace));
            CodeOfPage.write(page, planned);
        }
        Failure.Run run = new Failure.Run(
                shrunk.run().micros(),
                shrunk.run().events(),
                shrunk.run().endedByEvent(),
                story,
                scheduleFile == null ? null : relativePath(scheduleFile),
                traced && trace.toFile().length() > 0 ? relativePath(trace) : null, // empty without a simulation
                hasPage ? relativePath(page) : null,
                replay);
        return describe(test, explained, layer, run);
    }

    /** The heading of the page that shows a run. It names the same rules as the report, and so none in a hunt. */
    static TimelinePage.Heading heading(
            TestCase test, RunOutcome outcome, Purpose purpose, List<Text> story, String replay) {
        Property property = outcome.property();
        List<String> rules = property != null && purpose.namesPlaces()
                ? describe(test, outcome, null, Failure.Run.NONE).brokenRules()
                : List.of();
        return new TimelinePage.Heading(
                !outcome.hasPassed(),
                property == null ? null : property.name(),
                property == null ? null : property.meaning(),
                outcome.hasPassed() ? null : String.join("\n", FailureText.lines(outcome.facts())),
                Evidence.of(outcome.finding(), rules),
                property == null ? null : hint(test, outcome).shown(),
                test.step(),
                test.shownTitle(),
                story.stream().map(Text::shown).toList(),
                outcome.lastRun().flatMap(RunOutcome.LastRun::schedule).isPresent(),
                replay);
    }

    /** Says how large the original schedule was; empty if it is the smallest one. */
    private static Optional<Text> describeShrinking(Schedule original, Schedule smallest, Text place) {
        Text remark = smallest.nodes() < original.nodes() ? Text.of("run.servers-removed") : Text.EMPTY;
        return original.equals(smallest)
                ? Optional.empty()
                : Optional.of(Text.of(
                        "run.shrunk", original.nodes(), original.faults().size(), remark, place));
    }

    /** The faults of a run; its events if it has no schedule. */
    static List<Text> storyOf(RunOutcome.LastRun run) {
        return run.schedule().map(ScheduleText::lines).orElseGet(() -> numbered(run.transcript()));
    }

    private static List<Text> numbered(List<Text> transcript) {
        Map<Boolean, List<Text>> isRemark = transcript.stream().collect(Collectors.partitioningBy(Story::isRemark));
        List<Text> events = isRemark.get(false);
        return Stream.concat(
                        IntStream.range(0, events.size()).mapToObj(i -> Text.of("run.numbered", i + 1, events.get(i))),
                        isRemark.get(true).stream())
                .toList();
    }

    /** Describes a failure for which there is no schedule file, trace or page. */
    static Failure describeWithoutFiles(PlannedTest planned, RunOutcome failed, String layer, String replay) {
        Failure.Run run = failed.lastRun()
                .map(last -> new Failure.Run(
                        last.micros(),
                        last.events(),
                        last.endedByEvent(),
                        numbered(last.transcript()),
                        null,
                        null,
                        null,
                        replay))
                .orElse(Failure.Run.NONE);
        RunOutcome blamed =
                failed instanceof RunOutcome.FailedInRun inRun ? InnocentRaft.excuse(inRun, planned, layer) : failed;
        return describe(planned.test(), blamed, layer, run);
    }

    private static Failure describe(TestCase test, RunOutcome failed, String layer, Failure.Run run) {
        return Failure.of(failed.finding(), layer, run, hint(test, failed), test.handoutSection())
                .with(failed.firstMistake());
    }

    /** The first level of the hint for a failure of {@code test}; null if no property was violated. */
    private static Text hint(TestCase test, RunOutcome outcome) {
        return outcome instanceof RunOutcome.Failure failure
                ? Hints.forFinding(failure.cause(), test.step(), test.name()).question()
                : null;
    }

    /**
     * Searches for a smaller schedule with which the test violates the same property. Returns its outcome, or {@code
     * failed} if there is none. Stores {@code schedule} in {@code originalFile}, and the schedule of the returned
     * outcome in {@code file}.
     */
    private RunOutcome.FailedInRun shrink(
            PlannedTest planned,
            RunOutcome.FailedInRun failed,
            Schedule schedule,
            Path originalFile,
            Path file,
            ReportBudget budget) {
        TestCase test = planned.test();
        store(test, failed, schedule, file);
        store(test, failed, schedule, originalFile);
        RunOutcome result = workers.execute(new RunRequest.Shrinking(
                test.method(),
                planned.classes(),
                schedule,
                failed.property(),
                failed.run().micros(),
                budget.shrinking()));
        if (result instanceof RunOutcome.FailedInRun smaller
                && smaller.property() == failed.property()
                && smaller.run().schedule().isPresent()) {
            store(test, smaller, smaller.run().schedule().get(), file);
            return smaller;
        }
        return failed;
    }

    private static void store(TestCase test, RunOutcome outcome, Schedule schedule, Path file) {
        Json.write(
                file,
                new StoredSchedule(
                        StoredSchedule.FORMAT, test.name(), outcome.property(), outcome.message(), schedule));
    }

    /** The file for the data of the page that shows the run with this trace. */
    static Path timelineFileFor(Path trace) {
        return trace.resolveSibling(
                trace.getFileName().toString().replaceFirst("(\\.trace\\.txt)?$", ".timeline.json"));
    }

    /** Repeats the run and writes its trace; a second time if the first trace has left out evidence. */
    private RunOutcome writeTrace(PlannedTest planned, RunOutcome.FailedInRun failed, Path file, ReportBudget budget) {
        OmittedEvents omitted = budget.omittedIn(failed);
        RunOutcome outcome = writeTrace(planned, failed, file, omitted);
        return ReportBudget.omittedAfter(outcome, omitted)
                .map(fewer -> writeTrace(planned, failed, file, fewer))
                .orElse(outcome);
    }

    private RunOutcome writeTrace(
            PlannedTest planned, RunOutcome.FailedInRun failed, Path file, OmittedEvents omitted) {
        RunOutcome.LastRun run = failed.run();
        RunRequest.TracedRun request = new RunRequest.TracedRun(
                planned.test().method(),
                planned.classes(),
                shortestInput(planned.test(), run),
                file.toAbsolutePath().toString(),
                run.events() - EVENTS_WITH_FIELDS,
                CodeRequest.of(ShownSource.of(requested), CodeRequest.MARKED_EVENTS, purpose),
                omitted);
        return RecordedRuns.repeat(workers, request, failed);
    }

    /**
     * Spares a model-based test of lab 4, or one with a long run, from shrinking its input again. For the others, this is
     * quick, and the direct calls of a test must keep the numbers that they have in a replay.
     */
    private static RunInput shortestInput(TestCase test, RunOutcome.LastRun run) {
        boolean isSlow = test.lab().equals("lab4") || run.events() > ReportBudget.PRIMARY.recordedEvents();
        return run.shrinkPath() != null && run.micros() > 0 && isSlow
                ? new RunInput.Shrunk(run.input().seed(), run.shrinkPath())
                : run.input();
    }

    private String replayCommand(TestCase test, long seed, Path schedule) {
        String run = schedule == null ? "--test " + test.name() + " --seed " + seed : relativePath(schedule);
        return "./lab replay " + run + optionsFor(changedCode.getOrDefault(test, requested));
    }

    /** The options that choose these implementations, each with a blank before it. */
    static String optionsFor(ImplementationChoice requested) {
        StringBuilder command = new StringBuilder();
        if (!requested.defaultImplementation().equals("mine")) {
            command.append(" --impl ").append(ShellWords.quoted(requested.defaultImplementation()));
        }
        requested.overrides().entrySet().stream()
                .map(other -> " --" + other.getKey().label() + " " + ShellWords.quoted(other.getValue()))
                .distinct()
                .forEach(command::append);
        return command.toString();
    }

    private String relativePath(Path file) {
        return FileAccess.relativePath(home, file);
    }
}
