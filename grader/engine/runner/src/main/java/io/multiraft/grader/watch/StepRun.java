// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import com.google.common.collect.Maps;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.PiecewiseGrading;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.WorkerPool;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;

/** Runs the tests of a step one after the other, on a thread of its own, until they have ended or are cancelled. */
final class StepRun {
    private static final ImplementationChoice OWN_CODE = ImplementationChoice.all("mine");

    private static final Object COMPILER_LOCK = new Object();

    /** A test with more runs than this is long: even after it is cancelled, it may keep its worker process busy. */
    private static final int MAX_RUNS_OF_SHORT_TEST = 10;

    private final Path home;
    private final List<TestCase> tests;
    private final List<TestCase> earlierChecks;
    private final WorkersWithSpare workers;
    private final WatchScreen screen;
    private final Executor screenThread;
    private PiecewiseGrading grading;
    private volatile boolean cancelled;
    private boolean isLongTestRunning;

    /**
     * The results go to {@code screen}, which only {@code screenThread} may change.
     *
     * @param earlierChecks run only if all {@code tests} have passed
     */
    StepRun(
            Path home,
            List<TestCase> tests,
            List<TestCase> earlierChecks,
            WorkersWithSpare workers,
            WatchScreen screen,
            Executor screenThread) {
        this.home = home;
        this.tests = tests;
        this.earlierChecks = earlierChecks;
        this.workers = workers;
        this.screen = screen;
        this.screenThread = screenThread;
    }

    void start(StepStart start) {
        Thread.ofPlatform().name("tests").daemon().start(() -> run(start));
    }

    void run(StepStart start) {
        try {
            runTests(start);
            screenThread.execute(screen::ended);
        } catch (CancellationException e) {
            // nobody needs the results any more
        } catch (ImplementationException e) {
            screenThread.execute(() -> screen.stopped(e.text().shown()));
        } catch (RuntimeException e) {
            screenThread.execute(() -> screen.stopped(Text.format("watch.grader-error", e)));
        }
    }

    private void runTests(StepStart start) {
        compile();
        ProgressFile progress = new ProgressFile(home);
        List<GradeReport.Status> statuses = new ArrayList<>();
        Map<TestCase, GradeReport> failed = new TreeMap<>(Comparator.comparing(screen.tests()::indexOf));
        Map<TestCase, GradeReport> analyses = new HashMap<>();
        PiecewiseGrading ofAllTests = newGrading(GradingRequest.Detail.FIRST_FAILURE, showingFailures());
        for (TestCase test : tests) {
            if (isLong(test)) {
                workers.prepareSpare(this::warmUp);
            }
            GradeReport report = run(ofAllTests, test);
            GradeReport.Test result = resultOf(report);
            progress.recordResults(report);
            statuses.add(result.status());
            if (result.status() == GradeReport.Status.FAILED) {
                failed.put(test, report);
            } else if (failed.isEmpty()) {
                progress.recordFailure(report, OWN_CODE); // forgets an earlier failure of this test
            }
            screenThread.execute(() -> screen.finished(result));
            shownAmong(failed, start, statuses, progress).ifPresent(first -> {
                GradeReport analysis = analyses.computeIfAbsent(first, any -> analyse(ofAllTests, first));
                progress.recordFailure(analysis, OWN_CODE);
                screenThread.execute(() -> screen.analysed(resultOf(analysis)));
            });
        }
        if (statuses.stream().allMatch(GradeReport.Status.PASSED::equals)) {
            repeatEarlierChecks(ofAllTests, progress);
        }
    }

    /** The one of the {@code failed} tests that the screen shows after tests with these {@code statuses}. */
    private Optional<TestCase> shownAmong(
            Map<TestCase, GradeReport> failed,
            StepStart start,
            List<GradeReport.Status> statuses,
            ProgressFile progress) {
        Map<GradeReport.Test, TestCase> byResult =
                Maps.uniqueIndex(failed.keySet(), test -> resultOf(failed.get(test)));
        return start.firstToFix(
                        List.copyOf(byResult.keySet()),
                        progress.tasksOf(tests.getFirst().step()))
                .filter(first -> start.showsFailure(
                        first.name(), first.failure().finding(), statuses, statuses.size() == tests.size()))
                .map(byResult::get);
    }

    private void repeatEarlierChecks(PiecewiseGrading ofAllTests, ProgressFile progress) {
        for (TestCase check : earlierChecks) {
            if (resultOf(run(ofAllTests, check)).status() == GradeReport.Status.FAILED) {
                GradeReport report = analyse(ofAllTests, check);
                progress.recordFailure(report, OWN_CODE);
                screenThread.execute(() -> screen.earlierCheckFailed(resultOf(report)));
                return;
            }
        }
    }

    private static GradeReport.Test resultOf(GradeReport ofOneTest) {
        return ofOneTest.allTests().findFirst().orElseThrow();
    }

    /**
     * Compiles the lab before anything else, so that errors appear at once. If the previous {@code StepRun} is still
     * compiling, this one waits, because two compilers would only delay each other.
     */
    private void compile() {
        synchronized (COMPILER_LOCK) {
            throwIfCancelled();
            String lab = tests.get(0).lab();
            List<Layer> layers = LabDescription.named(lab).layers().stream()
                    .filter(layer -> layer.belongsTo(lab))
                    .toList();
            new LayerCompiler(home).compile(OWN_CODE, layers);
        }
    }

    private static boolean isLong(TestCase test) {
        return test.runs() > MAX_RUNS_OF_SHORT_TEST && !test.isOnlyInCheck();
    }

    /** Runs the first test in the spare process, only to load the classes that all tests need. */
    private void warmUp(WorkerPool spare) {
        newGrading(GradingRequest.Detail.VERDICT, GradingProgress.NONE).grade(tests.subList(0, 1), spare);
    }

    private GradingProgress showingFailures() {
        return new GradingProgress() {
            @Override
            public void advanced(long completed, long total, long events) {
                // the number of finished tests is enough
            }

            @Override
            public void gradingEarlierLab(String lab) {
                screenThread.execute(() -> screen.gradingEarlierLab(lab));
            }

            @Override
            public void failed(TestCase failed, Finding finding) {
                screenThread.execute(() -> screen.failed(failed, finding));
            }
        };
    }

    private GradeReport run(PiecewiseGrading next, TestCase test) {
        begin(next, test);
        GradeReport report = next.grade(List.of(test), workers.current());
        end();
        return report;
    }

    private GradeReport analyse(PiecewiseGrading next, TestCase failed) {
        begin(next, failed);
        GradeReport report = next.analyse(failed, workers.current());
        end();
        return report;
    }

    private PiecewiseGrading newGrading(GradingRequest.Detail detail, GradingProgress progress) {
        GradingRequest request = GradingRequest.of(home, Purpose.of(home), OWN_CODE, Selection.of(tests));
        return new PiecewiseGrading(request.with(detail), progress);
    }

    private synchronized void begin(PiecewiseGrading next, TestCase test) {
        throwIfCancelled();
        grading = next;
        isLongTestRunning = isLong(test);
    }

    private synchronized void end() {
        throwIfCancelled();
        isLongTestRunning = false;
    }

    private void throwIfCancelled() {
        if (cancelled) {
            throw new CancellationException();
        }
    }

    /** Cancels the tests, without waiting until they have stopped. */
    synchronized void cancel() {
        cancelled = true;
        if (grading != null) {
            grading.cancel();
        }
        if (isLongTestRunning || workers.current().hasCrashed()) {
            workers.replaceCurrent();
        }
    }
}
