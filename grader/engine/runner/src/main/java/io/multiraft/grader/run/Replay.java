// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Iterables;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.TimelinePage;
import java.nio.file.Path;
import java.util.List;

/** Repeats single runs of one test, on the layers on which a grading runs it. */
public final class Replay {
    /** The JVM option that lets a debugger pause the code for any length of time. */
    public static final String NO_TIMEOUTS = Timeouts.NONE.jvmOption();

    private final PlannedTest planned;
    private final Purpose purpose;

    /**
     * Plans the only test of {@code request}. This may grade earlier labs.
     *
     * @throws ImplementationException if the code is missing or does not compile
     */
    public Replay(GradingRequest request) {
        planned = new TestPlanner(request, GradingProgress.NONE)
                .plan(Iterables.getOnlyElement(request.selection().tests()));
        purpose = request.purpose();
    }

    /** The replay of {@code test} for a learner who works in the folder {@code home}. */
    public static Replay of(Path home, ImplementationChoice code, TestCase test) {
        return new Replay(GradingRequest.of(home, Purpose.of(home), code, Selection.of(List.of(test))));
    }

    /**
     * The classes on which the test runs.
     *
     * @throws IllegalArgumentException if it cannot be run
     */
    public CompiledLayers classes() {
        if (planned.outcomeWithoutRun().isPresent()) {
            throw new IllegalArgumentException(
                    planned.outcomeWithoutRun().get().facts().shown());
        }
        return planned.classes();
    }

    /**
     * Repeats one run and writes its trace.
     *
     * @param jvmOptions options of the process that runs the code under test
     */
    public RunOutcome run(RunInput input, Path traceFile, List<String> jvmOptions, CodeRequest code) {
        traceFile.toAbsolutePath().getParent().toFile().mkdirs();
        if (planned.outcomeWithoutRun().isPresent()) {
            FileAccess.write(traceFile, ""); // there is no run, so the trace is empty
            return planned.outcomeWithoutRun().get();
        }
        try (WorkerPool worker = new WorkerPool(1, jvmOptions)) {
            return RecordedRuns.replay(
                    worker,
                    new RunRequest.TracedRun(
                            planned.test().method(),
                            planned.classes(),
                            input,
                            traceFile.toAbsolutePath().toString(),
                            code.source() == ShownSource.NONE ? Long.MAX_VALUE : 0,
                            code));
        }
    }

    /**
     * Writes an HTML page that shows a run.
     *
     * @param outcome the result of {@link #run}
     * @param traceFile the file that was passed to {@link #run}
     * @return false if there is nothing to show, because the run could not be started or has ended the process, or
     *     if the run is too long for a page
     */
    public boolean writePage(Path page, RunOutcome outcome, Path traceFile, String replayCommand) {
        Path timeline = FailureReporter.timelineFileFor(traceFile);
        if (!timeline.toFile().isFile()) {
            return false;
        }
        List<Text> story = outcome.lastRun().map(FailureReporter::storyOf).orElse(List.of());
        TimelinePage.writeFromData(
                page, FailureReporter.heading(planned.test(), outcome, purpose, story, replayCommand), timeline);
        return true;
    }
}
