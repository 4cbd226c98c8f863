// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.GradeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Grades the tests of a request in pieces, on workers that outlast the grading. It has the stages of a {@link Grading},
 * but runs no further tests after a failure, so that the failure is reported at once.
 */
public final class PiecewiseGrading {
    private final GradingRequest request;
    private final TestPlanner planner;
    private final Scheduler scheduler;
    private final Map<TestCase, Tally> graded = new HashMap<>();

    /** Nothing is compiled or run before the first piece. */
    public PiecewiseGrading(GradingRequest request, GradingProgress progress) {
        this.request = request;
        this.planner = new TestPlanner(request, progress);
        this.scheduler = new Scheduler(request, progress);
    }

    /**
     * Grades some of the tests. Their failures are not analysed yet.
     *
     * @throws ImplementationException if the code is missing or does not compile
     * @throws CancellationException if {@link #cancel} was called
     */
    public GradeReport grade(List<TestCase> tests, Workers workers) {
        List<Tally> tallies = scheduler.run(planner.plan(tests), request.seeds(), workers);
        TaskChecks.classifySteps(tallies, planner.namedTasks(), planner.compiler());
        tallies.forEach(tally -> graded.put(tally.test(), tally));
        Reporter reporter = new Reporter(request, planner.compiler(), workers, Map.of());
        reporter.analyseOthers(tallies);
        return reporter.report(tallies, planner.notes());
    }

    /** The report on a {@code test} that has been graded and has failed, with the analysis of its failure. */
    public GradeReport analyse(TestCase test, Workers workers) {
        Reporter reporter = new Reporter(request, planner.compiler(), workers, Map.of());
        reporter.analyseFirst(graded.get(test));
        return reporter.report(List.of(graded.get(test)), planner.notes());
    }

    /** Ends the grading as soon as possible. Any thread may call this. */
    public void cancel() {
        scheduler.cancel();
    }
}
