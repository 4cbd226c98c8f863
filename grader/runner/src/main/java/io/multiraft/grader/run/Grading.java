// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Executes a {@link GradingRequest} in three stages. The {@link TestPlanner} decides on which classes each test runs, the
 * {@link Scheduler} runs the tests, and the {@link Reporter} describes their outcomes. After a failure, more tests may be
 * planned and run before the report: the checks of tasks, and repetitions on the reference's lower layers.
 */
public final class Grading {
    /**
     * What a grading has found.
     *
     * @param changedCode by the name of a test, what a later command must request to repeat it, if this differs from the request
     * @param referenceLayers by the name of a test, the layers for which the reference has stood in from the start
     * @param brokenLabs why labs were {@linkplain GradingRequest#skipsBrokenLabs skipped}
     */
    public record Result(
            GradeReport report,
            Map<String, ImplementationChoice> changedCode,
            Map<String, List<Layer>> referenceLayers,
            List<ImplementationException> brokenLabs) {

        /** The same result with an extended report. */
        public Result with(GradeReport other) {
            return new Result(other, changedCode, referenceLayers, brokenLabs);
        }
    }

    private final GradingRequest request;
    private final TestPlanner planner;
    private final Scheduler scheduler;
    private final Workers workers;
    private final Map<TestCase, Tally> tallies = new LinkedHashMap<>();
    private final Map<TestCase, ImplementationChoice> changedCode = new HashMap<>();
    private final List<Text> notes = new ArrayList<>();

    private Grading(GradingRequest request, GradingProgress progress, Workers workers) {
        this.request = request;
        this.planner = new TestPlanner(request, progress);
        this.scheduler = new Scheduler(request, progress);
        this.workers = workers;
    }

    /**
     * Grades the code.
     *
     * @throws ImplementationException if it is missing or does not compile
     * @throws CancellationException if the sandbox of the request was stopped
     */
    public static Result execute(GradingRequest request, GradingProgress progress) {
        try (Workers workers = Workers.start(request)) {
            return new Grading(request, progress, workers).grade();
        }
    }

    private Result grade() {
        List<PlannedTest> plan = planner.plan(request.selection().tests());
        scheduler.run(plan, request.seeds(), workers).forEach(this::record);
        if (request.purpose().runsChecks()) {
            completeChecks();
        }
        TaskChecks.classifySteps(tallies.values(), planner.namedTasks(), planner.compiler());
        if (request.purpose().fallsBackOnReference()) {
            fallBackOnReference();
        }
        notes.addAll(planner.notes());
        GradeReport report =
                new Reporter(request, planner.compiler(), workers).report(tallies.values(), notes, changedCode);
        return new Result(
                report,
                changedCode.entrySet().stream()
                        .collect(Collectors.toMap(each -> each.getKey().name(), Map.Entry::getValue)),
                plan.stream()
                        .collect(Collectors.toMap(
                                each -> each.test().name(), PlannedTest::referenceLayers, (first, same) -> first)),
                planner.brokenLabs());
    }

    private void record(Tally tally) {
        tallies.put(tally.test(), tally);
    }

    /** Adds the results of checks to each whole step that does not pass. */
    private void completeChecks() {
        for (List<Tally> ofStep :
                GradeReportBuilder.groups(tallies.values(), TestCase::step).toList()) {
            if (request.selection().wholeSteps().contains(ofStep.get(0).test().step())
                    && !ofStep.stream().allMatch(tally -> tally.lastOutcome().hasPassed())) {
                TaskChecks.complete(ofStep, planner.catalogue(), this::runAlone).forEach(this::record);
            }
        }
    }

    private Tally runAlone(TestCase test) {
        return scheduler
                .run(List.of(planner.plan(test)), request.seeds(), workers)
                .get(0);
    }

    private void fallBackOnReference() {
        ReferenceFallback fallback = new ReferenceFallback(
                planner, request.seeds(), (tests, seeds) -> scheduler.runAgain(tests, seeds, workers));
        List<ReferenceFallback.Result> results = fallback.applyTo(tallies.values());
        notes.addAll(fallback.notes(results, request.codeOfReader()));
        for (ReferenceFallback.Result result : results) {
            List<Layer> replaced =
                    new ArrayList<>(planner.replaceableLayers(result.own().planned()));
            replaced.removeAll(planner.replaceableLayers(result.counting().planned()));
            changedCode.put(result.own().test(), request.code().withReferenceFor(replaced));
            record(result.counting());
        }
    }
}
