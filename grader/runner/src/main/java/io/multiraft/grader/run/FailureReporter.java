// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.console.Console;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.timeline.TimelinePage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes a failed run so that a student can understand it: the smallest fault schedule found that causes the same
 * failure, its trace, the faulty layer and the command that replays the run.
 */
final class FailureReporter {
    private static final int SCHEDULE_FORMAT_VERSION = 1;

    /** After traces of this total size, no more are written, so that code under test cannot fill the disk. */
    private static final long MAX_TRACE_BYTES = 200L << 20;

    private final AtomicLong traceBytes = new AtomicLong();
    private final Path home;
    private final ImplementationChoice requested;
    private final FaultyLayerFinder faultyLayerFinder;
    private final Workers workers;

    /**
     * Creates a reporter for one grading.
     *
     * @param home root of the repository; schedules and traces are written to {@code .lab/failures} in it
     * @param requested implementation under test
     * @param faultyLayerFinder the search for the layer that causes a failure
     * @param workers the workers that run the code under test again
     */
    FailureReporter(Path home, ImplementationChoice requested, FaultyLayerFinder faultyLayerFinder, Workers workers) {
        this.home = home;
        this.requested = requested;
        this.faultyLayerFinder = faultyLayerFinder;
        this.workers = workers;
    }

    /** Describes the failure as it occurred, without running anything again. */
    GradeReport.Failure describeBriefly(PlannedTest planned, RunOutcome failed) {
        return describeWithoutFiles(
                planned,
                failed,
                null,
                failed.lastRun()
                        .map(run -> replayCommand(planned.test(), run.input().seed(), null))
                        .orElse(null));
    }

    /**
     * Describes the failure after finding the faulty layer. If a single run shows the failure, also shrinks its
     * schedule and writes its trace and page. This takes up to a few seconds.
     */
    GradeReport.Failure analyse(PlannedTest planned, RunOutcome failed) {
        if (!(failed instanceof RunOutcome.FailedInRun failure)) {
            // no single run shows the failure: the process ended, for example, or two equal runs differed
            return describeWithoutFiles(
                    planned,
                    failed,
                    faultyLayerFinder.find(planned, failed.lastRun().map(RunOutcome.LastRun::input)),
                    null);
        }
        return analyse(planned, failure);
    }

    private GradeReport.Failure analyse(PlannedTest planned, RunOutcome.FailedInRun failed) {
        TestCase test = planned.test();
        long seed = failed.run().input().seed();
        String name = test.name() + "-" + seed;
        Path folder = folder();
        folder.toFile().mkdirs();
        Path file = folder.resolve(name + ".schedule.json");
        Path originalFile = folder.resolve(name + ".original.json");
        RunOutcome.FailedInRun shrunk = failed.run()
                .schedule()
                .map(schedule -> shrink(planned, failed, schedule, originalFile, file))
                .orElse(failed);
        RunInput input = shrunk.run().input();
        Path scheduleFile = input instanceof RunInput.WithSchedule ? file : null;
        Path trace = folder.resolve(name + ".trace.txt");
        boolean traced = traceBytes.get() < MAX_TRACE_BYTES && writeTrace(planned, input, trace);
        traceBytes.addAndGet(trace.toFile().length());
        boolean hasPage = traced && timelineFileFor(trace).toFile().isFile();
        Property property = shrunk.property();
        GradeReport.Failure failure = new GradeReport.Failure(
                property,
                faultyLayerFinder.find(planned, Optional.of(input)),
                shrunk.message(),
                scheduleFile == null ? null : relativePath(scheduleFile),
                traced && trace.toFile().length() > 0 ? relativePath(trace) : null, // empty without a simulation
                hasPage ? relativePath(pageFileFor(trace)) : null,
                replayCommand(test, seed, scheduleFile),
                shrunk.run().micros() / 1e6,
                shrunk.run().events(),
                shrunk.run()
                        .schedule()
                        .map(smallest ->
                                describeSchedule(failed.run().schedule().orElseThrow(), smallest, originalFile))
                        .orElseGet(() -> numbered(shrunk.run().transcript())),
                hint(property, test, shrunk.message()),
                test.handoutSection());
        if (hasPage) {
            writePage(trace, test, failure);
        }
        return failure;
    }

    private static void writePage(Path trace, TestCase test, GradeReport.Failure failure) {
        TimelinePage.writeFromData(
                pageFileFor(trace),
                heading(test, failure.property(), failure.message(), failure.story(), failure.replay()),
                timelineFileFor(trace));
    }

    /**
     * The heading of the page that shows a run; {@code facts} is the failure message, or null if the run has passed.
     */
    static TimelinePage.Heading heading(
            TestCase test, Property property, String facts, List<String> story, String replay) {
        return new TimelinePage.Heading(
                facts != null,
                property == null ? null : property.name(),
                property == null ? null : property.meaning(),
                facts,
                hint(property, test, facts),
                test.step(),
                test.title(),
                story,
                replay);
    }

    /** Describes the smallest schedule, and how large the original one was. */
    private List<String> describeSchedule(Schedule original, Schedule smallest, Path originalFile) {
        List<String> lines = new ArrayList<>(ScheduleText.of(smallest));
        if (!original.equals(smallest)) {
            lines.add("(shrunk from " + Quantity.of(original.nodes(), "server") + " and "
                    + Quantity.of(original.faults().size(), "fault")
                    + (smallest.nodes() < original.nodes() ? ", so a fault may name a server that was removed" : "")
                    + "; the original schedule is in "
                    + relativePath(originalFile)
                    + ")");
        }
        return lines;
    }

    /** The events of a run, with their numbers. */
    static List<String> numbered(List<String> transcript) {
        return IntStream.range(0, transcript.size())
                .mapToObj(i -> (i + 1) + ". " + transcript.get(i))
                .toList();
    }

    /** Describes a failure for which there is no schedule file, trace or page. */
    private static GradeReport.Failure describeWithoutFiles(
            PlannedTest planned, RunOutcome failed, String layer, String replay) {
        TestCase test = planned.test();
        return new GradeReport.Failure(
                failed.property(),
                layer,
                failed.message(),
                null,
                null,
                null,
                replay,
                failed.lastRun().map(run -> run.micros() / 1e6).orElse(0.0),
                failed.lastRun().map(RunOutcome.LastRun::events).orElse(0L),
                failed.lastRun().map(run -> numbered(run.transcript())).orElse(List.of()),
                hint(failed.property(), test, failed.message()),
                test.handoutSection());
    }

    /** The first level of the hint for a failure of {@code test}; null if no property was violated. */
    private static String hint(Property property, TestCase test, String facts) {
        return property == null
                ? null
                : Hints.forFailure(property, test.step(), test.name(), facts)
                        .question()
                        .toString();
    }

    private Path folder() {
        return home.resolve(".lab/failures");
    }

    /** Deletes the files of earlier gradings of {@code test}. */
    void deleteFiles(TestCase test) {
        String[] names = folder().toFile().list((dir, name) -> name.startsWith(test.name() + "-"));
        if (names != null) {
            Stream.of(names).forEach(name -> folder().resolve(name).toFile().delete());
        }
    }

    /**
     * Searches for a smaller schedule with which the test violates the same property. Returns its outcome, or {@code
     * failed} if there is none. Stores {@code schedule} in {@code originalFile}, and the schedule of the returned
     * outcome in {@code file}.
     */
    private RunOutcome.FailedInRun shrink(
            PlannedTest planned, RunOutcome.FailedInRun failed, Schedule schedule, Path originalFile, Path file) {
        TestCase test = planned.test();
        store(test, failed, schedule, file);
        store(test, failed, schedule, originalFile);
        RunOutcome result = workers.execute(new RunRequest.Shrinking(test.method(), planned.classes(), schedule));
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
                        SCHEDULE_FORMAT_VERSION, test.name(), outcome.property(), outcome.message(), schedule));
    }

    /** The file for the page that shows the run with this trace. */
    private static Path pageFileFor(Path trace) {
        return siblingOf(trace, ".html");
    }

    /** The file for the data of the page that shows the run with this trace. */
    static Path timelineFileFor(Path trace) {
        return siblingOf(trace, ".timeline.json");
    }

    private static Path siblingOf(Path trace, String suffix) {
        return trace.resolveSibling(trace.getFileName().toString().replaceFirst("(\\.trace\\.txt)?$", suffix));
    }

    /** Repeats the run and writes its trace. Returns false if the trace is incomplete, because the process ended. */
    private boolean writeTrace(PlannedTest planned, RunInput input, Path file) {
        RunRequest request = new RunRequest.TracedRun(
                planned.test().method(),
                planned.classes(),
                input,
                file.toAbsolutePath().toString());
        return workers.execute(request).totals().runs() > 0;
    }

    private String replayCommand(TestCase test, long seed, Path schedule) {
        StringBuilder command = new StringBuilder("./lab replay ")
                .append(schedule == null ? "--test " + test.name() + " --seed " + seed : relativePath(schedule));
        if (!requested.defaultImplementation().equals("mine")) {
            command.append(" --impl ").append(quoted(requested.defaultImplementation()));
        }
        requested.overrides().entrySet().stream()
                .map(other -> " --" + other.getKey().label() + " " + quoted(other.getValue()))
                .distinct()
                .forEach(command::append);
        return command.toString();
    }

    /**
     * The name of a folder as one argument for a shell. The name needs quoting because a student may have chosen it.
     */
    private static String quoted(String folder) {
        if (folder.matches("[\\p{L}\\p{N}_./-]+")) {
            return folder;
        } else if (Console.IS_WINDOWS) { // cmd.exe knows only double quotes, in which both shells expand variables
            return '"' + UntrustedText.printable(folder).replaceAll("[%$`\"“”„]", "?") + '"';
        }
        return "'" + UntrustedText.printable(folder).replace("'", "'\\''") + "'";
    }

    private String relativePath(Path file) {
        return FileAccess.relativePath(home, file);
    }
}
